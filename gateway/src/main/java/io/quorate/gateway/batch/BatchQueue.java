package io.quorate.gateway.batch;

import io.quorate.proto.op.Limits;
import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Operations pending for the next batch to a group: a fair queue between tenants, by work. It is
 * bounded for backpressure: when it is full it sheds load, dropping the newest operation of the
 * tenant with the most pending. On its event loop only.
 */
final class BatchQueue<O, R> {
  private static final long QUANTUM = 8L * Work.OPERATION;

  /** Limit on a batch's estimated response size, since other operations wait behind it. */
  private static final long BATCH_RESPONSE_BYTES = 1 << 20;

  private final BatchLimits limits;
  private final BatchCoalescer.Member coalescer;
  private final FairQueue<PendingOperation<O, R>> waiting =
      new FairQueue<>(QUANTUM, pending -> pending.work);
  private long bytes;

  BatchQueue(BatchLimits limits, BatchCoalescer.Member coalescer) {
    this.limits = limits;
    this.coalescer = coalescer;
  }

  int size() {
    return waiting.size();
  }

  /**
   * Adds an operation.
   *
   * @return the operations shed because the queue is full: this one, or those of tenants with more
   *     pending
   */
  List<PendingOperation<O, R>> add(PendingOperation<O, R> pending) {
    List<PendingOperation<O, R>> shed = new ArrayList<>(0);
    while (isFull(pending)) {
      PendingOperation<O, R> displaced = waiting.displace(pending.line(), pending.work);
      if (displaced == null) {
        shed.add(pending);
        return shed;
      }
      left(displaced);
      shed.add(displaced);
    }
    if (pending.isRenewal()) {
      waiting.addUrgent(pending.line(), pending);
    } else {
      waiting.add(pending.line(), pending);
    }
    entered(pending);
    return shed;
  }

  private boolean isFull(PendingOperation<O, R> pending) {
    return waiting.size() >= limits.groupOperations()
        || bytes + pending.bytes > limits.groupBytes();
  }

  /** Requeues operations for a retry: at the front, in their original order. */
  void putBack(List<PendingOperation<O, R>> operations) {
    for (int i = operations.size() - 1; i >= 0; i--) {
      PendingOperation<O, R> pending = operations.get(i);
      if (!pending.done()) {
        waiting.putBack(pending.line(), pending);
        entered(pending);
      }
    }
  }

  /** Removes and returns the operations that are past their deadline or already completed. */
  List<PendingOperation<O, R>> takeOverdue(long nowNanos) {
    List<PendingOperation<O, R>> overdue = new ArrayList<>(0);
    waiting.removeIf(pending -> {
      boolean isOver = pending.done() || pending.overdue(nowNanos);
      if (isOver) {
        left(pending);
        overdue.add(pending);
      }
      return isOver;
    });
    return overdue;
  }

  /**
   * Removes the operations of the next batch.
   *
   * @param estimate the current estimate, which replies may have corrected since an operation was
   *     queued
   */
  List<PendingOperation<O, R>> take(int maxOperations, long maxWork, ToLongFunction<O> estimate) {
    List<PendingOperation<O, R>> taken = new ArrayList<>(Math.min(waiting.size(), maxOperations));
    long takenBytes = 0;
    long work = 0;
    long responseBytes = 0;
    PendingOperation<O, R> next = waiting.peek();
    while (next != null
        && taken.size() < maxOperations
        && (taken.isEmpty()
            || (takenBytes + next.bytes <= Limits.MAX_REQUEST_BYTES
                && work + estimate.applyAsLong(next.operation) <= maxWork
                && responseBytes + next.responseBytes <= BATCH_RESPONSE_BYTES))) {
      waiting.poll();
      left(next);
      if (!next.done() && next.requireWanted()) {
        taken.add(next);
        takenBytes += next.bytes;
        work += estimate.applyAsLong(next.operation);
        responseBytes += next.responseBytes;
      }
      next = waiting.peek();
    }
    return taken;
  }

  private void entered(PendingOperation<O, R> pending) {
    bytes += pending.bytes;
    coalescer.waiting(1);
  }

  private void left(PendingOperation<O, R> pending) {
    bytes -= pending.bytes;
    coalescer.waiting(-1);
  }
}
