package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when an issuer's token is exchanged. In the last third of an access token's lifetime, a
 * call starts the exchange and does not wait for it. So an exchange that fails or hangs costs no
 * lease while that token is valid. One exchange runs at a time. Thread-safe.
 */
final class ExchangedTokens implements TokenSource {
  private static final Logger log = LoggerFactory.getLogger(ExchangedTokens.class);

  /** Calls share a failed exchange for this long, so that they don't flood the gateway. */
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

  private static final Duration EARLY_RETRY_PAUSE = Duration.ofSeconds(5);

  private final Supplier<Tokens> exchange;
  private final InstantSource clock;
  private final Executor executor;
  private @Nullable Tokens tokens;
  private @Nullable CompletableFuture<Tokens> last;
  private Instant dueAt = Instant.MIN;

  /** The epoch, unless the last exchange has failed. */
  private Instant failedAt = Instant.EPOCH;

  /**
   * Creates a source that signs in at the first call.
   *
   * @param exchange blocks, on a thread of {@code executor}
   */
  ExchangedTokens(Supplier<Tokens> exchange, InstantSource clock, Executor executor) {
    this.exchange = exchange;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public synchronized CompletableFuture<Tokens> current() {
    Tokens valid = valid();
    if (valid == null) {
      return exchanged();
    }
    if (clock.instant().isAfter(dueAt)) {
      var _ = exchanged();
    }
    return CompletableFuture.completedFuture(valid);
  }

  @Override
  public synchronized CompletableFuture<Tokens> lasting() {
    Instant now = clock.instant();
    return tokens != null && tokens.expiring(now) && now.isAfter(dueAt)
        ? exchanged().exceptionallyCompose(failure -> current())
        : current();
  }

  @Override
  public boolean canRenew(Tokens stale) {
    return true;
  }

  @Override
  public synchronized CompletableFuture<Tokens> renew(Tokens stale) {
    return stale.equals(tokens) ? exchanged() : current();
  }

  private @Nullable Tokens valid() {
    Instant expiresAt = tokens == null ? null : tokens.expiresAt();
    return expiresAt == null || clock.instant().isBefore(expiresAt) ? tokens : null;
  }

  private CompletableFuture<Tokens> exchanged() {
    // The clock may have been set back.
    Duration sinceFailure = Duration.between(failedAt, clock.instant()).abs();
    if (last == null || (last.isDone() && sinceFailure.compareTo(FAILURE_PAUSE) >= 0)) {
      last = CompletableFuture.supplyAsync(this::runExchange, executor);
    }
    return last.copy();
  }

  private Tokens runExchange() {
    try {
      return succeeded(exchange.get());
    } catch (RuntimeException e) {
      if (failed()) {
        log.warn("renewing the access token failed error={}", e.getMessage());
      }
      throw e;
    }
  }

  private synchronized Tokens succeeded(Tokens fresh) {
    Instant expiresAt = fresh.expiresAt();
    tokens = fresh;
    failedAt = Instant.EPOCH;
    dueAt =
        expiresAt == null
            ? Instant.MAX
            : expiresAt.minus(Duration.between(clock.instant(), expiresAt).dividedBy(3));
    return fresh;
  }

  /** Returns whether this is the first failure after a success, which no call may get to see. */
  private synchronized boolean failed() {
    boolean isFirst = tokens != null && failedAt.equals(Instant.EPOCH);
    failedAt = clock.instant();
    dueAt = failedAt.plus(EARLY_RETRY_PAUSE);
    return isFirst;
  }

  @Override
  public Optional<String> sessionToken() {
    return Optional.empty();
  }

  @Override
  public void save(Tokens other) {
    throw QuorateException.invalid(
        "this client signs in with an issuer's token file; build another client for a login");
  }

  @Override
  public synchronized void clear() {
    tokens = null;
  }
}
