package io.quorate.gateway.batch;

import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a write from overtaking its predecessor, which may be waiting for admission or for a new
 * route. A write is sent in its predecessor's frame, or after the predecessor's response.
 */
final class WriteOrder {
  private WriteOrder() {}

  /**
   * Returns the operations that may form a frame.
   *
   * @param resubmit gets each of the others when its predecessor has a response
   */
  static <O, R> List<PendingOperation<O, R>> sendable(
      List<PendingOperation<O, R>> taken,
      LoopTimer timer,
      Consumer<PendingOperation<O, R>> resubmit) {
    if (!hasSuccessor(taken)) {
      return taken;
    }
    List<PendingOperation<O, R>> frame = new ArrayList<>(taken.size());
    Set<Future<?>> inFrame = Collections.newSetFromMap(new IdentityHashMap<>());
    long nowNanos = timer.nanoTime();
    for (PendingOperation<O, R> pending : taken) {
      Future<?> predecessor = pending.predecessor;
      if (predecessor == null || predecessor.succeeded() || inFrame.contains(predecessor)) {
        frame.add(pending);
        inFrame.add(pending.future());
      } else {
        predecessor.onComplete(
            response -> {
              pending.deadlineNanos += timer.nanoTime() - nowNanos;
              resubmit.accept(pending);
            },
            // Else each write would wait a full timeout, and be applied unexpectedly late.
            failure ->
                pending.fail(
                    ErrorCode.UNAVAILABLE,
                    "not sent, since an earlier write of the batch to this key failed"));
      }
    }
    return frame;
  }

  private static boolean hasSuccessor(List<? extends PendingOperation<?, ?>> operations) {
    for (PendingOperation<?, ?> pending : operations) {
      if (pending.predecessor != null) {
        return true;
      }
    }
    return false;
  }
}
