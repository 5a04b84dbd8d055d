package io.quorate.gateway.auth;

import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Bounds the requests that wait for their credentials to be verified, even after their clients have
 * left. An address may have as many as remain free, so some always remain for another. On its event
 * loop only.
 */
final class UnverifiedLimit {
  static final int MAX_IN_FLIGHT = 1_024;

  private final Map<String, Integer> byNetwork = new HashMap<>();
  private final int maxInFlight;
  private int inFlight;

  UnverifiedLimit() {
    this(MAX_IN_FLIGHT);
  }

  UnverifiedLimit(int maxInFlight) {
    this.maxInFlight = maxInFlight;
  }

  /** Runs a verification, or fails with UNAVAILABLE, which clients retry. */
  <T> Future<T> run(String address, Supplier<Future<T>> verification) {
    String network = SignInThrottle.network(address);
    if (byNetwork.getOrDefault(network, 0) >= maxInFlight - inFlight) {
      return Future.failedFuture(
          ErrorCode.UNAVAILABLE.error(
              "too many sign-ins from this address are in flight; retry later"));
    }
    byNetwork.merge(network, 1, Integer::sum);
    inFlight++;
    return Future.succeededFuture()
        .compose(now -> verification.get())
        .andThen(ended -> {
          inFlight--;
          byNetwork.computeIfPresent(network, (same, count) -> count == 1 ? null : count - 1);
        });
  }
}
