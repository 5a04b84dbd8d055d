package io.quorate.gateway.quota;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket for a rate limit, stored as one number: the time at which it will be full again.
 * So it refills without a timer, and taking tokens is one compare-and-set.
 *
 * <p>It holds a second's worth. A request's cost is often known only at its end, so a request is
 * admitted while any token is left, and later ones wait until the debt is paid. Old debt is capped
 * at a few seconds, or many large responses at once would lock a tenant out for minutes.
 * Thread-safe.
 */
final class TokenBucket {
  static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);
  static final long MAX_DEBT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final AtomicLong fullAt;

  /** 0: no limit. */
  private volatile double nanosPerToken;

  /** Creates a full bucket without a limit. */
  TokenBucket(long nowNanos) {
    this.fullAt = new AtomicLong(nowNanos);
  }

  /**
   * Changes the limit from now on.
   *
   * @param perSecond 0: none
   */
  void limit(double perSecond) {
    nanosPerToken = perSecond == 0 ? 0 : 1e9 / perSecond;
  }

  /** Whether any tokens are left. */
  boolean hasAny(long nowNanos) {
    return nanosPerToken == 0 || fullAt.get() - nowNanos < BURST_NANOS;
  }

  /** Takes tokens unless the bucket is empty; it may go into debt. */
  boolean take(long tokens, long nowNanos) {
    return take(tokens, nowNanos, BURST_NANOS);
  }

  /** Takes tokens even from an empty bucket, unless its debt has reached the cap. */
  boolean borrow(long tokens, long nowNanos) {
    return take(tokens, nowNanos, BURST_NANOS + MAX_DEBT_NANOS);
  }

  private boolean take(long tokens, long nowNanos, long mostMissingNanos) {
    double each = nanosPerToken;
    if (each == 0) {
      return true;
    }
    long before;
    long missing;
    do {
      before = fullAt.get();
      missing = Math.max(0, before - nowNanos);
      if (missing >= mostMissingNanos) {
        return false;
      }
    } while (!fullAt.compareAndSet(before, nowNanos + missing + (long) (tokens * each)));
    return true;
  }

  /** Charges tokens for work already done, even if the bucket is empty. */
  void charge(long tokens, long nowNanos) {
    double each = nanosPerToken;
    if (each == 0 || tokens == 0) {
      return;
    }
    long before;
    long missing;
    do {
      before = fullAt.get();
      missing = Math.min(BURST_NANOS + MAX_DEBT_NANOS, Math.max(0, before - nowNanos));
    } while (!fullAt.compareAndSet(before, nowNanos + missing + (long) (tokens * each)));
  }

  /** Whole tokens that are left. */
  long left(long nowNanos) {
    double each = nanosPerToken;
    long rest = BURST_NANOS - Math.max(0, fullAt.get() - nowNanos);
    return each == 0 || rest <= 0 ? 0 : (long) (rest / each);
  }

  /** Whether less than a fifth is left. */
  boolean isLow(long nowNanos) {
    return nanosPerToken != 0 && fullAt.get() - nowNanos > BURST_NANOS / 5 * 4;
  }

  /** Returns the time until tokens are available, in whole seconds and at least 1. */
  long secondsToWait(long nowNanos) {
    long wait = fullAt.get() - nowNanos - BURST_NANOS;
    return Math.max(1, (wait + TimeUnit.SECONDS.toNanos(1) - 1) / TimeUnit.SECONDS.toNanos(1));
  }
}
