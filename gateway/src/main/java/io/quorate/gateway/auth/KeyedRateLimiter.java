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
              // After the clock has gone back, a key waits for one interval at most.
              long from = known == null ? nowMs : Math.max(Math.min(known, nowMs + burstMs), nowMs);
              taken.set(from + pauseMs <= nowMs + burstMs);
              return taken.get() ? from + pauseMs : from;
            });
    return taken.get();
  }

  /** Returns a try that was taken. */
  void giveBack(String key) {
    fullAtMs.asMap().computeIfPresent(key, (same, known) -> known - pauseMs);
  }
}
