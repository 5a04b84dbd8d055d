package io.quorate.gateway.batch;

/**
 * Congestion window for a tenant's large writes: the bytes that may be in flight, adapted to the
 * latency of each write. Bytes beyond what the cluster can store promptly only queue in front of
 * heartbeats and miss their deadlines.
 *
 * <p>It starts small, grows with each write that completes within the target latency, and halves
 * once per round of slower writes. On its event loop only.
 */
final class WriteWindow {
  static final long FIRST_BYTES = 1 << 20;
  private static final long LEAST_BYTES = 256 << 10;

  /** Target latency: a fraction of the shortest deadline in use, and of a noticeable stall. */
  static final long TARGET_NANOS = 500_000_000;

  private final long mostBytes;
  private long bytes;
  private long shrunkAtNanos = Long.MIN_VALUE;

  WriteWindow(long mostBytes) {
    this.mostBytes = mostBytes;
    this.bytes = Math.min(mostBytes, FIRST_BYTES);
  }

  long bytes() {
    return bytes;
  }

  /** Adjusts the window for a completed write, successful or not. */
  void ended(long writeBytes, long admittedNanos, long nowNanos) {
    if (nowNanos - admittedNanos <= TARGET_NANOS) {
      bytes = Math.min(mostBytes, bytes + writeBytes / 4);
    } else if (shrunkAtNanos == Long.MIN_VALUE || admittedNanos - shrunkAtNanos >= 0) {
      bytes = Math.max(LEAST_BYTES, bytes / 2);
      shrunkAtNanos = nowNanos;
    }
  }
}
