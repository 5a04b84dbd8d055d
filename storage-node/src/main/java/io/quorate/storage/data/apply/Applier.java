package io.quorate.storage.data.apply;

import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.handover.LeaseHandover;
import io.quorate.storage.data.apply.handover.MoveRun;
import io.quorate.storage.data.apply.state.DeletedValues;
import io.quorate.storage.data.apply.state.DroppedParts;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.TenantChanges;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.apply.txn.TxnApplier;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.apply.write.ErasureRounds;
import io.quorate.storage.data.apply.write.ExpirationIndex;
import io.quorate.storage.data.apply.write.IngestRun;
import io.quorate.storage.data.apply.write.KeyRenumbering;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.LeaseTable;
import io.quorate.storage.data.apply.write.MoveTable;
import io.quorate.storage.data.apply.write.OwnershipRecords;
import io.quorate.storage.data.apply.write.PauseTable;
import io.quorate.storage.data.apply.write.PurgeTable;
import io.quorate.storage.data.apply.write.TenantRemoval;
import io.quorate.storage.data.apply.write.TenantRevisions;
import io.quorate.storage.data.apply.write.TimeMarkWriter;
import io.quorate.storage.data.apply.write.WorkMeter;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to a store.
 *
 * <p>Deterministic: results and state depend only on the store and the log, never on a clock, a
 * thread or hash table order. Bad client input causes a rejection, the same on every replica; an
 * exception means a broken invariant. Every change takes the next revision, shared by all keys that
 * it changes. Runs on the apply thread; the caller publishes.
 */
final class Applier {
  private static final WriteContext EXPIRY = WriteContext.change(Author.EXPIRY, VersionRules.NONE);

  private final MvccStore store;
  private final KeyWriter writer;
  private final DeduplicationTable requests;
  private final LeaseTable leases;
  private final MoveTable moves;
  private final LeaseHandover movedLeases;
  private final TenantRemoval removal;
  private final PurgeTable purges;
  private final PauseTable pauses;
  private final TimeMarkWriter marks;
  private final TenantRevisions tenants;
  private final TxnApplier transactions;
  private final UsageCounts usage;
  private final DeletedValues deletedValues;
  private final RecentFrames frames;
  private final Checkpoints checkpoints = new Checkpoints();
  private volatile StoredHolds holds;
  private Ownership ownership;
  private long appliedIndex;
  private long appliedTerm;
  private long revision;
  private long compactRevision;
  private long stampMs;
  private long wallMs;

  /** That of the current command. */
  private WriteContext context = WriteContext.NONE;

  /**
   * Resumes from the store's position.
   *
   * @param changed called for each key of a tenant that is written or deleted
   */
  Applier(StoreHandle handle, DroppedParts droppedParts, Consumer<byte[]> changed) {
    this.store = handle.store();
    this.usage = handle.usage();
    this.deletedValues = handle.deleted();
    this.tenants = new TenantRevisions(store);
    this.writer = new KeyWriter(store, usage, deletedValues, changed.andThen(tenants::changed));
    this.requests = new DeduplicationTable(store, writer, Limits.MAX_DEDUPLICATION_BYTES);
    this.leases = new LeaseTable(store, writer, Limits.MAX_LEASES);
    this.moves = writer.moves();
    this.movedLeases = new LeaseHandover(store, writer, leases);
    this.removal = new TenantRemoval(store, writer, leases, requests);
    this.purges = new PurgeTable(store, writer);
    this.pauses = new PauseTable(store, writer, tenants);
    this.marks = new TimeMarkWriter(writer);
    this.transactions =
        new TxnApplier(
            store, writer, leases, requests, tenants, droppedParts, this::compactRevision);
    this.holds = StoredHolds.read(store);
    this.ownership =
        OwnershipRecords.read(store).withMoves(moves.written()).withPauses(pauses.records());
    Position position = store.position();
    this.appliedIndex = position.appliedIndex();
    this.frames = new RecentFrames(appliedIndex);
    this.appliedTerm = position.appliedTerm();
    this.revision = position.revision();
    this.compactRevision = position.compactRevision();
    this.stampMs = position.stampMs();
  }

  /** For any thread. */
  TenantChanges tenantChanges() {
    return writer.tenantChanges();
  }

