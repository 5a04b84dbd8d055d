package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCost;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.LockQueue;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TxnResultCounts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Takes one attempt at a transaction up to its commit record, at the leader of the home group.
 * Until it has all votes and decides, nothing can commit the attempt, so any failure before that is
 * a certain abort. Its steps run one after the other, on changing threads.
 */
final class TxnAttempt {
  /** How long a retry waits for the outcome of an earlier attempt. */
  private static final long RECALL_MS = 2;

  private final Group group;
  private final TxnPeers peers;
  private final ParallelCommits parallel;
  private final PreparePhase prepares;
  private final Runnable deliver;
  private final TxnPlan plan;
  private final int tenantId;
  private boolean mayBeCommitted;
  private Runnable leaveQueue = () -> {};

  /**
   * Creates an attempt.
   *
   * @param deliver sends the tenant's decisions to all their groups
   */
  TxnAttempt(
      Group group,
      TxnPeers peers,
      ParallelCommits parallel,
      PreparePhase prepares,
      Runnable deliver) {
    this.group = group;
    this.peers = peers;
    this.parallel = parallel;
    this.prepares = prepares;
    this.deliver = deliver;
    this.plan = prepares.plan();
    this.tenantId = plan.operation().tenantId();
  }

  /**
   * Completes with an outcome, and with the record too if this attempt is committed.
   *
   * @param hasMetLock whether an earlier attempt at the transaction has yielded
   * @param ended is run when the attempt can no longer decide, and discards a stage that is left
   */
  CompletionStage<TxnReply> run(boolean hasMetLock, Runnable ended) {
    return parallel
        .afterRecovery(tenantId, prepares.leftMs())
        .thenCompose(now -> commit(!hasMetLock && prepares.expectsNoWait()))
        .whenComplete((reply, error) -> {
          // First, because a recall or a queued retry would take the stage for a commit.
          ended.run();
          leaveQueue.run();
          if (!mayBeCommitted) {
            prepares.abort();
          }
        })
        .thenCompose(this::recalled)
        .whenComplete((reply, error) ->
            group
                .txnResults()
                .count(error == null ? resultOf(reply) : resultOf(Failures.of(error).code())));
  }

  private CompletionStage<TxnReply> commit(boolean isOptimistic) {
    if (isOptimistic && plan.mayStage() && prepares.isLight()) {
      GroupPart part = plan.partOf(plan.home());
      LockQueue.Ticket ticket = group.locks().enter(waitOf(LockWait.Kind.STAGE, part));
      if (ticket.turn().toCompletableFuture().isDone()) {
        leaveQueue = ticket::leave;
        return commitInParallel(part);
      }
      ticket.leave();
    }
    return (isOptimistic && plan.participants().size() > 1 ? prepares.atOnce() : prepares.inOrder())
        .thenCompose(rejected ->
            rejected.map(CompletableFuture::completedStage).orElseGet(this::decideInTurn));
  }

  /** The request id counts as a key, so that a retry waits for a stage even if both only read. */
  private LockWait waitOf(LockWait.Kind kind, GroupPart part) {
    KeyLocks locks = KeyLocks.of(part.operation());
    if (part.operation() instanceof Operation.Idempotent request) {
      locks =
          KeyLocks.of(
              List.of(
                  locks,
                  KeyLocks.ofWrite(
                      GroupPart.keyOf(request).toBuilder()
                          .clearFingerprint()
                          .build()
                          .toByteArray())));
    }
    return new LockWait(kind, tenantId, locks, 0);
  }

