package io.quorate.storage.data.apply;

import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import java.util.List;

/** A proposal that receives its results from the state machine; groups accept no other kind. */
public interface AppliedProposal extends Proposal {
  /** The decoded entry, so that the leader need not decode its own proposal. */
  LogEntry entry();

  /** Reports work while the entry is applied, as {@code WorkMeter.Listener} does. */
  default void worked(int command, int tenantId, long work) {}

  /**
   * The entry was applied and is visible to readers.
   *
   * @param results in the order of the entry's commands
   */
  void applied(List<CommandResult> results);
}
