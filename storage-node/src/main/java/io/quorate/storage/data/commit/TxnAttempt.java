package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.fair.Work;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TxnResultCounts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one attempt at a transaction up to its commit point, at the leader of the home group. Until
 * it proposes the decide, nothing can commit the attempt, so any failure before that is a certain
 * abort. Its steps run one after the other, on changing threads.
 *
 * <p>An attempt never retries a failed group while it has locks in another, or while other
 * transactions wait for its slot. It aborts, and a new attempt follows when the group responds.
 * That needs a new id, because an abort can arrive late.
 */
final class TxnAttempt {
  private static final Logger LOG = LoggerFactory.getLogger(TxnAttempt.class);

  /** A participant gets this long to reply, besides its wait for locks and the slack for load. */
  private static final long CALL_MS = 1_000;

  private static final long RETRY_MS = 10;

  /** How long a retry waits for the outcome of an earlier attempt. */
  private static final long RECALL_MS = 2;

  /** The work of any step's intent or record, which the limit on the number of attempts covers. */
  private static final long STEP_WORK = 2L * Work.OPERATION + 3L * Work.WRITTEN_ROW;

  private final Group group;
  private final TxnPeers peers;
  private final SuspectGroups suspects;
  private final TxnPlan plan;
  private final long id;
  private final long term;
  private final AttemptAdmission.Slot slot;
  private final List<TxnParticipant> prepared = new ArrayList<>();

  /** The groups that may have an intent. */
  private final Set<String> asked = new LinkedHashSet<>();

  private TxnVote votes = TxnVote.getDefaultInstance();
  private boolean mayBeCommitted;
  private long work;

  /** The suspect group because of which this attempt was aborted. */
  private @Nullable String obstacle;

  TxnAttempt(
      Group group,
      TxnPeers peers,
      SuspectGroups suspects,
      TxnPlan plan,
      long id,
      long term,
      AttemptAdmission.Slot slot) {
    this.group = group;
    this.peers = peers;
    this.suspects = suspects;
    this.plan = plan;
    this.id = id;
    this.term = term;
    this.slot = slot;
  }

  /** What the prepares and the decide have cost, after the attempt has ended. */
  long work() {
    return work;
  }

  private TxnReply charged(TxnReply reply) {
    work += Math.max(0, reply.getWork() - STEP_WORK);
    return reply;
  }

  /** Completes with an outcome, and with the record too if this attempt is committed. */
  CompletionStage<TxnReply> run() {
    return prepareNext()
        .whenComplete(
            (reply, error) -> {
              if (!mayBeCommitted) {
                asked.forEach(this::abort);
              }
            })
        .thenCompose(this::recalled)
        .whenComplete(
            (reply, error) ->
                group
                    .txnResults()
                    .count(error == null ? resultOf(reply) : resultOf(Failures.of(error).code())));
  }

  /**
   * Repeats the transaction if a suspect group has aborted this attempt, and responds in time.
   *
   * @param outcome of this attempt, which has ended
   * @param next starts another attempt with the remaining milliseconds
   */
  CompletionStage<Outcome> orRepeated(Outcome outcome, IntFunction<CompletionStage<Outcome>> next) {
    String groupId = obstacle;
    if (groupId == null || !mayRetry()) {
      return CompletableFuture.completedStage(outcome);
    }
    return suspects
        .awaitResponse(groupId, plan.operation().tenantId(), leftMs())
        .thenCompose(
            hasResponded -> {
              if (!hasResponded || !mayRetry()) {
                return CompletableFuture.completedStage(suspects.refusal(groupId));
              }
              if (asked.contains(groupId)) {
                // The first abort was probably lost, and an intent would block the next attempt.
                abort(groupId);
              }
              return next.apply((int) Math.max(1, leftMs()));
            });
  }

  private boolean mayRetry() {
    return leftMs() > RETRY_MS && group.leaderTerm() == term;
  }

  private CompletionStage<TxnReply> abortFor(String groupId) {
    obstacle = groupId;
    return CompletableFuture.completedStage(Outcomes.reply(suspects.refusal(groupId)));
  }

