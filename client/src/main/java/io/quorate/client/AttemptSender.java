package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one attempt of a call, through the gateway or directly to a storage node. */
interface AttemptSender<T> {

  /**
   * Sends it once. Cancelling the future lets go of the request. It completes exceptionally only
   * for answers that can't be read.
   *
   * @param tokens null for calls that need no sign-in
   */
  CompletableFuture<AttemptResult<T>> attempt(@Nullable Tokens tokens, Duration remaining);
}
