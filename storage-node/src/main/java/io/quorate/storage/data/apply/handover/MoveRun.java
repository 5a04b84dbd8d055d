package io.quorate.storage.data.apply.handover;

import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MovePage;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.ShardDigest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.apply.write.DeduplicationTable;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.MoveTable;
import io.quorate.storage.data.apply.write.OwnershipRecords;
import io.quorate.storage.data.apply.write.TenantRevisions;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;

/**
 * Applies one step of a move, at one revision. A step that does not fit the phase changes nothing,
 * so steps may be late or repeated. On the apply thread.
 *
 * <pre>
 * source: EXPORTING -> FROZEN -> DROPPING -> DONE    (KEEPING if the move is aborted)
 * target: IMPORTING -> SEALED -> KEEPING  -> DONE    (DROPPING if the move is aborted)
 * </pre>
 */
public final class MoveRun {
  /** Smaller raises just count as revisions that wait for the archive. */
  private static final long LARGE_RAISE = 10_000;

  private final MvccStore store;
  private final KeyWriter writer;
  private final MoveTable moves;
  private final LeaseHandover leases;
  private final DeduplicationTable requests;
  private final TenantRevisions tenants;
  private final OpenTransactions transactions;
  private final long stampMs;
  private Ownership ownership;
  private long revision;

  public MoveRun(
      LeaseHandover leases,
      DeduplicationTable requests,
      TenantRevisions tenants,
      Ownership ownership,
      OpenTransactions transactions,
      Position position) {
    this.transactions = transactions;
    this.store = leases.store();
    this.writer = leases.writer();
    this.moves = writer.moves();
    this.leases = leases;
    this.requests = requests;
    this.tenants = tenants;
    this.ownership = ownership;
    this.revision = position.revision();
    this.stampMs = position.stampMs();
  }

  public Ownership ownership() {
    return ownership;
  }

  public long revision() {
    return revision;
  }

  /** Returns the status of the tenant's last move. Any move of a removed tenant is done. */
  public MoveStatus apply(MoveCommand command) {
    ShardMove move = command.getMove();
    if (ownership.removal(move.getTenantId()) != Ownership.Removal.NONE) {
      return MoveState.NONE.next(move).status();
    }
    MoveState state = moves.of(move.getTenantId());
    if (MoveCodec.outcome(command.getResolveTarget()) instanceof MoveOutcome.Committed
        && lacksVerifiedCopy(state, move)) {
      return state.next(move).in(MovePhase.MOVE_PHASE_MISMATCHED, 0, 0).status();
    } else if (move.getMoveId() == state.move().getMoveId()) {
      proceed(state, command);
    } else if (move.getMoveId() > state.move().getMoveId() && state.isDone()) {
      begin(state.next(move), command);
    }
    return moves.of(move.getTenantId()).status();
  }

  /** After a commit, this holds only for a target that was recovered from a lagging replica. */
  private static boolean lacksVerifiedCopy(MoveState state, ShardMove move) {
    return move.getMoveId() == state.move().getMoveId()
        ? state.phase() != MovePhase.MOVE_PHASE_SEALED
            && state.fence().adoptedAt(move.getFirstShard()) == 0
        : move.getMoveId() > state.move().getMoveId();
  }

  private void begin(MoveState state, MoveCommand command) {
    long owned = ownership.shards(state.tenantId()).filter(state::covers).count();
    if (command.hasBeginExport()
        && owned == state.move().getLastShard() - state.move().getFirstShard() + 1) {
      moves.set(state.in(MovePhase.MOVE_PHASE_EXPORTING, ++revision, stampMs));
    } else if (command.hasBeginImport() && owned == 0) {
      moves.set(state.in(MovePhase.MOVE_PHASE_IMPORTING, ++revision, stampMs));
    } else {
      // The move was aborted before it began here, or a recovery has lost its beginning.
      resolve(state, command);
    }
  }

  /** Whether a step pauses its tenant. */
  public static boolean pauses(MoveCommand command) {
    return command.hasFreeze() || command.getStage().getLast();
  }

