package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The holds that jobs have on a data group's history. No compaction goes beyond a held revision,
 * except that of a recovery. The holds are internal keys of the group, so they bind every later
 * leader, also one that can't reach the catalog. Immutable.
 *
 * <pre>
 * key   = "history-holds/" jobId:i64
 * value = format:u8=1 revision:i64 catalogRevision:i64 tenantId:i32
 * </pre>
 */
public record StoredHolds(Map<Long, HeldRevision> byJob) {
  private static final byte[] PREFIX = "history-holds/".getBytes(StandardCharsets.UTF_8);
  private static final int FORMAT = 1;

  /**
   * One job's hold.
   *
   * @param catalogRevision at which the job was running; an older view can't show that it has ended
   * @param tenantId whose history the job reads; 0 for all tenants
   */
  public record HeldRevision(long revision, long catalogRevision, int tenantId) {
    private boolean reads(long keyspace) {
      return tenantId == 0
          || keyspace == Keyspaces.ofTenant(tenantId)
          || keyspace == TenantRevision.KEYSPACE;
    }
  }

  /** Reads the holds, unpublished ones included; on the apply thread. */
  public static StoredHolds read(MvccStore store) {
    Map<Long, HeldRevision> byJob = new HashMap<>();
    byte[] start = StoreKeys.ownKey(PREFIX);
    StoreKeys.forEach(
        store,
        start,
        KeyPrefix.end(start),
        row -> {
          ByteReader in = new ByteReader(row.version().value());
          int format = in.u8();
          if (format != FORMAT) {
            throw new MalformedException("history hold format " + format + " is not known");
          }
          byJob.put(
              new ByteReader(row.key(), start.length, Long.BYTES).i64(),
              new HeldRevision(in.i64(), in.i64(), in.i32()));
        });
    return new StoredHolds(Map.copyOf(byJob));
  }

  public static boolean isChangedBy(Command.Mutation mutation) {
    return Arrays.mismatch(PREFIX, mutation.key()) == PREFIX.length;
  }

  /** The write that adds a hold. All replicas must have the format level {@code UNDO}. */
  public static Command.Mutation hold(long jobId, HeldRevision held) {
    ByteWriter value = new ByteWriter(1 + 2 * Long.BYTES + Integer.BYTES).u8(FORMAT);
    return new Command.Mutation(
        key(jobId),
        false,
        value.i64(held.revision()).i64(held.catalogRevision()).i32(held.tenantId()).finish());
  }

  public static Command.Mutation release(long jobId) {
    return new Command.Mutation(key(jobId), true, new byte[0]);
  }

  private static byte[] key(long jobId) {
    return new ByteWriter(PREFIX.length + Long.BYTES).raw(PREFIX).i64(jobId).finish();
  }

  /** These holds, and those that follow from the group's records of moves and pauses. */
  public List<HistoryHold> with(Ownership ownership) {
    List<HistoryHold> holds = new ArrayList<>();
    byJob.forEach((jobId, held) ->
        holds.add(new HistoryHold(new Holder(Kind.ROLLBACK, jobId), held.revision(), held::reads)));
    ownership.unfinishedMoves().forEach(move -> move.hold().ifPresent(holds::add));
    ownership.pauses().filter(TenantPause::isActive).map(TenantPause::hold).forEach(holds::add);
    return holds;
  }
}
