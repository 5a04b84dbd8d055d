package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * A group's record of the last pause of a tenant. While a pause lasts, only its job reads and
 * writes the tenant's keys, so clients see all of the job's writes or none. The record stays when
 * the pause has ended, so that late writes of the job are rejected. Immutable.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=18 tenant:i32
 * value = format:u8=1 jobId:varint catalogRevision:varint startRevision:varint lastChange:varint
 *         stampMs:varint phase:u8 revision:varint reloadRevision:varint
 * </pre>
 *
 * @param catalogRevision at which the job was running; an older view can't show that it has ended
 * @param startRevision at which the pause began; a rollback returns the keys to this revision
 * @param lastChange the tenant's revision then
 * @param stampMs the group's time then
 * @param revision at which the phase began
 * @param reloadRevision the end of the last pause that has changed keys; no watch gets past it
 */
public record TenantPause(
    int tenantId,
    long jobId,
    long catalogRevision,
    long startRevision,
    long lastChange,
    long stampMs,
    Phase phase,
    long revision,
    long reloadRevision) {
  public static final TenantPause NONE = new TenantPause(0, 0, 0, 0, 0, 0, Phase.ROLLED_BACK, 0, 0);

  private static final int FORMAT = 1;

  /** Above all routing epochs and revisions, and below {@link ReadOperation#FORMER_OWNER}. */
  private static final long FIRST_TOKEN = 1L << 61;

  /** The phases, with their codes in the record. */
  public enum Phase {
    WRITING(1),
    ROLLING_BACK(2),
    COMMITTED(3),
    ROLLED_BACK(4),
    /** Before {@link #WRITING}: the transactions over several groups that had begun are ending. */
    DRAINING(5);

    private final int code;

    Phase(int code) {
      this.code = code;
    }

    private static Phase ofCode(int code) {
      if (code < 1 || code > values().length) {
        throw new MalformedException("unknown phase of a pause " + code);
      }
      return values()[code - 1];
    }
  }

  public boolean isActive() {
    return phase != Phase.COMMITTED && phase != Phase.ROLLED_BACK;
  }

  /** Whether the pause was active at any time from a revision on. */
  public boolean reachesPast(long other) {
    return isActive() || revision > other;
  }

  /** The fencing token of this phase, which its writes have in place of a routing epoch. */
  public long token() {
    return FIRST_TOKEN + revision;
  }

  /** Whether a write belongs to this pause's rollback, which may use the disk's reserve. */
  public boolean isUndoneBy(Operation write) {
    return phase == Phase.ROLLING_BACK && write.epoch() == token();
  }

  /** Why a write of the tenant is rejected; null if it is not. Leases can still be renewed. */
  public @Nullable ErrorCode refusal(Operation write, WriteContext context) {
    if (jobId == 0) {
      return null;
    }
    Author author = context.author();
    if (write.epoch() >= FIRST_TOKEN && author != null && author.jobId() != 0) {
      return isActive() && write.epoch() == token() ? null : ErrorCode.CONFLICT;
    }
    Operation plain = write.plain();
    boolean keepsKeys =
        plain instanceof Operation.KeepLease || plain instanceof Operation.GrantLease;
    return isActive() && !keepsKeys ? ErrorCode.STALE_EPOCH : null;
  }

  /** Whether a read must wait for the end of the pause. The renewal of a lease needs the others. */
  public boolean blocks(ReadOperation read) {
    return isActive()
        && !(read instanceof ReadOperation.TenantState || read instanceof ReadOperation.OfLeases);
  }

  /** The history that a rollback needs. */
  HistoryHold hold() {
    return new HistoryHold(
        new HistoryHold.Holder(HistoryHold.Kind.ROLLBACK, jobId),
        startRevision,
        keyspace -> keyspace == Keyspaces.ofTenant(tenantId));
  }

  /**
   * The record of the next phase.
   *
   * @param reloads whether all earlier watches end
   */
  public TenantPause in(Phase next, long atRevision, boolean reloads) {
    return new TenantPause(
        tenantId,
        jobId,
        catalogRevision,
        startRevision,
        lastChange,
        stampMs,
        next,
        atRevision,
        reloads ? atRevision : reloadRevision);
  }

  /** Whether a tenant was paused at a revision, so that its keys then may be a partial state. */
  public static boolean covers(StateView view, int tenantId, long revision) {
    if (!view.ownership().pause(tenantId).reachesPast(revision)) {
      return false;
    }
    Version stored = view.get(storeKey(tenantId), revision);
    Phase then = stored == null ? Phase.ROLLED_BACK : read(tenantId, stored.value()).phase();
    return then == Phase.WRITING || then == Phase.ROLLING_BACK;
  }

  public static byte[] storeKey(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.PAUSES, tenantId);
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(64).u8(FORMAT).varint(jobId).varint(catalogRevision);
    out.varint(startRevision).varint(lastChange).varint(stampMs);
    return out.u8(phase.code).varint(revision).varint(reloadRevision).toByteArray();
  }

  public static TenantPause read(int tenantId, byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("pause record format " + format + " is not known");
    }
    TenantPause pause =
        new TenantPause(
            tenantId,
            in.varint(),
            in.varint(),
            in.varint(),
            in.varint(),
            in.varint(),
            Phase.ofCode(in.u8()),
            in.varint(),
            in.varint());
    in.end();
    return pause;
  }
}
