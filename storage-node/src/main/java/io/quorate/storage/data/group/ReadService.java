package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.group.ReadRounds.Waiting;
import io.quorate.storage.data.mvcc.DiskWaits;
import io.quorate.storage.data.mvcc.NotCachedException;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.reads.DiskReads;
import io.quorate.storage.data.reads.ReadTask;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues reads for a read-index round and chooses their thread. A few point reads run inline on the
 * thread that ends the round, since a hand-over costs more than they do; all others run on the read
 * executor. Neither waits for the disk: a frame that would do so continues on {@link DiskReads}.
 * Thread-safe.
 */
final class ReadService {
  private static final Logger LOG = LoggerFactory.getLogger(ReadService.class);

  static final String HELD = "the group is raising its revision; retry in a few seconds";

  /** Long enough for a node that has just started to hear from a leader. */
  private static final long LEADER_SEARCH_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RaftReplica replica;
  private final GroupStateMachine machine;
  private final GroupLimits limits;
  private final Executor executor;
  private final ReadExecutor reader;
  private final ReadRounds rounds;
  private final RevisionHold hold;
  private final GroupClock clock;
  private final TenantOperations load;
  private final long openedNanos;
  private volatile DiskReads disk;

  ReadService(
      RaftReplica replica,
      GroupStateMachine machine,
      GroupLimits limits,
      Executor executor,
      GroupClock clock,
      ReadExecutor reader,
      RevisionHold hold,
      TenantOperations load) {
    this.clock = clock;
    this.openedNanos = clock.nanoTime();
    this.load = load;
    this.hold = hold;
    this.replica = replica;
    this.machine = machine;
    this.limits = limits;
    this.executor = executor;
    this.disk = new DiskReads(executor);
    this.reader = reader;
    this.rounds = new ReadRounds(replica, limits, clock, this::runAll);
  }

  void readDiskOn(DiskReads threads) {
    disk = threads;
  }

  void read(ReadFrames.Request request, long estimate, Consumer<Reply<ReadResult>> done) {
    Frame frame = new Frame(request.operations(), request.stale(), estimate, done);
    if (!request.stale()) {
      submit(frame);
    } else if (hold.isActive() && replica.isLeader()) {
      frame.failed(ErrorCode.UNAVAILABLE, HELD);
    } else if (mayReadStale()) {
      runAll(List.of(frame));
    } else {
      frame.failed(ErrorCode.UNAVAILABLE, "this replica is catching up with its group; retry");
    }
  }

  <T> CompletionStage<T> linearizable(Function<StateView, T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    submit(new Call<>(read, result));
    return result;
  }

  /** Rejects reads that wait for a round, and future linearizable reads. */
  void end(ErrorCode code, String detail) {
    rounds.end(code, detail);
  }

  /** Why this replica cannot serve requests that need the leader; null when it can. */
  @Nullable ErrorCode refusal() {
    if (machine.failure() != null) {
      return ErrorCode.REPLICA_FAILED;
    }
    if (!replica.isLeader()) {
      return ErrorCode.NOT_LEADER;
    }
    // Read after the leadership: a survivor is held before it makes itself the leader.
    return hold.isActive() ? ErrorCode.UNAVAILABLE : null;
  }

  private void submit(Waiting waiting) {
    ErrorCode refused = refusal();
    if (refused != null) {
      waiting.failed(refused, refused.title());
    } else {
      rounds.submit(waiting);
    }
  }

  /**
   * A replica that is catching up could return very old state, so it leaves stale reads to the
   * others. If it finds no leader, it can't catch up, and its state may be all that is left.
   */
  private boolean mayReadStale() {
    if (!replica.isCatchingUp()) {
      return true;
    }
    return replica.leaderId() == null
        && clock.nanoTime() - openedNanos >= LEADER_SEARCH_NANOS
        && machine.position().revision() > 0;
  }

  private void runAll(List<Waiting> ready) {
    int pointReads = 0;
    List<Waiting> cheap = new ArrayList<>(ready.size());
    for (Waiting waiting : ready) {
      if (waiting instanceof Frame frame
          && frame.hasPointReadsOnly()
          && frame.cost() <= Work.TURN) {
        pointReads += frame.reads();
        cheap.add(waiting);
      } else {
        execute(List.of(waiting));
      }
    }
    // The writer of a cold store can wait for the disk while it holds a lock that readers need.
    if (pointReads <= limits.inlineReads() && !machine.isCold()) {
      cheap.forEach(Waiting::run);
    } else if (!cheap.isEmpty()) {
      execute(cheap);
    }
  }

