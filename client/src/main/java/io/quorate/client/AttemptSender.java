package io.quorate.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one attempt of a call, through the gateway or directly to a storage node. */
interface AttemptSender<T> {

  /**
   * Sends one attempt. Cancelling the future cancels the request. The future completes
   * exceptionally only for a response that can't be decoded.
   *
   * @param tokens null for unauthenticated calls
   * @param deadlineNanos the {@link System#nanoTime} at which {@link Attempts} cancels the future
   */
  CompletableFuture<AttemptResult<T>> attempt(@Nullable Tokens tokens, long deadlineNanos);
}