  private void proceed(MoveState state, MoveCommand command) {
    if (pauses(command)
        && (transactions.has(state.tenantId()) || ownership.pause(state.tenantId()).isActive())) {
      // Intents, commit records and the pauses of jobs never move, so the driver repeats the step
      // after they have ended.
      return;
    }
    if (command.hasStage()
        && state.phase() == MovePhase.MOVE_PHASE_IMPORTING
        && command.getStage().getCursor().equals(state.cursor())) {
      stage(state, command.getStage());
    } else if (command.hasFreeze() && state.phase() == MovePhase.MOVE_PHASE_EXPORTING) {
      moves.set(state.in(MovePhase.MOVE_PHASE_FROZEN, ++revision, stampMs));
      leases.leases().pause(state.tenantId());
    } else if (state.isUndecided()) {
      resolve(state, command);
    } else if (command.hasClean() && !state.isDone()) {
      clean(state);
    }
  }

  private void stage(MoveState state, MovePage page) {
    int tenantId = state.tenantId();
    // Revisions of keys and fencing tokens must continue to rise in this group.
    advanceAbove(page.getSourceRevision());
    moves.set(state.after(page));
    stageKeys(tenantId, page);
    requests.addImported(
        tenantId,
        page.getRequestsList().stream()
            .map(request ->
                new RequestRow.AppliedRequest(
                    new RequestId(request.getIdHigh(), request.getIdLow()),
                    request.getFingerprint(),
                    request.getOutcome().toByteArray(),
                    request.getRemainingMs() == 0 ? 0 : stampMs + request.getRemainingMs()))
            .toList(),
        stampMs);
    leases.stage(tenantId, page.getLeasesList(), stampMs, revision);
    if (page.getLast()) {
      seal(moves.of(tenantId), page);
    }
  }

  private void advanceAbove(long floor) {
    if (floor - revision > LARGE_RAISE) {
      tenants.noteRaise(floor);
    }
    revision = Math.max(revision, floor) + 1;
  }

  private void stageKeys(int tenantId, MovePage page) {
    List<byte[]> storeKeys =
        page.getKeysList().stream()
            .map(key -> StoreKeys.of(tenantId, key.getShard(), key.getKey().toByteArray()))
            .toList();
    Iterator<MovePage.Key> keys = page.getKeysList().iterator();
    if (page.getInitial() && keys.hasNext()) {
      writer.writeSorted(
          storeKeys,
          page.getKeysList().stream().map(MoveRun::stamp).toList(),
          revision,
          (storeKey, previous) -> version(keys.next()));
      return;
    }
    for (byte[] storeKey : storeKeys) {
      MovePage.Key key = keys.next();
      Version previous = writer.present(storeKey);
      if (key.getVersion() != 0) {
        writer.write(storeKey, previous, version(key).withStamp(stamp(key)));
      } else if (previous != null) {
        writer.delete(storeKey, previous, revision);
      }
    }
  }

  private static Stamp stamp(MovePage.Key key) {
    return key.getModified().isEmpty()
        ? Stamp.NONE
        : Stamp.of(Modification.read(new ByteReader(key.getModified().toByteArray())));
  }

  private Version version(MovePage.Key key) {
    return new Version(
        revision,
        key.getCreateRevision(),
        key.getVersion(),
        key.getRemainingMs() == 0 ? 0 : stampMs + key.getRemainingMs(),
        key.getLeaseId(),
        key.getModRevision(),
        Stamp.NONE,
        key.getValue().toByteArray());
  }

  private void seal(MoveState state, MovePage last) {
    if (!state.digest().equals(state.expected())) {
      moves.set(state.in(MovePhase.MOVE_PHASE_MISMATCHED, revision, stampMs));
      return;
    }
    moves.set(state.in(MovePhase.MOVE_PHASE_SEALED, revision, stampMs));
    leases.leases().pause(state.tenantId());
    if (!hasOtherShards(state)) {
      TenantRevision record = TenantRevision.read(last.getTenantRevision().toByteArray());
      tenants.adopt(
          writer,
          state.tenantId(),
          last.getKeepsCompaction()
              ? record.withCompactRevision(compactRevision(state.tenantId(), record))
              : record,
          revision);
    }
  }

  /**
   * The compact revision of a tenant that returns here still guards the history that it left. The
   * source's revision may be from a time when both groups counted in parallel, so it replaces that
   * only for a tracked tenant, whose revisions rise across moves.
   */
  private long compactRevision(int tenantId, TenantRevision ofSource) {
    if (ofSource.isTracked()) {
      return ofSource.compactRevision();
    }
    long own = tenants.of(tenantId).compactRevision();
    boolean returns = moves.of(tenantId).fence().minEpoch() != 0;
    return returns ? own : Math.max(own, ofSource.compactRevision());
  }

