package io.quorate.system.simulation;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reference model's state of a group, with its whole history. Keys and values are strings, as
 * the simulated clients write them.
 */
final class ReferenceState {
  /** One tenant's shard. */
  record Place(int tenantId, int shard) {}

  /** What a key held from a revision on; no value: it was deleted then. */
  record Row(String key, @Nullable String value, long mod, long create, long version) {}

  /**
   * When a key ends, or 0 for not.
   *
   * @param bornNanos when the entry was made by which it got its time
   */
  record End(long expiresAtMs, long leaseId, long ttlMs, long bornNanos) {}

  record LeaseName(int tenantId, long leaseId) {}

  /** A lease; one that only waits for the deletion of its keys has no TTL. */
  record Lease(long ttlMs, long expiresAtMs, long bornNanos) {
    static final Lease ENDING = new Lease(0, 0, 0);
  }

  private record Parked(Place place, String key) {}

  private record Due(Place place, String key, End end) {}

  private final Map<Place, TreeMap<String, List<Row>>> rows = new HashMap<>();
  private final Map<Place, Long> owned = new HashMap<>();
  private final Map<String, Long> written = new HashMap<>();
  private final Map<String, Integer> deletions = new HashMap<>();
  final Map<RequestId, Outcome> answers = new HashMap<>();
  final Map<RequestId, Integer> tenantsOfRequests = new HashMap<>();
  private final Map<Place, TreeMap<Long, Long>> ownerships = new HashMap<>();

  /** The revisions at which moves have staged or dropped rows. */
  private final IdentityHashMap<Row, Long> movedAt = new IdentityHashMap<>();

  private final Set<Parked> parked = new HashSet<>();
  final ReferenceMoves moves;
  final ReferenceCommits commits;
  private final World world;
  private final SerialModel serial;
  private final Map<Place, Map<String, End>> ends = new HashMap<>();
  final Map<LeaseName, Lease> leases = new HashMap<>();
  private final Map<Long, Long> compactByKeyspace = new HashMap<>();

  /** The revisions below which tenants have made their own history unreadable. */
  private final Map<Integer, Long> hiddenBelow = new HashMap<>();

  private final Map<Integer, Long> tenantWideWrites = new HashMap<>();
  private @Nullable String early;
  private long firstMadeNanos;
  private long lastMadeNanos;
  boolean remembers;
  private @Nullable String twice;
  private long revision;
  private long revisionBeforeEntry;

  /** The time and term of the last time mark; 0 without one. */
  private long markedMs;

  private long markedTerm;
  private long compactRevision;
  private long stampMs;
  private long keys;

  ReferenceState(World world, Function<String, ReferenceState> groups, SerialModel serial) {
    this.world = world;
    this.serial = serial;
    this.moves = new ReferenceMoves(world, this, groups);
    this.commits = new ReferenceCommits(world, this, groups, serial);
  }

  boolean isByMove(Row row) {
    return movedAt.containsKey(row);
  }

  /** As {@link #ownedSince}, at a past revision. */
  long ownedSince(Place place, long asOf) {
    Map.Entry<Long, Long> then = ownerships.getOrDefault(place, new TreeMap<>()).floorEntry(asOf);
    return then == null ? 0 : then.getValue();
  }

  SerialModel.ShardPosition positionOf(Place place) {
    return new SerialModel.ShardPosition(ownedSince(place), revision);
  }

  /** Whether the group serves one of an operation's shards. */
  boolean owns(Operation operation, int shard) {
    long since = ownedSince(new Place(operation.tenantId(), shard));
    return since > 0 && operation.epoch() >= since && !moves.rejects(operation);
  }

  /** Takes a revision that is also above another group's. */
  long advanceBeyond(long other) {
    revision = Math.max(revision, other) + 1;
    return revision;
  }

