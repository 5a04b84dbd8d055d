package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Contention;
import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
import io.quorate.runtime.fair.WorkEstimates;
import io.quorate.runtime.fair.WorkGate;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Shares one replica's {@link Work} between tenants. It estimates each frame, paces those that may
 * wait, and corrects the estimates by what the frame has really cost.
 *
 * <p>A frame may wait if it has the operations of only one tenant, and nobody waits behind it. That
 * is true of direct calls. A gateway sends such frames once replies say that the group is shared,
 * and keeps its other frames light. Thread-safe.
 */
public final class GroupWork implements AutoCloseable {
  private static final String OVERLOADED =
      "the tenant has more costly requests pending than its share of the group can serve; send fewer at once, or retry later";

  private static final int QUEUED_WRITE_TURNS = 256;

  /** A queued read holds almost no memory. */
  private static final int QUEUED_READ_TURNS = 4_096;

  private final GroupClock clock;
  private final TenantOperations load;
  private final MemoryAccount queuedWrites;
  private final Contention contention = new Contention();
  private final WorkEstimates estimates = new WorkEstimates();
  private final WorkGate log;
  private final WorkGate readThreads;

  GroupWork(
      GroupClock clock,
      TenantOperations load,
      MemoryAccount queuedWrites,
      LongSupplier quorumTripNanos) {
    this.clock = clock;
    this.load = load;
    this.queuedWrites = queuedWrites;
    this.log = newGate(1, QUEUED_WRITE_TURNS, quorumTripNanos);
    this.readThreads =
        newGate(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            QUEUED_READ_TURNS,
            quorumTripNanos);
  }

  private WorkGate newGate(int windowTurns, int queuedTurns, LongSupplier tripNanos) {
    return new WorkGate(
        windowTurns, queuedTurns, contention, tripNanos, clock::nanoTime, clock.timer()::after);
  }

  public WorkEstimates estimates() {
    return estimates;
  }

  public Contention contention() {
    return contention;
  }

  WorkGate logGate() {
    return log;
  }

  TenantOperations load() {
    return load;
  }

  boolean isShared() {
    return contention.isShared(clock.nanoTime());
  }

  /**
   * Passes a frame of writes on in its turn, or fails it as overloaded.
   *
   * @param patienceMs 0 if it must not wait
   */
  void admit(PendingWrite write, int patienceMs, Proposer proposer) {
    if (patienceMs == 0 || write.hasOnlyRenewals() || !isShared()) {
      proposer.submit(write);
      return;
    }
    // The operations are on the heap as they arrived, and decoded.
    long heapBytes = 2 * write.bytes();
    if (!queuedWrites.admits(heapBytes, heapBytes <= MemoryAccount.GUARANTEED_BYTES)) {
      write.failed(ErrorCode.OVERLOADED, OVERLOADED);
      return;
    }
    queuedWrites.reserve(heapBytes);
    log.submit(
        write.tenantId(),
        write.work(),
        patienceMs,
        permit -> {
          queuedWrites.release(heapBytes);
          write.holds(permit);
          proposer.submit(write);
        },
        () -> {
          queuedWrites.release(heapBytes);
          write.failed(ErrorCode.OVERLOADED, OVERLOADED);
        });
  }

  /** Serves a frame of reads whose work is estimated. */
  interface Reader {
    void read(long estimate, Consumer<Reply<ReadResult>> done);
  }

  /**
   * As for writes, and adds the frame's work to its reply.
   *
   * @param needsRound whether the reads will wait for the quorum
   */
  void admit(
      List<ReadOperation> reads,
      int patienceMs,
      boolean needsRound,
      Reader reader,
      Consumer<Reply<ReadResult>> done) {
    long arrivedNanos = clock.nanoTime();
    long estimate = estimate(reads, arrivedNanos);
    if (patienceMs == 0 || reads.isEmpty()) {
      reader.read(estimate, reply -> complete(reads, reply, WorkGate.Permit.FREE, done));
      return;
    }
    int tenantId = reads.get(0).tenantId();
    Consumer<WorkGate.Permit> start =
        permit -> {
          load.countWait(tenantId, reads.size() * (clock.nanoTime() - arrivedNanos));
          reader.read(estimate, reply -> complete(reads, reply, permit, done));
        };
    Runnable reject = () -> done.accept(new Reply.Failed<>(ErrorCode.OVERLOADED, OVERLOADED));
    int line = lineOf(tenantId, reads, estimate);
    if (needsRound) {
      readThreads.submit(line, estimate, patienceMs, start, reject);
    } else {
      readThreads.submitLocal(line, estimate, patienceMs, start, reject);
    }
  }

  /**
   * The line of a frame in a fair queue. Light reads of single keys and leases are a part of
   * renewals, so they don't wait behind their tenant's scans.
   */
  static int lineOf(int tenantId, List<ReadOperation> reads, long estimate) {
    if (estimate > Work.TURN) {
      return tenantId;
    }
    for (ReadOperation read : reads) {
      if (!(read.plain() instanceof ReadOperation.Get
          || read.plain() instanceof ReadOperation.Lease
          || read instanceof ReadOperation.TenantState)) {
        return tenantId;
      }
    }
    return FairQueue.renewalsOf(tenantId);
  }

  private long estimate(List<ReadOperation> reads, long nowNanos) {
    long total = 0;
    int lastTenantId = 0;
    for (ReadOperation read : reads) {
      long work = estimates.of(read);
      if (read.tenantId() != lastTenantId) {
        lastTenantId = read.tenantId();
        contention.saw(lastTenantId, work, nowNanos);
      }
      total += work;
    }
    return total;
  }

  /**
   * Charges a long poll for the changes that it returns. While it waits, it competes with nobody.
   */
  Consumer<Reply<ReadResult>> charging(
      ReadOperation.Changes poll, Consumer<Reply<ReadResult>> done) {
    return reply -> complete(List.of(poll), reply, WorkGate.Permit.FREE, done);
  }

  private void complete(
      List<ReadOperation> reads,
      Reply<ReadResult> reply,
      WorkGate.Permit permit,
      Consumer<Reply<ReadResult>> done) {
    if (!(reply instanceof Reply.Results<ReadResult> served)) {
      permit.release(0);
      done.accept(reply);
      return;
    }
    long total = 0;
    try {
      long[] work = charge(reads, served);
      for (long units : work) {
        total += units;
      }
      // The callback encodes the reply, which is a part of the work.
      done.accept(
          new Reply.Results<>(served.results(), served.times(), new WorkReport(isShared(), work)));
    } finally {
      permit.release(total);
    }
  }

  /** Returns the work of each read. */
  private long[] charge(List<ReadOperation> reads, Reply.Results<ReadResult> served) {
    // The executor reports what was visited but not returned.
    long[] work = served.work() == null ? new long[reads.size()] : served.work().work();
    for (int i = 0; i < work.length; i++) {
      ReadOperation read = reads.get(i);
      ReadResult result = served.results().get(i);
      if (!(result instanceof ReadResult.Refused)) {
        work[i] += Work.declared(read) + ResultSizes.work(result);
        estimates.correct(read, work[i]);
        load.countWork(read.tenantId(), work[i]);
      }
    }
    return work;
  }

  @Override
  public void close() {
    queuedWrites.close();
  }
}
