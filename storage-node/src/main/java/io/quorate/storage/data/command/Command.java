package io.quorate.storage.data.command;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.TxnPart;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.mvcc.Keyspaces;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One step of a group's state machine. A log entry carries a batch of them under one timestamp. */
public sealed interface Command {
  /** Command types with their codes in the log, for exhaustive switches. */
  enum Kind {
    DATA(1),
    ASSIGN_SHARDS(2),
    COMPACT(3),
    CHECKPOINT(4),
    CATALOG_UPDATE(5),
    EXPIRE(6),
    REMOVE_TENANT(7),
    RAISE_REVISION(8),
    COMPACT_KEYSPACE(9),
    MOVE(10),
    COMMIT_STEP(11),
    ERASE(12),
    LIMIT_DELETIONS(13),
    PAUSE(14),
    FRAME(15);

    private static final Kind[] ALL = values();

    final int code;

    Kind(int code) {
      this.code = code;
    }

    static Kind ofCode(int code) {
      if (code < 1 || code > ALL.length) {
        throw new MalformedException("unknown command kind " + code);
      }
      return ALL[code - 1];
    }
  }

  Kind kind();

  /** Whether it can delete keys of tenants. */
  default boolean mayDelete() {
    return switch (kind()) {
      case DATA -> ((Data) this).operation().mayDelete();
      case EXPIRE, REMOVE_TENANT, MOVE, COMMIT_STEP -> true;
      case ASSIGN_SHARDS,
          COMPACT,
          CHECKPOINT,
          CATALOG_UPDATE,
          RAISE_REVISION,
          COMPACT_KEYSPACE,
          ERASE,
          LIMIT_DELETIONS,
          PAUSE,
          FRAME ->
          false;
    };
  }

  /** A user's write. */
  record Data(Operation operation, WriteContext context) implements Command {
    /** Creates a write that records no time and no author. */
    public Data(Operation operation) {
      this(operation, WriteContext.NONE);
    }

    /** Reads a write that fills the reader. */
    public static Data read(ByteReader in) {
      WriteContext context = WriteContext.read(in);
      return new Data(OperationCodec.read(context, in), context);
    }

    public byte[] encode() {
      return OperationCodec.encode(context, operation);
    }

    @Override
    public Kind kind() {
      return Kind.DATA;
    }
  }

  /**
   * Assigns shards {@code firstShard..lastShard} of a tenant to the group, or releases them, as of
   * a routing epoch. Idempotent: an epoch that is not newer than the shard's changes nothing.
   */
  record AssignShards(int tenantId, int firstShard, int lastShard, long epoch, boolean owned)
      implements Command {
    public AssignShards {
      if (tenantId < 1 || firstShard < 0 || lastShard < firstShard || epoch < 1) {
        throw new IllegalArgumentException(
            "tenant %s, shards %s to %s, epoch %s"
                .formatted(tenantId, firstShard, lastShard, epoch));
      }
      if (lastShard >= Shards.MAX_SHARDS) {
        throw new IllegalArgumentException("shard " + lastShard + " is beyond the last one");
      }
    }

    @Override
    public Kind kind() {
      return Kind.ASSIGN_SHARDS;
    }
  }

  /** A step of a move of shards. It needs the format level {@code MOVES}. */
  record Move(MoveCommand step) implements Command {
    public Move {
      ShardMove move = step.getMove();
      if (step.getStepCase() == MoveCommand.StepCase.STEP_NOT_SET
          || move.getMoveId() < 1
          || move.getTenantId() < 1
          || move.getFirstShard() < 0
          || move.getLastShard() < move.getFirstShard()
          || move.getLastShard() >= Shards.MAX_SHARDS) {
        throw new IllegalArgumentException("step " + step.getStepCase() + " of move " + move);
      }
    }

    @Override
    public Kind kind() {
      return Kind.MOVE;
    }
  }

