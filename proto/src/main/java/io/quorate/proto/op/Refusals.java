package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.PreconditionFailedException;
import io.quorate.proto.error.QuorateException;

/** Maps a group's unsuccessful results to the caller's errors. */
public final class Refusals {
  private Refusals() {}

  public static QuorateException of(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      return error(refused.code(), refused.detail());
    }
    if (outcome instanceof Outcome.ConditionFailed failed) {
      return new PreconditionFailedException(
          failed.modRevision() == 0
              ? "the condition does not hold: the key is absent"
              : "the condition does not hold: the key is at revision " + failed.modRevision(),
          failed.modRevision());
    }
    if (outcome instanceof Outcome.StepRefused refused) {
      return refused.error();
    }
    return unexpected(outcome);
  }

  private static QuorateException error(ErrorCode code, String detail) {
    return code.error(detail.isEmpty() ? detail(code) : detail);
  }

  private static String detail(ErrorCode code) {
    return switch (code) {
      case STORAGE_QUOTA_EXCEEDED, KEY_QUOTA_EXCEEDED ->
          code.title()
              + "; delete keys, or ask an operator to raise the tenant's quota, which `quorate quota show TENANT` prints with the usage";
      case SHARD_LOST ->
          "a recovery has lost the keys of this shard; ask an operator to restore them from a backup, or to accept the loss";
      case CLUSTER_REPLACED ->
          "a rebuilt cluster has replaced this one; connect to the new cluster";
      case KEY_LOCKED ->
          "transactions over several groups kept these keys locked until the deadline, because they are contended or one of the tenant's groups is unavailable; retry later";
      case UNAVAILABLE ->
          "a group that the request needs did not respond, or has just changed its leader; nothing was changed, so retry";
      case OUTCOME_UNKNOWN ->
          "the write may have been applied, but its response is no longer stored; read the keys to learn the result";
      default -> code.title();
    };
  }

  public static QuorateException of(ReadResult result) {
    if (result instanceof ReadResult.Refused refused) {
      return error(refused.code(), refused.detail());
    }
    if (result instanceof ReadResult.Compacted moved) {
      return ErrorCode.REVISION_COMPACTED.error(
          "revision %s is from before the keys moved to their group, whose history of them begins at %s"
              .formatted(moved.after(), moved.compactRevision()));
    }
    if (result instanceof ReadResult.Absent) {
      return ErrorCode.NOT_FOUND.error("there is no such key");
    }
    return unexpected(result);
  }

  /** Returns the outcome if it has the success type; otherwise throws the matching error. */
  public static <T extends Outcome> T expect(Class<T> success, Outcome outcome) {
    if (!success.isInstance(outcome)) {
      throw of(outcome);
    }
    return success.cast(outcome);
  }

  /** Returns a read's result as the type of its success, or throws the error that it stands for. */
  public static <T extends ReadResult> T expect(Class<T> success, ReadResult result) {
    if (!success.isInstance(result)) {
      throw of(result);
    }
    return success.cast(result);
  }

  /** Returns a committed transaction's outcome; otherwise throws the matching error. */
  public static Outcome.Committed committed(Outcome outcome) {
    return expect(Outcome.Committed.class, outcome);
  }

  private static QuorateException unexpected(Object result) {
    throw new IllegalStateException("a group replied with a " + result.getClass().getSimpleName());
  }
}
