package io.quorate.model.job;

import io.quorate.client.admin.GroupInfo;
import io.quorate.internal.v1.JobRecord;
import java.util.List;

/** The raise of all revisions after disks were rolled back. */
public record RaiseJob(JobRecord record) implements Job {
  public static final String KIND = "cluster.raise_revisions";

  @Override
  public List<Claim> claims() {
    return List.of();
  }

  @Override
  public boolean copiesData() {
    return false;
  }

  @Override
  public JobReport describe() {
    JobReport report = new JobReport(record, "Raise all revisions");
    if (report.isPlanned()) {
      report.progress = "would raise all revisions to " + record.getRevisionFloor();
    }
    return report;
  }

  @Override
  public void observe(JobReport report, ObservedJobs cluster) {
    List<String> left =
        cluster.groups().stream()
            .filter(group -> group.leader() == null || group.revision() < record.getRevisionFloor())
            .map(GroupInfo::groupId)
            .toList();
    report.progress =
        left.isEmpty() ? "finishing" : "waiting for the leaders of " + String.join(", ", left);
  }
}
