package io.quorate.storage.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.apply.AppliedProposal;
import io.quorate.storage.command.CommandResult;
import io.quorate.storage.command.LogEntry;
import io.quorate.storage.raft.RaftReplica.Rejection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A log entry in flight, with the requests that wait for it. Raft calls back once, and a replica's
 * failure may add a second call: the first one counts. Thread-safe.
 */
final class EntryUnderWay implements AppliedProposal {
  private final List<Pending> waiting;
  private final LogEntry entry;
  private final Consumer<EntryUnderWay> answered;
  private final GroupClock clock;
  private final long proposedNanos;
  private long committedNanos;
  private final AtomicBoolean isAnswered = new AtomicBoolean();

  /**
   * @param answered called once, before those who wait are, so that the next entry is on its way
   *     while they are told
   */
  EntryUnderWay(
      List<Pending> waiting, LogEntry entry, GroupClock clock, Consumer<EntryUnderWay> answered) {
    this.waiting = waiting;
    this.entry = entry;
    this.answered = answered;
    this.clock = clock;
    this.proposedNanos = clock.nanoTime();
  }

  /** Asked for when the entry is committed, by the thread that then applies it. */
  @Override
  public LogEntry entry() {
    if (committedNanos == 0) {
      committedNanos = clock.nanoTime();
    }
    return entry;
  }

  @Override
  public void applied(List<CommandResult> results) {
    if (isAnswered.compareAndSet(false, true)) {
      Pending.EntryTimes times =
          new Pending.EntryTimes(proposedNanos, committedNanos, clock.nanoTime());
      answered.accept(this);
      int from = 0;
      for (Pending pending : waiting) {
        int to = from + pending.operations();
        pending.applied(results.subList(from, to), times);
        from = to;
      }
    }
  }

  @Override
  public void rejected(Rejection reason, String detail) {
    fail(Rejections.codeOf(reason), detail);
  }

  @Override
  public void lost(String detail) {
    fail(ErrorCode.OUTCOME_UNKNOWN, detail);
  }

  private void fail(ErrorCode code, String detail) {
    if (isAnswered.compareAndSet(false, true)) {
      answered.accept(this);
      for (Pending pending : waiting) {
        pending.failed(code, detail);
      }
    }
  }
}
