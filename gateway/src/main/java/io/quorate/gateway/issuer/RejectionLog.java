package io.quorate.gateway.issuer;

import io.vertx.core.Future;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why sign-ins through issuers fail. Anybody can cause a failure, so each interval has a
 * bounded number of lines, and one for each issuer, user and reason. One per event loop.
 */
final class RejectionLog {
  private static final Logger log = LoggerFactory.getLogger(RejectionLog.class);

  static final long INTERVAL_MS = 10_000;
  static final int MAX_LINES = 20;

  private final Clock clock;
  private final Set<List<String>> logged = new HashSet<>();
  private long intervalStartMs;

  RejectionLog(Clock clock) {
    this.clock = clock;
  }

  /** Runs a step of a sign-in. A rejection gets the issuer's name, and is logged. */
  <T> Future<T> around(String issuer, Supplier<Future<T>> step) {
    return Future.succeededFuture()
        .compose(now -> step.get())
        .recover(failure -> {
          if (!(failure instanceof ProviderRejection rejection)) {
            return Future.failedFuture(failure);
          }
          ProviderRejection named = rejection.at(issuer);
          write("sign-in through an issuer failed", named);
          return Future.failedFuture(named);
        });
  }

  void write(String event, ProviderRejection cause) {
    // The absolute value ends the interval when the clock is set back.
    if (Math.abs(clock.millis() - intervalStartMs) >= INTERVAL_MS) {
      intervalStartMs = clock.millis();
      logged.clear();
    }
    if (logged.size() < MAX_LINES
        && logged.add(List.of(cause.issuer(), cause.username(), cause.reason()))) {
      log.warn(
          "{} issuer={} user={} error={}{}",
          event,
          cause.issuer(),
          ProviderRejection.printable(cause.username()),
          cause.reason(),
          cause.facts().isEmpty() ? "" : "; " + cause.facts());
    }
  }
}
