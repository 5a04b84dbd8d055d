package io.quorate.model.job;

import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A revert of some keys of a tenant to an earlier state. */
public record RevertJob(JobRecord record) implements Job {
  /** Whether a job is a revert of this tenant's keys. */
  public static boolean reverts(JobRecord job, int tenantId) {
    return job.hasRevert() && job.getRevert().getScope().getTenantId() == tenantId;
  }

  @Override
  public List<Claim> claims() {
    RevertWork work = record.getRevert();
    List<Claim> claims = new ArrayList<>();
    Use use = work.getYields() ? Use.YIELDING_REVERT : Use.REVERT;
    RevertWorks.parts(work.getScope()).forEach(part -> claims.add(Claim.keys(use, part)));
    Stream.of(
            work.getScope().getTargetMap().keySet(),
            work.getScope().getReplacedMap().keySet(),
            Set.of(work.getHandover().getTarget()))
        .flatMap(Set::stream)
        .filter(id -> !id.isEmpty() && RevertWorks.oldestRead(work, id).isPresent())
        .forEach(groupId -> claims.add(Claim.group(Use.GROUP_ACCESS, groupId)));
    return claims;
  }

  @Override
  public boolean isVisibleTo(int tenantId) {
    return reverts(record, tenantId);
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    RevertWork work = record.getRevert();
    return Step.inGroups(work.getWriting() ? "revert keys" : "find keys", work.getGroupsList());
  }

  @Override
  public JobReport describe() {
    RevertWork work = record.getRevert();
    JobReport report =
        new JobReport(
            record,
            (work.getScope().hasDeletion() ? "Delete keys of " : "Revert keys of ")
                + record.getActor().getTenant());
    report.tenant = record.getActor().getTenant();
    report.progress = work.getGroupsCount() == 0 ? null : progress(work);
    if (RevertWorks.writesInPause(work) && record.getCancelledAtMs() > 0) {
      report.warning = "the job was cancelled, and the tenant keeps its earlier keys";
    } else if (work.getWriting() && record.getCancelledAtMs() > 0) {
      report.warning =
          "the revert was cancelled while it was writing, so it may have reverted only some keys";
    } else if (work.getWriting() && work.getGroupsCount() == 0) {
      report.warning = partialResult(work);
    }
    return report;
  }

  private static @Nullable String partialResult(RevertWork work) {
    RevertCounts done = work.getDone();
    long changed = done.getSkipped() - work.getPlanned().getSkipped();
    List<String> causes = new ArrayList<>();
    if (changed > 0) {
      causes.add("clients changed %s of the keys meanwhile".formatted(changed));
    }
    if (work.getPlanned().getUndecided() > 0) {
      causes.add(
          "the earlier state of %s of the keys is not known"
              .formatted(work.getPlanned().getUndecided()));
    }
    return causes.isEmpty()
        ? null
        : String.join(", and ", causes)
            + "; those were skipped, so a transaction may be undone only in part; check the keys"
            + (changed > 0 ? ", or stop the writers and revert again" : "");
  }

  private static String progress(RevertWork work) {
    String groupIds = String.join(", ", work.getGroupsList());
    long keys = work.getPlanned().getRestored() + work.getPlanned().getDeleted();
    if (work.getScope().hasDeletion()) {
      return (work.getCommitting() ? "deleting the keys in " : "pausing the tenant in ") + groupIds;
    } else if (work.getCommitting()) {
      return "ending the tenant's pause in " + groupIds;
    } else if (RevertWorks.writesInPause(work)) {
      return "reverting %s keys in %s; the tenant is paused while they are written"
          .formatted(keys, groupIds);
    }
    return work.getWriting()
        ? "reverting %s %s; waiting for %s".formatted(keys, keys == 1 ? "key" : "keys", groupIds)
        : "finding the keys to revert; waiting for " + groupIds;
  }
}