  private void execute(List<Waiting> ready) {
    int line = ready.get(0).line();
    long cost = 0;
    for (Waiting waiting : ready) {
      line = waiting.line() == line ? line : 0;
      cost += waiting.cost();
    }
    long queuedNanos = clock.nanoTime();
    try {
      executor.execute(
          new ReadTask(line, cost, () -> runQueued(ready, queuedNanos), () -> refuse(ready)));
    } catch (RejectedExecutionException e) {
      refuse(ready);
    }
  }

  private void runQueued(List<Waiting> ready, long queuedNanos) {
    long waitNanos = clock.nanoTime() - queuedNanos;
    for (Waiting waiting : ready) {
      if (waiting instanceof Frame frame) {
        for (ReadOperation read : frame.operations) {
          load.countWait(read.tenantId(), waitNanos);
        }
      }
      waiting.run();
    }
  }

  private static void refuse(List<Waiting> ready) {
    ready.forEach(
        waiting -> waiting.failed(ErrorCode.OVERLOADED, "too many reads in progress; retry later"));
  }

  /** Maps a read failure to an error code; a store failure also stops the replica. */
  ErrorCode codeOf(Throwable error) {
    if (error instanceof QuorateException known) {
      return known.code();
    } else if (error instanceof StoreFailedException) {
      machine.fail(error);
      return ErrorCode.REPLICA_FAILED;
    } else if (error instanceof RevisionException) {
      // A raise or a compaction has overtaken a read of the current state, so a retry succeeds.
      return ErrorCode.UNAVAILABLE;
    }
    LOG.error("group {}: a read failed", replica.groupId(), error);
    return ErrorCode.INTERNAL;
  }

  /** A frame of reads. */
  private final class Frame implements Waiting {
    private final List<ReadOperation> operations;
    private final boolean isStale;
    private final long estimate;
    private final Consumer<Reply<ReadResult>> done;

    Frame(
        List<ReadOperation> operations,
        boolean isStale,
        long estimate,
        Consumer<Reply<ReadResult>> done) {
      this.estimate = estimate;
      this.isStale = isStale;
      this.operations = operations;
      this.done = done;
    }

    boolean hasPointReadsOnly() {
      for (ReadOperation operation : operations) {
        if (!(operation.plain() instanceof ReadOperation.Get
            || operation instanceof ReadOperation.TenantState)) {
          return false;
        }
      }
      return true;
    }

    @Override
    public int reads() {
      return operations.size();
    }

    @Override
    public int line() {
      int tenantId = operations.isEmpty() ? 0 : operations.get(0).tenantId();
      for (ReadOperation operation : operations) {
        if (operation.tenantId() != tenantId) {
          return 0;
        }
      }
      return tenantId == 0 ? 0 : GroupWork.lineOf(tenantId, operations, estimate);
    }

    @Override
    public long cost() {
      return Math.max(Work.OPERATION, estimate);
    }

    @Override
    public void run() {
      Reply<ReadResult> reply;
      try {
        reply = DiskWaits.forbid(() -> reader.read(operations, isStale));
      } catch (NotCachedException missing) {
        continueOnDisk();
        return;
      } catch (Throwable e) {
        reply = failure(e);
      }
      done.accept(reply);
    }

    private void continueOnDisk() {
      Runnable refusal = () -> refuse(List.of(this));
      if (hasPointReadsOnly()) {
        disk.preload(
            line(),
            operations,
            one -> reader.read(List.of(one), isStale),
            this::runWaiting,
            refusal);
      } else {
        disk.execute(new ReadTask(line(), cost(), () -> runWaiting(new long[reads()]), refusal));
      }
    }

    /** Runs where it may wait, and charges the operations for their earlier reads from disk. */
    private void runWaiting(long[] work) {
      Reply<ReadResult> reply;
      try {
        reply = reader.read(operations, isStale, work);
      } catch (Throwable e) {
        reply = failure(e);
      }
      done.accept(reply);
    }

    private Reply<ReadResult> failure(Throwable error) {
      ErrorCode code = codeOf(error);
      return new Reply.Failed<>(code, code.title());
    }

    @Override
    public void failed(ErrorCode code, String detail) {
      done.accept(new Reply.Failed<>(code, detail));
    }
  }

  /** An internal read of the node. */
  private final class Call<T> implements Waiting {
    private final Function<StateView, T> read;
    private final CompletableFuture<T> result;

    Call(Function<StateView, T> read, CompletableFuture<T> result) {
      this.read = read;
      this.result = result;
    }

    @Override
    public void run() {
      try (StateView view = machine.view()) {
        result.complete(read.apply(view));
      } catch (Throwable e) {
        ErrorCode code = codeOf(e);
        result.completeExceptionally(
            e instanceof QuorateException ? e : code.error(code.title(), e));
      }
    }

    @Override
    public void failed(ErrorCode code, String detail) {
      result.completeExceptionally(code.error(detail));
    }
  }
}
