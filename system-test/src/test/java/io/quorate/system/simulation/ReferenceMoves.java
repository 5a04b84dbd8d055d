package io.quorate.system.simulation;

import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_DONE;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_DROPPING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_EXPORTING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_FROZEN;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_IMPORTING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_KEEPING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_SEALED;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MovePage;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RequestId;
import io.quorate.system.simulation.ReferenceState.End;
import io.quorate.system.simulation.ReferenceState.Lease;
import io.quorate.system.simulation.ReferenceState.LeaseName;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The reference model of a group's moves. It stages what the log has, and at an adoption compares
 * that with the source's model.
 */
final class ReferenceMoves {
  private static final End NO_END = new End(0, 0, 0, 0);

  private final World world;
  private final ReferenceState state;
  private final Function<String, ReferenceState> groups;
  private final Map<Integer, Attempt> attempts = new HashMap<>();
  private final Map<Integer, Long> minEpochs = new HashMap<>();

  private static final class Attempt {
    final ShardMove move;
    final Map<LeaseName, Lease> leases = new HashMap<>();
    MovePhase phase = MOVE_PHASE_DONE;
    ByteString cursor = ByteString.EMPTY;
    long firstRevision;
    long pausedMs;
    long pausedRevision;

    Attempt(ShardMove move) {
      this.move = move;
    }

    boolean isIn(MovePhase... phases) {
      return List.of(phases).contains(phase);
    }

    boolean covers(int shard) {
      return shard >= move.getFirstShard() && shard <= move.getLastShard();
    }

    List<Place> places(boolean moving) {
      return IntStream.range(0, Catalog.SHARDS)
          .filter(shard -> covers(shard) == moving)
          .mapToObj(shard -> new Place(move.getTenantId(), shard))
          .toList();
    }

    boolean takes(LeaseName lease) {
      return lease.tenantId() == move.getTenantId()
          && (!LeaseIds.isOfShard(lease.leaseId()) || covers(LeaseIds.shard(lease.leaseId())));
    }
  }

  ReferenceMoves(World world, ReferenceState state, Function<String, ReferenceState> groups) {
    this.world = world;
    this.state = state;
    this.groups = groups;
  }

  private ReferenceState sourceOf(Attempt attempt) {
    return groups.apply(attempt.move.getSource());
  }

  private Attempt of(int tenantId) {
    return attempts.computeIfAbsent(tenantId, none -> new Attempt(ShardMove.getDefaultInstance()));
  }

  boolean isPaused(int tenantId) {
    return of(tenantId).isIn(MOVE_PHASE_FROZEN, MOVE_PHASE_SEALED);
  }

  boolean hides(Place place) {
    return of(place.tenantId()).covers(place.shard())
        && of(place.tenantId()).isIn(MOVE_PHASE_IMPORTING, MOVE_PHASE_SEALED, MOVE_PHASE_DROPPING);
  }

  boolean mayExpire(Place place) {
    return !isPaused(place.tenantId()) && !hides(place);
  }

  boolean rejects(Operation operation) {
    return isPaused(operation.tenantId())
        || operation.epoch() < minEpochs.getOrDefault(operation.tenantId(), 0L);
  }

  /** How far the history of some tenants may be compacted. */
  long held(IntPredicate tenants, long wanted) {
    return Catalog.TENANTS.stream()
        .filter(tenants::test)
        .mapToLong(id ->
            isPaused(id) ? 0 : of(id).isIn(MOVE_PHASE_EXPORTING) ? of(id).firstRevision : wanted)
        .reduce(wanted, Math::min);
  }

