package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnCost;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnVote;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnShards;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A transaction, divided between its groups. Each part keeps the positions of its steps, so results
 * and errors need no translation. Pure.
 */
final class TxnPlan {
  /** Stands for a step of another group. */
  private static final TxnStep SKIPPED =
      new TxnStep.Nested(new Txn(List.of(), List.of(), List.of()));

  private final Operation operation;
  private final WriteContext context;
  private final Operation.TransactShards whole;
  private final long epoch;
  private final String home;
  private final List<String> participants;
  private final boolean mayStage;
  private final SortedMap<String, BitSet> shardsByGroup = new TreeMap<>();

  /**
   * Divides a transaction by the routes of its tenant.
   *
   * @throws io.quorate.proto.error.QuorateException if the tenant or one of its shards has no route
   */
  TxnPlan(Command.Data transaction, RoutingTable routing) {
    this.operation = transaction.operation();
    this.context = transaction.context();
    this.whole = (Operation.TransactShards) operation.plain();
    this.epoch = routing.epoch();
    TenantRoute tenant = routing.tenant(whole.tenantId());
    if (tenant.shards() != whole.shardCount()) {
      throw QuorateException.invalid("the transaction is for another number of shards");
    }
    this.home = tenant.groupOf(TenantRoute.HOME_SHARD).groupId();
    BitSet shards = whole.shards();
    shards.set(TenantRoute.HOME_SHARD);
    shards.stream()
        .forEach(shard ->
            shardsByGroup
                .computeIfAbsent(tenant.groupOf(shard).groupId(), first -> new BitSet())
                .set(shard));
    this.participants =
        shardsByGroup.keySet().stream().filter(groupId -> !groupId.equals(home)).toList();
    this.mayStage =
        routing.hasParallelCommits()
            && !participants.isEmpty()
            && participants.stream().allMatch(groupId -> routing.haveSameVoters(home, groupId));
  }

  Operation operation() {
    return operation;
  }

  Command.Data transaction() {
    return new Command.Data(operation, context);
  }

  String home() {
    return home;
  }

  /** What coordinating it takes on the heap: the transaction, and a part with its encoding. */
  long bytes() {
    return 1_024 + 3L * whole.txn().bytes();
  }

  /** The groups besides the home group, in the order in which they are locked. */
  List<String> participants() {
    return participants;
  }

  /**
   * Whether its groups allow a parallel commit. They must have the same voters, so that a new
   * leader of the home group finds a quorum in the others.
   */
  boolean mayStage() {
    return mayStage;
  }

  /** The record that an attempt stages. */
  TxnRecord stage(long id, long term) {
    TxnRecord.Builder stage = TxnRecord.newBuilder().setId(id).setEpoch(epoch).setTerm(term);
    participants.forEach(groupId -> stage.addParticipantsBuilder().setGroupId(groupId));
    if (operation instanceof Operation.Idempotent request) {
      stage.setRequest(GroupPart.keyOf(request));
    }
    return stage.build();
  }

  /** Whether the comparisons hold, given the sum of all groups' votes. */
  boolean succeeds(TxnVote all) {
    if (all.getComparisonFailed()) {
      return false;
    }
    Iterator<Long> sums = all.getSumsList().iterator();
    for (Compare compare : whole.txn().compares()) {
      if (TxnShards.of(compare, whole.shardCount()) == TxnShards.ALL
          && !((Compare.OfKeys) compare).holdsFor(sums.next())) {
        return false;
      }
    }
    return true;
  }

  GroupPart partOf(String groupId) {
    return part(groupId, TxnVote.getDefaultInstance());
  }

  /**
   * The home group's part. It compares what the participants' sums leave of each range, and fails
   * at their first failed step.
   */
  GroupPart homePart(TxnVote others) {
    return part(home, others);
  }

  private GroupPart part(String groupId, TxnVote others) {
    BitSet shards = Objects.requireNonNull(shardsByGroup.get(groupId));
    List<Compare> compares = new ArrayList<>();
    Iterator<Long> sums = others.getSumsList().iterator();
    for (Compare compare : whole.txn().compares()) {
      int shard = TxnShards.of(compare, whole.shardCount());
      if (shard == TxnShards.ALL) {
        compares.add(((Compare.OfKeys) compare).without(sums.hasNext() ? sums.next() : 0));
      } else if (shards.get(shard)) {
        compares.add(compare);
      }
    }
    Txn txn =
        new Txn(
            compares,
            steps(whole.txn().success(), shards, others.getSuccess()),
            steps(whole.txn().failure(), shards, others.getFailure()));
    Operation part =
        new Operation.TransactShards(
            whole.tenantId(), shards.nextSetBit(0), epoch, whole.shardCount(), txn);
    return new GroupPart(
        operation instanceof Operation.Idempotent request
            ? new Operation.Idempotent(request.requestId(), request.fingerprint(), part)
            : part,
        shards,
        context);
  }

  private List<TxnStep> steps(List<TxnStep> branch, BitSet shards, TxnVote.Branch others) {
    List<TxnStep> steps = new ArrayList<>(branch.size());
    for (TxnStep step : branch) {
      int shard = TxnShards.of(step, whole.shardCount());
      steps.add(shard == TxnShards.ALL || shards.get(shard) ? step : SKIPPED);
    }
    if (others.getError() != 0) {
      steps.set(others.getFailedStep(), new TxnStep.Fail(ErrorCode.ofId(others.getError())));
    }
    return steps;
  }

  /** What two sets of groups vote together. */
  static TxnVote sum(TxnVote one, TxnVote other) {
    TxnVote.Builder sum =
        TxnVote.newBuilder()
            .setLastCommit(Math.max(one.getLastCommit(), other.getLastCommit()))
            .setComparisonFailed(one.getComparisonFailed() || other.getComparisonFailed())
            .setSuccess(sum(one.getSuccess(), other.getSuccess()))
            .setFailure(sum(one.getFailure(), other.getFailure()));
    for (int i = 0; i < Math.max(one.getSumsCount(), other.getSumsCount()); i++) {
      sum.addSums(
          (i < one.getSumsCount() ? one.getSums(i) : 0)
              + (i < other.getSumsCount() ? other.getSums(i) : 0));
    }
    return sum.build();
  }

  private static TxnVote.Branch.Builder sum(TxnVote.Branch one, TxnVote.Branch other) {
    boolean failsFirst =
        one.getError() != 0
            && (other.getError() == 0 || one.getFailedStep() <= other.getFailedStep());
    return (failsFirst ? one : other)
        .toBuilder()
            .setWriters(one.getWriters() + other.getWriters())
            .setCost(
                TxnCost.newBuilder()
                    .setReadBytes(
                        Math.min(
                            Limits.MAX_TXN_READ_BYTES + 1,
                            one.getCost().getReadBytes() + other.getCost().getReadBytes()))
                    .setVisitedKeys(
                        one.getCost().getVisitedKeys() + other.getCost().getVisitedKeys())
                    .setDeletedKeys(
                        one.getCost().getDeletedKeys() + other.getCost().getDeletedKeys()));
  }
}
