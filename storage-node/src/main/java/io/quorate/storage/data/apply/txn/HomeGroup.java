package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnRequestKey;
import io.quorate.internal.v1.TxnVote;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of the group that decides a tenant's transactions over several groups. A decide
 * applies this group's part at the commit point, without an intent. A parallel commit stages the
 * part, and confirms it later. On the apply thread.
 */
record HomeGroup(TxnApplier applier, Ownership ownership, int tenantId) {
  private static final int MAX_RECORDS = 512;

  /** Chooses the branch and commits, unless a step fails or an earlier attempt has an outcome. */
  TxnReply decide(CommitCommand.Decide decide, GroupPart part) {
    if (decide.getTerm() == applier.term() && unstage(decide.getId())) {
      own().resumeExpiry();
    }
    TxnReply refused = refusal(decide.getTerm(), part);
    if (refused != null) {
      return refused;
    }
    TxnVote others = decide.getOthers();
    // A participant has a higher number only if a recovery gave the first shard to a younger group.
    long number = Math.max(applier.revision(), others.getLastCommit()) + 1;
    TxnRun run = applier.run(part, number);
    Outcome outcome = run.evaluate(others, number);
    applier.charge(run, outcome);
    if (!(outcome instanceof Outcome.Committed committed)) {
      if (part.operation() instanceof Operation.Idempotent request
          && DeduplicationTable.isFinal(outcome)) {
        store(GroupPart.keyOf(request), outcome);
      }
      return Outcomes.reply(outcome);
    }
    if (!run.overlay().hasSpaceToKeep(part.context().rules())) {
      return Outcomes.reply(applier.writer().deleted().refusal());
    }
    applier.advanceTo(number);
    boolean writes = !run.overlay().isEmpty();
    int writers =
        (committed.succeeded() ? others.getSuccess() : others.getFailure()).getWriters()
            + (writes ? 1 : 0);
    if (writes) {
      applier.write(run, part, applier.wallMs());
      applier.table().committed(part, new LastCommit(number, writers, number));
    }
    TxnRecord record =
        withResults(TxnRecord.newBuilder().setSucceeded(committed.succeeded()), part, committed)
            .setId(decide.getId())
            .setEpoch(part.operation().epoch())
            .addAllParticipants(decide.getParticipantsList())
            .setNumber(number)
            .setWriters(writers)
            .setTimeMs(decide.getSharesTime() ? applier.wallMs() : 0)
            .build();
    applier.table().add(tenantId, record, number);
    if (decide.getParticipantsCount() == 0 && record.hasRequest()) {
      // A move has brought all keys here since the request was routed, so no participant marks it.
      TxnRequestKey request = record.getRequest();
      applier
          .requests()
          .add(tenantId, idOf(request), request.getFingerprint(), Participant.APPLIED_IN_GROUPS);
    }
    return Outcomes.reply(outcome).toBuilder().setRecord(record).build();
  }

  /**
   * Prepares this group's part, after all checks of a decide, because a confirm can't be rejected.
   */
  TxnReply stage(CommitCommand.Prepare prepare, GroupPart part) {
    TxnReply refused = refusal(prepare.getStage().getTerm(), part);
    return refused != null ? refused : own().prepare(prepare, part);
  }

  /** Turns stages into commit records, or discards them. */
  TxnReply confirm(CommitCommand.Confirm confirm) {
    Set<Long> named = new HashSet<>(confirm.getAbortsList());
    confirm.getCommitsList().forEach(decision -> named.add(decision.getId()));
    if (!applier.open().stagesInDoubt(tenantId, applier.term()).stream()
        .allMatch(stage -> named.contains(stage.getId()))) {
      // One that it leaves out may be committed with a lower number.
      return TxnReply.getDefaultInstance();
    }
    long before = applier.revision();
    TxnReply.Builder reply = TxnReply.newBuilder();
    confirm.getCommitsList().forEach(decision -> commit(decision, reply));
    confirm.getAbortsList().forEach(this::unstage);
    if (applier.revision() != before) {
      own().resumeExpiry();
    }
    return reply.build();
  }

  private void commit(TxnRecord decision, TxnReply.Builder reply) {
    OpenTransactions.Intent intent = applier.open().intent(tenantId, decision.getId());
    if (intent == null || intent.revision() != decision.getStageRevision()) {
      return;
    }
    GroupPart part = applier.table().partOf(tenantId, intent);
    // The numbers of later decides follow the revision, so that must reach this number.
    applier.advanceTo(Math.max(applier.revision(), decision.getNumber() - 1));
    own().release(intent);
    Outcome outcome = own().write(Command.CommitStep.commitOf(decision).build(), part);
    TxnRecord record = withResults(decision.toBuilder().clearTerm(), part, outcome).build();
    applier.table().add(tenantId, record, applier.revision());
    reply.addRecords(record).addOutcomes(Outcomes.encode(outcome));
  }

  /** Discards an attempt's stage, and returns whether it had one. */
  private boolean unstage(long id) {
    if (applier.open().stage(tenantId, id) == null) {
      return false;
    }
    own().release(Objects.requireNonNull(applier.open().intent(tenantId, id)));
    return true;
  }