  /** The current position, unpublished writes included. */
  Position position() {
    return new Position(
        appliedIndex,
        appliedTerm,
        revision,
        compactRevision,
        stampMs,
        writer.keys(),
        writer.checksum());
  }

  long appliedIndex() {
    return appliedIndex;
  }

  Ownership ownership() {
    return ownership;
  }

  OpenTransactions transactions() {
    return transactions.open();
  }

  /** The group time of the next expiration, {@link ExpirationIndex#NEVER} when there is none. */
  long nextExpiryMs() {
    return Math.min(
        requests.nextExpiryMs(), Math.min(writer.expirations().firstMs(), leases.firstMs()));
  }

  /** The number of leases that a tenant has. For any thread. */
  int leases(int tenantId) {
    return leases.count(tenantId);
  }

  int leases() {
    return leases.count();
  }

  /** For any thread. */
  StoredHolds storedHolds() {
    return holds;
  }

  RecentFrames frames() {
    return frames;
  }

  long lastRaise() {
    return tenants.lastRaise();
  }

  Map<Integer, Long> largeLastChanges() {
    return tenants.largeLastChanges();
  }

  /** A tenant's revision record, as of the last applied entry. For any thread. */
  TenantRevision tenantRevision(int tenantId) {
    return tenants.of(tenantId);
  }

  @Nullable Checkpoint lastCheckpoint() {
    return checkpoints.last();
  }

  @Nullable TimeMark lastTimeMark() {
    return marks.last();
  }

  /** Applies an entry; results are in the order of its commands. */
  List<CommandResult> apply(LogEntry entry, long index, long term) {
    return apply(entry, index, term, WorkMeter.Listener.NONE);
  }

