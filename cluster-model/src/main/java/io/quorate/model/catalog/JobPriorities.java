package io.quorate.model.catalog;

import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.QuorateException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The priorities of jobs: their names in the API, and which one applies to shared work. */
public final class JobPriorities {
  private static final List<String> ASCENDING = List.of(JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH);

  private JobPriorities() {}

  /** The name in the API. A priority of a later version counts as normal. */
  public static String name(JobPriority priority) {
    return switch (priority) {
      case JOB_PRIORITY_LOW -> JobInfo.LOW;
      case JOB_PRIORITY_HIGH -> JobInfo.HIGH;
      case JOB_PRIORITY_NORMAL, UNRECOGNIZED -> JobInfo.NORMAL;
    };
  }

  /** Parses a name of the API; null is normal. */
  public static JobPriority parse(@Nullable String name) {
    return switch (name == null ? JobInfo.NORMAL : name) {
      case JobInfo.LOW -> JobPriority.JOB_PRIORITY_LOW;
      case JobInfo.NORMAL -> JobPriority.JOB_PRIORITY_NORMAL;
      case JobInfo.HIGH -> JobPriority.JOB_PRIORITY_HIGH;
      default ->
          throw QuorateException.invalid(
              "priority", "invalid priority: choose low, normal or high");
    };
  }

  /** The highest of the priorities; normal if there are none. */
  public static JobPriority highest(Stream<JobPriority> priorities) {
    return priorities
        .max(Comparator.comparingInt(priority -> ASCENDING.indexOf(name(priority))))
        .orElse(JobPriority.JOB_PRIORITY_NORMAL);
  }

  /** The priority of copies to a node: the highest among the jobs that give it a new replica. */
  public static JobPriority ofCopiesTo(String nodeId, CatalogView catalog) {
    List<Long> jobIds =
        catalog.getGroupsList().stream()
            .map(GroupRecord::getChange)
            .filter(change -> Memberships.added(change).contains(nodeId))
            .map(GroupChange::getJobId)
            .toList();
    return highest(
        catalog.getJobsList().stream()
            .filter(job -> jobIds.contains(job.getJobId()))
            .map(JobRecord::getPriority));
  }
}