  void apply(MoveCommand command, long stampMs) {
    ShardMove move = command.getMove();
    Attempt last = of(move.getTenantId());
    boolean isDecision = command.hasResolveSource() || command.hasResolveTarget();
    if (move.getMoveId() > last.move.getMoveId()) {
      Attempt next = new Attempt(move);
      attempts.put(move.getTenantId(), next);
      next.firstRevision = state.advanceBeyond(0);
      next.phase =
          isDecision
              ? MOVE_PHASE_KEEPING
              : command.hasBeginExport() ? MOVE_PHASE_EXPORTING : MOVE_PHASE_IMPORTING;
      if (isDecision) {
        // Every decision does this, even that of a move which never began here.
        state.resumeExpiry(move.getTenantId());
      }
    } else if (move.getMoveId() < last.move.getMoveId()
        || ((command.hasFreeze() || command.getStage().getLast())
            && state.commits.has(move.getTenantId()))) {
      return;
    } else if (command.hasStage()
        && last.isIn(MOVE_PHASE_IMPORTING)
        && command.getStage().getCursor().equals(last.cursor)) {
      stage(last, command.getStage(), stampMs);
    } else if (command.hasFreeze() && last.isIn(MOVE_PHASE_EXPORTING)) {
      last.pausedRevision = state.advanceBeyond(0);
      last.phase = MOVE_PHASE_FROZEN;
      last.pausedMs = stampMs;
    } else if (isDecision && !last.isIn(MOVE_PHASE_DONE, MOVE_PHASE_KEEPING, MOVE_PHASE_DROPPING)) {
      resolve(last, command, stampMs);
    } else if (command.hasClean() && last.isIn(MOVE_PHASE_KEEPING, MOVE_PHASE_DROPPING)) {
      clean(last);
    }
  }

  private void stage(Attempt attempt, MovePage page, long stampMs) {
    int tenantId = attempt.move.getTenantId();
    long revision = state.advanceBeyond(page.getSourceRevision());
    for (MovePage.Key key : page.getKeysList()) {
      Place place = new Place(tenantId, key.getShard());
      String name = key.getKey().toStringUtf8();
      End original = sourceOf(attempt).endOf(place, name);
      state.stage(
          place,
          key.getVersion() == 0
              ? new Row(name, null, revision, 0, 0)
              : new Row(
                  name,
                  key.getValue().toStringUtf8(),
                  key.getModRevision(),
                  key.getCreateRevision(),
                  key.getVersion()),
          new End(
              key.getRemainingMs() == 0 ? 0 : stampMs + key.getRemainingMs(),
              key.getLeaseId(),
              original.ttlMs(),
              original.bornNanos()));
    }
    for (MovePage.Request request : page.getRequestsList()) {
      RequestId id = new RequestId(request.getIdHigh(), request.getIdLow());
      state.remembers |= state.answers.putIfAbsent(id, sourceOf(attempt).answers.get(id)) == null;
      state.tenantsOfRequests.put(id, tenantId);
    }
    for (MovePage.Lease lease : page.getLeasesList()) {
      LeaseName name = new LeaseName(tenantId, lease.getLeaseId());
      attempt.leases.put(
          name,
          new Lease(
              lease.getTtlMs(),
              stampMs + lease.getRemainingMs(),
              sourceOf(attempt).leases.getOrDefault(name, Lease.ENDING).bornNanos()));
    }
    attempt.cursor = page.getNextCursor();
    if (page.getLast()) {
      attempt.phase = MOVE_PHASE_SEALED;
      attempt.pausedMs = stampMs;
      attempt.pausedRevision = revision;
      if (isNewcomer(attempt)) {
        state.hide(tenantId, compactRevisionOf(page));
      }
      if (isFrozenAtSource(attempt)) {
        compare(attempt);
      }
    }
  }

  /** A group that has had shards of the tenant keeps its own compact revision. */
  private boolean isNewcomer(Attempt attempt) {
    return !minEpochs.containsKey(attempt.move.getTenantId())
        && attempt.places(false).stream().noneMatch(place -> state.ownedSince(place) > 0);
  }

  private static long compactRevisionOf(MovePage last) {
    ByteReader record = new ByteReader(last.getTenantRevision().toByteArray());
    int unusedFormat = record.u8();
    long unusedLastChange = record.varint();
    return record.varint();
  }

  private boolean isFrozenAtSource(Attempt attempt) {
    Attempt source = sourceOf(attempt).moves.of(attempt.move.getTenantId());
    return source.move.equals(attempt.move) && source.isIn(MOVE_PHASE_FROZEN);
  }