  private CompletionStage<TxnReply> commitInParallel(GroupPart part) {
    CommitCommand stage =
        prepares
            .command()
            .setPrepare(
                prepares.prepareOf(part).setStage(plan.stage(prepares.id(), prepares.term())))
            .build();
    // Without a vote, a decide follows, which reports the cause if it lasts.
    CompletionStage<TxnReply> staged =
        group
            .step(new Command.CommitStep(stage, part))
            .exceptionally(error -> Outcomes.refusal(Failures.of(error).code()));
    return prepares
        .atOnce()
        .thenCompose(rejected ->
            staged.thenCompose(own ->
                rejected
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> decideStaged(own))));
  }

  private CompletionStage<TxnReply> decideStaged(TxnReply own) {
    TxnVote all = TxnPlan.sum(prepares.votes(), own.getVote());
    Optional<CompletionStage<TxnReply>> confirmed =
        decision(own, all)
            .flatMap(decision -> parallel.commit(tenantId, decision, all.getLastCommit()));
    if (confirmed.isEmpty()) {
      return decide(plan.homePart(prepares.votes()));
    }
    mayBeCommitted = true;
    var _ = prepares.charged(own);
    deliver.run();
    return confirmed.get();
  }

  /**
   * What the votes decide. It is empty for a branch that fails or is costly: a decide stores the
   * error for retries, checks the limits, and waits for its turn.
   */
  private Optional<TxnRecord.Builder> decision(TxnReply own, TxnVote all) {
    if (!own.hasVote()) {
      return Optional.empty();
    }
    boolean succeeded = plan.succeeds(all);
    TxnVote.Branch branch = succeeded ? all.getSuccess() : all.getFailure();
    TxnCost cost = branch.getCost();
    long work =
        cost.getReadBytes()
            + (long) Work.VISITED_ROW * cost.getVisitedKeys()
            + (long) Work.WRITTEN_ROW * cost.getDeletedKeys();
    if (branch.getError() != 0 || Math.max(work, own.getWork()) > AttemptAdmission.LIGHT_WORK) {
      return Optional.empty();
    }
    return Optional.of(
        TxnRecord.newBuilder()
            .setId(prepares.id())
            .setSucceeded(succeeded)
            .setWriters(branch.getWriters())
            .addAllParticipants(prepares.prepared())
            .setTimeMs(group.clock().wallMs()));
  }

  private CompletionStage<TxnReply> decideInTurn() {
    GroupPart part = plan.homePart(prepares.votes());
    return group
        .locks()
        .inTurn(
            waitOf(LockWait.Kind.DECIDE, part), Math.max(1, prepares.leftMs()), () -> decide(part));
  }

  private CompletionStage<TxnReply> decide(GroupPart part) {
    CommitCommand.Builder command = prepares.command();
    command
        .getDecideBuilder()
        .setId(prepares.id())
        .setTerm(prepares.term())
        .setSharesTime(peers.routing().hasLastingUndo())
        .setPart(part.encode())
        .setOthers(prepares.votes())
        .addAllParticipants(prepares.prepared());
    return parallel
        .decideInOrder(new Command.CommitStep(command.build(), part), prepares.leftMs())
        .thenApply(prepares::charged)
        .whenComplete((reply, error) ->
            mayBeCommitted =
                error == null
                    ? reply.hasRecord()
                    : Failures.of(error).code().fate() == ErrorCode.Fate.UNKNOWN);
  }

  /** Fetches the outcome of an earlier attempt, if a group has said that there was one. */
  private CompletionStage<TxnReply> recalled(TxnReply reply) {
    if (!(plan.operation() instanceof Operation.Idempotent request)
        || !(reply.getInProgress() || PreparePhase.refusalIn(reply) == ErrorCode.CROSS_SHARD_TXN)) {
      return CompletableFuture.completedStage(reply);
    }
    return recall(
        Command.CommitStep.of(prepares.command().setRecall(GroupPart.keyOf(request)).build()),
        RECALL_MS);
  }

  private CompletionStage<TxnReply> recall(Command.CommitStep recall, long pauseMs) {
    return group
        .step(recall)
        .thenCompose(reply -> {
          if (!reply.getInProgress()) {
            return CompletableFuture.completedStage(reply);
          }
          if (prepares.leftMs() <= pauseMs) {
            throw TxnCoordinator.stillApplying();
          }
          return group
              .clock()
              .timer()
              .delay(pauseMs)
              .thenCompose(due -> recall(recall, 2 * pauseMs));
        });
  }

  private TxnResultCounts.Result resultOf(TxnReply reply) {
    if (prepares.hasYielded()) {
      return TxnResultCounts.Result.YIELDED;
    }
    if (reply.hasRecord()) {
      return TxnResultCounts.Result.COMMITTED;
    }
    Outcome outcome = Outcomes.decode(reply.getOutcomes(0));
    if (outcome instanceof Outcome.Refused refused) {
      return resultOf(refused.code());
    }
    return outcome instanceof Outcome.Committed
        ? TxnResultCounts.Result.REPEATED
        : TxnResultCounts.Result.ABORTED;
  }

  private static TxnResultCounts.Result resultOf(ErrorCode code) {
    if (code == ErrorCode.KEY_LOCKED) {
      return TxnResultCounts.Result.LOCKED;
    }
    return code.fate() == ErrorCode.Fate.UNKNOWN
        ? TxnResultCounts.Result.UNKNOWN
        : TxnResultCounts.Result.ABORTED;
  }
}
