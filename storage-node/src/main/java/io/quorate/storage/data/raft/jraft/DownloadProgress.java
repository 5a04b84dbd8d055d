package io.quorate.storage.data.raft.jraft;

import java.util.function.LongSupplier;

/**
 * A follower's progress with its leader's snapshot, across attempts. Only bytes beyond the best
 * earlier attempt count as progress, so a download that keeps starting again is stalled too.
 * Thread-safe.
 */
final class DownloadProgress {
  private final long stalledAfterNanos;
  private final LongSupplier nanoClock;
  private boolean isRunning;
  private long retryExpectedUntilNanos;
  private long advancedNanos;
  private long bytes;
  private long mostBytes;

  DownloadProgress(long stalledAfterMs, LongSupplier nanoClock) {
    this.stalledAfterNanos = stalledAfterMs * 1_000_000;
    this.nanoClock = nanoClock;
    this.retryExpectedUntilNanos = nanoClock.getAsLong();
  }

  synchronized void attemptStarted() {
    if (!isPending()) {
      mostBytes = 0;
      advancedNanos = nanoClock.getAsLong();
    }
    bytes = 0;
    isRunning = true;
  }

  /** Counts bytes that were received, or kept from an earlier attempt. */
  synchronized void add(long count) {
    bytes += count;
    if (bytes > mostBytes) {
      mostBytes = bytes;
      advancedNanos = nanoClock.getAsLong();
    }
  }

  synchronized void attemptEnded(boolean succeeded) {
    isRunning = false;
    retryExpectedUntilNanos = nanoClock.getAsLong() + (succeeded ? 0 : stalledAfterNanos);
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Whether an attempt is running, or has failed so recently that another one is expected. */
  synchronized boolean isPending() {
    return isRunning || nanoClock.getAsLong() - retryExpectedUntilNanos < 0;
  }

  synchronized boolean isStalled() {
    return isPending() && nanoClock.getAsLong() - advancedNanos >= stalledAfterNanos;
  }
}
