package io.quorate.storage.control.job;

import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobStepTime;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Job;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.ArrayList;
import java.util.List;

/**
 * Records when the steps of a traced job start and end. The times are committed with the job's
 * progress, so a new leader of {@code meta} continues them. Pure.
 */
final class StepTimes {
  /** Later steps are not recorded, because every server gets the records of running jobs. */
  static final int MAX_STEPS = 100;

  private StepTimes() {}

  static void update(JobRecord.Builder job, boolean hasWork, CatalogTransaction catalog) {
    // Below this level, the next leader may not end the steps.
    if (job.getActor().getTraceparent().isEmpty()
        || !FormatLevels.isActive(FormatLevel.OPERATIONS, catalog)) {
      return;
    }
    List<Job.Step> current =
        hasWork ? Job.of(job.build()).steps(groupId -> changeOf(groupId, catalog)) : List.of();
    update(job, current, catalog.nowMs());
  }

  static void update(JobRecord.Builder job, List<Job.Step> current, long nowMs) {
    List<Job.Step> unrecorded = new ArrayList<>(current);
    for (JobStepTime.Builder time : job.getStepTimesBuilderList()) {
      if (time.getEndedAtMs() == 0
          && !unrecorded.remove(
              new Job.Step(time.getName(), time.getGroupId(), time.getNodeId()))) {
        time.setEndedAtMs(nowMs);
      }
    }
    for (Job.Step step : unrecorded) {
      if (job.getStepTimesCount() < MAX_STEPS) {
        job.addStepTimesBuilder()
            .setName(step.name())
            .setGroupId(step.groupId())
            .setNodeId(step.nodeId())
            .setStartedAtMs(nowMs);
      }
    }
  }

  private static GroupChange changeOf(String groupId, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.group(groupId), GroupRecord.parser())
        .map(GroupRecord::getChange)
        .orElse(GroupChange.getDefaultInstance());
  }
}
