package io.quorate.gateway.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Rate limiter per key by the generic cell rate algorithm: a burst of tries, then one per interval.
 * A key's state is one number, the time at which its burst is available again, and expires then.
 * Above the capacity, keys that are seldom seen are evicted early. Thread-safe.
 */
public final class KeyedRateLimiter {
  private static final int MAX_KEYS = 100_000;

  /** Far more than the times of concurrent callers differ, which must not reset a bucket. */
  private static final long LARGE_STEP_MS = 60_000;

  private final long burstMs;
  private final long pauseMs;
  private final Cache<String, Long> fullAtMs;

  public KeyedRateLimiter(long tries, long pauseMs) {
    this.burstMs = tries * pauseMs;
    this.pauseMs = pauseMs;
    this.fullAtMs =
        Caffeine.newBuilder()
            .maximumSize(MAX_KEYS)
            .expireAfterWrite(Duration.ofMillis(burstMs))
            .executor(Runnable::run)
            .build();
  }

  /** Takes a try; false when the key is over its limit. */
  public boolean take(String key, long nowMs) {
    AtomicBoolean taken = new AtomicBoolean();
    fullAtMs
        .asMap()
        .compute(
            key,
            (same, known) -> {
              long from = known == null ? nowMs : fullAt(known, nowMs);
              taken.set(from + pauseMs <= nowMs + burstMs);
              return taken.get() ? from + pauseMs : from;
            });
    return taken.get();
  }

  /**
   * When a bucket is full. That is within one burst, unless the clock has gone back. After a small
   * step the key waits for one interval at most, and after a large one its bucket is reset.
   */
  private long fullAt(long knownMs, long nowMs) {
    if (knownMs > nowMs + burstMs + LARGE_STEP_MS) {
      return nowMs;
    }
    return Math.max(Math.min(knownMs, nowMs + burstMs), nowMs);
  }

  /** Whether {@link #take} would succeed. */
  boolean allows(String key, long nowMs) {
    Long fullMs = fullAtMs.asMap().computeIfPresent(key, (same, known) -> fullAt(known, nowMs));
    return fullMs == null || fullMs + pauseMs <= nowMs + burstMs;
  }
}
