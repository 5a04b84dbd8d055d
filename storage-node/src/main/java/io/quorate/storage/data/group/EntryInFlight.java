package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.AppliedProposal;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A log entry in flight, with the requests that wait for it. Raft calls back once, and a replica's
 * failure may add a second call: the first one counts. Thread-safe.
 */
final class EntryInFlight implements AppliedProposal {
  private final List<QueuedCommands> waiting;
  private final LogEntry entry;
  private final Consumer<EntryInFlight> answered;
  private final GroupClock clock;
  private final String groupId;
  private final TenantOperations load;
  private final long[] work;
  private final EntryObserver.Observation observation;
  private final long proposedNanos;
  private long committedNanos;
  private final AtomicBoolean isAnswered = new AtomicBoolean();

  /**
   * @param answered called once, before the requests are completed, so that the next entry is
   *     already in flight while their replies are sent
   */
  EntryInFlight(
      String groupId,
      List<QueuedCommands> waiting,
      LogEntry entry,
      GroupClock clock,
      TenantOperations load,
      EntryObserver observer,
      Consumer<EntryInFlight> answered) {
    this.waiting = waiting;
    this.entry = entry;
    this.load = load;
    this.work = new long[entry.commands().size()];
    this.answered = answered;
    this.clock = clock;
    this.groupId = groupId;
    this.observation = observer.proposed();
    this.proposedNanos = clock.nanoTime();
  }

  List<QueuedCommands> requests() {
    return waiting;
  }

  /** Records the commit time: the apply thread calls this just before it applies the entry. */
  @Override
  public LogEntry entry() {
    if (committedNanos == 0) {
      committedNanos = clock.nanoTime();
    }
    return entry;
  }

  @Override
  public void worked(int command, int tenantId, long units) {
    work[command] += units;
    load.countWork(tenantId, units);
    Command cause = entry.commands().get(command);
    if (cause instanceof Command.Move || cause instanceof Command.RemoveTenant) {
      load.attributeToJob(tenantId, units);
    }
  }

  @Override
  public void applied(List<CommandResult> results) {
    if (isAnswered.compareAndSet(false, true)) {
      QueuedCommands.EntryTimes times =
          new QueuedCommands.EntryTimes(proposedNanos, committedNanos, clock.nanoTime());
      answered.accept(this);
      int from = 0;
      int operations = 0;
      long bytes = 0;
      long queuedNanos = 0;
      for (QueuedCommands pending : waiting) {
        int to = from + pending.commands();
        operations += pending.operations();
        pending.worked(work, from);
        pending.applied(results.subList(from, to), times);
        from = to;
        bytes += pending.bytes();
        queuedNanos = Math.max(queuedNanos, pending.queuedNanos(times));
      }
      observation.applied(groupId, operations, bytes, times.after(queuedNanos));
    }
  }

  @Override
  public void rejected(Rejection reason, String detail) {
    fail(reason.code(), detail);
  }

  @Override
  public void lost(String detail) {
    fail(ErrorCode.OUTCOME_UNKNOWN, detail);
  }

  private void fail(ErrorCode code, String detail) {
    if (isAnswered.compareAndSet(false, true)) {
      answered.accept(this);
      for (QueuedCommands pending : waiting) {
        pending.failed(code, detail);
      }
    }
  }
}