  private void compare(Attempt attempt) {
    ReferenceState source = sourceOf(attempt);
    for (Place place : attempt.places(true)) {
      require(contents(source, place).equals(contents(state, place)), "the keys of " + place);
    }
    source.leases.forEach((name, lease) ->
        require(
            !attempt.takes(name) || lease.equals(Lease.ENDING) || attempt.leases.containsKey(name),
            name.toString()));
    source.tenantsOfRequests.forEach((id, tenantId) ->
        require(
            tenantId != attempt.move.getTenantId() || state.answers.containsKey(id),
            id.toString()));
  }

  private static List<String> contents(ReferenceState group, Place place) {
    return rows(group, place).stream()
        .map(row ->
            row
                + " "
                + group.endOf(place, row.key()).leaseId()
                + " "
                + (group.endOf(place, row.key()).expiresAtMs() > 0))
        .toList();
  }

  private static List<Row> rows(ReferenceState group, Place place) {
    return group.at(place, "", "", Long.MAX_VALUE);
  }

  private void require(boolean holds, String what) {
    world.require(holds, Invariant.MOVES_KEEP_EVERYTHING, () -> "the target lacks " + what);
  }

  private void resolve(Attempt attempt, MoveCommand command, long stampMs) {
    int tenantId = attempt.move.getTenantId();
    long pauseMs = isPaused(tenantId) ? stampMs - attempt.pausedMs : 0;
    state.advanceBeyond(0);
    boolean isTarget = command.hasResolveTarget();
    long epoch = (isTarget ? command.getResolveTarget() : command.getResolveSource()).getEpoch();
    if (epoch != 0) {
      boolean hasOthers =
          attempt.places(false).stream().anyMatch(place -> state.ownedSince(place) > 0);
      minEpochs.put(tenantId, epoch);
      // A past position finds the shards in the source until its freeze, and in the target from its
      // seal.
      long revision = attempt.pausedRevision + (isTarget ? 0 : 1);
      attempt.places(true).forEach(place -> state.own(place, isTarget ? epoch : -epoch, revision));
      if (isTarget) {
        adopt(attempt, hasOthers);
      } else {
        state
            .leases
            .keySet()
            .removeIf(
                name -> attempt.takes(name) && (!hasOthers || LeaseIds.isOfShard(name.leaseId())));
      }
    }
    attempt.phase = isTarget == (epoch != 0) ? MOVE_PHASE_KEEPING : MOVE_PHASE_DROPPING;
    state.leases.replaceAll((name, lease) ->
        name.tenantId() != tenantId || lease.equals(Lease.ENDING)
            ? lease
            : new Lease(lease.ttlMs(), lease.expiresAtMs() + pauseMs, lease.bornNanos()));
    state.resumeExpiry(tenantId);
  }

  private void adopt(Attempt attempt, boolean hasOthers) {
    require(
        attempt.isIn(MOVE_PHASE_SEALED) && isFrozenAtSource(attempt), "the source's last changes");
    compare(attempt);
    int tenantId = attempt.move.getTenantId();
    state
        .leases
        .entrySet()
        .removeIf(own ->
            own.getKey().tenantId() == tenantId
                && (own.getValue().equals(Lease.ENDING)
                    || (attempt.takes(own.getKey()) && !attempt.leases.containsKey(own.getKey()))));
    attempt.leases.forEach((name, lease) -> {
      Lease own = state.leases.get(name);
      if (own == null
          ? !hasOthers || LeaseIds.isOfShard(name.leaseId())
          : own.expiresAtMs() <= lease.expiresAtMs()) {
        state.leases.put(name, lease);
      }
    });
    for (int shard = 0; shard < Catalog.SHARDS; shard++) {
      Place place = new Place(tenantId, shard);
      rows(state, place).stream()
          .map(row -> state.endOf(place, row.key()).leaseId())
          .filter(id -> id != 0)
          .forEach(id -> state.leases.putIfAbsent(new LeaseName(tenantId, id), Lease.ENDING));
    }
  }

  private void clean(Attempt attempt) {
    state.resumeExpiry(attempt.move.getTenantId());
    long revision = state.advanceBeyond(0);
    if (attempt.isIn(MOVE_PHASE_DROPPING)) {
      for (Place place : attempt.places(true)) {
        rows(state, place)
            .forEach(row -> state.stage(place, new Row(row.key(), null, revision, 0, 0), NO_END));
      }
    }
    attempt.phase = MOVE_PHASE_DONE;
  }
}
