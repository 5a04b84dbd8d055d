package io.quorate.model.job;

import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import java.util.List;
import java.util.function.Function;

/** A view of a job's record. The record is a union of the fields of all kinds of job. */
public sealed interface Job
    permits BackupJob,
        BackupTestJob,
        RevertJob,
        MoveJob,
        MembershipJob,
        RestartJob,
        RaiseJob,
        SelfDescribedJob {

  static Job of(JobRecord record) {
    if (record.hasBackupTest()) {
      return new BackupTestJob(record);
    } else if (record.hasSummary()) {
      return new SelfDescribedJob(record);
    } else if (record.hasBackup()) {
      return new BackupJob(record);
    } else if (record.hasRevert()) {
      return new RevertJob(record);
    } else if (record.hasMove()) {
      return new MoveJob(record);
    } else if (record.getRestartsCount() > 0 || record.getKind().equals(RestartJob.KIND)) {
      return new RestartJob(record);
    } else if (record.getRaising() || record.getKind().equals(RaiseJob.KIND)) {
      return new RaiseJob(record);
    }
    return new MembershipJob(record);
  }

  /** The resources that the job holds in its current step. */
  List<Claim> claims();

  /** What the record alone says about the job. */
  JobReport describe();

  /** Adds what only the nodes know about a running job. */
  default void observe(JobReport report, ObservedJobs cluster) {}

  /**
   * A part of a job that has a span of its own in a trace.
   *
   * @param name a fixed text, which names no tenant
   * @param groupId may be empty
   * @param nodeId may be empty
   */
  record Step(String name, String groupId, String nodeId) {
    static List<Step> inGroups(String name, List<String> groupIds) {
      return groupIds.stream().map(groupId -> new Step(name, groupId, "")).toList();
    }
  }

  /**
   * The steps that a running job is in now.
   *
   * @param changes gives the current change of a group's members
   */
  default List<Step> steps(Function<String, GroupChange> changes) {
    return List.of();
  }

  /** Whether the job is shown to this tenant, and not only to staff. */
  default boolean isVisibleTo(int tenantId) {
    return false;
  }

  /** Whether the job has a priority that can change. */
  default boolean copiesData() {
    return true;
  }

  /** The job for the API, without the progress that only the nodes know. */
  default JobInfo info() {
    return describe().info();
  }

  /** A running job for the API. */
  default JobInfo info(ObservedJobs cluster) {
    JobReport report = describe();
    observe(report, cluster);
    return report.info();
  }
}