  /** Applies an entry, and reports the work of its commands. */
  List<CommandResult> apply(LogEntry entry, long index, long term, WorkMeter.Listener work) {
    long revisionBefore = revision;
    appliedIndex = index;
    appliedTerm = term;
    stampMs = Math.max(stampMs, entry.stampMs());
    wallMs = entry.wallMs();
    deletedValues.beginEntry(deletionLimit(entry.commands()));
    transactions.beginEntry(term, stampMs, wallMs);
    List<CommandResult> results = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      context = contextOf(command);
      writer.recordAs(context, wallMs);
      writer.meter().begin(work, results.size(), tenantOf(command));
      results.add(apply(command));
      writer.meter().end();
      tenants.endCommand(writer, revision);
      if (moves.endCommand(writer, revision)) {
        ownership = ownership.withMoves(moves.written());
      }
    }
    if (requests.hasChanges()) {
      requests.write(index, stampMs, entry.keepsRequestIds(), ++revision);
    }
    if (entry.wallMs() != 0) {
      revision = marks.endEntry(entry.wallMs(), term, revisionBefore, revision);
    }
    if (deletedValues.endEntry()) {
      compactRevision = revision;
    }
    frames.add(entry.commands(), results, index, term);
    return results;
  }

  /** 0 if only the keys that a command touches tell whose it is. */
  private static int tenantOf(Command command) {
    if (command instanceof Command.Data data) {
      return data.operation().tenantId();
    }
    return command instanceof Command.CommitStep commit ? commit.step().getTenantId() : 0;
  }

  private static Command.LimitDeletions deletionLimit(List<Command> commands) {
    return !commands.isEmpty()
            && commands.get(commands.size() - 1) instanceof Command.LimitDeletions limit
        ? limit
        : Command.LimitDeletions.NONE;
  }

  /** The steps of a two-phase commit have the contexts of their parts. */
  private static WriteContext contextOf(Command command) {
    if (command instanceof Command.Data data) {
      return data.context();
    }
    return command instanceof Command.Expire expire && expire.isStamped()
        ? EXPIRY
        : WriteContext.NONE;
  }

  /** The shard in the store that a range or a block is written to. */
  private int storeShard(Operation operation) {
    return context.kind() == WriteContext.Kind.KEPT
        ? StoreKeys.keptShard(operation.shard())
        : operation.shard();
  }

  private CommandResult apply(Command command) {
    return switch (command.kind()) {
      case DATA -> new CommandResult.Data(apply(((Command.Data) command).operation()));
      case CATALOG_UPDATE -> updateCatalog((Command.CatalogUpdate) command);
      case EXPIRE -> expire((Command.Expire) command);
      case REMOVE_TENANT -> remove((Command.RemoveTenant) command);
      case ASSIGN_SHARDS -> assign((Command.AssignShards) command);
      case MOVE -> move((Command.Move) command);
      case COMMIT_STEP -> step((Command.CommitStep) command);
      case RAISE_REVISION -> raise((Command.RaiseRevision) command);
      case COMPACT -> {
        long wanted =
            HistoryHold.limit(holds.with(ownership), ((Command.Compact) command).revision());
        compactRevision = Math.max(compactRevision, Math.min(wanted, revision));
        yield CommandResult.DONE;
      }
      case COMPACT_KEYSPACE -> compact((Command.CompactKeyspace) command);
      case ERASE -> erase((Command.Erase) command);
      case PAUSE -> pause((Command.Pause) command);
      case LIMIT_DELETIONS, FRAME -> CommandResult.DONE;
      case CHECKPOINT -> {
        long checksum = writer.stateChecksum(position());
        checkpoints.apply((Command.Checkpoint) command, appliedIndex, revision, checksum);
        yield CommandResult.DONE;
      }
    };
  }

  private Outcome apply(Operation operation) {
    ErrorCode invalid = OperationValidation.invalid(operation);
    if (invalid != null) {
      return new Outcome.Refused(invalid);
    }
    if (!ownership.accepts(operation)) {
      return new Outcome.Refused(ErrorCode.STALE_EPOCH);
    }
    ErrorCode paused = ownership.pause(operation.tenantId()).refusal(operation, context);
    if (paused != null) {
      return new Outcome.Refused(paused);
    }
    if (operation.plain() instanceof Operation.TransactShards several
        && !ownership.ownsAll(several.tenantId(), several.shards(), several.epoch())) {
      return new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN);
    }
    return apply(operation, false);
  }

  DeduplicationTable requests() {
    return requests;
  }

  /** A retry of an applied request returns its first outcome. */
  private Outcome idempotent(Operation.Idempotent idempotent) {
    Outcome first =
        requests.outcomeOf(idempotent.tenantId(), idempotent.requestId(), idempotent.fingerprint());
    if (first != null) {
      return first;
    }
    Outcome outcome = apply(idempotent.operation(), true);
    if (DeduplicationTable.isFinal(outcome)) {
      requests.add(
          idempotent.tenantId(), idempotent.requestId(), idempotent.fingerprint(), outcome);
    }
    return outcome;
  }

  /** A retry gets its first outcome despite locks, and the lease table checks revocations. */
  private boolean isLocked(Operation operation) {
    return transactions.open().hasIntents(operation.tenantId())
        && !(operation instanceof Operation.Idempotent || operation instanceof Operation.OfLease)
        && transactions.open().blocks(operation.tenantId(), KeyLocks.of(context, operation));
  }

  private Outcome apply(Operation operation, boolean isIdempotent) {
    if (isLocked(operation)) {
      return new Outcome.Refused(ErrorCode.KEY_LOCKED);
    }
    return switch (operation.kind()) {
      case PUT -> put((Operation.Put) operation);
      case DELETE -> delete((Operation.Delete) operation);
      case DELETE_RANGE -> deleteRange((Operation.DeleteRange) operation);
      case TRANSACT, TRANSACT_SHARDS -> transact((Operation.OfTxn) operation, isIdempotent);
      case INGEST -> ingest((Operation.Ingest) operation);
      case GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE -> lease((Operation.OfLease) operation);
      case REVISE -> revise((Operation.Revise) operation);
      case IDEMPOTENT -> idempotent((Operation.Idempotent) operation);
    };
  }

  private Outcome put(Operation.Put put) {
    byte[] storeKey = StoreKeys.of(put.tenantId(), put.shard(), put.key());
    Version previous = writer.present(storeKey);
    if (!Condition.holds(put.condition(), modRevision(previous))) {
      return new Outcome.ConditionFailed(modRevision(previous));
    }
    Lifetime lifetime = put.lifetime();
    ErrorCode refusal =
        lifetime.isForever() ? null : leases.refusal(put.tenantId(), put.shard(), lifetime);
    if (refusal != null) {
      return new Outcome.Refused(refusal);
    }
    long expiresAtMs = lifetime.ttlMs() == 0 ? 0 : stampMs + lifetime.ttlMs();
    Version next =
        KeyWriter.next(previous, expiresAtMs, lifetime.leaseId(), put.value(), ++revision);
    writer.write(storeKey, previous, next);
    return new Outcome.Written(next.modRevision(), next.createRevision(), next.version());
  }

  private Outcome delete(Operation.Delete delete) {
    byte[] storeKey = StoreKeys.of(delete.tenantId(), delete.shard(), delete.key());
    Version previous = writer.present(storeKey);
    if (!Condition.holds(delete.condition(), modRevision(previous))) {
      return new Outcome.ConditionFailed(modRevision(previous));
    }
    if (previous == null) {
      return new Outcome.Deleted(revision, 0, false);
    }
    if (ownership.pause(delete.tenantId()).isUndoneBy(delete)) {
      deletedValues.useReserve(() -> writer.delete(storeKey, previous, ++revision));
    } else if (hasSpaceToDelete(storeKey, previous, isByHolder(delete))) {
      writer.delete(storeKey, previous, ++revision);
    } else {
      return deletedValues.refusal();
    }
    return new Outcome.Deleted(revision, 1, false);
  }

  /**
   * Discarding the history makes no room for a kept version, and a job that holds the history can't
   * finish without it. So these deletions wait for disk space.
   */
  private boolean hasSpaceToDelete(byte[] storeKey, Version version, boolean isByHolder) {
    if (!deletedValues.limit().limits()) {
      return true;
    }
    long kept = KeyWriter.keptBytes(context.rules(), storeKey, version);
    boolean fits = deletedValues.fits(kept + DeletedValues.bytesOf(storeKey, version));
    return isByHolder ? fits && !deletedValues.limit().isDiskFull() : fits || kept == 0;
  }

  private boolean isByHolder(Operation deletion) {
    if (ownership.pause(deletion.tenantId()).isActive()) {
      // A large deletion begins only when it is decided, so no rollback needs its values.
      return !(deletion instanceof Operation.DeleteRange);
    } else if (context.kind() == WriteContext.Kind.CHANGE) {
      Author author = context.author();
      return author != null && holds.byJob().containsKey(author.jobId());
    }
    // Copies and kept versions name no job. Unlike a purge, a job deletes them one by one.
    return !(deletion instanceof Operation.DeleteRange range && range.limit() > 1)
        && holds.byJob().values().stream()
            .anyMatch(held -> held.tenantId() == 0 || held.tenantId() == deletion.tenantId());
  }

  private Outcome deleteRange(Operation.DeleteRange range) {
    byte[] start = StoreKeys.of(range.tenantId(), storeShard(range), range.start());
    byte[] end = StoreKeys.endOf(range.tenantId(), storeShard(range), range.end());
    if (Arrays.compareUnsigned(start, end) >= 0) {
      return new Outcome.Deleted(revision, 0, false);
    }
    // Fetch one key more than the limit, to detect whether any remain.
    List<byte[]> keys = store.latestKeys(start, end, range.limit() + 1);
    boolean isByHolder = isByHolder(range);
    int count = 0;
    for (byte[] storeKey : keys.subList(0, Math.min(keys.size(), range.limit()))) {
      Version previous = Objects.requireNonNull(writer.present(storeKey));
      if (deletedValues.mustPause() || !hasSpaceToDelete(storeKey, previous, isByHolder)) {
        break;
      }
      writer.delete(storeKey, previous, revision + 1);
      count++;
    }
    if (count > 0) {
      revision++;
    } else if (!keys.isEmpty()) {
      return deletedValues.refusal();
    }
    return new Outcome.Deleted(revision, count, keys.size() > count);
  }

  private Outcome transact(Operation.OfTxn operation, boolean isIdempotent) {
    Outcome outcome = transactions.transact(operation, context.rules(), isIdempotent, revision);
    revision = transactions.revision();
    return outcome;
  }

  private CommandResult step(Command.CommitStep step) {
    TxnReply reply = transactions.apply(step, ownership, revision);
    revision = transactions.revision();
    return new CommandResult.Stepped(reply);
  }

  private Outcome purge(Operation.Revise purge) {
    if (ownership.move(purge.tenantId()).isPaused()) {
      // A former owner that has not learned of the handover still takes its rows for current ones.
      return new Outcome.Refused(ErrorCode.REVISION_IN_FUTURE);
    }
    var _ = erase(new Command.Erase(Command.Erase.Step.ENABLE));
    revision++;
    purges.purgedKeys(purge.tenantId(), purge.names(), position());
    return new Outcome.Revised(tenants.of(purge.tenantId()).current(revision));
  }

  private Outcome revise(Operation.Revise operation) {
    if (operation.action() == Operation.Revise.Action.PURGE) {
      return purge(operation);
    }
    boolean isEmpty = usage.of(operation.tenantId()).keys() == 0;
    long before = revision;
    TenantRevisions.Applied applied = tenants.apply(writer, operation, isEmpty, revision);
    revision = applied.revision();
    if (purges.records(operation, applied.outcome())) {
      revision = before + 1;
      purges.purged(operation.tenantId(), before, position());
    }
    return applied.outcome();
  }

  private Outcome ingest(Operation.Ingest operation) {
    // Replicas drop compacted history at different times, so no result may depend on it.
    if (operation.mode() == Operation.Ingest.Mode.IF_UNTOUCHED
        && operation.unchangedSince() < compactRevision(Keyspaces.ofTenant(operation.tenantId()))) {
      return new Outcome.Refused(ErrorCode.REVISION_COMPACTED);
    }
    Outcome.Ingested outcome =
        new IngestRun(writer, operation, storeShard(operation), revision + 1, stampMs).write(store);
    revision = outcome.revision();
    return outcome;
  }

  private Outcome lease(Operation.OfLease operation) {
    Outcome outcome = leases.apply(operation, stampMs, revision + 1);
    if (!(outcome instanceof Outcome.Refused)) {
      revision++;
    }
    return outcome;
  }

  private CommandResult expire(Command.Expire expire) {
    long upToMs = Math.min(expire.upToMs(), stampMs);
    requests.expire(expire.limit(), stampMs);
    long next = revision + 1;
    List<byte[]> due = writer.expirations().due(upToMs, expire.limit());
    int deleted = 0;
    List<byte[]> postponed = new ArrayList<>(0);
    for (byte[] storeKey : due) {
      if (moves.mayExpire(storeKey) && !transactions.open().isLocked(storeKey)) {
        writer.delete(storeKey, next);
        deleted++;
      } else {
        postponed.add(storeKey);
      }
    }
    LeaseTable.Ended ended = leases.expire(expire, stampMs, next);
    for (byte[] storeKey : postponed) {
      // The end of its lease may have deleted it, and an index row is written only once at a
      // revision.
      if (writer.present(storeKey) != null) {
        writer.expirations().park(storeKey, next);
      }
    }
    if (!due.isEmpty() || ended.leases() > 0) {
      revision = next;
    }
    return new CommandResult.Expired(deleted + ended.keys(), ended.leases());
  }

  private CommandResult updateCatalog(Command.CatalogUpdate update) {
    for (Command.Guard guard : update.guards()) {
      long present = modRevision(writer.present(StoreKeys.ownKey(guard.key())));
      if (present != guard.modRevision()) {
        return new CommandResult.GuardFailed(guard.key(), present);
      }
    }
    long next = revision + 1;
    for (Command.Mutation mutation : update.mutations()) {
      byte[] storeKey = StoreKeys.ownKey(mutation.key());
      Version previous = writer.present(storeKey);
      if (!mutation.delete()) {
        writer.write(storeKey, previous, KeyWriter.next(previous, 0, 0, mutation.value(), next));
        revision = next;
      } else if (previous != null) {
        writer.delete(storeKey, previous, next);
        revision = next;
      }
    }
    if (update.mutations().stream().anyMatch(StoredHolds::isChangedBy)) {
      holds = StoredHolds.read(store);
    }
    if (revision == next) {
      purges.catalogChanged(update, position());
    }
    return new CommandResult.Committed(revision);
  }

  private CommandResult remove(Command.RemoveTenant remove) {
    if (ownership.removal(remove.tenantId()) != Ownership.Removal.DONE) {
      revision++;
      if (purges.mayHave(remove.tenantId())) {
        purges.purged(remove.tenantId(), revision, position());
      }
      tenants.remove(writer, remove.tenantId(), revision);
      removeMove(remove.tenantId());
      pauses.remove(remove.tenantId(), revision);
      ownership = ownership.withPauses(pauses.records());
      transactions.removeTenant(remove.tenantId(), revision);
      ownership = removal.step(remove.tenantId(), remove.limit(), ownership, revision);
    }
    return new CommandResult.Removed(
        ownership.removal(remove.tenantId()) == Ownership.Removal.DONE);
  }

  private CommandResult compact(Command.CompactKeyspace compact) {
    byte[] storeKey = CompactRevisions.recordKey(compact.keyspace());
    long wanted =
        HistoryHold.limit(
            holds.with(ownership), compact.keyspace(), Math.min(compact.revision(), revision));
    if (wanted > compactRevision(compact.keyspace())) {
      writer.put(storeKey, CompactRevisions.recordValue(wanted), ++revision);
    }
    return CommandResult.DONE;
  }

  private CommandResult erase(Command.Erase erase) {
    ErasureRounds rounds = new ErasureRounds(purges, requests, position());
    rounds.apply(erase.step(), ownership, holds.with(ownership));
    revision = rounds.revision();
    compactRevision = rounds.compactRevision();
    return CommandResult.DONE;
  }

  private long compactRevision(long keyspace) {
    Version record = writer.present(CompactRevisions.recordKey(keyspace));
    return Math.max(compactRevision, record == null ? 0 : CompactRevisions.revisionOf(record));
  }

  private CommandResult raise(Command.RaiseRevision raise) {
    // A pause can begin while a raise is in the log. The leader repeats the raise after its end.
    if (raise.floor() > revision && (raise.isOfRecovery() || !ownership.hasActivePause())) {
      boolean hasLeases = leases.count() > 0;
      boolean isDoubtful = raise.certainUpTo() < revision;
      revision =
          hasLeases || isDoubtful ? new KeyRenumbering(store, writer).apply(raise) : raise.floor();
      if (isDoubtful) {
        requests.forgetOutcomesAfter(raise.certainUpTo(), revision);
      }
      tenants.raised(writer, revision);
      pauses.recovered(revision);
      ownership = ownership.withPauses(pauses.records());
      compactRevision = revision;
    }
    return CommandResult.DONE;
  }

  private CommandResult assign(Command.AssignShards assign) {
    // Only the decision of their move assigns shards that are hidden.
    if (IntStream.rangeClosed(assign.firstShard(), assign.lastShard())
        .noneMatch(shard -> ownership.hides(assign.tenantId(), shard))) {
      OwnershipRecords.write(writer, ownership, assign, revision + 1)
          .ifPresent(changed -> {
            ownership = changed;
            revision++;
          });
    }
    return CommandResult.DONE;
  }

  private CommandResult pause(Command.Pause pause) {
    if (pauses.apply(pause, ownership, holds, transactions.open(), position())) {
      revision++;
      ownership = ownership.withPauses(pauses.records());
      if (pause.step() == Command.Pause.Step.COMMIT_AND_COMPACT) {
        var _ =
            revise(
                new Operation.Revise(pause.tenantId(), 0, 0, Operation.Revise.Action.COMPACT, 0));
      }
    }
    return CommandResult.DONE;
  }

  private CommandResult move(Command.Move move) {
    MoveRun run =
        new MoveRun(movedLeases, requests, tenants, ownership, transactions.open(), position());
    MoveState before = moves.of(move.step().getMove().getTenantId());
    MoveStatus status = run.apply(move.step());
    ownership = run.ownership();
    if (run.revision() != revision) {
      revision = run.revision();
      purges.moved(before, position());
    }
    return new CommandResult.Moved(status);
  }

  private void removeMove(int tenantId) {
    boolean isUndecided = moves.of(tenantId).isUndecided();
    moves.remove(writer, tenantId, revision);
    ownership = ownership.withMoves(moves.written());
    if (isUndecided) {
      leases.resume(tenantId, movedLeases.unchanged(tenantId, revision), revision);
    }
  }

  private static long modRevision(@Nullable Version version) {
    return version == null ? 0 : version.visibleRevision();
  }
}
