package io.quorate.storage.data.group;

import io.quorate.internal.v1.TxnReply;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.StateListener;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.reads.DiskReads;
import io.quorate.storage.data.watch.ChangePages;
import io.quorate.storage.data.watch.HistoryWindows;
import io.quorate.storage.data.watch.Watches;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one group on one replica: writes through the Raft log, reads from the state machine.
 *
 * <p>Thread-safe and non-blocking, except {@code readOwnLocally}, which reads the store, {@link
 * #confirmedView} and {@link #close}. Each request gets exactly one reply: on the caller's thread
 * when it is available at once, else on a thread of the Raft engine (which must not be blocked) or
 * of the read executor. There are no timeouts here: callers enforce their own, and may still get a
 * reply afterwards.
 */
public final class Group implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Group.class);

  private final RaftReplica replica;
  private final GroupStateMachine machine;
  private final GroupClock clock;
  private final Proposer proposer;
  private final DeletionBudget deletions;
  private final ReadExecutor reader;
  private final ReadService reads;
  private final WriteService writes;
  private final Watches watches;
  private final ChangeReads changeReads;
  private final RevisionHold hold;
  private final HistoryHolds historyHolds;
  private final TenantOperations load;
  private final GroupWork work;
  private final LockQueue locks;
  private final StepPacer steps;
  private final TxnResultCounts txnResults = new TxnResultCounts();
  private volatile @Nullable Coordinator coordinator;
  private volatile Admission admission = Admission.FREE;
  private volatile Supplier<Outcome.@Nullable Refused> fence = () -> null;
  private volatile LongSupplier spaceForJobs = () -> Long.MAX_VALUE;
  private volatile boolean marksTime;
  private volatile boolean hasEnded;
  private final AtomicBoolean isMarking = new AtomicBoolean();
  private final List<Consumer<Position>> publishedListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> leadershipListeners = new CopyOnWriteArrayList<>();

  /**
   * @param replica drives {@code machine}; the group closes both
   * @param readExecutor runs scans and large batches of reads; bounded: reads that it rejects fail
   *     as overloaded
   * @param clock provides the timestamps of entries; the group takes ownership of it
   * @param diskFull while true, writes that add data are rejected
   */
  public Group(
      RaftReplica replica,
      GroupStateMachine machine,
      GroupLimits limits,
      MemoryBudget memory,
      Executor readExecutor,
      GroupClock clock,
      BooleanSupplier diskFull) {
    this.replica = replica;
    this.machine = machine;
    this.clock = clock;
    this.load = new TenantOperations(clock::nanoTime);
    this.work =
        new GroupWork(
            clock,
            load,
            memory.account(MemoryUse.WRITES, replica.groupId()),
            replica::quorumTripNanos);
    this.deletions = new DeletionBudget(machine::deletions, clock::nanoTime);
    this.proposer =
        new Proposer(
            replica,
            limits,
            memory.account(MemoryUse.WRITES, replica.groupId()),
            clock,
            deletions,
            work,
            () -> marksTime || machine.lastTimeMark() != null,
            () -> admission.keepsRequestIds());
    this.reader = new ReadExecutor(machine, limits, clock);
    this.hold = new RevisionHold(machine);
    this.historyHolds = new HistoryHolds(machine);
    this.reads = new ReadService(replica, machine, limits, readExecutor, clock, reader, hold, load);
    MemoryAccount leases = memory.account(MemoryUse.LEASES, replica.groupId());
    RequestIdAdmission requestIds = new RequestIdAdmission(machine, memory.requestIds());
    this.writes =
        new WriteService(
            replica.groupId(), machine, proposer, reads, clock, work, leases, requestIds, diskFull);
    this.watches =
        new Watches(
            machine,
            memory.account(MemoryUse.WATCHES, replica.groupId()),
            readExecutor,
            work.estimates()::ofChanges,
            reader::windows,
            clock::nowMs,
            clock::nanoTime,
            reads::codeOf);
    this.changeReads = new ChangeReads(replica, machine, reads, watches);
    this.locks =
        new LockQueue(
            machine::transactions,
            clock.timer(),
            memory.account(MemoryUse.WRITES, replica.groupId()));
    this.steps = new StepPacer(work, clock, machine::transactions, this::propose);
    machine.listen(new Events());
    writes.countMemory();
  }

  public String groupId() {
    return replica.groupId();
  }

  public boolean isMeta() {
    return groupId().equals(CatalogKeys.GROUP);
  }

  public RaftReplica replica() {
    return replica;
  }

  public GroupStateMachine machine() {
    return machine;
  }

  /** The group time, by which keys expire. It falls behind Unix time with each election. */
  public long nowMs() {
    return clock.nowMs(machine.position());
  }

  public GroupClock clock() {
    return clock;
  }

  /** Sets the observer of the entries that are proposed from now on. */
  public void observeWith(EntryObserver observer) {
    proposer.observeWith(observer);
  }

  /**
   * Writes operations in one log entry, in order; each succeeds or fails independently.
   *
   * @param operations encoded by OperationCodec; the group takes ownership of the arrays
   */
  public void write(List<byte[]> operations, Consumer<Reply<Outcome>> done) {
    write(operations, 0, done);
  }

  /**
   * Writes operations of one tenant, in its turn.
   *
   * @param patienceMs how long they may wait for other tenants' work; 0: they may not
   */
  public void write(List<byte[]> operations, int patienceMs, Consumer<Reply<Outcome>> done) {
    write(operations, null, patienceMs, done);
  }

  /**
   * Serves a gateway's frame of writes. Its reply must begin with {@link #seen} if it has a tag.
   */
  public void write(WriteFrames.Request frame, int patienceMs, Consumer<Reply<Outcome>> done) {
    if (frame.waitMs() == 0) {
      write(frame.operations(), frame.tag(), patienceMs, done);
    } else {
      new WaitingCalls(this, frame.waitMs()).write(frame.operations(), done);
    }
  }

  private void write(
      List<byte[]> operations,
      @Nullable FrameTag tag,
      int patienceMs,
      Consumer<Reply<Outcome>> done) {
    if (!isFenced(done)) {
      writes.write(operations, tag, patienceMs, admission, false, replies(done));
    }
  }

  /** What a gateway needs to tag its next frames. */
  public FrameTag.Seen seen() {
    return writes.seen();
  }

  /**
   * As {@link #write}, but bypasses admission control: the tenant may be suspended or over quota.
   * The job's priority paces it instead of the gate.
   */
  void restore(List<byte[]> encoded, Consumer<Reply<Outcome>> done) {
    if (!isFenced(done)) {
      writes.write(encoded, null, 0, admission, true, replies(done));
    }
  }

  /** Rejects a frame if the fence is closed. */
  private <T> boolean isFenced(Consumer<Reply<T>> done) {
    Outcome.Refused refused = fence.get();
    if (refused != null) {
      replies(done).accept(new Reply.Failed<>(refused.code(), refused.detail()));
    }
    return refused != null;
  }

  /**
   * Sets what rejects all writes of clients and jobs, and linearizable reads.
   *
   * @param refusal is called for each frame, and must not block
   */
  public void fenceBy(Supplier<Outcome.@Nullable Refused> refusal) {
    fence = refusal;
  }

  /**
   * Wraps a callback: adds the leader hint to failures, and catches exceptions so that other
   * requests of the same entry or round still get their replies.
   */
  <T> Consumer<Reply<T>> replies(Consumer<Reply<T>> callback) {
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

  /** Serves linearizable reads at the leader, and stale reads at any replica. */
  public void read(ReadFrames.Request request, Consumer<Reply<ReadResult>> callback) {
    read(request, 0, callback);
  }

  /** Serves reads of one tenant in its turn, as {@link #write(List, int, Consumer)} does writes. */
  public void read(
      ReadFrames.Request request, int patienceMs, Consumer<Reply<ReadResult>> callback) {
    if (!request.stale() && isFenced(callback)) {
      return;
    }
    Consumer<Reply<ReadResult>> done = replies(callback);
    if (request.operations().size() == 1
        && request.operations().get(0) instanceof ReadOperation.Changes asked) {
      ErrorCode refused = admission.refusalOfRead(asked);
      if (refused != null) {
        done.accept(Reply.of(new ReadResult.Refused(refused, "")));
      } else if (asked.waitMs() > 0) {
        changeReads.ask(asked, work.charging(asked, done));
      } else {
        load.countBackground(asked.tenantId());
        work.admit(
            request.operations(),
            patienceMs,
            asked.fromNow(),
            (estimate, read) -> changeReads.ask(asked, read),
            done);
      }
    } else if (request.operations().size() == 1
        && request.operations().get(0) instanceof ReadOperation.EndPolls polls) {
      changeReads.endPolls(polls, done);
    } else {
      for (ReadOperation operation : request.operations()) {
        load.countRead(operation.tenantId());
      }
      work.admit(
          request.operations(),
          patienceMs,
          !request.stale(),
          (estimate, read) -> reads.read(request, estimate, read),
          done);
    }
  }

  /** Times out long polls for changes; to be called periodically. */
  public void endLongWaits() {
    watches.expirePolls();
  }

  /**
   * Measures the time that this replica resumes from if it is elected; to be called each second.
   */
  public void followTime() {
    clock.sample(replica.leaderId() != null);
  }

  /** Pending long polls for changes. */
  public int waitingWatches() {
    return watches.pending();
  }

  /** Proposes an internal command of the node; fails with a {@link QuorateException}. */
  public CompletionStage<CommandResult> propose(Command command) {
    return propose(command, units -> {});
  }

  /** Also reports the command's work, before its result. */
  CompletionStage<CommandResult> propose(Command command, LongConsumer worked) {
    return propose(command, 0, worked);
  }

  private CompletionStage<CommandResult> propose(
      Command command, long estimate, LongConsumer worked) {
    ErrorCode refused = reads.refusal();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused.error(refused.title()));
    }
    return submit(command, estimate, worked);
  }

  /** As {@link #propose}, for the steps of a recovery, which the {@link #hold} waits for. */
  public CompletionStage<CommandResult> proposeDespiteHold(Command command) {
    return submit(command, 0, units -> {});
  }

  private CompletionStage<CommandResult> submit(
      Command command, long estimate, LongConsumer worked) {
    PendingCommand pending =
        new PendingCommand(command, estimate, worked, new CompletableFuture<>());
    proposer.submit(pending);
    return pending.result();
  }

  /**
   * Proposes a step of a two-phase commit. A part passes admission control like any write, but
   * nothing rejects the steps that end a transaction. Fails as {@link #propose} does.
   */
  public CompletionStage<TxnReply> step(Command.CommitStep step) {
    return step(step, 0);
  }

  /**
   * As {@link #step(Command.CommitStep)}.
   *
   * @param patienceMs how long it may wait for other tenants' work; 0 for the default
   */
  public CompletionStage<TxnReply> step(Command.CommitStep step, long patienceMs) {
    GroupPart part = step.part();
    Outcome.Refused refused = part == null ? null : fence.get();
    if (part != null && refused == null) {
      refused = writes.refusalOfPart(part.operation(), step.step().getSerializedSize(), admission);
    }
    if (refused != null) {
      return CompletableFuture.completedStage(Outcomes.reply(refused));
    }
    return steps.propose(step, patienceMs);
  }

  /** The term in which this replica leads; 0 if it does not, or has failed or is closed. */
  public long leaderTerm() {
    return hasEnded ? 0 : clock.now().term();
  }

  public LockQueue locks() {
    return locks;
  }

  public TxnResultCounts txnResults() {
    return txnResults;
  }

  public void coordinateBy(Coordinator commits) {
    coordinator = commits;
  }

  /** Set before the group gets requests. */
  public Coordinator coordinator() {
    return Objects.requireNonNull(coordinator, "the group has no coordinator");
  }

  public RevisionHold hold() {
    return hold;
  }

  /**
   * Raises the revision, at the leader. Pending long polls fail first: they would time out at the
   * new revision, whereas their retries learn that the history is gone.
   */
  public CompletionStage<CommandResult> raiseRevision(Command.RaiseRevision raise) {
    watches.failAll(ErrorCode.UNAVAILABLE, ReadService.HELD);
    return proposeDespiteHold(raise);
  }

  /**
   * Lets this replica write wall-clock times into entries; a group that has a time mark does so
   * anyway. To be called periodically once all nodes can read such entries: a leader then proposes
   * an empty entry if the group has no mark yet, or if the clock has gone back.
   */
  public void markTime() {
    marksTime = true;
    TimeMark last = machine.lastTimeMark();
    boolean isDue =
        last == null ? machine.position().revision() > 0 : last.isAheadOf(clock.wallMs());
    if (isDue && clock.isLeading() && isMarking.compareAndSet(false, true)) {
      propose(new Command.CatalogUpdate(List.of(), List.of()))
          .whenComplete((result, error) -> {
            isMarking.set(false);
            if (error != null) {
              LOG.debug("time mark not written, retrying group={}", groupId(), error);
            }
          });
    }
  }

  /** Holds back this replica's new log entries until the caller releases the hold. */
  public Hold holdProposals() {
    return proposer.hold();
  }

  /**
   * Compacts the history below a revision, at the leader; fails with a {@link QuorateException},
   * such as REVISION_IN_FUTURE.
   *
   * @param revision 0 for the current revision
   * @return the position after the compaction
   */
  public CompletionStage<Position> compact(long revision) {
    return reads
        .linearizable(StateView::position)
        .thenCompose(present -> {
          Outcome.Refused refused = fence.get();
          if (refused != null) {
            throw Refusals.of(refused);
          }
          // Revisions are unsigned in frames: a negative one is in the future.
          if (Long.compareUnsigned(revision, present.revision()) > 0) {
            throw Refusals.of(ChangePages.inFuture(revision, present));
          }
          long wanted = revision == 0 ? present.revision() : revision;
          return propose(new Command.Compact(wanted)).thenApply(done -> compactedTo(wanted));
        });
  }

  private Position compactedTo(long wanted) {
    Position position = machine.position();
    if (position.compactRevision() < wanted) {
      throw ErrorCode.CHANGE_IN_PROGRESS.error(
          "the group was compacted only to revision %s, because a revert, a move or a restore in place holds its later history; retry when that job has ended"
              .formatted(position.compactRevision()));
    }
    return position;
  }

  /**
   * Runs a linearizable read of the group's internal keys on the read executor. Fails with a {@link
   * QuorateException} from the group or from the function.
   */
  public <T> CompletionStage<T> readOwn(Function<OwnKeys, T> read) {
    return reads.linearizable(view -> read.apply(new OwnKeys(view)));
  }

  /** As {@link #readOwn}, but reads the whole state. */
  public <T> CompletionStage<T> readState(Function<StateView, T> read) {
    return reads.linearizable(read);
  }

  /**
   * Opens a view with all acknowledged writes, which a new leader may not have applied yet. Blocks,
   * and fails as {@link #readOwn} does unless this replica leads.
   */
  public StateView confirmedView() {
    var _ = reads.linearizable(StateView::position).toCompletableFuture().join();
    return machine.view();
  }

  public GroupWork work() {
    return work;
  }

  public TenantOperations load() {
    return load;
  }

  /**
   * Sets the disk space that every replica has for the history of deleted keys.
   *
   * @param space must not block, and must be unlimited below the format level {@code LONG_RUNNING}
   */
  public void limitDeletionsTo(Supplier<DeletionSpace> space) {
    deletions.measureBy(space);
  }

  /** Sets the bytes that every replica can store without its reserve; it must not block. */
  public void limitJobsTo(LongSupplier bytes) {
    spaceForJobs = bytes;
  }

  public long spaceForJobs() {
    return spaceForJobs.getAsLong();
  }

  public RequestIdAdmission requestIds() {
    return writes.requestIds();
  }

  public boolean isDiskFull() {
    return writes.diskFull().getAsBoolean();
  }

  /** As {@link #readOwn}, but reads this replica's applied state, on the caller's thread. */
  public <T> T readOwnLocally(Function<OwnKeys, T> read) {
    try (StateView view = machine.view()) {
      return read.apply(new OwnKeys(view));
    }
  }

  /** Sets the threads that wait for the disk; until then, those of the read executor do. */
  public void readDiskOn(DiskReads threads) {
    reads.readDiskOn(threads);
    machine.preloadOn(threads);
  }

  /** Sets the tenants' limits on historical reads. */
  void limitHistory(HistoryWindows windows) {
    reader.limitHistory(windows);
  }

  /** Sets the admission rules for all further operations. */
  public void admitBy(Admission rules) {
    admission = rules;
    reader.admitBy(rules);
  }

  boolean hasCatalog() {
    return admission.hasCatalog();
  }

  /** The tenants whose leases in this group must not expire now. */
  List<Integer> sparedTenants() {
    return admission.cannotRenew().filter(tenantId -> machine.leases(tenantId) > 0).toList();
  }

  boolean hasAuthors() {
    return admission.hasAuthors();
  }

  public HistoryHolds historyHolds() {
    return historyHolds;
  }

  /**
   * The revision at a time, by this replica's time marks; 0 if they don't reach back that far.
   *
   * @throws io.quorate.storage.data.mvcc.RevisionException if a compaction overtakes the search
   */
  public long revisionAt(long timeMs) {
    try (StateView view = machine.view()) {
      return new Timeline(view).at(timeMs, clock.wallMs()).map(Timeline.Point::revision).orElse(0L);
    }
  }

  /** Calls the listener after each publication, on the apply thread: it must not block. */
  public void onPublished(Consumer<Position> listener) {
    publishedListeners.add(listener);
  }

  /** Calls the listener when this replica gains or loses leadership; it must not block. */
  public void onLeadership(Runnable listener) {
    leadershipListeners.add(listener);
  }

  /** Operations that wait for a log entry, for metrics. */
  public int queuedOperations() {
    return proposer.queuedOperations();
  }

  /** Fails all pending requests, stops the replica, and closes the state cleanly; blocks. */
  @Override
  public void close() {
    end(ErrorCode.UNAVAILABLE, "the node is shutting down");
    replica.close();
    machine.close();
    writes.leaseMemory().close();
    writes.requestIds().close();
    locks.close();
    work.close();
  }

  private void end(ErrorCode code, String detail) {
    hasEnded = true;
    proposer.end(code, detail);
    reads.end(code, detail);
    locks.endWaits();
    watches.failAll(code, detail);
    leadershipListeners.forEach(Runnable::run);
  }

  private final class Events implements StateListener {
    @Override
    public void changed(byte[] storeKey) {
      watches.changed(storeKey);
    }

    @Override
    public void rerouted(int tenantId) {
      watches.rerouted(tenantId);
      load.reset(tenantId);
    }

    @Override
    public void published(Position position) {
      clock.applied();
      watches.published(position);
      locks.published();
      writes.countMemory();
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
    public void deposed() {
      proposer.abandonInFlight("another replica leads, and this one is behind with applying");
    }

    @Override
    public void leaderStopped() {
      clock.stopped();
      changeReads.end();
      locks.endWaits();
      leadershipListeners.forEach(Runnable::run);
    }

    @Override
    public void failed(Throwable error) {
      end(ErrorCode.REPLICA_FAILED, "the replica failed");
    }
  }
}
