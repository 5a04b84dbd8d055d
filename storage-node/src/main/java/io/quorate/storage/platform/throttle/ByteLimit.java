package io.quorate.storage.platform.throttle;

import java.util.function.LongSupplier;

/** A rate limit that all threads share. Idle time is not saved up for a burst. Thread-safe. */
final class ByteLimit {
  private final LongSupplier bytesPerSecond;
  private long reservedAtRate;
  private long freeNanos;

  /**
   * @param bytesPerSecond 0: no limit
   */
  ByteLimit(LongSupplier bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  long rate() {
    return bytesPerSecond.getAsLong();
  }

  /** Reserves the bytes, and returns how long the caller must wait for its turn. */
  synchronized long reserve(int bytes, long nowNanos) {
    long rate = rate();
    // The reservations at an earlier rate could reach hours ahead.
    long waitNanos = rate == reservedAtRate ? Math.max(0, freeNanos - nowNanos) : 0;
    if (rate == 0 || bytes == 0) {
      return 0;
    }
    reservedAtRate = rate;
    freeNanos = nowNanos + waitNanos + (long) (bytes * 1e9 / rate);
    return waitNanos;
  }
}
