package io.quorate.system.simulation;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.Txn;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.system.simulation.ReferenceState.End;
import io.quorate.system.simulation.ReferenceState.Lease;
import io.quorate.system.simulation.ReferenceState.LeaseName;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a group's transactions, with its intents and commit records. It follows
 * the log, and reports commit points and writes to the {@link SerialModel}, which judges the
 * protocol.
 */
final class ReferenceCommits {
  private final World world;
  private final ReferenceState state;
  private final Function<String, ReferenceState> groups;
  private final SerialModel serial;
  private final Map<Long, Intent> intents = new LinkedHashMap<>();
  private final Map<CommitNumber, CommitRecord> records = new LinkedHashMap<>();

  private final Map<Integer, Long> fences = new HashMap<>();
  private final Map<Integer, Long> lastNumbers = new HashMap<>();

  /** The tenants of the receipts, by the ids of their attempts. */
  private final Map<Long, Integer> receipts = new HashMap<>();

  private record CommitNumber(int tenantId, long number) {}

  private record CommitRecord(int tenantId, @Nullable RequestId requestId) {}

  private static final class Intent {
    final CommitCommand.Prepare prepare;
    final GroupPart part;
    final long revision;
    final List<ReferenceLock> locks;
    final Set<LeaseName> pins;

    /** Set by a decide, or when the first group applies a staged attempt. */
    SerialModel.@Nullable Request committed;

    Intent(CommitCommand.Prepare prepare, GroupPart part, long revision, Set<LeaseName> pins) {
      this.prepare = prepare;
      this.part = part;
      this.revision = revision;
      this.locks = ReferenceLock.of(part.plain());
      this.pins = pins;
    }
  }

  ReferenceCommits(
      World world,
      ReferenceState state,
      Function<String, ReferenceState> groups,
      SerialModel serial) {
    this.world = world;
    this.state = state;
    this.groups = groups;
    this.serial = serial;
  }

  /** Whether a tenant has an intent, a receipt or a record here. */
  boolean has(int tenantId) {
    return intentsOf(tenantId).findAny().isPresent()
        || receipts.containsValue(tenantId)
        || records.values().stream().anyMatch(record -> record.tenantId() == tenantId);
  }

  private Stream<Intent> intentsOf(int tenantId) {
    return intents.values().stream()
        .filter(intent -> intent.part.operation().tenantId() == tenantId);
  }

  boolean blocks(int tenantId, List<ReferenceLock> locks) {
    return intentsOf(tenantId)
        .flatMap(intent -> intent.locks.stream())
        .anyMatch(held -> locks.stream().anyMatch(held::conflictsWith));
  }

  boolean pins(LeaseName lease) {
    boolean isPinned = intents.values().stream().anyMatch(intent -> intent.pins.contains(lease));
    if (isPinned) {
      world.count(Coverage.PINNED_LEASE);
    }
    return isPinned;
  }

  boolean ownsAll(Operation operation, BitSet shards) {
    return shards.stream().allMatch(shard -> state.owns(operation, shard));
  }

  /** Applies a transaction within this group. The outcome has no results. */
  Outcome transact(Operation.OfTxn operation) {
    BitSet shards = operation.txn().shards(Catalog.SHARDS);
    ReferenceTxn run = start(operation.tenantId(), shards);
    boolean succeeded = operation.txn().compares().stream().allMatch(run::holds);
    if (!run.run(operation.txn().branch(succeeded))) {
      int step = run.results().size();
      return new Outcome.StepRefused(
          succeeded, step, ReferenceTxn.errorOf(operation.txn().branch(succeeded).get(step)));
    }
    if (!run.writes().isEmpty()) {
      state.advanceBeyond(0);
    }
    world.count(shards.cardinality() == 1 ? Coverage.ONE_SHARD : Coverage.ONE_GROUP);
    write(serial.commit(List.of(operation.txn()), succeeded), shards, run);
    return new Outcome.Committed(succeeded, 0, List.of());
  }

  /** Starts an evaluation on the current keys of some shards. */
  ReferenceTxn start(int tenantId, BitSet shards) {
    NavigableMap<String, Row> rows = new TreeMap<>();
    shards.stream()
        .forEach(shard ->
            state
                .at(new Place(tenantId, shard), "", "", Long.MAX_VALUE)
                .forEach(row -> rows.put(row.key(), row)));
    return new ReferenceTxn(
        rows, (key, leaseId) -> state.mayHaveLease(SimulatedKeys.placeOf(tenantId, key), leaseId));
  }

