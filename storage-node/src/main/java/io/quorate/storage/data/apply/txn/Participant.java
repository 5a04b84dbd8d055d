package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCost;
import io.quorate.internal.v1.TxnIntent;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.state.DroppedParts;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.command.GroupPart;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of a group that takes part in a transaction, and is not its home group. The
 * home group uses it for the intent of a stage. On the apply thread.
 */
record Participant(TxnApplier applier, Ownership ownership, int tenantId) {
  private static final int MAX_INTENTS = 512;
  private static final int MAX_INTENT_BYTES = 16 << 20;

  /**
   * What the deduplication table has under the request id of a transaction over several groups. It
   * moves with the shards, and sends a retry to the home group even if one group has all keys by
   * then.
   */
  static final Outcome APPLIED_IN_GROUPS = new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN);

  /**
   * Locks a part's keys, and votes. A repetition gets the same vote, because the keys are locked.
   */
  TxnReply prepare(CommitCommand.Prepare prepare, GroupPart part) {
    Intent known = applier.open().intent(tenantId, prepare.getId());
    KeyLocks locks = KeyLocks.of(part.operation());
    Outcome refused = known == null ? refusal(prepare, part, locks) : null;
    if (refused != null) {
      return Outcomes.reply(refused);
    }
    Ballot ballot = new Ballot(applier, part);
    TxnVote.Builder vote;
    try {
      vote = ballot.vote();
    } catch (StepRejected e) {
      return Outcomes.reply(new Outcome.StepRefused(true, 0, e.code()));
    }
    if (known == null) {
      if (!ballot.hasSpace()) {
        return Outcomes.reply(applier.writer().deleted().refusal());
      }
      if (ballot.hasOverdueKeys(locks)) {
        // Otherwise one intent after another could keep the key of a dead lock holder alive.
        return Outcomes.refusal(ErrorCode.KEY_LOCKED);
      }
      applier.advanceTo(applier.revision() + 1);
      applier
          .table()
          .add(
              TxnIntent.newBuilder()
                  .setPrepare(prepare)
                  .addAllLeases(ballot.leases())
                  .setStampMs(applier.stampMs())
                  .build(),
              part,
              locks,
              applier.revision());
    }
    vote.setIntentRevision(known == null ? applier.revision() : known.revision());
    return TxnReply.newBuilder()
        .setVote(vote.setLastCommit(applier.table().lastCommit(tenantId)))
        .build();
  }

  private @Nullable Outcome refusal(CommitCommand.Prepare prepare, GroupPart part, KeyLocks locks) {
    if (!ownership.admitsPart(tenantId, part.shards(), part.operation().epoch())) {
      return new Outcome.Refused(ErrorCode.STALE_EPOCH);
    }
    if (part.operation() instanceof Operation.Idempotent request) {
      Outcome first =
          applier.requests().outcomeOf(tenantId, request.requestId(), request.fingerprint());
      if (first != null) {
        return first;
      }
    }
    if (applier.open().blocks(tenantId, locks)) {
      return new Outcome.Refused(ErrorCode.KEY_LOCKED);
    }
    long bytes = applier.open().intentBytes(tenantId) + prepare.getSerializedSize();
    return applier.open().intentCount(tenantId) < MAX_INTENTS && bytes <= MAX_INTENT_BYTES
        ? null
        : new Outcome.Refused(ErrorCode.OVERLOADED);
  }

  /**
   * Applies or discards intents, each at a revision of its own. The commits end at a fenced one.
   */
  TxnReply resolve(CommitCommand.Resolve resolve) {
    long before = applier.revision();
    TxnReply.Builder reply = TxnReply.newBuilder();
    for (CommitCommand.Resolve.Commit commit : resolve.getCommitsList()) {
      if (commit.hasUnconfirmed()
          && commit.getUnconfirmed().getStageRevision() <= applier.table().fence(tenantId)) {
        break;
      }
      reply.addOutcomes(Outcomes.encode(commit(commit)));
    }
    for (long id : resolve.getAbortsList()) {
      Intent intent = applier.open().intent(tenantId, id);
      if (intent != null) {
        release(intent);
      }
    }
    if (applier.revision() != before) {
      resumeExpiry();
    }
    return reply.build();
  }

  /** Makes the keys whose expiry met a lock due again. */
  void resumeExpiry() {
    if (!ownership.move(tenantId).isPaused()) {
      var _ =
          applier.writer().expirations().unpark(tenantId, Integer.MAX_VALUE, applier.revision());
    }
  }

  /** Tells a new leader of the home group which stages are applied, and keeps that true. */
  TxnReply fence(long stageRevision) {
    // A removed tenant can't get another intent, and nothing would delete its fence.
    boolean isGone =
        ownership.removal(tenantId) != Ownership.Removal.NONE && !applier.open().has(tenantId);
    if (!isGone && stageRevision > applier.table().fence(tenantId)) {
      applier.advanceTo(applier.revision() + 1);
      applier.table().setFence(tenantId, stageRevision, applier.revision());
    }
    return TxnReply.newBuilder().addAllRecords(applier.table().receiptsOf(tenantId)).build();
  }

  void release(Intent intent) {
    applier.advanceTo(applier.revision() + 1);
    applier.table().remove(tenantId, intent, applier.revision());
  }

  private Outcome commit(CommitCommand.Resolve.Commit commit) {
    RequestId ofResults =
        new RequestId(commit.getId(), commit.getIntentRevision()).derived(commit.getNumber());
    Intent intent = applier.open().intent(tenantId, commit.getId());
    if (intent == null
        || intent.revision() != commit.getIntentRevision()
        || applier.table().isReceipt(tenantId, intent)) {
      return Objects.requireNonNullElse(
          applier.requests().outcomeOf(tenantId, ofResults, 0),
          new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
    }
    GroupPart part = applier.table().partOf(tenantId, intent);
    if (commit.hasUnconfirmed()) {
      applier.advanceTo(applier.revision() + 1);
      applier
          .table()
          .replaceByReceipt(tenantId, intent, commit.getUnconfirmed(), applier.revision());
    } else {
      release(intent);
    }
    Outcome outcome = write(commit, part);
    if (part.operation() instanceof Operation.Idempotent request) {
      applier.requests().add(tenantId, ofResults, 0, outcome);
      if (applier.requests().find(tenantId, request.requestId()) == null) {
        applier
            .requests()
            .add(tenantId, request.requestId(), request.fingerprint(), APPLIED_IN_GROUPS);
      }
    }
    return outcome;
  }

  /**
   * Runs the committed branch. Its locks and pins ensure that it does what was voted, unless a
   * recovery has since taken shards or leases away. The part is lost then, but no replica stops.
   */
  Outcome write(CommitCommand.Resolve.Commit commit, GroupPart part) {
    long revision = applier.revision();
    if (!ownership.hasAll(tenantId, part.shards())) {
      return drop(commit, "the group no longer has its shards");
    }
    TxnRun run = applier.run(part, Limits.MAX_ENTRY_READ_BYTES, revision);
    Outcome outcome = run.evaluate(commit.getSucceeded(), TxnCost.getDefaultInstance(), revision);
    applier.charge(run, outcome);
    if (!(outcome instanceof Outcome.Committed)) {
      return drop(commit, "a step failed with " + Refusals.of(outcome).code().code());
    }
    if (!run.overlay().isEmpty()) {
      applier.write(run, part, commit.getTimeMs() == 0 ? applier.wallMs() : commit.getTimeMs());
      applier
          .table()
          .committed(part, new LastCommit(commit.getNumber(), commit.getWriters(), revision));
    }
    return outcome;
  }

  private Outcome drop(CommitCommand.Resolve.Commit commit, String reason) {
    applier
        .droppedParts()
        .add(new DroppedParts.DroppedPart(tenantId, commit.getNumber(), reason, applier.stampMs()));
    return new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
  }
}
