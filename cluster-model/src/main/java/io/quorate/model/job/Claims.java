package io.quorate.model.job;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The resources that running jobs hold. */
public record Claims(List<JobRecord> running) {
  public static Claims of(CatalogView view) {
    return new Claims(view.getJobsList());
  }

  /** Throws CHANGE_IN_PROGRESS if a job excludes the claim. */
  public void require(Claim wanted) {
    for (JobRecord job : running) {
      for (Claim held : Job.of(job).claims()) {
        if (Conflicts.isRejected(wanted, held)) {
          throw ErrorCode.CHANGE_IN_PROGRESS.error(
              "job %s %s"
                  .formatted(
                      job.getJobId(), held.use().activity.formatted(held.name(), job.getJobId())));
        }
      }
    }
  }

  /** The jobs that exclude a claim, or that it waits for. */
  public List<JobRecord> blockers(Claim wanted) {
    return holders(held -> Conflicts.isRejected(wanted, held) || Conflicts.waits(wanted, held));
  }

  public boolean allows(Claim wanted) {
    return blockers(wanted).isEmpty();
  }

  /** The jobs that have this use of this very resource. */
  public List<JobRecord> holders(Claim claim) {
    return holders(held -> held.use() == claim.use() && held.resource().equals(claim.resource()));
  }

  /** The jobs that have one of these uses of any resource. */
  public List<JobRecord> holders(Use... uses) {
    return holders(held -> List.of(uses).contains(held.use()));
  }

  private List<JobRecord> holders(Predicate<Claim> matches) {
    return running.stream().filter(job -> Job.of(job).claims().stream().anyMatch(matches)).toList();
  }

  public boolean isHeld(Claim claim) {
    return !holders(claim).isEmpty();
  }

  public boolean isHeld(Use... uses) {
    return !holders(uses).isEmpty();
  }

  /** The names of the resources that jobs use in this way. */
  public Set<String> names(Use use) {
    return running.stream()
        .flatMap(job -> Job.of(job).claims().stream())
        .filter(held -> held.use() == use)
        .map(Claim::name)
        .collect(Collectors.toSet());
  }
}
