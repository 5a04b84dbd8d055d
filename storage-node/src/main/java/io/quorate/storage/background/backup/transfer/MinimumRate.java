package io.quorate.storage.background.backup.transfer;

import java.time.Duration;

/**
 * A token bucket of the time that a transfer may wait for its client, so that a trickle of bytes
 * can't keep a slot. Bytes refill it up to the grace period. The time that the node itself takes,
 * for its store or its throttle, is not counted. Pure, and not thread-safe.
 */
final class MinimumRate {
  static final int BYTES_PER_SECOND = 16 << 10;

  private final long graceNanos;
  private long leftNanos;

  MinimumRate(Duration grace) {
    graceNanos = grace.toNanos();
    leftNanos = graceNanos;
  }

  /** How long the next piece may take. */
  Duration allowedWait() {
    return Duration.ofNanos(leftNanos);
  }

  void transferred(int bytes, Duration waited) {
    long earnedNanos = Duration.ofSeconds(bytes).toNanos() / BYTES_PER_SECOND;
    leftNanos = Math.max(0, Math.min(graceNanos, leftNanos - waited.toNanos() + earnedNanos));
  }
}
