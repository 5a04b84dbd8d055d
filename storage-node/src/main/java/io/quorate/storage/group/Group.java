package io.quorate.storage.group;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.apply.GroupStateMachine;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.command.Command;
import io.quorate.storage.command.CommandResult;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.raft.RaftReplica;
import io.quorate.storage.watch.ChangePages;
import io.quorate.storage.watch.Watches;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica's service of one group: writes through the log, reads of the state.
 *
 * <p>Thread-safe and never blocks, but for the {@code local} reads, which look into the store, and
 * {@link #close}. Answers come exactly once, on the caller's thread when they are at hand, else on
 * a thread of the engine (which must not be held up) or of the read executor. There are no timeouts
 * here: who asked gives up by itself, and what it gave up may still be answered.
 */
public final class Group implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Group.class);

  private final RaftReplica replica;
  private final GroupStateMachine machine;
  private final BooleanSupplier diskFull;
  private final GroupClock clock;
  private final Proposer proposer;
  private final ReadExecutor reader;
  private final ReadService reads;
  private final Watches watches;
  private final ChangeReads changeReads;
  private volatile Admission admission = Admission.FREE;
  private final Map<String, Long> keptRevisions = new ConcurrentHashMap<>();
  private final List<Consumer<Position>> publishedListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> leadershipListeners = new CopyOnWriteArrayList<>();

  /**
   * @param replica drives {@code machine}; the group closes both
   * @param readExecutor runs scans and large batches of reads; bounded: what it rejects is answered
   *     as overloaded
   * @param clock the group's time, for the stamps of entries; the group's own from now on
   * @param diskFull while true, writes that add data are rejected
   */
  public Group(
      RaftReplica replica,
      GroupStateMachine machine,
      GroupLimits limits,
      Executor readExecutor,
      GroupClock clock,
      BooleanSupplier diskFull) {
    this.replica = replica;
    this.machine = machine;
    this.diskFull = diskFull;
    this.clock = clock;
    this.proposer = new Proposer(replica, limits, clock);
    this.reader = new ReadExecutor(machine, limits, clock);
    this.reads = new ReadService(replica, machine, limits, readExecutor, clock, reader);
    this.watches = new Watches(machine, readExecutor, clock::nowMs, clock::nanoTime, reads::codeOf);
    this.changeReads = new ChangeReads(replica, machine, reads, watches);
    machine.listen(new Events());
  }

  public String groupId() {
    return replica.groupId();
  }

  public RaftReplica replica() {
    return replica;
  }

  public GroupStateMachine machine() {
    return machine;
  }

  GroupClock clock() {
    return clock;
  }

  /**
   * Writes operations in one log entry, in order; each succeeds or fails for itself.
   *
   * @param operations the bytes of OperationCodec, given away
   */
  public void write(List<byte[]> operations, Consumer<Reply<Outcome>> done) {
    write(operations, admission, done);
  }

  /** As {@link #write}, of a tenant that may be suspended, and beyond its quota. */
  public void restore(List<Operation> operations, Consumer<Reply<Outcome>> done) {
    List<byte[]> encoded =
        operations.stream()
            .map(operation -> OperationCodec.write(operation, new ByteWriter(512)).toByteArray())
            .toList();
    write(encoded, Admission.FREE, done);
  }

  private void write(List<byte[]> operations, Admission rules, Consumer<Reply<Outcome>> callback) {
    Consumer<Reply<Outcome>> done = replies(callback);
    if (operations.isEmpty()) {
      done.accept(new Reply.Results<>(List.of()));
      return;
    }
    ErrorCode refused = reads.refusal();
    if (refused == null && operations.size() > Limits.MAX_FRAME_OPERATIONS) {
      refused = ErrorCode.INVALID_ARGUMENT;
    }
    if (refused != null) {
      done.accept(new Reply.Failed<>(refused, refused.title()));
      return;
    }
    PendingWrite write;
    try {
      write = new PendingWrite(operations, refusals(rules), clock.nanoTime(), done);
    } catch (MalformedException e) {
      String detail = "malformed operation: " + e.getMessage();
      done.accept(new Reply.Failed<>(ErrorCode.INVALID_ARGUMENT, detail));
      return;
    }
    if (write.operations() == 0) {
      write.allRefused();
    } else {
      proposer.submit(write);
    }
  }

  /**
   * What all replies have in common: a failure names the leader, and a callback that throws keeps
   * no others of the same entry or round from their replies.
   */
  private <T> Consumer<Reply<T>> replies(Consumer<Reply<T>> callback) {
    return reply -> {
      try {
        callback.accept(
            reply instanceof Reply.Failed<T> failed
                ? new Reply.Failed<>(failed.code(), failed.detail(), replica.leaderHint())
                : reply);
      } catch (RuntimeException e) {
        LOG.error("group {}: a reply was not delivered", groupId(), e);
      }
    };
  }

  /** What of a frame is not done, by how things are at this moment. */
  private Function<Operation, @Nullable ErrorCode> refusals(Admission rules) {
    boolean isDiskFull = diskFull.getAsBoolean();
    return operation -> {
      if (machine.hasApplied(operation)) {
        // It only gets the outcome that it had, though its own effect may have used up a quota.
        return rules.refusalOfRead(operation.tenantId());
      }
      return isDiskFull && operation.adds()
          ? ErrorCode.OVERLOADED
          : rules.refusalOfWrite(groupId(), operation, machine);
    };
  }

  /** Reads; linearizable at the leader, or at any replica what it has applied. */
  public void read(ReadFrames.Request request, Consumer<Reply<ReadResult>> callback) {
    Consumer<Reply<ReadResult>> done = replies(callback);
    if (request.operations().size() == 1
        && request.operations().get(0) instanceof ReadOperation.Changes asked) {
      ErrorCode refused = admission.refusalOfRead(asked.tenantId());
      if (refused == null) {
        changeReads.ask(asked, done);
      } else {
        done.accept(Reply.of(new ReadResult.Refused(refused, "")));
      }
    } else {
      reads.read(request, done);
    }
  }

  /** Times out long polls for changes; to be called periodically. */
  public void endLongWaits() {
    watches.endLongWaits();
  }

  /** Pending long polls for changes. */
  public int waitingWatches() {
    return watches.waiting();
  }

  /** Proposes a command of the node's own; fails with a {@link QuorateException}. */
  public CompletionStage<CommandResult> propose(Command command) {
    ErrorCode refused = reads.refusal();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused.error(refused.title()));
    }
    PendingCommand pending = new PendingCommand(command, new CompletableFuture<>());
    proposer.submit(pending);
    return pending.result();
  }

  /**
   * Gives up history below a revision, at the leader; fails with a {@link QuorateException}, such
   * as REVISION_IN_FUTURE.
   *
   * @param revision 0: the present one
   * @return the position after it
   */
  public CompletionStage<Position> compact(long revision) {
    return reads
        .linearizable(StateView::position)
        .thenCompose(
            present -> {
              // Unsigned, as in frames: a negative one is beyond all.
              if (Long.compareUnsigned(revision, present.revision()) > 0) {
                throw Refusals.of(ChangePages.inFuture(revision, present));
              }
              return propose(new Command.Compact(revision == 0 ? present.revision() : revision));
            })
        .thenApply(done -> machine.position());
  }

  /**
   * What a function finds in the group's own keys, linearizable; it runs on a thread for reads.
   * Fails with a {@link QuorateException}: of the group, or the function's own.
   */
  public <T> CompletionStage<T> readOwn(Function<OwnKeys, T> read) {
    return reads.linearizable(view -> read.apply(new OwnKeys(view)));
  }

  /** As {@link #readOwn}, of what this replica has applied, on the caller's thread. */
  public <T> T readOwnLocally(Function<OwnKeys, T> read) {
    try (StateView view = machine.view()) {
      return read.apply(new OwnKeys(view));
    }
  }

  /**
   * Says what of the past can be read, from now on. Both functions are called at reads of the past,
   * by any thread.
   *
   * @param oldestReadable of a tenant; 0: whatever there is
   * @param revisionBefore the revision of so many milliseconds ago, or a little earlier; 0: unknown
   */
  void readHistory(IntToLongFunction oldestReadable, LongUnaryOperator revisionBefore) {
    reader.readHistory(oldestReadable, revisionBefore);
  }

  /** Asks these rules for each operation from now on. */
  public void admitBy(Admission rules) {
    admission = rules;
    reader.admitBy(rules);
  }

  /**
   * Keeps history from a revision on, for who reads at it for long. Counts while this replica
   * leads.
   *
   * @param reader a name of its own, which it must release
   */
  public void keepHistoryFrom(String reader, long revision) {
    keptRevisions.put(reader, revision);
  }

  public void releaseHistory(String reader) {
    keptRevisions.remove(reader);
  }

  /** What the settings say is old may go, but nothing from this revision on. */
  long keptRevision() {
    return keptRevisions.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
  }

  /** Calls the listener after each publication, on the apply thread: it must not block. */
  public void onPublished(Consumer<Position> listener) {
    publishedListeners.add(listener);
  }

  /** Calls the listener when this replica begins to lead, and when it ends; it must not block. */
  void onLeadership(Runnable listener) {
    leadershipListeners.add(listener);
  }

  /** Operations that wait for a log entry, for metrics. */
  public int queuedOperations() {
    return proposer.queuedOperations();
  }

  /** Answers all that waits, stops the replica, and closes the state cleanly; blocks. */
  @Override
  public void close() {
    end(ErrorCode.UNAVAILABLE, "the node is shutting down");
    replica.close();
    machine.close();
  }

  private void end(ErrorCode code, String detail) {
    proposer.end(code, detail);
    reads.end(code, detail);
    watches.end(code, detail);
  }

  private final class Events implements GroupStateMachine.Listener {
    @Override
    public void changed(byte[] storeKey) {
      watches.changed(storeKey);
    }

    @Override
    public void published(Position position) {
      watches.published(position);
      for (Consumer<Position> listener : publishedListeners) {
        try {
          listener.accept(position);
        } catch (RuntimeException e) {
          LOG.error("group {}: a listener failed", groupId(), e);
        }
      }
    }

    @Override
    public void leaderStarted(long term, long stampMs) {
      clock.started(term, stampMs);
      leadershipListeners.forEach(Runnable::run);
    }

    @Override
    public void leaderStopped() {
      clock.stopped();
      changeReads.end();
      leadershipListeners.forEach(Runnable::run);
    }

    @Override
    public void failed(Throwable error) {
      end(ErrorCode.REPLICA_FAILED, "the replica failed");
    }
  }
}