  private Participant own() {
    return new Participant(applier, ownership, tenantId);
  }

  private @Nullable TxnReply refusal(long term, GroupPart part) {
    if (term != applier.term()) {
      // A leader in between may have told a participant that this attempt is aborted.
      return Outcomes.refusal(ErrorCode.UNAVAILABLE);
    } else if (!applier.open().stagesInDoubt(tenantId, term).isEmpty()) {
      // Those may be committed, and must then get their place in the order first.
      return Outcomes.refusal(ErrorCode.UNAVAILABLE);
    } else if (!ownership.admitsPart(tenantId, part.shards(), part.operation().epoch())) {
      return Outcomes.refusal(ErrorCode.STALE_EPOCH);
    }
    TxnReply earlier =
        part.operation() instanceof Operation.Idempotent request
            ? earlierAttempt(GroupPart.keyOf(request))
            : null;
    if (earlier != null) {
      return earlier;
    }
    if (part.operation() instanceof Operation.Idempotent request
        && applier.open().isStaged(tenantId, GroupPart.keyOf(request))) {
      return Outcomes.refusal(ErrorCode.KEY_LOCKED);
    }
    if (applier.open().hasIntents(tenantId)
        && applier.open().blocks(tenantId, KeyLocks.of(part.operation()))) {
      return Outcomes.refusal(ErrorCode.KEY_LOCKED);
    }
    return applier.open().recordCount(tenantId) < MAX_RECORDS
        ? null
        : Outcomes.refusal(ErrorCode.OVERLOADED);
  }

  /** Adds what is needed to merge the results of all groups. */
  private static TxnRecord.Builder withResults(
      TxnRecord.Builder record, GroupPart part, Outcome outcome) {
    List<TxnStep> steps = part.plain().txn().branch(record.getSucceeded());
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof TxnStep.Range range) {
        record
            .addRangesBuilder()
            .setStep(i)
            .setLimit(range.query().limit())
            .setDescending(range.query().descending());
      }
    }
    return part.operation() instanceof Operation.Idempotent request
        ? record.setRequest(GroupPart.keyOf(request)).setOutcome(Outcomes.encode(outcome))
        : record;
  }

  /** Replies for a request that a participant has applied, even if its outcome is evicted here. */
  TxnReply recall(TxnRequestKey request) {
    if (ownership.since(tenantId, TenantRoute.HOME_SHARD) == 0) {
      return Outcomes.refusal(ErrorCode.STALE_EPOCH);
    } else if (applier.open().isStaged(tenantId, request)) {
      return TxnReply.newBuilder().setInProgress(true).build();
    }
    return Objects.requireNonNullElse(
        earlierAttempt(request), Outcomes.refusal(ErrorCode.OUTCOME_UNKNOWN));
  }

  /** The reply for a request that was decided before, in several groups or in one; else null. */
  private @Nullable TxnReply earlierAttempt(TxnRequestKey request) {
    TxnRecord record = applier.open().recordOfRequest(tenantId, request);
    if (record != null) {
      return record.getRequest().equals(request)
          ? TxnReply.newBuilder().setInProgress(true).build()
          : Outcomes.refusal(ErrorCode.IDEMPOTENCY_KEY_REUSED);
    }
    // A retry within one group may have committed after a failed step was stored here.
    Outcome first = applier.requests().outcomeOf(tenantId, idOf(request), request.getFingerprint());
    if (first == null || first.equals(Participant.APPLIED_IN_GROUPS)) {
      Outcome decided =
          applier.requests().outcomeOf(tenantId, idOfOutcome(request), request.getFingerprint());
      first = decided == null ? first : decided;
    }
    if (first == null) {
      return null;
    }
    return first.equals(Participant.APPLIED_IN_GROUPS)
        ? Outcomes.refusal(ErrorCode.OUTCOME_UNKNOWN)
        : Outcomes.reply(first);
  }

  TxnReply finish(CommitCommand.Finish finish) {
    long revision = applier.revision() + 1;
    for (CommitCommand.Finish.Result result : finish.getResultsList()) {
      TxnRecord record = applier.open().record(tenantId, result.getNumber());
      if (record != null) {
        applier.advanceTo(revision);
        applier.table().remove(tenantId, record, revision);
        if (record.hasRequest()) {
          store(record.getRequest(), Outcomes.decode(result.getOutcome()));
        }
      }
    }
    return TxnReply.getDefaultInstance();
  }

  private void store(TxnRequestKey request, Outcome outcome) {
    applier.requests().add(tenantId, idOfOutcome(request), request.getFingerprint(), outcome);
  }

  TxnReply inquire(CommitCommand.Inquire inquire) {
    Set<Long> withoutRecord = new TreeSet<>(inquire.getIdsList());
    applier.open().committing(tenantId).forEach(record -> withoutRecord.remove(record.getId()));
    return TxnReply.newBuilder().addAllAborted(withoutRecord).build();
  }

  private static RequestId idOf(TxnRequestKey request) {
    return new RequestId(request.getIdHigh(), request.getIdLow());
  }

  /** The outcome has an id of its own, so that a move can bring it to a participant's group. */
  private static RequestId idOfOutcome(TxnRequestKey request) {
    return idOf(request).derived(0);
  }
}
