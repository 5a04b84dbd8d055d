package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import java.util.List;

/** Queued commands that go into one log entry together; completed exactly once. */
interface QueuedCommands {
  int operations();

  /** The number of commands in the log, which can include some that are no operations. */
  default int commands() {
    return operations();
  }

  long bytes();

  /** The estimated {@link Work}, which does not change. */
  default long work() {
    return (long) Work.OPERATION * operations() + bytes();
  }

  /** Delivers the real work of the commands, which begins at that index, before their results. */
  default void worked(long[] work, int from) {}

  /** Reports the cost per tenant; one tenant's cost may be reported in several parts. */
  void costs(Bill bill);

  /** How long a client's request was queued before its entry was proposed; 0 for other commands. */
  default long queuedNanos(EntryTimes times) {
    return 0;
  }

  /** Whether the commands may enter the log in that term. */
  default boolean acceptsTerm(long term) {
    return true;
  }

  /** Whether the commands can delete keys of tenants. */
  default boolean mayDelete() {
    return false;
  }

  void addTo(EntryBuilder entry);

  /** Delivers the results of the commands, in order. */
  void applied(List<CommandResult> results, EntryTimes times);

  /** When an entry was proposed, committed and applied, by the node's monotonic clock. */
  record EntryTimes(long proposedNanos, long committedNanos, long appliedNanos) {
    /** The times of a request that was queued for so long before. */
    NodeTimes after(long queuedNanos) {
      return new NodeTimes(
          (queuedNanos + appliedNanos - proposedNanos) / 1_000,
          queuedNanos / 1_000,
          (committedNanos - proposedNanos) / 1_000,
          (appliedNanos - committedNanos) / 1_000);
    }
  }

  /** The commands were not applied; with {@link ErrorCode#OUTCOME_UNKNOWN}, they may have been. */
  void failed(ErrorCode code, String detail);

  /** Receives the cost charged to a tenant. */
  interface Bill {
    void add(int tenantId, long cost);
  }
}
