package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.ErrorCode;

/** Ends a recovery that its survivor has rejected, because the group works. Pure. */
public final class RejectedRecovery {
  private RejectedRecovery() {}

  public static String message(String groupId, String evidence) {
    return "%s was not recovered, because it has a quorum (%s): if it does not serve, check the network between gateways and nodes"
        .formatted(groupId, evidence);
  }

  /** Fails the job, and returns the group's record without the recovery. */
  static GroupRecord undo(GroupRecord group, String evidence, JobRecord.Builder job) {
    job.clearSteps()
        .clearWarning()
        .setResult(ErrorCode.CONFLICT.code())
        .setError(message(group.getGroupId(), evidence));
    GroupChange change = group.getChange();
    GroupRecord.Builder before =
        group.toBuilder().clearChange().setRecoveredEpoch(change.getPreviousRecoveredEpoch());
    if (change.getSurvivorJoinedEpoch() != 0) {
      before.putJoined(change.getWanted().getSurvivor(), change.getSurvivorJoinedEpoch());
    }
    return before.build();
  }
}