  /**
   * A step of the two-phase commit of a transaction over several groups. It needs the format level
   * {@code TRANSACTIONS}.
   *
   * @param part that of a prepare or a decide, decoded; null for the other steps
   */
  record CommitStep(CommitCommand step, @Nullable GroupPart part) implements Command {
    public CommitStep {
      if (step.getStepCase() == CommitCommand.StepCase.STEP_NOT_SET
          || step.getTenantId() < 1
          || (part != null && part.operation().tenantId() != step.getTenantId())) {
        throw new IllegalArgumentException(
            "step " + step.getStepCase() + " of tenant " + step.getTenantId());
      }
    }

    /** What all groups get to apply their parts of a transaction. */
    public static CommitCommand.Resolve.Commit.Builder commitOf(TxnRecord record) {
      return CommitCommand.Resolve.Commit.newBuilder()
          .setId(record.getId())
          .setSucceeded(record.getSucceeded())
          .setNumber(record.getNumber())
          .setWriters(record.getWriters())
          .setTimeMs(record.getTimeMs());
    }

    public static CommitStep of(CommitCommand step) {
      TxnPart part = step.hasPrepare() ? step.getPrepare().getPart() : step.getDecide().getPart();
      return new CommitStep(
          step, step.hasPrepare() || step.hasDecide() ? GroupPart.read(part) : null);
    }

    @Override
    public Kind kind() {
      return Kind.COMMIT_STEP;
    }
  }

  /**
   * A step of a job's pause of a tenant with one shard. It needs the format level {@code FLEET}.
   *
   * @param catalogRevision for {@link Step#BEGIN}, one at which the job was running; else 0
   */
  record Pause(Pause.Step step, int tenantId, long jobId, long catalogRevision) implements Command {
    /** The steps, with their codes in the log. */
    public enum Step {
      BEGIN(1),
      /** Ends the pause with the job's writes. The history before the pause stays readable. */
      COMMIT(2),
      /** As {@link #COMMIT}, and compacts the tenant. */
      COMMIT_AND_COMPACT(3),
      /** Rejects the job's further writes, so that the leader can undo the earlier ones. */
      ROLL_BACK(4),
      END_ROLLBACK(5),
      /**
       * As {@link #COMMIT}, but watches continue with the job's changes, unless they are atomic. It
       * needs the format level {@code SAFE_DEFAULTS}.
       */
      COMMIT_AND_DELIVER(6);

      final int code;

      Step(int code) {
        this.code = code;
      }

      static Pause.Step ofCode(int code) {
        if (code < 1 || code > values().length) {
          throw new MalformedException("unknown step of a pause " + code);
        }
        return values()[code - 1];
      }
    }

    public Pause {
      if (tenantId < 1 || jobId < 1 || catalogRevision < 0) {
        throw new IllegalArgumentException("a pause of tenant " + tenantId + " by job " + jobId);
      }
    }

    public Pause(Pause.Step step, int tenantId, long jobId) {
      this(step, tenantId, jobId, 0);
    }

    @Override
    public Kind kind() {
      return Kind.PAUSE;
    }
  }

  /** A step of the erasure of purged data. It needs the format level {@code LONG_RUNNING}. */
  record Erase(Erase.Step step) implements Command {
    /** The steps, with their codes in the log. */
    public enum Step {
      /** Makes the group record purges from now on, and records the earlier ones. */
      ENABLE(1),
      /** Begins a round, and drops the stored responses that may have purged values. */
      BEGIN(2),
      /** Compacts the purged history. Each replica then rewrites its files. */
      FINISH(3);

      final int code;

      Step(int code) {
        this.code = code;
      }

      static Erase.Step ofCode(int code) {
        if (code < 1 || code > values().length) {
          throw new MalformedException("unknown step of an erasure " + code);
        }
        return values()[code - 1];
      }
    }

    @Override
    public Kind kind() {
      return Kind.ERASE;
    }
  }

