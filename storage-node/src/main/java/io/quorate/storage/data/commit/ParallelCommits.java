package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the stages of a home group, at its leader. It numbers the decisions of staged attempts and
 * confirms them, discards the stages of attempts that have ended, and recovers those of earlier
 * terms.
 *
 * <p>A decide gets its number in the log, and a decision gets it here. To keep one order, a tenant
 * never has both in flight. Thread-safe and non-blocking; nothing is called under the lock.
 */
final class ParallelCommits {
  private static final Logger LOG = LoggerFactory.getLogger(ParallelCommits.class);
  private static final long RETRY_MS = 20;

  private final Group group;
  private final StageRecovery recovery;
  private final LongPredicate isRunning;

  // Guarded by this, like the fields of the tenants. An idle tenant has no entry.
  private final Map<Integer, TenantCommits> tenants = new HashMap<>();

  /** The last term in which the fate of a decide was unknown. Its number may be any. */
  private long uncertainTerm;

  private record Decision(TxnRecord record, CompletableFuture<TxnReply> confirmed) {}

  private static final class TenantCommits {
    /**
     * By id, in the order of their numbers. They outlast a pause of the leadership, which can
     * resume in the same term after a failed transfer.
     */
    final Map<Long, Decision> decisions = new LinkedHashMap<>();

    /** Attempts that wait until no commit is left to confirm; their admission bounds them. */
    @SuppressWarnings("UndefinedEquals") // A future equals only itself.
    final Set<CompletableFuture<Boolean>> waits = new LinkedHashSet<>();

    int decides;
    boolean isConfirming;
    String obstacle = "no group has failed yet";
  }

  /**
   * Creates the commits of one replica.
   *
   * @param isRunning whether the attempt with an id may still decide
   */
  ParallelCommits(Group group, TxnPeers peers, LongPredicate isRunning) {
    this.group = group;
    this.recovery = new StageRecovery(peers);
    this.isRunning = isRunning;
  }

  /**
   * Decides a staged attempt. From now on, any of its groups may apply it.
   *
   * @param lastCommit the highest number that one of them has applied
   * @return completes like a decide; empty if the attempt needs a decide instead
   */
  synchronized Optional<CompletionStage<TxnReply>> commit(
      int tenantId, TxnRecord.Builder decided, long lastCommit) {
    TxnRecord stage = group.machine().transactions().stage(tenantId, decided.getId());
    long term = group.leaderTerm();
    if (stage == null
        || stage.getTerm() != term
        || term == uncertainTerm
        || of(tenantId).decides > 0) {
      return Optional.empty();
    }
    long last = Math.max(group.machine().position().revision(), lastCommit);
    for (Decision earlier : of(tenantId).decisions.values()) {
      last = Math.max(last, earlier.record().getNumber());
    }
    Decision decision =
        new Decision(
            decided
                .setNumber(last + 1)
                .setTerm(term)
                .setEpoch(stage.getEpoch())
                .setStageRevision(stage.getNumber())
                .build(),
            new CompletableFuture<>());
    of(tenantId).decisions.put(decided.getId(), decision);
    return Optional.of(decision.confirmed());
  }

  /**
   * Proposes a decide after the tenant's decisions are confirmed, and allows none until it ends.
   */
  CompletionStage<TxnReply> decideInOrder(Command.CommitStep decide, long waitMs) {
    int tenantId = decide.step().getTenantId();
    synchronized (this) {
      of(tenantId).decides++;
    }
    return afterConfirms(tenantId, waitMs)
        .thenCompose(now -> group.step(decide))
        .whenComplete((reply, error) -> {
          synchronized (this) {
            of(tenantId).decides--;
            if (error != null && Failures.of(error).code().fate() == ErrorCode.Fate.UNKNOWN) {
              uncertainTerm = Math.max(uncertainTerm, decide.step().getDecide().getTerm());
            }
          }
        });
  }

  /**
   * Completes when the tenant has no stage of an earlier term; fails with UNAVAILABLE after the
   * wait.
   */
  CompletionStage<?> afterRecovery(int tenantId, long waitMs) {
    return group.machine().transactions().stagesInDoubt(tenantId, group.leaderTerm()).isEmpty()
        ? CompletableFuture.completedStage(true)
        : afterConfirms(tenantId, waitMs);
  }

