package io.quorate.storage.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.command.CommandResult;
import io.quorate.storage.command.EntryBuilder;
import java.util.List;

/** Commands that wait for the log and go into one entry together; answered exactly once. */
interface QueuedCommands {
  int operations();

  long bytes();

  /** Tells what it costs whom: each tenant once, or several times with a part of it. */
  void costs(Bill bill);

  void addTo(EntryBuilder entry);

  /** The results of its commands, in order. */
  void applied(List<CommandResult> results, EntryTimes times);

  /** When an entry was proposed, committed and applied, by the node's monotonic clock. */
  record EntryTimes(long proposedNanos, long committedNanos, long appliedNanos) {}

  /** Not applied, or with {@link ErrorCode#OUTCOME_UNKNOWN} perhaps. */
  void failed(ErrorCode code, String detail);

  /** Takes a tenant's part. */
  interface Bill {
    void add(int tenantId, long cost);
  }
}