  void own(Place place, long signedEpoch, long atRevision) {
    owned.put(place, signedEpoch);
    ownerships.computeIfAbsent(place, first -> new TreeMap<>()).put(atRevision, signedEpoch);
  }

  /** Writes or deletes a key for a move. */
  void stage(Place place, Row row, End end) {
    Map<String, List<Row>> shard = rows.computeIfAbsent(place, first -> new TreeMap<>());
    keys += (row.value() == null ? 0 : 1) - (present(shard, row.key()) == null ? 0 : 1);
    shard.computeIfAbsent(row.key(), first -> new ArrayList<>()).add(row);
    movedAt.put(row, revision);
    if (endOf(place, row.key()).expiresAtMs() != end.expiresAtMs()) {
      parked.remove(new Parked(place, row.key()));
    }
    ends.computeIfAbsent(place, first -> new HashMap<>()).put(row.key(), end);
  }

  /** Whether some locks cover a key whose TTL has ended, and whose expiry no move has put off. */
  boolean hasOverdueKey(int tenantId, List<ReferenceLock> locks) {
    for (int shard = 0; shard < Catalog.SHARDS; shard++) {
      Place place = new Place(tenantId, shard);
      for (Map.Entry<String, End> key : ends.getOrDefault(place, Map.of()).entrySet()) {
        if (key.getValue().expiresAtMs() != 0
            && key.getValue().expiresAtMs() < stampMs
            && !(moves.hides(place) && parked.contains(new Parked(place, key.getKey())))
            && locks.stream().anyMatch(ReferenceLock.onKey(key.getKey(), true)::conflictsWith)) {
          return true;
        }
      }
    }
    return false;
  }