  /**
   * Limits what the deletions of its entry may copy to the history. An entry that exceeds the limit
   * compacts the whole group, regardless of holds. It is the entry's last command, and needs the
   * format level {@code LONG_RUNNING}.
   *
   * @param pacedBytes after this much, the deletions that can wait are rejected or end early
   * @param isDiskFull whether a replica's disk is below its reserve, so that waiting is of no use
   */
  record LimitDeletions(long bytes, long pacedBytes, boolean isDiskFull) implements Command {
    public static final LimitDeletions NONE =
        new LimitDeletions(Long.MAX_VALUE, Long.MAX_VALUE, false);

    public boolean limits() {
      return bytes != Long.MAX_VALUE;
    }

    public LimitDeletions {
      if (bytes < 0 || pacedBytes < 0) {
        throw new IllegalArgumentException("limits of " + bytes + " and " + pacedBytes + " bytes");
      }
    }

    @Override
    public Kind kind() {
      return Kind.LIMIT_DELETIONS;
    }
  }

  /**
   * Precedes the writes of a tagged frame, and changes no state. It needs the format level {@code
   * SAFE_DEFAULTS}.
   *
   * @param logged which of the frame's operations follow; admission control has rejected the others
   */
  record Frame(long id, BitSet logged) implements Command {
    @Override
    public Kind kind() {
      return Kind.FRAME;
    }
  }

  /** Raises the compact revision, at most to the current revision. It never lowers it. */
  record Compact(long revision) implements Command {
    @Override
    public Kind kind() {
      return Kind.COMPACT;
    }
  }

  /**
   * Raises the compact revision of one of the {@link Keyspaces}, such as a tenant, at most to the
   * current revision. It never lowers it, and takes a revision only if it raises it. The proposer
   * must know that the cluster has the format level {@code LARGE_DATA}.
   */
  record CompactKeyspace(long keyspace, long revision) implements Command {
    public CompactKeyspace {
      if (!isAllowedFor(keyspace) || revision < 0) {
        throw new IllegalArgumentException("a compaction of " + keyspace + " to " + revision);
      }
    }

    /**
     * Whether a keyspace can be compacted by itself: a tenant, or the group's records for
     * deduplication, expiry and leases (kinds 2 to 5), for tenants' revisions (kind 8) and for open
     * transactions (kinds 11 and 12). The history of its other records describes the history of all
     * tenants.
     */
    public static boolean isAllowedFor(long keyspace) {
      int tenantId = Keyspaces.tenantOf(keyspace);
      return tenantId > 0
          ? keyspace == Keyspaces.ofTenant(tenantId)
          : (keyspace >= Keyspaces.ofOwn(2) && keyspace <= Keyspaces.ofOwn(5))
              || keyspace == Keyspaces.ofOwn(8)
              || keyspace == Keyspaces.ofOwn(11)
              || keyspace == Keyspaces.ofOwn(12);
    }

    @Override
    public Kind kind() {
      return Kind.COMPACT_KEYSPACE;
    }
  }

  /**
   * Makes every replica record its checksum at this entry's index, and compare its checksum of the
   * previous checkpoint with the leader's.
   *
   * @param previousIndex the entry index of the checkpoint to compare, 0 for none
   */
  record Checkpoint(long previousIndex, long previousChecksum) implements Command {
    @Override
    public Kind kind() {
      return Kind.CHECKPOINT;
    }
  }

