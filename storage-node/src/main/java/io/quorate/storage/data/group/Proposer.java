package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.command.Command.LimitDeletions;
import io.quorate.storage.data.command.EntryBuilder;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit: batches pending writes into log entries and proposes them.
 *
 * <p>Each entry passes through several threads on every replica, a fixed cost of about a dozen
 * operations, while queueing adds latency. So one entry is in flight and new writes are batched for
 * the next; more are pipelined only when the batch is large enough. Each completed entry triggers
 * the next: an idle group adds no delay and a busy one fills its entries, without a timer. With a
 * distant quorum, a {@link QuorumPipeline} admits further entries. A request is never split, so its
 * operations keep their order; {@link WriteQueue} orders the requests.
 *
 * <p>Thread-safe. Entries are built and proposed outside the lock, by the submitting thread, by the
 * timer, or by the one that completes an entry, which is the apply thread.
 */
final class Proposer {
  private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

  /** An entry is pipelined only when it is at least 1/WORTHWHILE_PART full. */
  private static final int WORTHWHILE_PART = 8;

  /**
   * In a shared group, the most work in an entry, and in flight before a further entry. It also
   * bounds an entry on a nearly full disk, since replicas reclaim space only between entries.
   */
  private static final long SHARED_WORK = 2L * Work.TURN;

  private final RaftReplica replica;
  private final GroupWork work;
  private final GroupLimits limits;
  private final GroupClock clock;
  private final BooleanSupplier writesWallTime;
  private final BooleanSupplier keepsRequestIds;
  private volatile EntryObserver observer = EntryObserver.NONE;

  // Guarded by this.
  private final WriteQueue queue;
  private final Set<EntryInFlight> inFlight = new LinkedHashSet<>();
  private int entries; // dequeued and not yet completed; inFlight lags behind it
  private long workInFlight;
  private final QuorumPipeline pipeline;
  private int unproposed; // dequeued and not yet passed to Raft

  private final Set<Hold> holds = new LinkedHashSet<>();
  private @Nullable ErrorCode ended;
  private final DeletionBudget deletions;

  /**
   * Whether the newest entry has a limit on its deletions. The next limit depends on its result.
   */
  private boolean isLimited;

  private record Batch(List<QueuedCommands> requests, LimitDeletions limit) {
    static final Batch NONE = new Batch(List.of(), LimitDeletions.NONE);
  }

  /**
   * @param clock timestamps entries; the only clock that affects the replicated state
   * @param writesWallTime whether all replicas can read entries with a wall-clock time
   * @param keepsRequestIds whether all replicas can read entries that keep request ids
   */
  Proposer(
      RaftReplica replica,
      GroupLimits limits,
      MemoryAccount memory,
      GroupClock clock,
      DeletionBudget deletions,
      GroupWork work,
      BooleanSupplier writesWallTime,
      BooleanSupplier keepsRequestIds) {
    this.keepsRequestIds = keepsRequestIds;
    this.writesWallTime = writesWallTime;
    this.replica = replica;
    this.work = work;
    this.limits = limits;
    this.clock = clock;
    this.deletions = deletions;
    this.queue = new WriteQueue(limits, memory);
    this.pipeline = new QuorumPipeline(replica, clock, this::sendNext);
  }

  void observeWith(EntryObserver observer) {
    this.observer = observer;
  }

  void submit(QueuedCommands pending) {
    ErrorCode reason;
    List<QueuedCommands> refused = List.of();
    Batch next = Batch.NONE;
    synchronized (this) {
      reason = ended;
      if (reason == null) {
        refused = queue.add(pending);
        next = takeNext();
      }
    }
    if (reason != null) {
      pending.failed(reason, "the group is closed");
    }
    for (QueuedCommands each : refused) {
      each.failed(ErrorCode.OVERLOADED, "the write queue is full; retry later");
    }
    send(next);
  }

  /** Rejects queued and future writes; entries in flight get an unknown outcome. */
  void end(ErrorCode code, String detail) {
    List<QueuedCommands> refused;
    synchronized (this) {
      if (ended != null) {
        return;
      }
      ended = code;
      refused = queue.clear();
    }
    refused.forEach(pending -> pending.failed(code, detail));
    abandonInFlight(detail);
  }

  /** Gives the entries in flight an unknown outcome, which lets the queued writes follow. */
  void abandonInFlight(String detail) {
    List<EntryInFlight> lost;
    synchronized (this) {
      lost = List.copyOf(inFlight);
    }
    lost.forEach(entry -> entry.lost(detail));
  }

