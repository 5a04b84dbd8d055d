package io.quorate.client;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The current step of a sequence of requests and timers. Cancellation also reaches a step that is
 * set concurrently or later. Thread-safe.
 */
final class StepInFlight {
  private volatile @Nullable Future<?> current;
  private volatile boolean cancelled;

  void set(Future<?> step) {
    current = step;
    if (cancelled) {
      step.cancel(true);
    }
  }

  void cancel() {
    cancelled = true;
    Future<?> step = current;
    if (step != null) {
      step.cancel(true);
    }
  }

  boolean isCancelled() {
    return cancelled;
  }
}
