package io.quorate.gateway.quota;

import io.quorate.gateway.batch.LoopTimer;

/**
 * Delays rate limit rejections. A client that retries at once could keep an event loop busy with
 * rejections alone; with the delay, each of its connections retries about ten times a second. The
 * delay has jitter, or the retries would arrive in bursts and hold up other requests.
 *
 * <p>On its event loop only.
 */
final class DelayedRejections {
  /** Limit on delayed rejections, which are held in memory; further ones are sent at once. */
  static final int MOST = 4_000;

  private static final int LEAST_MS = 80;

  private final LoopTimer timer;
  private int waiting;

  DelayedRejections(LoopTimer timer) {
    this.timer = timer;
  }

  /** Sends a rejection after a delay, or at once if too many are pending. */
  void add(Runnable refusal) {
    if (waiting >= MOST) {
      refusal.run();
      return;
    }
    waiting++;
    timer.scheduleNanos(
        (LEAST_MS + timer.random(LEAST_MS)) * 1_000_000L,
        () -> {
          waiting--;
          refusal.run();
        });
  }
}
