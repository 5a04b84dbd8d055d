package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import java.util.List;

/** Queued commands that go into one log entry together; completed exactly once. */
interface QueuedCommands {
  int operations();

  long bytes();

  /** Reports the cost per tenant; one tenant's cost may be reported in several parts. */
  void costs(Bill bill);

  void addTo(EntryBuilder entry);

  /** Delivers the results of the commands, in order. */
  void applied(List<CommandResult> results, EntryTimes times);

  /** When an entry was proposed, committed and applied, by the node's monotonic clock. */
  record EntryTimes(long proposedNanos, long committedNanos, long appliedNanos) {}

  /** The commands were not applied; with {@link ErrorCode#OUTCOME_UNKNOWN}, they may have been. */
  void failed(ErrorCode code, String detail);

  /** Receives the cost charged to a tenant. */
  interface Bill {
    void add(int tenantId, long cost);
  }
}