  private void write(SerialModel.Request request, BitSet shards, ReferenceTxn run) {
    run.writes()
        .forEach(
            (key, write) -> state.write(SimulatedKeys.placeOf(request.tenantId, key), key, write));
    shards.stream()
        .mapToObj(shard -> new Place(request.tenantId, shard))
        .forEach(place -> serial.applied(request, place, run.writes(), state.positionOf(place)));
  }

  void apply(Command.CommitStep command, long term, long stampMs) {
    CommitCommand step = command.step();
    GroupPart part = command.part();
    if (part != null && step.hasPrepare()) {
      CommitCommand.Prepare prepare = step.getPrepare();
      if (!prepare.hasStage()
          || (prepare.getStage().getTerm() == term && !rejectsAtHome(part, term))) {
        prepare(prepare, part, stampMs);
      }
    } else if (part != null && step.getDecide().getTerm() != term) {
      world.count(Coverage.DECIDE_OF_EARLIER_TERM);
    } else if (part != null) {
      decide(step.getDecide(), part);
    } else if (step.hasResolve()) {
      resolve(step.getTenantId(), step.getResolve());
    } else if (step.hasConfirm()) {
      confirm(step.getTenantId(), step.getConfirm(), term);
    } else if (step.getFence() > fences.getOrDefault(step.getTenantId(), 0L)) {
      fences.put(step.getTenantId(), step.getFence());
      state.advanceBeyond(0);
    } else if (step.hasFinish()) {
      finish(step.getTenantId(), step.getFinish());
    } else if (step.hasRecall()) {
      world.count(Coverage.RECALL);
    }
  }

  private static @Nullable RequestId requestIdOf(GroupPart part) {
    return part.operation() instanceof Operation.Idempotent request ? request.requestId() : null;
  }

  private boolean rejects(GroupPart part) {
    RequestId requestId = requestIdOf(part);
    return !ownsAll(part.operation(), part.shards())
        || (requestId != null && state.answers.containsKey(requestId))
        || blocks(part.operation().tenantId(), ReferenceLock.of(part.plain()));
  }

  private boolean rejectsAtHome(GroupPart part, long term) {
    int tenantId = part.operation().tenantId();
    RequestId requestId = requestIdOf(part);
    return rejects(part)
        || !inDoubt(tenantId, term).isEmpty()
        || (requestId != null
            && (records.containsValue(new CommitRecord(tenantId, requestId))
                || stagesOf(tenantId).anyMatch(stage -> requestId.equals(requestIdOf(stage.part)))
                || state.answers.containsKey(requestId.derived(0))));
  }

  private Stream<Intent> stagesOf(int tenantId) {
    return intentsOf(tenantId).filter(intent -> intent.prepare.hasStage());
  }

  private List<Long> inDoubt(int tenantId, long term) {
    return stagesOf(tenantId)
        .map(intent -> intent.prepare)
        .filter(prepare -> prepare.getStage().getTerm() != term)
        .map(CommitCommand.Prepare::getId)
        .toList();
  }

  private void prepare(CommitCommand.Prepare prepare, GroupPart part, long stampMs) {
    long id = prepare.getId();
    if (intents.containsKey(id) || receipts.containsKey(id) || rejects(part)) {
      return;
    }
    int tenantId = part.operation().tenantId();
    Txn txn = part.plain().txn();
    ReferenceTxn run = start(tenantId, part.shards());
    if (!run.vote(txn.compares()).getComparisonFailed()) {
      run.run(txn.success());
    }
    run.run(txn.failure());
    List<End> ends =
        run.read().stream()
            .map(key -> state.endOf(SimulatedKeys.placeOf(tenantId, key), key))
            .toList();
    Set<LeaseName> pins =
        LongStream.concat(txn.leaseIds(), ends.stream().mapToLong(End::leaseId))
            .mapToObj(leaseId -> new LeaseName(tenantId, leaseId))
            .collect(Collectors.toSet());
    if (state.hasOverdueKey(tenantId, ReferenceLock.of(txn))
        || pins.stream()
            .flatMap(name -> Stream.ofNullable(state.leases.get(name)))
            .mapToLong(Lease::expiresAtMs)
            .anyMatch(ms -> ms < stampMs)) {
      world.count(Coverage.PREPARE_OF_OVERDUE_KEY);
      return;
    }
    intents.put(id, new Intent(prepare, part, state.advanceBeyond(0), pins));
  }

