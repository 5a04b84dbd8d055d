package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.Shards;
import io.quorate.proto.key.XxHash64;
import java.util.BitSet;

/**
 * A write of one tenant, which is routed by one of its shards. The log stores the same bytes that
 * the gateway sends.
 *
 * <p>{@link #epoch()} is the routing epoch under which it was sent. When the group applies the
 * operation, it compares that with the epoch at which it acquired the shard. Arrays are not copied:
 * the caller must not change them afterwards.
 */
public sealed interface Operation {
  /** The variants, for exhaustive switches. */
  enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE,
    TRANSACT,
    TRANSACT_SHARDS,
    INGEST,
    GRANT_LEASE,
    KEEP_LEASE,
    REVOKE_LEASE,
    REVISE,
    IDEMPOTENT
  }

  Kind kind();

  /** The tenant's id, from a verified token. */
  int tenantId();

  int shard();

  long epoch();

  /** This operation with another routing epoch. */
  Operation withEpoch(long other);

  /** Whether it can grow the stored data. Such operations are rejected while a disk is full. */
  default boolean adds() {
    return switch (kind()) {
      case PUT, INGEST, GRANT_LEASE -> true;
      case DELETE, DELETE_RANGE, KEEP_LEASE, REVOKE_LEASE, REVISE -> false;
      case TRANSACT, TRANSACT_SHARDS -> ((OfTxn) this).txn().steps().anyMatch(TxnStep::adds);
      case IDEMPOTENT -> ((Idempotent) this).operation().adds();
    };
  }

  /** Whether it can delete keys. */
  default boolean mayDelete() {
    return switch (kind()) {
      case DELETE, DELETE_RANGE, REVOKE_LEASE -> true;
      case PUT, INGEST, GRANT_LEASE, KEEP_LEASE, REVISE -> false;
      case TRANSACT, TRANSACT_SHARDS ->
          ((OfTxn) this)
              .txn()
              .steps()
              .anyMatch(
                  step -> step instanceof TxnStep.Delete || step instanceof TxnStep.DeleteRange);
      case IDEMPOTENT -> ((Idempotent) this).operation().mayDelete();
    };
  }

  /** This operation without the {@link Idempotent} around it. */
  default Operation plain() {
    return this instanceof Idempotent idempotent ? idempotent.operation() : this;
  }

  /** The shard of one of its keys. */
  default int shardOf(byte[] key) {
    return plain() instanceof TransactShards several
        ? Shards.shardOf(key, several.shardCount())
        : shard();
  }

  /** The number of keys of a sorted block, and 1 for any other operation. */
  default int weight() {
    if (this instanceof Idempotent idempotent) {
      return idempotent.operation().weight();
    }
    return this instanceof Ingest ingest ? ingest.block().keys() : 1;
  }

  /** Writes a key, which is permanent unless the lifetime has a TTL or a lease. */
  record Put(
      int tenantId,
      int shard,
      long epoch,
      Condition condition,
      byte[] key,
      byte[] value,
      Lifetime lifetime)
      implements Operation {
    public Put(int tenantId, int shard, long epoch, Condition condition, byte[] key, byte[] value) {
      this(tenantId, shard, epoch, condition, key, value, Lifetime.FOREVER);
    }

    @Override
    public Put withEpoch(long other) {
      return new Put(tenantId, shard, other, condition, key, value, lifetime);
    }

    @Override
    public Kind kind() {
      return Kind.PUT;
    }
  }

  record Delete(int tenantId, int shard, long epoch, Condition condition, byte[] key)
      implements Operation {
    @Override
    public Delete withEpoch(long other) {
      return new Delete(tenantId, shard, other, condition, key);
    }

    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }

  /**
   * Deletes the first {@code limit} keys of the shard from {@code start} (inclusive) to {@code end}
   * (exclusive; empty: no end). The outcome says whether more are left.
   */
  record DeleteRange(int tenantId, int shard, long epoch, byte[] start, byte[] end, int limit)
      implements Operation {
    @Override
    public DeleteRange withEpoch(long other) {
      return new DeleteRange(tenantId, shard, other, start, end, limit);
    }

    @Override
    public Kind kind() {
      return Kind.DELETE_RANGE;
    }
  }

  /** A transaction. */
  sealed interface OfTxn extends Operation {
    Txn txn();

    /**
     * The operation for a transaction.
     *
     * @param shardCount how many shards the tenant has
     * @param maySpanShards whether the cluster has the format level {@code TRANSACTIONS}
     * @throws io.quorate.proto.error.QuorateException as {@link Txn#shard} does
     */
    static OfTxn of(int tenantId, int shardCount, long epoch, Txn txn, boolean maySpanShards) {
      BitSet shards = txn.shards(shardCount);
      if (shards.cardinality() > 1 && maySpanShards) {
        return new TransactShards(tenantId, shards.nextSetBit(0), epoch, shardCount, txn);
      }
      int only = shards.cardinality() == 1 ? shards.nextSetBit(0) : txn.shard(shardCount);
      return new Transact(tenantId, only, epoch, txn);
    }
  }

  /**
   * A transaction whose keys are in several shards. It names no groups, so its fingerprint survives
   * moves. A group that lacks one of the shards rejects it with {@code CROSS_SHARD_TXN}; it then
   * needs a two-phase commit.
   *
   * @param shard the lowest shard that it touches
   * @param shardCount how many shards the tenant has
   */
  record TransactShards(int tenantId, int shard, long epoch, int shardCount, Txn txn)
      implements OfTxn {
    public BitSet shards() {
      return txn.shards(shardCount);
    }

    @Override
    public TransactShards withEpoch(long other) {
      return new TransactShards(tenantId, shard, other, shardCount, txn);
    }

    @Override
    public Kind kind() {
      return Kind.TRANSACT_SHARDS;
    }
  }

  /** A transaction in one shard. The caller ensures that all its keys are in the shard. */
  record Transact(int tenantId, int shard, long epoch, Txn txn) implements OfTxn {
    @Override
    public Transact withEpoch(long other) {
      return new Transact(tenantId, shard, other, txn);
    }

    @Override
    public Kind kind() {
      return Kind.TRANSACT;
    }
  }

  /**
   * Bulk ingestion: writes the rows of a sorted block atomically, at one revision. Each written row
   * has the effect of a put without a lease. The caller ensures that all keys are in the shard, and
   * that the cluster has the format level {@code LARGE_DATA}.
   *
   * @param unchangedSince 0 unless the mode {@link Mode#hasRevision}
   */
  record Ingest(
      int tenantId, int shard, long epoch, Mode mode, long unchangedSince, SortedBlock block)
      implements Operation {
    /** Which rows are written. The others are skipped. */
    public enum Mode {
      OVERWRITE,
      IF_ABSENT,
      /** The rows whose keys exist, with a mod revision of at most {@code unchangedSince}. */
      IF_UNCHANGED,
      /**
       * The rows whose keys were neither written nor deleted after {@code unchangedSince}. The
       * block is rejected if that revision is compacted. It needs the format level {@code UNDO}.
       */
      IF_UNTOUCHED;

      public boolean hasRevision() {
        return this == IF_UNCHANGED || this == IF_UNTOUCHED;
      }
    }

    public Ingest {
      if (unchangedSince < 0 || (unchangedSince != 0 && !mode.hasRevision())) {
        throw new IllegalArgumentException("mode " + mode + " with revision " + unchangedSince);
      }
    }

    public Ingest(int tenantId, int shard, long epoch, Mode mode, SortedBlock block) {
      this(tenantId, shard, epoch, mode, 0, block);
    }

    /**
     * Whether a row is written, given its key's current mod revision, or 0 for an absent key. With
     * {@link Mode#IF_UNTOUCHED}, the history must allow it too.
     */
    public boolean writes(long modRevision) {
      return switch (mode) {
        case OVERWRITE -> true;
        case IF_ABSENT -> modRevision == 0;
        case IF_UNCHANGED -> modRevision != 0 && modRevision <= unchangedSince;
        case IF_UNTOUCHED -> modRevision <= unchangedSince;
      };
    }

    @Override
    public Ingest withEpoch(long other) {
      return new Ingest(tenantId, shard, other, mode, unchangedSince, block);
    }

    @Override
    public Kind kind() {
      return Kind.INGEST;
    }
  }

  /**
   * An operation on a lease in one group. A lease belongs to a group; the shard is one that the
   * group owns, so that the operation is routed like any other.
   */
  sealed interface OfLease extends Operation {
    long leaseId();
  }

  /** Grants a lease. The id must be unused. */
  record GrantLease(int tenantId, int shard, long epoch, long leaseId, long ttlMs)
      implements OfLease {
    @Override
    public GrantLease withEpoch(long other) {
      return new GrantLease(tenantId, shard, other, leaseId, ttlMs);
    }

    @Override
    public Kind kind() {
      return Kind.GRANT_LEASE;
    }
  }

  /** Renews a lease for its whole time to live. */
  record KeepLease(int tenantId, int shard, long epoch, long leaseId) implements OfLease {
    @Override
    public KeepLease withEpoch(long other) {
      return new KeepLease(tenantId, shard, other, leaseId);
    }

    @Override
    public Kind kind() {
      return Kind.KEEP_LEASE;
    }
  }

  /** Revokes a lease, and deletes the keys that are attached to it. */
  record RevokeLease(int tenantId, int shard, long epoch, long leaseId) implements OfLease {
    @Override
    public RevokeLease withEpoch(long other) {
      return new RevokeLease(tenantId, shard, other, leaseId);
    }

    @Override
    public Kind kind() {
      return Kind.REVOKE_LEASE;
    }
  }

  /**
   * Changes how a tenant's revisions in one group are counted or kept. It changes no key. The shard
   * is one that the group owns.
   *
   * @param names the keys of a purge, as {@link io.quorate.proto.key.KeptNames} encodes them; empty
   *     for the other actions
   */
  record Revise(int tenantId, int shard, long epoch, Action action, long revision, byte[] names)
      implements Operation {
    private static final byte[] NO_NAMES = {};

    /** What is changed. */
    public enum Action {
      /**
       * Makes the group record the revision of the tenant's last change, unless it does so already.
       * That revision then stands for the current state in the results of transactions, however
       * many other tenants write.
       */
      TRACK,
      /** Rejects the tenant's reads below the revision from now on; 0 is the current revision. */
      COMPACT,
      /**
       * As {@link #COMPACT}, but only for etcd's reads and for watches, so that an undo still finds
       * the history. It needs the format level {@code SAFE_DEFAULTS}.
       */
      COMPACT_FOR_CLIENTS,
      /**
       * Gives a tracked tenant a new revision without changes, if the revision is still its last
       * change. It needs the format level {@code SAFE_DEFAULTS}.
       */
      ADVANCE,
      /** Moves the group's revision ahead to at least this one. */
      RAISE,
      /**
       * Makes the replaced and deleted values of some keys unreadable. It needs the format level
       * {@code LONG_RUNNING}.
       */
      PURGE
    }

    public Revise(int tenantId, int shard, long epoch, Action action, long revision) {
      this(tenantId, shard, epoch, action, revision, NO_NAMES);
    }

    public static Revise purge(int tenantId, int shard, long epoch, byte[] names) {
      return new Revise(tenantId, shard, epoch, Action.PURGE, 0, names);
    }

    public Revise {
      if (revision < 0) {
        throw new IllegalArgumentException("revision " + revision);
      }
    }

    @Override
    public Revise withEpoch(long other) {
      return new Revise(tenantId, shard, other, action, revision, names);
    }

    @Override
    public Kind kind() {
      return Kind.REVISE;
    }
  }

  /**
   * A write with deduplication: the group applies it once and returns that outcome on a retry.
   *
   * @param fingerprint hash of the operation: a retry must have the same one
   */
  record Idempotent(RequestId requestId, long fingerprint, Operation operation)
      implements Operation {
    private static final int USUAL_BYTES = 256;

    public Idempotent {
      if (operation instanceof Idempotent) {
        throw new IllegalArgumentException("idempotent operations can't be nested");
      }
    }

    public static Idempotent of(RequestId requestId, Operation operation) {
      ByteWriter out = new ByteWriter(USUAL_BYTES);
      // The epoch is left out of the fingerprint: it is routing state, not part of the request.
      OperationCodec.write(operation.withEpoch(0), out);
      return new Idempotent(requestId, XxHash64.hash(out.array(), 0, out.size()), operation);
    }

    @Override
    public int tenantId() {
      return operation.tenantId();
    }

    @Override
    public int shard() {
      return operation.shard();
    }

    @Override
    public long epoch() {
      return operation.epoch();
    }

    @Override
    public Idempotent withEpoch(long other) {
      return new Idempotent(requestId, fingerprint, operation.withEpoch(other));
    }

    @Override
    public Kind kind() {
      return Kind.IDEMPOTENT;
    }
  }
}