  private boolean hasOtherShards(MoveState state) {
    return !ownership.shards(state.tenantId()).allMatch(state::covers);
  }

  /** Applies the catalog's decision, if the command has one. */
  private void resolve(MoveState state, MoveCommand command) {
    MoveOutcome outcome = MoveCodec.outcome(command).orElse(null);
    if (outcome == null) {
      return;
    }
    advanceAbove(
        state.isSource() && outcome instanceof MoveOutcome.Aborted aborted
            ? aborted.revisionFloor()
            : 0);
    SortedMap<Long, LeaseRow> kept;
    if (outcome instanceof MoveOutcome.Rerouted rerouted) {
      kept = command.hasResolveSource() ? release(state, rerouted) : adopt(state, rerouted);
    } else {
      kept = abort(state);
    }
    leases.resume(
        state.tenantId(),
        kept,
        state.isPaused() ? stampMs - state.stampMs() : 0,
        stampMs,
        revision);
    var _ = writer.expirations().unpark(state.tenantId(), Limits.MAX_DELETE_STEP, revision);
  }

  private SortedMap<Long, LeaseRow> abort(MoveState state) {
    if (state.isTarget()) {
      drop(state);
    } else {
      moves.set(state.in(MovePhase.MOVE_PHASE_KEEPING, revision, stampMs).with(ShardDigest.EMPTY));
    }
    return leases.unchanged(state.tenantId(), revision);
  }

  private SortedMap<Long, LeaseRow> release(MoveState state, MoveOutcome.Rerouted outcome) {
    assign(state.move(), outcome.epoch(), false);
    drop(
        state
            .with(state.fence().after(state.move(), outcome.epoch(), 0))
            .with(new ShardDigest(outcome.copy().keys(), outcome.copy().bytes(), 0)));
    return leases.released(state, hasOtherShards(state), revision);
  }

  private void drop(MoveState state) {
    moves.set(state.in(MovePhase.MOVE_PHASE_DROPPING, revision, stampMs));
    if (!hasOtherShards(state)) {
      tenants.release(writer, state.tenantId(), revision);
    }
  }

  /** A target that is not sealed serves what it has, because no other copy is left. */
  private SortedMap<Long, LeaseRow> adopt(MoveState state, MoveOutcome.Rerouted outcome) {
    if (outcome instanceof MoveOutcome.Committed) {
      revision = Math.max(revision, outcome.copy().sealedAt().getRevision());
    }
    assign(state.move(), outcome.epoch(), true);
    long adoptedAt = state.phase() == MovePhase.MOVE_PHASE_SEALED ? state.revision() : revision;
    moves.set(
        state
            .in(MovePhase.MOVE_PHASE_KEEPING, revision, stampMs)
            .with(state.fence().after(state.move(), outcome.epoch(), adoptedAt)));
    return leases.adopted(state.tenantId(), hasOtherShards(state), revision);
  }

  private void assign(ShardMove move, long epoch, boolean isOwned) {
    Command.AssignShards assign =
        new Command.AssignShards(
            move.getTenantId(), move.getFirstShard(), move.getLastShard(), epoch, isOwned);
    ownership = OwnershipRecords.write(writer, ownership, assign, revision).orElse(ownership);
  }

  private void clean(MoveState state) {
    revision++;
    int left =
        Limits.MAX_DELETE_STEP
            - writer.expirations().unpark(state.tenantId(), Limits.MAX_DELETE_STEP, revision);
    List<MvccStore.KeyRange> dropped =
        state.phase() == MovePhase.MOVE_PHASE_DROPPING ? state.rows() : List.of();
    for (MvccStore.KeyRange range : dropped) {
      List<byte[]> keys = store.latestKeys(range.start(), range.end(), left);
      for (byte[] storeKey : keys) {
        if (writer.deleted().mustPause()) {
          return;
        }
        writer.delete(storeKey, revision);
        if (state.digest().bytes() - moves.of(state.tenantId()).digest().bytes()
            >= Limits.MAX_REQUEST_BYTES) {
          return;
        }
      }
      left -= keys.size();
    }
    if (left > 0) {
      moves.set(state.next(state.move()));
    }
  }
}