  void resumeExpiry(int tenantId) {
    parked.removeIf(key -> key.place().tenantId() == tenantId && moves.mayExpire(key.place()));
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  long revision() {
    return revision;
  }

  /** The oldest revision at which a tenant's keys are readable. */
  long compactRevision(int tenantId) {
    return compactRevisionOf(Keyspaces.ofTenant(tenantId));
  }

  private long compactRevisionOf(long keyspace) {
    return Math.max(compactRevision, compactByKeyspace.getOrDefault(keyspace, 0L));
  }

  long hiddenBelow(int tenantId) {
    return hiddenBelow.getOrDefault(tenantId, 0L);
  }

  /** Hides a tenant's history. Nothing makes it readable again. */
  void hide(int tenantId, long below) {
    hiddenBelow.merge(tenantId, below, Math::max);
  }

  /** How many writes of {@link RetriedRequests} the group has applied as an owner. */
  long tenantWideWrites(int tenantId) {
    return tenantWideWrites.getOrDefault(tenantId, 0L);
  }

  /** Whether a tenant was ever compacted by itself. */
  boolean hasCompactedATenant() {
    return compactByKeyspace.keySet().stream().anyMatch(id -> Keyspaces.tenantOf(id) != 0);
  }

  /** A value that was written a second time. */
  Optional<String> twiceWritten() {
    return Optional.ofNullable(twice);
  }

  /** The revision at which a value was written; null when it never was. */
  @Nullable Long revisionOf(String value) {
    return written.get(value);
  }

  /** How often the single deletion of a key of the history took effect. */
  Map<String, Integer> deletions() {
    return deletions;
  }

  /** Since which epoch a shard is owned; negative: given away then; 0: never heard of. */
  long ownedSince(Place place) {
    return owned.getOrDefault(place, 0L);
  }

  Position position(long index, long term) {
    return new Position(index, term, revision, compactRevision, stampMs, keys, 0);
  }

  /** A shard's rows of a range as of a revision. */
  List<Row> at(Place place, String start, String end, long asOf) {
    List<Row> found = new ArrayList<>();
    NavigableMap<String, List<Row>> shard = rows.getOrDefault(place, new TreeMap<>());
    NavigableMap<String, List<Row>> range =
        end.isEmpty() ? shard.tailMap(start, true) : shard.subMap(start, true, end, false);
    for (List<Row> versions : range.values()) {
      Row visible = null;
      for (Row row : versions) {
        visible = movedAt.getOrDefault(row, row.mod()) <= asOf ? row : visible;
      }
      if (visible != null && visible.value() != null) {
        found.add(visible);
      }
    }
    return found;
  }

  /** Something ended before its time was over by the time of the world. */
  Optional<String> endedEarly() {
    return Optional.ofNullable(early);
  }

  /** When a present key ends. */
  End endOf(Place place, String key) {
    return ends.getOrDefault(place, Map.of()).getOrDefault(key, new End(0, 0, 0, 0));
  }

  /** Whether any key has a TTL or a lease. */
  boolean hasExpiringKeys(Place place) {
    return ends.getOrDefault(place, Map.of()).values().stream()
        .anyMatch(end -> end.expiresAtMs() != 0 || end.leaseId() != 0);
  }

  /** All that each key of a shard ever was, in order. */
  Collection<List<Row>> versions(Place place) {
    return rows.getOrDefault(place, new TreeMap<>()).values();
  }

  /** Before the first command of an entry that was made in that time. */
  void begin(long entryStampMs, long firstNanos, long lastNanos) {
    stampMs = Math.max(stampMs, entryStampMs);
    revisionBeforeEntry = revision;
    firstMadeNanos = firstNanos;
    lastMadeNanos = lastNanos;
  }

  /** What a client's operation comes to; null for other commands. */
  @Nullable Outcome apply(Command command, long term) {
    if (command instanceof Command.Data data) {
      return apply(data.operation());
    } else if (command instanceof Command.AssignShards assign) {
      assign(assign);
    } else if (command instanceof Command.Move move) {
      moves.apply(move.step(), stampMs);
    } else if (command instanceof Command.CommitStep step) {
      commits.apply(step, term, stampMs);
    } else if (command instanceof Command.Compact compact) {
      compactRevision =
          Math.max(
              compactRevision, moves.held(any -> true, Math.min(compact.revision(), revision)));
    } else if (command instanceof Command.CompactKeyspace compact) {
      compact(
          compact.keyspace(),
          moves.held(
              tenantId -> Keyspaces.ofTenant(tenantId) == compact.keyspace(),
              Math.min(compact.revision(), revision)));
    } else if (command instanceof Command.CatalogUpdate update) {
      revision += update.mutations().isEmpty() ? 0 : 1;
    } else if (command instanceof Command.Expire expire) {
      expire(Math.min(expire.upToMs(), stampMs), expire.limit());
    }
    return null;
  }

  /** A compaction of one keyspace takes a revision if it has an effect. */
  private void compact(long keyspace, long upTo) {
    if (upTo > compactRevisionOf(keyspace)) {
      compactByKeyspace.put(keyspace, upTo);
      revision++;
    }
  }

  private void expire(long upToMs, int limit) {
    List<Due> due = new ArrayList<>();
    ends.forEach((place, keysOfPlace) ->
        keysOfPlace.forEach((key, end) -> {
          if (end.expiresAtMs() > 0
              && end.expiresAtMs() <= upToMs
              && !parked.contains(new Parked(place, key))) {
            due.add(new Due(place, key, end));
          }
        }));
    due.sort(
        Comparator.comparingLong((Due each) -> each.end().expiresAtMs())
            .thenComparingInt(each -> each.place().tenantId())
            .thenComparingInt(each -> each.place().shard())
            .thenComparing(Due::key));
    List<LeaseName> over =
        leases.entrySet().stream()
            .filter(entry ->
                entry.getValue().expiresAtMs() <= upToMs
                    && !moves.isPaused(entry.getKey().tenantId())
                    && !commits.pins(entry.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    if (due.isEmpty() && over.isEmpty()) {
      return;
    }
    if (due.size() > limit || over.size() > limit) {
      throw new IllegalStateException("more ends at once than simulated clients make");
    }
    revision++;
    for (Due each : due) {
      boolean isLocked =
          commits.blocks(each.place().tenantId(), List.of(ReferenceLock.onKey(each.key(), true)));
      if (isLocked) {
        world.count(Coverage.LOCKED_EXPIRY);
      }
      if (isLocked || !moves.mayExpire(each.place())) {
        parked.add(new Parked(each.place(), each.key()));
        continue;
      }
      requireOver(each.key(), each.end().ttlMs(), each.end().bornNanos());
      remove(each.place(), rows.get(each.place()), each.key());
    }
    for (LeaseName name : over) {
      Lease lease = leases.remove(name);
      requireOver(name.toString(), lease.ttlMs(), lease.bornNanos());
      removeAttached(name);
    }
  }

  private void requireOver(String what, long ttlMs, long bornNanos) {
    long aliveMs = (firstMadeNanos - bornNanos) / World.MS;
    if (aliveMs < ttlMs) {
      early = what + " ended after " + aliveMs + " ms and has " + ttlMs;
    }
  }

  private int removeAttached(LeaseName name) {
    int count = 0;
    for (Place place : List.copyOf(ends.keySet())) {
      for (Map.Entry<String, End> entry : List.copyOf(ends.get(place).entrySet())) {
        if (place.tenantId() == name.tenantId()
            && !moves.hides(place)
            && entry.getValue().leaseId() == name.leaseId()) {
          remove(place, rows.get(place), entry.getKey());
          count++;
        }
      }
    }
    return count;
  }

  private Outcome apply(Operation.OfLease operation) {
    LeaseName name = new LeaseName(operation.tenantId(), operation.leaseId());
    Lease lease = leases.get(name);
    if (operation instanceof Operation.GrantLease grant) {
      if (lease != null) {
        return new Outcome.Refused(ErrorCode.LEASE_EXISTS);
      }
      lease = new Lease(grant.ttlMs(), 0, 0);
    } else if (lease == null || lease.equals(Lease.ENDING)) {
      return new Outcome.Refused(ErrorCode.LEASE_NOT_FOUND);
    } else if (operation instanceof Operation.RevokeLease && commits.pins(name)) {
      return new Outcome.Refused(ErrorCode.KEY_LOCKED);
    }
    revision++;
    if (name.leaseId() >= RetriedRequests.FIRST_LEASE && !LeaseIds.isOfShard(name.leaseId())) {
      tenantWideWrites.merge(name.tenantId(), 1L, Long::sum);
    }
    if (operation instanceof Operation.RevokeLease) {
      leases.remove(name);
      return new Outcome.Deleted(revision, removeAttached(name), false);
    }
    leases.put(name, new Lease(lease.ttlMs(), stampMs + lease.ttlMs(), lastMadeNanos));
    return new Outcome.Leased(revision, lease.ttlMs());
  }

  private Outcome compact(Operation.Revise compact) {
    long below = compact.revision() == 0 ? revision : compact.revision();
    if (below > revision) {
      return new Outcome.Refused(ErrorCode.REVISION_IN_FUTURE);
    } else if (below > hiddenBelow(compact.tenantId())) {
      hide(compact.tenantId(), below);
      revision++;
    } else if (compact.revision() != 0) {
      return new Outcome.Refused(ErrorCode.REVISION_COMPACTED);
    }
    return new Outcome.Revised(revision);
  }

  private void assign(Command.AssignShards assign) {
    boolean changes = false;
    for (int shard = assign.firstShard(); shard <= assign.lastShard(); shard++) {
      Place place = new Place(assign.tenantId(), shard);
      if (assign.epoch() > Math.abs(ownedSince(place)) && !moves.hides(place)) {
        own(place, assign.owned() ? assign.epoch() : -assign.epoch(), revision + 1);
        changes = true;
      }
    }
    revision += changes ? 1 : 0;
  }

  /** Answered once; what is remembered takes one revision per entry. */
  private Outcome idempotent(Operation.Idempotent idempotent) {
    Outcome first = answers.get(idempotent.requestId());
    if (first != null) {
      return first;
    }
    Outcome outcome = apply(idempotent.operation());
    if (!(outcome instanceof Outcome.Refused)) {
      answers.put(idempotent.requestId(), outcome);
      tenantsOfRequests.put(idempotent.requestId(), idempotent.tenantId());
      remembers = true;
    }
    return outcome;
  }

  /** After the last command of an entry. */
  void end(long wallMs, long term) {
    revision += remembers ? 1 : 0;
    remembers = false;
    if (wallMs == 0 || revision == 0) {
      return;
    }
    if (markedMs == 0 || markedMs - wallMs > 1_000) {
      // Only a mark that starts the mapping may take a revision.
      revision = Math.max(revision, revisionBeforeEntry + 1);
      markedMs = wallMs;
      markedTerm = term;
    } else if (revision > revisionBeforeEntry
        && (term != markedTerm || wallMs / 250 > markedMs / 250)) {
      markedMs = Math.max(markedMs, wallMs);
      markedTerm = term;
    }
  }

  private Outcome apply(Operation operation) {
    Place place = new Place(operation.tenantId(), operation.shard());
    long since = ownedSince(place);
    if (operation.epoch() == ReadOperation.FORMER_OWNER && since != 0) {
      return compact((Operation.Revise) operation);
    }
    if (!owns(operation, operation.shard())) {
      return new Outcome.Refused(ErrorCode.STALE_EPOCH);
    }
    if (operation.plain() instanceof Operation.TransactShards several
        && !commits.ownsAll(several, several.shards())) {
      return new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN);
    } else if (operation instanceof Operation.Idempotent idempotent) {
      return idempotent(idempotent);
    } else if (commits.blocks(operation.tenantId(), ReferenceLock.of(operation))) {
      world.count(Coverage.LOCKED_WRITE);
      return new Outcome.Refused(ErrorCode.KEY_LOCKED);
    } else if (operation instanceof Operation.OfTxn transaction) {
      return commits.transact(transaction);
    }
    Map<String, List<Row>> shard = rows.computeIfAbsent(place, p -> new TreeMap<>());
    if (operation instanceof Operation.Put put) {
      return put(place, shard, put);
    } else if (operation instanceof Operation.Delete delete) {
      return delete(place, shard, text(delete.key()), delete.condition());
    }
    if (operation instanceof Operation.OfLease ofLease) {
      return apply(ofLease);
    } else if (operation instanceof Operation.Revise compact) {
      tenantWideWrites.merge(compact.tenantId(), 1L, Long::sum);
      return compact(compact);
    }
    return deleteRange(place, shard, (Operation.DeleteRange) operation);
  }

  private static @Nullable Row present(Map<String, List<Row>> shard, String key) {
    List<Row> versions = shard.get(key);
    Row newest = versions == null ? null : versions.get(versions.size() - 1);
    return newest == null || newest.value() == null ? null : newest;
  }

  private Outcome put(Place place, Map<String, List<Row>> shard, Operation.Put put) {
    String key = text(put.key());
    String value = text(put.value());
    Row before = present(shard, key);
    long mod = before == null ? 0 : before.mod();
    if (!Condition.holds(put.condition(), mod)) {
      return new Outcome.ConditionFailed(mod);
    }
    long leaseId = put.lifetime().leaseId();
    if (leaseId != 0 && !mayHaveLease(place, leaseId)) {
      return new Outcome.Refused(ErrorCode.LEASE_NOT_FOUND);
    }
    revision++;
    serial.changed(place.tenantId(), key, value, positionOf(place));
    Row next = store(place, key, value, put.lifetime());
    return new Outcome.Written(next.mod(), next.create(), next.version());
  }

  boolean mayHaveLease(Place place, long leaseId) {
    boolean isOfOtherShard = leaseId >= 1L << 62 && leaseId % (1 << 14) != place.shard();
    return !isOfOtherShard
        && !leases
            .getOrDefault(new LeaseName(place.tenantId(), leaseId), Lease.ENDING)
            .equals(Lease.ENDING);
  }

  /** Changes a key for a transaction, at the current revision. */
  void write(Place place, String key, ReferenceTxn.Write write) {
    String value = write.value();
    if (value == null) {
      erase(place, rows.computeIfAbsent(place, first -> new TreeMap<>()), key);
    } else if (write.isOfTtl()) {
      Lifetime lifetime = new Lifetime(write.lifetime().ttlMs(), endOf(place, key).leaseId());
      world.count(lifetime.ttlMs() == 0 ? Coverage.TTL_REMOVED : Coverage.TTL_SET);
      if (lifetime.leaseId() != 0) {
        world.count(Coverage.TTL_OF_LEASED_KEY);
      }
      addVersion(place, key, value, lifetime);
    } else {
      store(place, key, value, write.lifetime());
    }
  }

  private Row store(Place place, String key, String value, Lifetime lifetime) {
    // All values but those of accounts are unique.
    if (!key.startsWith(RandomTxns.ACCOUNTS) && written.put(value, revision) != null) {
      twice = value;
    }
    return addVersion(place, key, value, lifetime);
  }

  private Row addVersion(Place place, String key, String value, Lifetime lifetime) {
    Map<String, List<Row>> shard = rows.computeIfAbsent(place, first -> new TreeMap<>());
    Row before = present(shard, key);
    long ttlMs = lifetime.ttlMs();
    Map<String, End> endsHere = ends.computeIfAbsent(place, p -> new HashMap<>());
    endsHere.remove(key);
    if (!lifetime.isForever()) {
      long expiresAtMs = ttlMs == 0 ? 0 : stampMs + ttlMs;
      endsHere.put(key, new End(expiresAtMs, lifetime.leaseId(), ttlMs, lastMadeNanos));
    }
    keys += before == null ? 1 : 0;
    Row next =
        before == null
            ? new Row(key, value, revision, revision, 1)
            : new Row(key, value, revision, before.create(), before.version() + 1);
    shard.computeIfAbsent(key, k -> new ArrayList<>()).add(next);
    return next;
  }

  private Outcome delete(
      Place place, Map<String, List<Row>> shard, String key, Condition condition) {
    Row before = present(shard, key);
    long mod = before == null ? 0 : before.mod();
    if (!Condition.holds(condition, mod)) {
      return new Outcome.ConditionFailed(mod);
    }
    if (before == null) {
      return new Outcome.Deleted(revision, 0, false);
    }
    revision++;
    remove(place, shard, key);
    if (!RandomTxns.isOwn(key)) {
      deletions.merge(place.tenantId() + "/" + key, 1, Integer::sum);
    }
    return new Outcome.Deleted(revision, 1, false);
  }

  private void remove(Place place, Map<String, List<Row>> shard, String key) {
    serial.changed(place.tenantId(), key, null, positionOf(place));
    erase(place, shard, key);
  }

  private void erase(Place place, Map<String, List<Row>> shard, String key) {
    ends.getOrDefault(place, new HashMap<>()).remove(key);
    shard.computeIfAbsent(key, k -> new ArrayList<>()).add(new Row(key, null, revision, 0, 0));
    keys--;
  }

  private Outcome deleteRange(
      Place place, Map<String, List<Row>> shard, Operation.DeleteRange range) {
    List<Row> found = at(place, text(range.start()), text(range.end()), Long.MAX_VALUE);
    int count = Math.min(found.size(), range.limit());
    if (count > 0) {
      revision++;
      found.subList(0, count).forEach(row -> remove(place, shard, row.key()));
    }
    return new Outcome.Deleted(revision, count, found.size() > count);
  }
}
