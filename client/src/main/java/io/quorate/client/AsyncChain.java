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
    var unused = whenComplete((result, error) -> pending.cancel());
  }

  /** Goes on with what a step comes to; its failure is the end. */
  final <S> void follow(CompletableFuture<S> step, Consumer<S> then) {
    pending.set(step);
    var unused =
        step.whenComplete(
            (result, error) -> {
              if (error != null) {
                completeExceptionally(unwrapped(error));
              } else {
                guarded(() -> then.accept(result));
              }
            });
  }

  /** Does something unless it is over. A bug must not leave anybody waiting. */
  final void guarded(Runnable step) {
    if (isDone()) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      completeExceptionally(e);
    }
  }

  /** What failed, without what the JDK put around it. */
  static Throwable unwrapped(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }
}
