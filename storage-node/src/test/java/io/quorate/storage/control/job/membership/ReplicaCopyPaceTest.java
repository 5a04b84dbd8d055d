package io.quorate.storage.control.job.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobPriority;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReplicaCopyPaceTest {
  private final CatalogView.Builder catalog = CatalogView.newBuilder();
  private final ReplicaCopyPace pace =
      new ReplicaCopyPace(
          BackgroundThrottle.unlimited(), () -> Optional.of(catalog.build()), () -> false);

  private void addN4(long jobId, JobPriority priority) {
    catalog.addJobsBuilder().setJobId(jobId).setPriority(priority);
    GroupChange.Builder change = catalog.addGroupsBuilder().getChangeBuilder().setJobId(jobId);
    change.getBeforeBuilder().addVoters("n1");
    change.getWantedBuilder().addVoters("n1").addVoters("n4");
  }

  @Test
  void aJobOfLowPrioritySlowsOnlyTheNodeThatItAdds() {
    addN4(1, JobPriority.JOB_PRIORITY_LOW);
    assertThat(pace.throttlesSnapshotsFor("n4")).isTrue();
    assertThat(pace.throttlesSnapshotsFor("n1")).isFalse();
  }

  @Test
  void theHigherOfTwoJobsDecides() {
    addN4(1, JobPriority.JOB_PRIORITY_LOW);
    addN4(2, JobPriority.JOB_PRIORITY_NORMAL);
    assertThat(pace.throttlesSnapshotsFor("n4")).isFalse();
  }
}