  private static TxnResultCounts.Result resultOf(TxnReply reply) {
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

  private CompletionStage<TxnReply> prepareNext() {
    List<String> participants = plan.participants();
    if (prepared.size() == participants.size()) {
      return decide();
    }
    // The first participant is called without locks elsewhere, so it may be suspect.
    for (String later : participants.subList(Math.max(1, prepared.size()), participants.size())) {
      if (suspects.contains(later)) {
        return abortFor(later);
      }
    }
    String groupId = participants.get(prepared.size());
    asked.add(groupId);
    CommitCommand.Builder command = command();
    command
        .getPrepareBuilder()
        .setId(id)
        .setHome(plan.home())
        .setPart(plan.partOf(groupId).encode());
    return prepare(groupId, command.build(), false)
        .thenApply(this::charged)
        .thenCompose(
            reply -> {
              if (!reply.hasVote()) {
                return CompletableFuture.completedStage(reply);
              }
              TxnVote vote = reply.getVote();
              votes = TxnPlan.sum(votes, vote);
              prepared.add(
                  TxnParticipant.newBuilder()
                      .setGroupId(groupId)
                      .setIntentRevision(vote.getIntentRevision())
                      .setReadBytes(
                          Math.max(
                              vote.getSuccess().getCost().getReadBytes(),
                              vote.getFailure().getCost().getReadBytes()))
                      .build());
              return prepareNext();
            });
  }

  /**
   * Repeats a prepare until the deadline, while its keys are locked or the first participant fails.
   *
   * @param waits whether it has met a lock; until then, it can share a call with other prepares
   */
  private CompletionStage<TxnReply> prepare(String groupId, CommitCommand command, boolean waits) {
    // A paused leader must not use up the whole time, so a long wait for locks takes several calls.
    int waitMs = waits ? (int) Math.max(1, Math.min(CALL_MS, leftMs())) : 0;
    long slackMs = slot.slackMs();
    TxnCall call =
        TxnCall.newBuilder()
            .setGroupId(groupId)
            .setWaitMs(waitMs)
            .setPatienceMs((int) Math.max(1, Math.min(leftMs(), CALL_MS / 2 + slackMs)))
            .setCommand(command)
            .build();
    return peers
        .call(call, waitMs + CALL_MS + slackMs)
        .whenComplete(
            (reply, error) -> {
              if (error == null) {
                suspects.responded(groupId);
              }
            })
        .exceptionally(error -> failed(groupId, Failures.of(error)))
        .thenCompose(
            reply -> {
              ErrorCode refused = refusalIn(reply);
              if (refused == ErrorCode.UNAVAILABLE && (!prepared.isEmpty() || slot.isWanted())) {
                return abortFor(groupId);
              } else if (refused == ErrorCode.KEY_LOCKED && !waits) {
                slot.blocked();
                return prepare(groupId, command, true);
              }
              boolean isTransient =
                  refused == ErrorCode.UNAVAILABLE || refused == ErrorCode.KEY_LOCKED;
              if (isTransient && mayRetry()) {
                slot.blocked();
                return group
                    .clock()
                    .timer()
                    .delay(RETRY_MS)
                    .thenCompose(due -> prepare(groupId, command, refused == ErrorCode.KEY_LOCKED));
              }
              return CompletableFuture.completedStage(reply);
            });
  }

  private TxnReply failed(String groupId, QuorateException error) {
    if (error.code() == ErrorCode.INTERNAL) {
      return Outcomes.refusal(ErrorCode.INTERNAL);
    }
    suspects.failed(groupId, error);
    return Outcomes.reply(suspects.refusal(groupId));
  }

  private CompletionStage<TxnReply> decide() {
    GroupPart part = plan.homePart(votes);
    CommitCommand.Builder command = command();
    command
        .getDecideBuilder()
        .setId(id)
        .setTerm(term)
        .setSharesTime(peers.routing().hasLastingUndo())
        .setPart(part.encode())
        .setOthers(votes)
        .addAllParticipants(prepared);
    LockWait request = new LockWait(LockWait.Kind.DECIDE, command.getTenantId(), KeyLocks.NONE, 0);
    return group
        .locks()
        .inTurn(
            request,
            Math.max(1, leftMs()),
            () -> group.step(new Command.CommitStep(command.build(), part), Math.max(1, leftMs())))
        .thenApply(this::charged)
        .whenComplete(
            (reply, error) ->
                mayBeCommitted =
                    error == null
                        ? reply.hasRecord()
                        : Failures.of(error).code().fate() == ErrorCode.Fate.UNKNOWN);
  }

  /** Fetches the outcome of an earlier attempt, if a group has said that there was one. */
  private CompletionStage<TxnReply> recalled(TxnReply reply) {
    if (!(plan.operation() instanceof Operation.Idempotent request)
        || !(reply.getInProgress() || refusalIn(reply) == ErrorCode.CROSS_SHARD_TXN)) {
      return CompletableFuture.completedStage(reply);
    }
    return recall(
        Command.CommitStep.of(command().setRecall(GroupPart.keyOf(request)).build()), RECALL_MS);
  }

  private CompletionStage<TxnReply> recall(Command.CommitStep recall, long pauseMs) {
    return group
        .step(recall)
        .thenCompose(
            reply -> {
              if (!reply.getInProgress()) {
                return CompletableFuture.completedStage(reply);
              }
              if (leftMs() <= pauseMs) {
                throw TxnCoordinator.stillApplying();
              }
              return group
                  .clock()
                  .timer()
                  .delay(pauseMs)
                  .thenCompose(due -> recall(recall, 2 * pauseMs));
            });
  }

  /** If the message is lost, the participant finds its intent orphaned within a second. */
  private void abort(String groupId) {
    CommitCommand.Builder command = command();
    command.getResolveBuilder().addAborts(id);
    peers
        .call(TxnCall.newBuilder().setGroupId(groupId).setCommand(command).build(), CALL_MS)
        .whenComplete(
            (reply, error) -> {
              if (error != null) {
                LOG.debug(
                    "abort not delivered, the participant will inquire group={}", groupId, error);
              }
            });
  }

  private static @Nullable ErrorCode refusalIn(TxnReply reply) {
    return reply.getOutcomesCount() > 0
            && Outcomes.decode(reply.getOutcomes(0)) instanceof Outcome.Refused refused
        ? refused.code()
        : null;
  }

  private CommitCommand.Builder command() {
    return CommitCommand.newBuilder().setTenantId(plan.operation().tenantId());
  }

  private long leftMs() {
    return slot.leftMs();
  }
}