  /**
   * Deletes expired keys, and expired leases with their keys, at one revision. It advances the
   * group time even when nothing has expired.
   *
   * @param upToMs the leader's view of the group time; nothing expires that is due after it, or
   *     after the group time
   * @param limit the maximum number of keys with a TTL, and also of leases
   * @param isStamped whether the deletions have a time and an author; it needs the format level
   *     {@code AUTHORS}
   * @param spared the tenants whose due leases are extended, because their holders can't renew
   *     them. It needs {@code isStamped}, and the format level {@code SAFE_DEFAULTS}.
   */
  record Expire(long upToMs, int limit, boolean isStamped, List<Integer> spared)
      implements Command {
    public Expire(long upToMs, int limit) {
      this(upToMs, limit, false, List.of());
    }

    public Expire {
      if (upToMs < 0
          || limit < 1
          || limit > Limits.MAX_EXPIRE_STEP
          || !(isStamped || spared.isEmpty())) {
        throw new IllegalArgumentException("an expiry up to " + upToMs + " of " + limit);
      }
    }

    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /**
   * Permanently removes a tenant's shards from the group and purges its keys, leases and
   * deduplication records. Works in steps; the group rejects the tenant's requests from the first
   * step on.
   *
   * @param limit the maximum number of deletions in one step
   */
  record RemoveTenant(int tenantId, int limit) implements Command {
    public RemoveTenant {
      if (tenantId < 1 || limit < 1 || limit > Limits.MAX_DELETE_STEP) {
        throw new IllegalArgumentException("a removal of tenant " + tenantId + " by " + limit);
      }
    }

    @Override
    public Kind kind() {
      return Kind.REMOVE_TENANT;
    }
  }

  /**
   * Raises the revision to at least {@code floor} and compacts up to there, after a loss of history
   * in which lower revisions may have been issued. Keys with a lease, which include locks, get new
   * create and mod revisions in their old order. Idempotent: a floor that is not above the revision
   * changes nothing.
   *
   * @param certainUpTo keys that were written after this revision get a new mod revision, since the
   *     lost history may have issued theirs for other values; retries of those writes get {@code
   *     OUTCOME_UNKNOWN}
   */
  record RaiseRevision(long floor, long certainUpTo) implements Command {
    /** Revisions are JSON numbers, which are exact up to 2^53. This leaves 2^48 for writes. */
    public static final long MAX_FLOOR = (1L << 53) - (1L << 48);

    public RaiseRevision {
      if (floor < 1 || floor > MAX_FLOOR || certainUpTo < 0) {
        throw new IllegalArgumentException(
            "a revision floor of " + floor + ", certain up to " + certainUpTo);
      }
    }

    /** For a group whose whole state is known to have been committed. */
    public RaiseRevision(long floor) {
      this(floor, floor);
    }

    /** Any other raise changes nothing while a tenant is paused, whose rollback needs history. */
    public boolean isOfRecovery() {
      return certainUpTo < floor;
    }

    @Override
    public Kind kind() {
      return Kind.RAISE_REVISION;
    }
  }

  /**
   * Atomically changes several of the group's internal keys (tenant 0), if all guards hold. The
   * catalog is written with it. A key is changed at most once, since all changes share one
   * revision.
   */
  record CatalogUpdate(List<Guard> guards, List<Mutation> mutations) implements Command {
    /** The maximum number of guards, and of mutations, in one transaction. */
    public static final int MAX_KEYS = 10_000;

    public CatalogUpdate {
      guards = List.copyOf(guards);
      mutations = List.copyOf(mutations);
      if (guards.size() > MAX_KEYS || mutations.size() > MAX_KEYS) {
        throw new IllegalArgumentException("more than " + MAX_KEYS + " guards or mutations");
      }
      Set<ByteBuffer> keys = new HashSet<>();
      for (Mutation mutation : mutations) {
        if (!keys.add(ByteBuffer.wrap(mutation.key()))) {
          throw new IllegalArgumentException("a transaction changes a key twice");
        }
      }
    }

    @Override
    public Kind kind() {
      return Kind.CATALOG_UPDATE;
    }
  }

  /**
   * A precondition on a key's mod revision; 0 requires that the key is absent. Keys have no store
   * prefix.
   */
  record Guard(byte[] key, long modRevision) {
    public Guard {
      requireKey(key);
    }
  }

  /** A put, or a deletion when {@code delete}; then the value is empty. */
  record Mutation(byte[] key, boolean delete, byte[] value) {
    public Mutation {
      requireKey(key);
      if (value.length > (delete ? 0 : Limits.MAX_EARLIER_VALUE_BYTES)) {
        throw new IllegalArgumentException("a value of " + value.length + " bytes");
      }
    }
  }

  private static void requireKey(byte[] key) {
    if (key.length < 1 || key.length > Limits.MAX_KEY_BYTES) {
      throw new IllegalArgumentException("a key of " + key.length + " bytes");
    }
  }
}