  private void decide(CommitCommand.Decide decide, GroupPart part) {
    int tenantId = part.operation().tenantId();
    RequestId requestId = requestIdOf(part);
    CommitRecord record = new CommitRecord(tenantId, requestId);
    if (discard(decide.getId())) {
      world.count(Coverage.DECIDE_AFTER_STAGE);
      state.resumeExpiry(tenantId);
    }
    if (rejectsAtHome(part, decide.getTerm())) {
      return;
    }
    Txn txn = part.plain().txn();
    ReferenceTxn run = start(tenantId, part.shards());
    boolean succeeded =
        !decide.getOthers().getComparisonFailed() && txn.compares().stream().allMatch(run::holds);
    if (!run.run(txn.branch(succeeded))) {
      world.count(Coverage.FAILED_STEP);
      storeOutcome(record);
      return;
    }
    SerialModel.Request request =
        commitPoint(decide.getId(), txn, decide.getParticipantsList(), succeeded);
    if (request == null) {
      return;
    }
    long number = state.advanceBeyond(decide.getOthers().getLastCommit());
    requireOrder(request, number);
    records.put(new CommitNumber(tenantId, number), record);
    if (decide.getParticipantsCount() == 0 && requestId != null) {
      storeApplied(tenantId, requestId);
    }
    write(request, part.shards(), run);
  }

  /** Commits an attempt in the serial model; null if that breaks an invariant. */
  private SerialModel.@Nullable Request commitPoint(
      long id, Txn atHome, List<TxnParticipant> participants, boolean succeeded) {
    List<Intent> prepared = new ArrayList<>();
    for (TxnParticipant participant : participants) {
      Intent intent = groups.apply(participant.getGroupId()).commits.intents.get(id);
      if (intent == null || intent.revision != participant.getIntentRevision()) {
        world.broken(
            Invariant.TRANSACTIONS_ARE_ATOMIC,
            "a transaction is committed without its intent in " + participant.getGroupId());
        return null;
      }
      prepared.add(intent);
    }
    world.count(prepared.size() > 1 ? Coverage.THREE_GROUPS : Coverage.TWO_GROUPS);
    SerialModel.Request request =
        serial.commit(
            Stream.concat(
                    Stream.of(atHome), prepared.stream().map(intent -> intent.part.plain().txn()))
                .toList(),
            succeeded);
    prepared.forEach(intent -> intent.committed = request);
    return request;
  }

  /**
   * At the home group: some group applies a decision, which commits it unless another was first.
   */
  private void commitStage(TxnRecord decision) {
    Intent stage = intents.get(decision.getId());
    if (stage == null) {
      world.broken(Invariant.TRANSACTIONS_ARE_ATOMIC, "a decision is applied without its stage");
    } else if (stage.committed == null) {
      world.count(Coverage.PARALLEL_COMMIT);
      stage.committed =
          commitPoint(
              decision.getId(),
              stage.part.plain().txn(),
              decision.getParticipantsList(),
              decision.getSucceeded());
    }
  }

  private void confirm(int tenantId, CommitCommand.Confirm confirm, long term) {
    List<Long> inDoubt = inDoubt(tenantId, term);
    List<Long> committed = confirm.getCommitsList().stream().map(TxnRecord::getId).toList();
    if (!inDoubt.stream()
        .allMatch(id -> committed.contains(id) || confirm.getAbortsList().contains(id))) {
      return;
    }
    inDoubt.forEach(id ->
        world.count(committed.contains(id) ? Coverage.RECOVERED_COMMIT : Coverage.RECOVERED_ABORT));
    long before = state.revision();
    for (TxnRecord decision : confirm.getCommitsList()) {
      Intent stage = intents.get(decision.getId());
      if (stage != null) {
        commitStage(decision);
        state.advanceBeyond(decision.getNumber() - 1);
        applyIntent(stage, decision.getSucceeded(), decision.getNumber());
        records.put(
            new CommitNumber(tenantId, decision.getNumber()),
            new CommitRecord(tenantId, requestIdOf(stage.part)));
      }
    }
    confirm.getAbortsList().forEach(this::discard);
    if (state.revision() != before) {
      state.resumeExpiry(tenantId);
    }
  }

