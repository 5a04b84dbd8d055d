package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.data.apply.state.DroppedParts;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.LeaseTable;
import io.quorate.storage.data.apply.write.TenantRevisions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.MvccStore;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies transactions to a store: those within this group, and this group's steps of those over
 * several. On the apply thread.
 */
public final class TxnApplier {
  private final MvccStore store;
  private final KeyWriter writer;
  private final LeaseTable leases;
  private final DeduplicationTable requests;
  private final TenantRevisions tenants;
  private final TxnTable table;
  private final DroppedParts droppedParts;

  /** By keyspace, as the log has set them; the store drops its history later. */
  private final LongUnaryOperator compactRevisions;

  private long term;
  private long stampMs;
  private long wallMs;

  /** What the transactions of the current entry may still read. */
  private int entryBytes;

  private long revision;

  public TxnApplier(
      MvccStore store,
      KeyWriter writer,
      LeaseTable leases,
      DeduplicationTable requests,
      TenantRevisions tenants,
      DroppedParts droppedParts,
      LongUnaryOperator compactRevisions) {
    this.compactRevisions = compactRevisions;
    this.droppedParts = droppedParts;
    this.store = store;
    this.writer = writer;
    this.leases = leases;
    this.requests = requests;
    this.tenants = tenants;
    this.table = new TxnTable(store, writer, leases);
  }

  public OpenTransactions open() {
    return table.open();
  }

  /** The group's revision after the last call that was given one. */
  public long revision() {
    return revision;
  }

  public void beginEntry(long entryTerm, long entryStampMs, long entryWallMs) {
    wallMs = entryWallMs;
    term = entryTerm;
    stampMs = entryStampMs;
    entryBytes = Limits.MAX_ENTRY_READ_BYTES;
  }

  /** Applies a transaction whose shards this group owns, and whose keys are not locked. */
  public Outcome transact(
      Operation.OfTxn operation, VersionRules rules, boolean isIdempotent, long groupRevision) {
    revision = groupRevision;
    int[] shards =
        operation instanceof Operation.TransactShards several
            ? several.shards().stream().toArray()
            : new int[] {operation.shard()};
    TxnRun run = run(operation, shards, isIdempotent, entryBytes, revision + 1);
    Outcome outcome =
        run.evaluate(
            TxnVote.getDefaultInstance(), tenants.of(operation.tenantId()).current(revision));
    charge(run, outcome);
    if (outcome instanceof Outcome.Committed committed) {
      if (!run.overlay().hasSpaceToKeep(rules)) {
        return writer.deleted().refusal();
      }
      run.write();
      if (committed.revision() > revision) {
        revision = committed.revision();
        tenants.touched(operation.tenantId());
      }
    }
    return outcome;
  }

  /** Applies a step of the two-phase commit. Every step may be late or repeated. */
  public TxnReply apply(Command.CommitStep command, Ownership ownership, long groupRevision) {
    revision = groupRevision;
    CommitCommand step = command.step();
    Participant participant = new Participant(this, ownership, step.getTenantId());
    HomeGroup home = new HomeGroup(this, ownership, step.getTenantId());
    return switch (step.getStepCase()) {
      case PREPARE ->
          step.getPrepare().hasStage()
              ? home.stage(step.getPrepare(), Objects.requireNonNull(command.part()))
              : participant.prepare(step.getPrepare(), Objects.requireNonNull(command.part()));
      case RESOLVE -> participant.resolve(step.getResolve());
      case DECIDE -> home.decide(step.getDecide(), Objects.requireNonNull(command.part()));
      case CONFIRM -> home.confirm(step.getConfirm());
      case FENCE -> participant.fence(step.getFence());
      case FINISH -> home.finish(step.getFinish());
      case INQUIRE -> home.inquire(step.getInquire());
      case RECALL -> home.recall(step.getRecall());
      case STEP_NOT_SET -> throw new IllegalStateException("a command without a step");
    };
  }

  /** Deletes the intents and records of a tenant that is being removed. */
  public void removeTenant(int tenantId, long atRevision) {
    table.removeTenant(tenantId, atRevision);
  }

  /** Starts the evaluation of a part, within what is left of the entry's budget. */
  TxnRun run(GroupPart part, long atRevision) {
    return run(part, entryBytes, atRevision);
  }

  TxnRun run(GroupPart part, int budgetBytes, long atRevision) {
    return run(
        part.plain(),
        part.shards().stream().toArray(),
        part.operation() instanceof Operation.Idempotent,
        budgetBytes,
        atRevision);
  }

  private TxnRun run(
      Operation.OfTxn operation,
      int[] shards,
      boolean isIdempotent,
      int budgetBytes,
      long atRevision) {
    int most = isIdempotent ? Limits.MAX_IDEMPOTENT_READ_BYTES : Limits.MAX_TXN_READ_BYTES;
    return new TxnRun(
        new TxnOverlay(store, writer, operation, shards, compactRevisions),
        leases,
        new TxnBudget(most, budgetBytes),
        atRevision,
        stampMs);
  }

  /**
   * Takes what an evaluation has read, and the results that it returns, from the entry's budget.
   */
  void charge(TxnRun run, @Nullable Outcome returned) {
    entryBytes -=
        run.budget().visitedBytes()
            + (returned instanceof Outcome.Committed ? run.budget().readBytes() : 0);
  }

  /** Writes the evaluated steps of a part, with its author and rules. */
  void write(TxnRun run, GroupPart part, long timeMs) {
    writer.recordAs(part.context(), timeMs);
    run.write();
  }

  void advanceTo(long next) {
    revision = next;
  }

  long wallMs() {
    return wallMs;
  }

  long term() {
    return term;
  }

  long stampMs() {
    return stampMs;
  }

  DroppedParts droppedParts() {
    return droppedParts;
  }

  TxnTable table() {
    return table;
  }

  KeyWriter writer() {
    return writer;
  }

  LeaseTable leases() {
    return leases;
  }

  DeduplicationTable requests() {
    return requests;
  }
}
