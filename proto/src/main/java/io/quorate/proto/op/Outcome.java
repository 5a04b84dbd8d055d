package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;

/** The result of an {@link Operation}. The same log gives the same outcomes on every replica. */
public sealed interface Outcome {
  /** The variants, for exhaustive switches. */
  enum Kind {
    WRITTEN,
    DELETED,
    INGESTED,
    LEASED,
    REVISED,
    CONDITION_FAILED,
    COMMITTED,
    STEP_REFUSED,
    REFUSED
  }

  Kind kind();

  /**
   * The key has a new record.
   *
   * @param modRevision the write's revision: the record's new ETag
   * @param createRevision the revision that created the key; equal to {@code modRevision} if this
   *     write created it
   * @param version 1 for the write that created the key, then one more each time
   */
  record Written(long modRevision, long createRevision, long version) implements Outcome {
    public boolean created() {
      return version == 1;
    }

    @Override
    public Kind kind() {
      return Kind.WRITTEN;
    }
  }

  /**
   * Keys were deleted.
   *
   * @param revision the deletion's revision, or the group's revision when nothing was there to
   *     delete
   * @param count how many keys were removed
   * @param more whether a range deletion stopped at its limit
   */
  record Deleted(long revision, long count, boolean more) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.DELETED;
    }
  }

  /**
   * A sorted block was applied.
   *
   * @param revision the revision of the written keys, or the group's revision when all were skipped
   * @param skipped the number of rows that the operation's mode left out
   */
  record Ingested(long revision, int written, int skipped) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.INGESTED;
    }
  }

  /**
   * A lease was granted or renewed.
   *
   * @param revision the revision of that change in its group
   * @param ttlMs the lease's remaining TTL
   */
  record Leased(long revision, long ttlMs) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.LEASED;
    }
  }

  /** An {@link Operation.Revise} took effect, and this is the tenant's current revision. */
  record Revised(long revision) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.REVISED;
    }
  }

  /** The condition failed. Carries the current mod revision, 0 if the key is absent. */
  record ConditionFailed(long modRevision) implements Outcome {
    @Override
    public Kind kind() {
      return Kind.CONDITION_FAILED;
    }
  }

  /**
   * A transaction took effect.
   *
   * @param succeeded whether the comparisons held, and so which branch's results these are
   * @param revision the revision of its changes, or the tenant's current one when it changed
   *     nothing
   * @param results one per step of that branch
   * @param transactionId of a transaction over several groups; else 0. Its {@code revision} is then
   *     that of its first step that wrote a key.
   * @param stepRevisions of such a transaction, the revision of the key that each step wrote, or 0;
   *     else empty
   */
  record Committed(
      boolean succeeded,
      long revision,
      List<StepResult> results,
      long transactionId,
      List<Long> stepRevisions)
      implements Outcome {
    /** A transaction within one group. */
    public Committed(boolean succeeded, long revision, List<StepResult> results) {
      this(succeeded, revision, results, 0, List.of());
    }

    /** The mod revision of the key that a step wrote. */
    public long revisionOf(int step) {
      return stepRevisions.isEmpty() ? revision : stepRevisions.get(step);
    }

    @Override
    public Kind kind() {
      return Kind.COMMITTED;
    }
  }

  /**
   * A transaction changed nothing, because one of its steps failed.
   *
   * @param step from 0, within the branch that the comparisons chose
   */
  record StepRefused(boolean succeeded, int step, ErrorCode code) implements Outcome {

    /** The error that the user gets. */
    public QuorateException error() {
      String branch = succeeded ? "success" : "failure";
      return new QuorateException(
          code, branch + " " + step + ": " + why() + "; nothing was changed");
    }

    /** The error for a single operation that was run as a transaction; it names no step. */
    public QuorateException errorOfOnlyStep() {
      return code.error(
          code == ErrorCode.PAYLOAD_TOO_LARGE ? "the value would exceed the size limit" : why());
    }

    private String why() {
      return switch (code) {
        case NOT_FOUND -> "there is no such key";
        case NOT_A_COUNTER -> "the value is not a decimal integer of 64 bits";
        case COUNTER_OVERFLOW -> "the counter would overflow 64 bits";
        case RANGE_TOO_LARGE ->
            "range deletes in one transaction are limited to %s keys, and its other ranges to %s keys and 8 MiB, including the values whose TTL it changes"
                .formatted(Limits.MAX_DELETE_STEP, Limits.MAX_TXN_RANGE_KEYS);
        case PAYLOAD_TOO_LARGE ->
            "an appended value would be too large, or the reads would return more than %s MiB; the limit is %s KiB with an idempotency key, which the Java client and the CLI send with writes"
                .formatted(Limits.MAX_TXN_READ_BYTES >> 20, Limits.MAX_IDEMPOTENT_READ_BYTES >> 10);
        case OVERLOADED -> "concurrent transactions read too much data; retry later";
        case LEASE_NOT_FOUND -> "there is no such lease, or it is scoped to another shard";
        default -> code.title();
      };
    }

    @Override
    public Kind kind() {
      return Kind.STEP_REFUSED;
    }
  }

  /**
   * Rejected by admission control, or at apply time and identically on every replica.
   *
   * @param detail the message of admission control; empty if the code says it all. It is never
   *     stored.
   */
  record Refused(ErrorCode code, String detail) implements Outcome {
    public Refused(ErrorCode code) {
      this(code, "");
    }

    @Override
    public Kind kind() {
      return Kind.REFUSED;
    }
  }
}
