package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.TxnCost;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.TxnShards;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.Version;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Tries a part's comparisons and both branches without writing, and collects the leases whose end
 * could change the result before the part is resolved. On the apply thread.
 */
final class Ballot {
  private final TxnApplier applier;
  private final GroupPart part;
  private final NavigableSet<Long> leases = new TreeSet<>();
  private boolean hasSpace = true;

  Ballot(TxnApplier applier, GroupPart part) {
    this.applier = applier;
    this.part = part;
  }

  /**
   * Returns the vote, without its revisions.
   *
   * @throws StepRejected if a comparison exceeds a limit, or if the log entry's budget is used up
   */
  TxnVote.Builder vote() throws StepRejected {
    TxnVote.Builder vote = TxnVote.newBuilder();
    part.plain().txn().leaseIds().forEach(leases::add);
    TxnRun run = start();
    try {
      for (Compare compare : part.plain().txn().compares()) {
        run.requireFewLoadedBytes(part.plain().txn());
        if (TxnShards.of(compare, part.plain().shardCount()) == TxnShards.ALL) {
          vote.addSums(run.reads().sum((Compare.OfKeys) compare));
        } else if (!run.reads().holds(compare)) {
          vote.setComparisonFailed(true);
          break;
        }
      }
    } finally {
      applier.charge(run, null);
    }
    int comparedKeys = run.budget().cost().getVisitedKeys();
    if (!vote.getComparisonFailed()) {
      vote.setSuccess(branch(true, comparedKeys));
    }
    return vote.setFailure(branch(false, comparedKeys));
  }

  private TxnVote.Branch.Builder branch(boolean succeeded, int comparedKeys) throws StepRejected {
    TxnRun run = start();
    Outcome outcome = run.evaluate(succeeded, TxnCost.getDefaultInstance(), applier.revision());
    applier.charge(run, null);
    TxnVote.Branch.Builder branch = TxnVote.Branch.newBuilder();
    if (outcome instanceof Outcome.StepRefused refused) {
      if (refused.code().retryable()) {
        throw new StepRejected(refused.code());
      }
      return branch.setError(refused.code().id()).setFailedStep(refused.step());
    }
    hasSpace &= run.overlay().hasSpaceToKeep(part.context().rules());
    TxnCost cost = run.budget().cost();
    return branch
        .setWriters(run.overlay().isEmpty() ? 0 : 1)
        .setCost(cost.toBuilder().setVisitedKeys(cost.getVisitedKeys() + comparedKeys));
  }

  private TxnRun start() {
    TxnRun run = applier.run(part, applier.revision() + 1);
    run.overlay().observe(this::read);
    return run;
  }

  private void read(Version version) {

    if (version.leaseId() != 0) {
      leases.add(version.leaseId());
    }
  }

  /** Whether the kept versions of either branch fit. A committed part can't be rejected. */
  boolean hasSpace() {
    return hasSpace;
  }

  /** The leases that the part names, and those of the keys that it has read. */
  NavigableSet<Long> leases() {
    return leases;
  }

  /**
   * Whether a key that the part would lock, or a lease that it would pin, is about to be deleted.
   */
  boolean hasOverdueKeys(KeyLocks locks) {
    int tenantId = part.operation().tenantId();
    return applier.writer().expirations().overdue(tenantId, applier.stampMs()).stream()
            .map(StoreKeys::keyOf)
            .anyMatch(locks.all()::contains)
        || leases.stream()
            .anyMatch(leaseId -> applier.leases().isOverdue(tenantId, leaseId, applier.stampMs()));
  }
}