  private void requireOrder(SerialModel.Request request, long number) {
    Long last = lastNumbers.put(request.tenantId, number);
    world.require(
        last == null || last < number,
        Invariant.NOBODY_SEES_HALF,
        () -> request + " is applied with the number " + number + ", after " + last);
  }

  private void resolve(int tenantId, CommitCommand.Resolve resolve) {
    long before = state.revision();
    for (CommitCommand.Resolve.Commit commit : resolve.getCommitsList()) {
      if (commit.hasUnconfirmed()
          && commit.getUnconfirmed().getStageRevision() <= fences.getOrDefault(tenantId, 0L)) {
        world.count(Coverage.FENCED_COMMIT);
        break;
      }
      Intent intent = intents.get(commit.getId());
      if (intent != null && intent.revision == commit.getIntentRevision()) {
        commit(commit, intent);
      } else if (intent != null) {
        world.count(Coverage.RESOLVE_OF_LATER_INTENT);
      }
    }
    for (long id : resolve.getAbortsList()) {
      if (!discard(id) && receipts.remove(id) != null) {
        state.advanceBeyond(0);
      }
    }
    if (state.revision() != before) {
      state.resumeExpiry(tenantId);
    }
  }

  /** Returns whether the attempt had an intent. */
  private boolean discard(long id) {
    Intent intent = intents.remove(id);
    if (intent != null) {
      state.advanceBeyond(0);
      world.count(Coverage.ABORT);
      world.require(
          intent.committed == null,
          Invariant.TRANSACTIONS_ARE_ATOMIC,
          () -> "a part of the committed " + intent.committed + " is discarded");
    }
    return intent != null;
  }

  private void applyIntent(Intent intent, boolean succeeded, long number) {
    SerialModel.Request request = intent.committed;
    if (request == null) {
      world.broken(
          Invariant.NOTHING_IS_APPLIED_TWICE, "an intent is applied that no decide has named");
      return;
    }
    requireOrder(request, number);
    intents.remove(intent.prepare.getId());
    GroupPart part = intent.part;
    ReferenceTxn run = start(request.tenantId, part.shards());
    world.require(
        run.run(part.plain().txn().branch(succeeded))
            && part.shards().stream()
                .allMatch(shard -> state.ownedSince(new Place(request.tenantId, shard)) > 0),
        Invariant.TRANSACTIONS_ARE_ATOMIC,
        () -> "a part of the committed " + request + " can't be applied");
    write(request, part.shards(), run);
  }

  private void commit(CommitCommand.Resolve.Commit commit, Intent intent) {
    int tenantId = intent.part.operation().tenantId();
    if (commit.hasUnconfirmed()) {
      boolean isNamed =
          commit.getUnconfirmed().getParticipantsList().stream()
              .anyMatch(participant -> participant.getIntentRevision() == intent.revision);
      if (intent.committed == null && isNamed) {
        groups.apply(intent.prepare.getHome()).commits.commitStage(commit.getUnconfirmed());
      }
      receipts.put(commit.getId(), tenantId);
    }
    state.advanceBeyond(0);
    applyIntent(intent, commit.getSucceeded(), commit.getNumber());
    RequestId requestId = requestIdOf(intent.part);
    if (requestId != null) {
      storeApplied(tenantId, requestId);
      storeApplied(
          tenantId, new RequestId(commit.getId(), intent.revision).derived(commit.getNumber()));
    }
  }

  private void finish(int tenantId, CommitCommand.Finish finish) {
    long before = state.revision();
    for (CommitCommand.Finish.Result result : finish.getResultsList()) {
      CommitRecord record = records.remove(new CommitNumber(tenantId, result.getNumber()));
      if (record != null) {
        storeOutcome(record);
        if (state.revision() == before) {
          state.advanceBeyond(0);
        }
      }
    }
  }

  private void storeOutcome(CommitRecord record) {
    if (record.requestId() != null) {
      storeApplied(record.tenantId(), record.requestId().derived(0));
    }
  }

  /** The model only knows that these records exist. The clients check the outcomes of retries. */
  private void storeApplied(int tenantId, RequestId id) {
    state.answers.putIfAbsent(id, new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN));
    state.tenantsOfRequests.put(id, tenantId);
    state.remembers = true;
  }
}