  private CompletionStage<Boolean> afterConfirms(int tenantId, long waitMs) {
    CompletableFuture<Boolean> wait = new CompletableFuture<>();
    if (group.machine().transactions().stagesOf(tenantId).isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    synchronized (this) {
      of(tenantId).waits.add(wait);
    }
    Runnable cancel =
        group
            .clock()
            .timer()
            .after(Math.max(1, waitMs), () -> wait.completeExceptionally(giveUp(tenantId, wait)));
    proceed(tenantId);
    return wait.whenComplete((now, error) -> cancel.run());
  }

  @SuppressWarnings("CollectionUndefinedEquality") // Waits are compared by identity.
  private synchronized QuorateException giveUp(int tenantId, CompletableFuture<Boolean> wait) {
    TenantCommits tenant = tenants.getOrDefault(tenantId, new TenantCommits());
    tenant.waits.remove(wait);
    return ErrorCode.UNAVAILABLE.error(
        "group %s has not finished the tenant's earlier transactions (%s); this attempt changed nothing, so retry"
            .formatted(group.groupId(), tenant.obstacle));
  }

  /** What the participants must apply, in the order of the numbers. */
  synchronized List<TxnRecord> recordsAndDecisions(int tenantId) {
    OpenTransactions open = group.machine().transactions();
    List<TxnRecord> all = new ArrayList<>(open.recordsOf(tenantId));
    TenantCommits tenant = tenants.get(tenantId);
    if (tenant != null) {
      long term = group.leaderTerm();
      tenant.decisions.values().stream()
          .map(Decision::record)
          .filter(
              record -> record.getTerm() == term && open.stage(tenantId, record.getId()) != null)
          .forEach(all::add);
    }
    return all;
  }

  /**
   * Starts what is due. To be called after a decision, the end of an attempt, and a change of the
   * stages or of the leadership.
   */
  void proceed(int tenantId) {
    List<Runnable> actions = new ArrayList<>(0);
    synchronized (this) {
      TenantCommits tenant = of(tenantId);
      if (!tenant.isConfirming) {
        plan(tenantId, tenant, actions);
      }
      if (!tenant.isConfirming && tenant.decides == 0 && tenant.decisions.isEmpty()) {
        tenants.remove(tenantId);
      }
    }
    actions.forEach(Runnable::run);
  }

  private void plan(int tenantId, TenantCommits tenant, List<Runnable> actions) {
    long term = group.leaderTerm();
    OpenTransactions open = group.machine().transactions();
    for (Decision decision : List.copyOf(tenant.decisions.values())) {
      boolean isGone = open.stage(tenantId, decision.record().getId()) == null;
      if (isGone) {
        tenant.decisions.remove(decision.record().getId());
      }
      if ((isGone || decision.record().getTerm() != term) && !decision.confirmed().isDone()) {
        actions.add(() -> decision.confirmed().completeExceptionally(unconfirmed()));
      }
    }
    List<TxnRecord> inDoubt = open.stagesInDoubt(tenantId, term);
    List<Decision> decisions = List.copyOf(tenant.decisions.values());
    List<Long> abandoned = new ArrayList<>(0);
    for (TxnRecord stage : open.stagesOf(tenantId)) {
      if (!tenant.decisions.containsKey(stage.getId()) && !isRunning.test(stage.getId())) {
        abandoned.add(stage.getId());
      }
    }
    boolean mayCommit = !inDoubt.isEmpty() || !decisions.isEmpty();
    tenant.isConfirming = term != 0 && (mayCommit || !abandoned.isEmpty());
    if (tenant.isConfirming && inDoubt.isEmpty()) {
      CommitCommand.Confirm.Builder confirm =
          CommitCommand.Confirm.newBuilder().addAllAborts(abandoned);
      decisions.forEach(decision -> confirm.addCommits(decision.record()));
      actions.add(() ->
          propose(
              tenantId,
              CompletableFuture.completedStage(confirm.build()),
              reply -> decisions.forEach(decision -> report(decision, reply))));
    } else if (tenant.isConfirming) {
      actions.add(() ->
          propose(
              tenantId,
              recovery.verdictOn(tenantId, inDoubt),
              reply -> countRecovery(tenantId, inDoubt, reply)));
    }
    if (term == 0 || !mayCommit) {
      // They follow the aborts in the log. Waiting for those could last as long as new ones arrive.
      tenant.waits.forEach(wait -> actions.add(() -> end(wait, term)));
      tenant.waits.clear();
    }
  }

  /** A decide must not go on without the leadership, which could resume before the confirm. */
  private void end(CompletableFuture<Boolean> wait, long term) {
    if (term == 0) {
      wait.completeExceptionally(
          ErrorCode.NOT_LEADER.error("this node does not lead group " + group.groupId()));
    } else {
      wait.complete(true);
    }
  }

  private void propose(
      int tenantId, CompletionStage<CommitCommand.Confirm> verdict, Consumer<TxnReply> applied) {
    verdict
        .thenCompose(confirm ->
            group.step(
                Command.CommitStep.of(
                    CommitCommand.newBuilder().setTenantId(tenantId).setConfirm(confirm).build())))
        .whenComplete((reply, error) -> {
          if (error == null) {
            applied.accept(reply);
            release(tenantId);
            return;
          }
          LOG.debug("stages not confirmed, retrying group={}", group.groupId(), error);
          synchronized (this) {
            of(tenantId).obstacle = SuspectGroups.shortened(Failures.of(error).detail());
          }
          group.clock().timer().after(RETRY_MS, () -> release(tenantId));
        });
  }

  /** A confirm that leaves out a stage in doubt ends none. */
  private void countRecovery(int tenantId, List<TxnRecord> inDoubt, TxnReply reply) {
    OpenTransactions open = group.machine().transactions();
    long ended = inDoubt.stream().filter(old -> open.stage(tenantId, old.getId()) == null).count();
    group.txnResults().countRecovery(reply.getRecordsCount(), ended - reply.getRecordsCount());
  }

  private void report(Decision decision, TxnReply reply) {
    for (int i = 0; i < reply.getRecordsCount(); i++) {
      if (reply.getRecords(i).getId() == decision.record().getId()) {
        group.txnResults().countParallelCommit();
        decision
            .confirmed()
            .complete(
                TxnReply.newBuilder()
                    .setRecord(reply.getRecords(i))
                    .addOutcomes(reply.getOutcomes(i))
                    .build());
      }
    }
  }

  private void release(int tenantId) {
    synchronized (this) {
      of(tenantId).isConfirming = false;
    }
    proceed(tenantId);
  }

  private TenantCommits of(int tenantId) {
    return tenants.computeIfAbsent(tenantId, first -> new TenantCommits());
  }

  private static QuorateException unconfirmed() {
    return ErrorCode.OUTCOME_UNKNOWN.error(
        "the transaction lost its coordinator while it was committing; retry with the same idempotency key to get its results");
  }
}
