package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Retries with exponential backoff and jitter; the call's deadline ends them in any case.
 *
 * <p>The delay doubles from {@code firstDelay} up to {@code maxDelay}. Each delay is drawn at
 * random below that, so that clients that failed together do not retry together.
 */
public record RetryPolicy(int maxAttempts, Duration firstDelay, Duration maxDelay) {
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(8, Duration.ofMillis(50), Duration.ofSeconds(2));
  public static final RetryPolicy NONE = new RetryPolicy(1, Duration.ZERO, Duration.ZERO);

  public RetryPolicy {
    if (maxAttempts < 1) {
      throw new IllegalArgumentException("maxAttempts must be at least 1, not " + maxAttempts);
    }
  }

  /** The delay before attempt {@code failed + 1}: at least Retry-After, at most the maximum. */
  long delayMs(int failed, long retryAfterMs) {
    long ceiling = Math.min(maxDelay.toMillis(), firstDelay.toMillis() << Math.min(failed - 1, 20));
    long drawn = ceiling <= 0 ? 0 : ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling + 1);
    return Math.max(drawn, Math.min(retryAfterMs, maxDelay.toMillis()));
  }
}
