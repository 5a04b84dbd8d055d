package io.quorate.system.simulation;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.system.workload.history.Result;

/** Converts the gateway's results to those of a history. */
final class ClientResults {
  private ClientResults() {}

  static Result of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> new Result.Written(written.modRevision(), written.created());
      case Outcome.Deleted deleted ->
          deleted.count() == 0 ? new Result.Absent() : new Result.Deleted();
      case Outcome.ConditionFailed failed -> new Result.ConditionFailed(failed.modRevision());
      default -> refused(((Outcome.Refused) outcome).code(), "refused");
    };
  }

  static Result of(ReadResult result) {
    return switch (result) {
      case ReadResult.Found found ->
          new Result.Found(ReferenceState.text(found.entry().value()), found.entry().modRevision());
      case ReadResult.Absent _ -> new Result.Absent();
      case ReadResult.Refused refused -> refused(refused.code(), refused.detail());
      default -> throw new IllegalStateException("a get was answered with " + result);
    };
  }

  static Result of(World world, Throwable failure) {
    if (failure instanceof QuorateException error) {
      return refused(error.code(), error.detail());
    }
    world.broken(Invariant.NOTHING_ELSE_IS_THROWN, InvariantViolation.stackOf(failure));
    return new Result.Unknown(failure.toString());
  }

  private static Result refused(ErrorCode code, String detail) {
    return code.fate() == ErrorCode.Fate.NOT_APPLIED
        ? new Result.NotApplied(code + ": " + detail)
        : new Result.Unknown(code + ": " + detail);
  }
}
