package io.quorate.storage.data.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A pause of a leader's proposals, in memory only. It makes a quiet moment likely and guarantees
 * nothing: another replica may become leader at any time. Its owner must release it. Thread-safe.
 */
public final class Hold {
  private final Consumer<Hold> release;
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  Hold(Consumer<Hold> release) {
    this.release = release;
  }

  /**
   * Completes when no entry is in flight any more, or when the hold is released. It may complete on
   * the apply thread, which must not be blocked.
   */
  public CompletionStage<?> drained() {
    return drained;
  }

  /** Lets proposals continue, unless the group has another hold. Idempotent. */
  public void release() {
    release.accept(this);
    markDrained();
  }

  void markDrained() {
    drained.complete(true);
  }
}
