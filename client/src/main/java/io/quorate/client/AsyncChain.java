package io.quorate.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * A future that completes through a chain of asynchronous steps, each run on the thread that
 * completed the previous one. Cancelling it, or a timeout on it, cancels the pending step.
 */
abstract class AsyncChain<T> extends CompletableFuture<T> {
  final StepInFlight pending = new StepInFlight();

  AsyncChain() {
    var _ = whenComplete((result, error) -> pending.cancel());
  }

  /** Continues with a step's result. If the step fails, the chain fails. */
  final <S> void follow(CompletableFuture<S> step, Consumer<S> then) {
    pending.set(step);
    var _ =
        step.whenComplete((result, error) -> {
          if (pending.isCancelled()) {
            return;
          }
          if (error == null) {
            guarded(() -> then.accept(result));
          } else {
            fail(unwrapped(error));
          }
        });
  }

  /** Runs a step unless the chain is done. Whatever it throws fails the chain. */
  final void guarded(Runnable step) {
    if (isDone()) {
      return;
    }
    try {
      step.run();
    } catch (Throwable e) {
      fail(e);
    }
  }

  /** Ends the chain after a step has failed or thrown. */
  void fail(Throwable error) {
    completeExceptionally(error);
  }

  /** Unwraps a CompletionException. */
  static Throwable unwrapped(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }
}