  /** Holds back new entries until the hold is released; writes are queued meanwhile. */
  Hold hold() {
    Hold hold = new Hold(this::release);
    boolean isDrained;
    synchronized (this) {
      holds.add(hold);
      isDrained = entries == 0;
    }
    if (isDrained) {
      hold.markDrained();
    }
    return hold;
  }

  private void release(Hold hold) {
    Batch next;
    synchronized (this) {
      holds.remove(hold);
      next = takeNext();
    }
    send(next);
  }

  private void sendNext() {
    Batch next;
    synchronized (this) {
      next = takeNext();
    }
    send(next);
  }

  synchronized int queuedOperations() {
    return queue.operations();
  }

  /** Dequeues the batch for the next entry, empty when none may be sent; under the lock. */
  private Batch takeNext() {
    if (queue.isEmpty() || !holds.isEmpty() || !mayPropose()) {
      return Batch.NONE;
    }
    entries++;
    unproposed++;
    pipeline.sent();
    List<QueuedCommands> batch =
        queue.take(work.isShared() || isLimited ? SHARED_WORK : Long.MAX_VALUE);
    workInFlight += workOf(batch);
    LimitDeletions limit = deletions.limitOf(batch);
    isLimited = limit.limits();
    return new Batch(batch, limit);
  }

  private static long workOf(List<QueuedCommands> batch) {
    long sum = 0;
    for (QueuedCommands pending : batch) {
      sum += pending.work();
    }
    return sum;
  }

  private boolean mayPropose() {
    if (entries == 0) {
      return true;
    }
    if (isLimited || (workInFlight >= SHARED_WORK * pipeline.depth() && work.isShared())) {
      return false;
    }
    boolean isWorthwhile =
        queue.operations() >= limits.entryOperations() / WORTHWHILE_PART
            || queue.bytes() >= limits.entryBytes() / WORTHWHILE_PART;
    // A small entry must not overtake one that another thread is still building.
    return (isWorthwhile && entries < limits.entriesInFlight())
        || (unproposed == 0 && pipeline.admits(entries));
  }

  private void send(Batch first) {
    Batch batch = first;
    while (!batch.requests().isEmpty()) {
      propose(batch);
      synchronized (this) {
        unproposed--;
        batch = pipeline.depth() > 1 ? takeNext() : Batch.NONE;
      }
    }
  }

  private void propose(Batch batch) {
    GroupClock.Stamp stamp = clock.now();
    EntryBuilder.Built built = build(batch, stamp.ms());
    EntryInFlight entry =
        new EntryInFlight(
            replica.groupId(),
            batch.requests(),
            built.entry(),
            clock,
            work.load(),
            observer,
            this::answered);
    boolean refused;
    synchronized (this) {
      refused = ended != null;
      if (!refused) {
        inFlight.add(entry);
      }
    }
    if (refused) {
      entry.rejected(RaftReplica.Rejection.SHUTTING_DOWN, "the group is closed");
      return;
    }
    for (QueuedCommands pending : batch.requests()) {
      if (!pending.acceptsTerm(stamp.term())) {
        entry.rejected(RaftReplica.Rejection.NOT_LEADER, "the term has changed");
        return;
      }
    }
    try {
      replica.propose(built.bytes(), stamp.term(), entry);
    } catch (RuntimeException e) {
      LOG.error("group {}: a proposal failed", replica.groupId(), e);
      entry.lost("the proposal failed");
    }
  }

  private EntryBuilder.Built build(Batch batch, long stampMs) {
    EntryBuilder builder = new EntryBuilder();
    for (QueuedCommands pending : batch.requests()) {
      pending.addTo(builder);
    }
    if (batch.limit().limits()) {
      builder.add(batch.limit());
    }
    return builder.build(
        stampMs,
        writesWallTime.getAsBoolean() ? clock.wallMs() : 0,
        keepsRequestIds.getAsBoolean());
  }

  private void answered(EntryInFlight entry) {
    queue.completed(entry.requests());
    Batch next;
    List<Hold> drained;
    synchronized (this) {
      inFlight.remove(entry);
      entries--;
      workInFlight -= workOf(entry.requests());
      drained = entries == 0 && !holds.isEmpty() ? List.copyOf(holds) : List.of();
      next = takeNext();
    }
    send(next);
    drained.forEach(Hold::markDrained);
  }
}
