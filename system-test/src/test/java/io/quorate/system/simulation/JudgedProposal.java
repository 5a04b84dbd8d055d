package io.quorate.system.simulation;

import io.quorate.storage.data.apply.AppliedProposal;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import java.util.List;

/** A pending proposal whose results are compared with the reference model. */
record JudgedProposal(
    ReplicaSite site, ReferenceGroup reference, long index, long term, AppliedProposal proposal)
    implements AppliedProposal {

  static Proposal of(
      ReplicaSite site, ReferenceGroup reference, long index, long term, Proposal proposal) {
    return new JudgedProposal(site, reference, index, term, (AppliedProposal) proposal);
  }

  @Override
  public LogEntry entry() {
    return Sabotage.entry(site, proposal.entry(), term);
  }

  @Override
  public void applied(List<CommandResult> results) {
    reference.judge(index, results, site.name());
    proposal.applied(results);
  }

  @Override
  public void rejected(Rejection reason, String detail) {
    proposal.rejected(reason, detail);
  }

  @Override
  public void lost(String detail) {
    proposal.lost(detail);
  }
}
