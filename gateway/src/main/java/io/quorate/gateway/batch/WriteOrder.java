package io.quorate.gateway.batch;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
    IdentityHashMap<Future<?>, PendingOperation<O, R>> inFrame = new IdentityHashMap<>();
    IdentityHashMap<Future<?>, List<PendingOperation<O, R>>> waiting = new IdentityHashMap<>();
    for (PendingOperation<O, R> pending : taken) {
      Future<?> predecessor = pending.predecessor;
      if (predecessor == null
          || predecessor.succeeded()
          || hasSameEpoch(pending, inFrame.get(predecessor))) {
        frame.add(pending);
        inFrame.put(pending.future(), pending);
        continue;
      }
      List<PendingOperation<O, R>> run = waiting.get(predecessor);
      if (run != null) {
        // They are resubmitted together, so that they can share a frame.
        run.add(pending);
        waiting.put(pending.future(), run);
      } else if (predecessor.failed()) {
        failUnsent(pending);
      } else {
        waiting.put(pending.future(), await(predecessor, pending, timer, resubmit));
      }
    }
    return frame;
  }

  /** Returns the writes that wait for a response; more can be added until it arrives. */
  private static <O, R> List<PendingOperation<O, R>> await(
      Future<?> predecessor,
      PendingOperation<O, R> first,
      LoopTimer timer,
      Consumer<PendingOperation<O, R>> resubmit) {
    List<PendingOperation<O, R>> run = new ArrayList<>(List.of(first));
    long sinceNanos = timer.nanoTime();
    // As in the wait for admission, only the time behind large writes extends a deadline.
    boolean extendsDeadlines = first.isBehindLargeWrites();
    predecessor.onComplete(
        response -> {
          for (PendingOperation<O, R> next : run) {
            long nowNanos = timer.nanoTime();
            if (extendsDeadlines) {
              next.deadlineNanos += nowNanos - sinceNanos;
            }
            if (next.overdue(nowNanos)) {
              failUnsent(next);
            } else {
              resubmit.accept(next);
            }
          }
        },
        failure -> run.forEach(WriteOrder::failUnsent));
    return run;
  }

  /** A group may reject one epoch and accept the next. */
  private static boolean hasSameEpoch(
      PendingOperation<?, ?> pending, @Nullable PendingOperation<?, ?> predecessor) {
    return predecessor != null
        && pending.operation instanceof Operation later
        && predecessor.operation instanceof Operation earlier
        && later.epoch() == earlier.epoch();
  }

  /** Else each write would wait a full timeout, and be applied unexpectedly late. */
  private static void failUnsent(PendingOperation<?, ?> pending) {
    pending.fail(
        ErrorCode.UNAVAILABLE,
        "not sent, since an earlier write of the batch to this key failed or took too long");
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
