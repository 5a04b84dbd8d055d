package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for a call. An interrupt cancels the call, and the thread stays interrupted. */
final class Blocking {
  private Blocking() {}

  /** Waits for a read. */
  static <T> T read(CompletableFuture<T> call) {
    return await(call, HttpCall.Effect.NONE);
  }

  /** Waits for a write. After an interrupt, its outcome is unknown. */
  static <T> T write(CompletableFuture<T> call) {
    return await(call, HttpCall.Effect.NOT_IDEMPOTENT);
  }

  static <T> T await(CompletableFuture<T> call, HttpCall.Effect effect) {
    try {
      return call.get();
    } catch (InterruptedException e) {
      call.cancel(true);
      Thread.currentThread().interrupt();
      ErrorCode code =
          effect == HttpCall.Effect.NONE ? ErrorCode.DEADLINE_EXCEEDED : ErrorCode.OUTCOME_UNKNOWN;
      throw code.error("interrupted while waiting for the server", e).thrownHere();
    } catch (ExecutionException e) {
      Throwable cause = AsyncChain.unwrapped(e.getCause() == null ? e : e.getCause());
      if (cause instanceof QuorateException error) {
        throw error.thrownHere();
      }
      throw new IllegalStateException("a call ended unexpectedly", cause);
    }
  }
}
