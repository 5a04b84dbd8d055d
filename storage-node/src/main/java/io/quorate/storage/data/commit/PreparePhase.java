package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Outcome;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Collects the votes of one attempt, from all groups at once or in the order of their ids. Only in
 * that order may it wait for locks. Its fields are used by one thread at a time.
 *
 * <p>An attempt never retries a failed group while it has locks in another, or while other
 * transactions wait for its slot. It aborts, and a new attempt follows when the group responds.
 * That needs a new id, because an abort can arrive late.
 */
final class PreparePhase {

  /** A participant gets this long to reply, besides its wait for locks and the slack for load. */
  private static final long CALL_MS = 1_000;

  private static final long RETRY_MS = 10;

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
  private boolean hasYielded;
  private long work;

  /** The suspect group because of which this attempt was aborted. */
  private @Nullable String obstacle;

  PreparePhase(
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

  TxnPlan plan() {
    return plan;
  }

  long id() {
    return id;
  }

  long term() {
    return term;
  }

  /** The participants that have voted. */
  List<TxnParticipant> prepared() {
    return prepared;
  }

  /** The sum of their votes. */
  TxnVote votes() {
    return votes;
  }

  /** Whether the attempt ends because it met a lock for which it could not wait. */
  boolean hasYielded() {
    return hasYielded;
  }

  /** Whether asking all groups at once is likely to succeed. */
  boolean expectsNoWait() {
    return !slot.isContended() && plan.participants().stream().noneMatch(suspects::contains);
  }

  boolean isLight() {
    return slot.isLight();
  }

  /** What the prepares and the decide have cost, after the attempt has ended. */
  long work() {
    return work;
  }

  TxnReply charged(TxnReply reply) {
    work += Math.max(0, reply.getWork() - STEP_WORK);
    return reply;
  }

  /**
   * Repeats the transaction if this attempt has yielded, or if a suspect group has aborted it and
   * responds in time.
   *
   * @param outcome of this attempt, which has ended
   * @param next starts another attempt with the remaining milliseconds
   */
  CompletionStage<Outcome> orRepeated(Outcome outcome, IntFunction<CompletionStage<Outcome>> next) {
    if (hasYielded) {
      return next.apply((int) Math.max(1, leftMs()));
    }
    String groupId = obstacle;
    if (groupId == null || !mayRetry()) {
      return CompletableFuture.completedStage(outcome);
    }
    return suspects
        .awaitResponse(groupId, plan.operation().tenantId(), leftMs())
        .thenCompose(hasResponded -> {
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

  private TxnReply abortFor(String groupId) {
    obstacle = groupId;
    return Outcomes.reply(suspects.refusal(groupId));
  }

  /** Asks one participant after the other. Completes with a reply if one of them did not vote. */
  CompletionStage<Optional<TxnReply>> inOrder() {
    List<String> participants = plan.participants();
    if (prepared.size() == participants.size()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    // The first participant is called without locks elsewhere, so it may be suspect.
    for (String later : participants.subList(Math.max(1, prepared.size()), participants.size())) {
      if (suspects.contains(later)) {
        return CompletableFuture.completedStage(Optional.of(abortFor(later)));
      }
    }
    String groupId = participants.get(prepared.size());
    return prepare(groupId, ask(groupId), false)
        .thenApply(this::charged)
        .thenCompose(reply -> {
          if (!reply.hasVote()) {
            return CompletableFuture.completedStage(Optional.of(reply));
          }
          count(groupId, reply.getVote());
          return inOrder();
        });
  }

  /** As {@link #inOrder}. It waits for all replies, so that no abort overtakes its prepare. */
  CompletionStage<Optional<TxnReply>> atOnce() {
    Map<String, CompletableFuture<TxnReply>> replies = new LinkedHashMap<>();
    plan.participants()
        .forEach(
            groupId -> replies.put(groupId, call(groupId, ask(groupId), 0).toCompletableFuture()));
    return CompletableFuture.allOf(replies.values().toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          for (Map.Entry<String, CompletableFuture<TxnReply>> ofGroup : replies.entrySet()) {
            TxnReply reply = charged(ofGroup.getValue().join());
            if (!reply.hasVote()) {
              ErrorCode refused = refusalIn(reply);
              hasYielded = refused == ErrorCode.KEY_LOCKED;
              return Optional.of(
                  refused == ErrorCode.UNAVAILABLE ? abortFor(ofGroup.getKey()) : reply);
            }
            count(ofGroup.getKey(), reply.getVote());
          }
          return Optional.empty();
        });
  }

  private CommitCommand ask(String groupId) {
    asked.add(groupId);
    return command().setPrepare(prepareOf(plan.partOf(groupId))).build();
  }

  CommitCommand.Prepare.Builder prepareOf(GroupPart part) {
    return CommitCommand.Prepare.newBuilder().setId(id).setHome(plan.home()).setPart(part.encode());
  }

  private void count(String groupId, TxnVote vote) {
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
  }

  /**
   * Repeats a prepare until the deadline, while its keys are locked or the first participant fails.
   *
   * @param waits whether it has met a lock; until then, it can share a call with other prepares
   */
  private CompletionStage<TxnReply> prepare(String groupId, CommitCommand command, boolean waits) {
    // A paused leader must not use up the whole time, so a long wait for locks takes several calls.
    int waitMs = waits ? (int) Math.max(1, Math.min(CALL_MS, leftMs())) : 0;
    return call(groupId, command, waitMs)
        .thenCompose(reply -> {
          ErrorCode refused = refusalIn(reply);
          if (refused == ErrorCode.UNAVAILABLE && (!prepared.isEmpty() || slot.isWanted())) {
            return CompletableFuture.completedStage(abortFor(groupId));
          } else if (refused == ErrorCode.KEY_LOCKED && !waits) {
            slot.blocked();
            return prepare(groupId, command, true);
          }
          boolean isTransient = refused == ErrorCode.UNAVAILABLE || refused == ErrorCode.KEY_LOCKED;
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

  /** Sends a prepare once. A failed call completes with a rejection. */
  private CompletionStage<TxnReply> call(String groupId, CommitCommand command, int waitMs) {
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
        .whenComplete((reply, error) -> {
          if (error == null) {
            suspects.responded(groupId);
          }
        })
        .exceptionally(error -> failed(groupId, Failures.of(error)));
  }

  private TxnReply failed(String groupId, QuorateException error) {
    if (error.code() == ErrorCode.INTERNAL) {
      return Outcomes.refusal(ErrorCode.INTERNAL);
    }
    suspects.failed(groupId, error);
    return Outcomes.reply(suspects.refusal(groupId));
  }

  /** Releases the locks in all participants. */
  void abort() {
    asked.forEach(this::abort);
  }

  private void abort(String groupId) {
    peers.discard(plan.operation().tenantId(), groupId, List.of(id));
  }

  static @Nullable ErrorCode refusalIn(TxnReply reply) {
    return reply.getOutcomesCount() > 0
            && Outcomes.decode(reply.getOutcomes(0)) instanceof Outcome.Refused refused
        ? refused.code()
        : null;
  }

  CommitCommand.Builder command() {
    return CommitCommand.newBuilder().setTenantId(plan.operation().tenantId());
  }

  long leftMs() {
    return slot.leftMs();
  }
}
