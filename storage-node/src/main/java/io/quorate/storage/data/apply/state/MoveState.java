package io.quorate.storage.data.apply.state;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MovePage;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.MovePhases;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.Shards;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A group's record of a tenant's last move. It stays when the move is done, so that late commands
 * and requests with older routes are rejected. Immutable.
 *
 * <pre>
 * key    = tenant:i32=0 kind:u16=9 tenant:i32
 * value  = format:u8=1 moveId:varint first:varint last:varint phase:u8 revision:varint stampMs:varint
 *          digest digest cursor:bytes minEpoch:varint count:varint (shard:varint revision:varint){count}
 * digest = keys:i64 bytes:i64 hash:i64
 * </pre>
 *
 * @param move without its groups
 * @param revision at which the phase began
 * @param stampMs the group's time then
 * @param digest at the source, the change of the shards since the move began; otherwise, the rows
 *     that don't count for quotas
 * @param expected the sum of the digests that the source has sent
 * @param cursor the source's position after the last staged page
 */
public record MoveState(
    ShardMove move,
    MovePhase phase,
    long revision,
    long stampMs,
    ShardDigest digest,
    ShardDigest expected,
    ByteString cursor,
    Fence fence) {
  public static final MoveState NONE =
      new MoveState(
          ShardMove.getDefaultInstance(),
          MovePhase.MOVE_PHASE_DONE,
          0,
          0,
          ShardDigest.EMPTY,
          ShardDigest.EMPTY,
          ByteString.EMPTY,
          new Fence(0, new TreeMap<>()));

  private static final int FORMAT = 1;

  /**
   * What all committed moves of the tenant rule out.
   *
   * @param minEpoch requests with an older routing epoch are stale, for all shards of the tenant
   * @param adopted by the first shard of a run of shards, their first readable revision
   */
  public record Fence(long minEpoch, NavigableMap<Integer, Long> adopted) {
    public long adoptedAt(int shard) {
      Map.Entry<Integer, Long> run = adopted.floorEntry(shard);
      return run == null ? 0 : run.getValue();
    }

    public Fence after(ShardMove move, long epoch, long adoptedAt) {
      NavigableMap<Integer, Long> runs = new TreeMap<>(adopted);
      int end = move.getLastShard() + 1;
      runs.subMap(move.getFirstShard(), end).clear();
      runs.put(move.getFirstShard(), adoptedAt);
      runs.put(end, adoptedAt(end));
      return new Fence(Math.max(minEpoch, epoch), runs);
    }
  }

  public int tenantId() {
    return move.getTenantId();
  }

  /** Whether the move has a shard, or the shard that a twin has the kept versions of. */
  public boolean covers(int storeShard) {
    int shard = StoreKeys.routedShard(storeShard);
    return shard >= move.getFirstShard() && shard <= move.getLastShard();
  }

  public boolean isDone() {
    return phase == MovePhase.MOVE_PHASE_DONE;
  }

  public boolean isSource() {
    return MovePhases.isSource(phase);
  }

  public boolean isTarget() {
    return MovePhases.isStaging(phase) || phase == MovePhase.MOVE_PHASE_MISMATCHED;
  }

  public boolean isUndecided() {
    return isSource() || isTarget();
  }

  /** The history that this move needs. */
  Optional<HistoryHold> hold() {
    if (!isPaused() && !isSource()) {
      return Optional.empty();
    }
    // A pause is short, and its record no longer says where the export began.
    return Optional.of(
        new HistoryHold(
            new HistoryHold.Holder(HistoryHold.Kind.MOVE, move.getMoveId()),
            isPaused() ? 0 : revision,
            keyspace -> keyspace == Keyspaces.ofTenant(tenantId())));
  }

  public boolean isPaused() {
    return MovePhases.isPaused(phase);
  }

  /**
   * Whether the group may have rows of a shard that it does not own. Only the move changes them.
   */
  public boolean hides(int shard) {
    return covers(shard) && (isTarget() || phase == MovePhase.MOVE_PHASE_DROPPING);
  }

  /** Subtracts from the tenant's stored rows those of the shards that the group does not own. */
  Usage counted(Usage stored) {
    return !hides(move.getFirstShard())
        ? stored
        : new Usage(
            less(stored.keys(), digest.keys()),
            less(stored.bytes(), digest.bytes()),
            Math.min(stored.keptBytes(), less(stored.bytes(), digest.bytes())));
  }

  private static long less(long all, long hidden) {
    return Math.max(0, all - Math.max(0, hidden));
  }

  /** The store keys of the moving shards and of their kept versions, ascending. */
  public List<MvccStore.KeyRange> rows() {
    return StoreKeys.rowsOf(tenantId(), move.getFirstShard(), move.getLastShard());
  }

  /**
   * Of the rows whose keys are a prefix, a shard and more, those of the shards that aren't hidden.
   */
  public List<MvccStore.KeyRange> visibleRows(byte[] prefix) {
    byte[] end = KeyPrefix.end(prefix);
    if (!hides(move.getFirstShard())) {
      return List.of(new MvccStore.KeyRange(prefix, end));
    }
    MvccStore.KeyRange hidden = movingRows(prefix);
    return List.of(
        new MvccStore.KeyRange(prefix, hidden.start()), new MvccStore.KeyRange(hidden.end(), end));
  }

  private MvccStore.KeyRange movingRows(byte[] prefix) {
    return new MvccStore.KeyRange(
        withShard(prefix, move.getFirstShard()), withShard(prefix, move.getLastShard() + 1));
  }

  private static byte[] withShard(byte[] prefix, int shard) {
    return ByteBuffer.allocate(prefix.length + Short.BYTES)
        .put(prefix)
        .putShort((short) shard)
        .array();
  }

  /** The state of the next move, before its first phase. */
  public MoveState next(ShardMove other) {
    return new MoveState(
        other.toBuilder().clearSource().clearTarget().build(),
        MovePhase.MOVE_PHASE_DONE,
        0,
        0,
        ShardDigest.EMPTY,
        ShardDigest.EMPTY,
        ByteString.EMPTY,
        fence);
  }

  public MoveState in(MovePhase other, long atRevision, long atMs) {
    return new MoveState(move, other, atRevision, atMs, digest, expected, cursor, fence);
  }

  public MoveState with(ShardDigest other) {
    return new MoveState(move, phase, revision, stampMs, other, expected, cursor, fence);
  }

  public MoveState with(Fence other) {
    return new MoveState(move, phase, revision, stampMs, digest, expected, cursor, other);
  }

  public MoveState after(MovePage page) {
    ShardDigest sent =
        page.getDigest().isEmpty()
            ? ShardDigest.EMPTY
            : ShardDigest.read(new ByteReader(page.getDigest().toByteArray()));
    return new MoveState(
        move, phase, revision, stampMs, digest, expected.plus(sent), page.getNextCursor(), fence);
  }

  public MoveStatus status() {
    return MoveStatus.newBuilder()
        .setMove(move)
        .setPhase(phase)
        .setRevision(revision)
        .setCursor(cursor)
        .setKeys(isTarget() ? digest.keys() : 0)
        .setBytes(isTarget() ? digest.bytes() : 0)
        .build();
  }

  public static byte[] storeKey(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.MOVES, tenantId);
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(128).u8(FORMAT);
    out.varint(move.getMoveId()).varint(move.getFirstShard()).varint(move.getLastShard());
    out.u8(phase.getNumber()).varint(revision).varint(stampMs);
    out.raw(digest.encoded()).raw(expected.encoded()).bytes(cursor.toByteArray());
    out.varint(fence.minEpoch()).varint(fence.adopted().size());
    fence.adopted().forEach((shard, adoptedAt) -> out.varint(shard).varint(adoptedAt));
    return out.toByteArray();
  }

  public static MoveState read(int tenantId, byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("move record format " + format + " is not known");
    }
    ShardMove move =
        ShardMove.newBuilder()
            .setTenantId(tenantId)
            .setMoveId(in.varint())
            .setFirstShard(shard(in))
            .setLastShard(shard(in))
            .build();
    MovePhase phase = MovePhase.forNumber(in.u8());
    if (phase == null) {
      throw new MalformedException("the move of tenant " + tenantId + " has an unknown phase");
    }
    MoveState state =
        new MoveState(
            move,
            phase,
            in.varint(),
            in.varint(),
            ShardDigest.read(in),
            ShardDigest.read(in),
            ByteString.copyFrom(in.bytes("cursor", in.remaining())),
            readFence(in));
    in.end();
    return state;
  }

  private static Fence readFence(ByteReader in) {
    long minEpoch = in.varint();
    NavigableMap<Integer, Long> adopted = new TreeMap<>();
    for (long left = in.varint(); left > 0; left--) {
      adopted.put(shard(in), in.varint());
    }
    return new Fence(minEpoch, adopted);
  }

  private static int shard(ByteReader in) {
    return in.boundedVarint("shard", Shards.MAX_SHARDS);
  }
}
