package io.quorate.storage.control.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.model.job.Use;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobCluster.Start;
import io.quorate.storage.control.job.example.GroupVisits;
import io.quorate.storage.control.job.move.MoveCatalog;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The main code does not know {@link GroupVisits}, which has only its package and its registration.
 */
final class NewJobKindTest {
  private final JobCluster cluster = new JobCluster();

  private JobRecord begin() {
    return cluster.catalog.change(GroupVisits.request("acme"));
  }

  @Test
  void itIsShownAndRunsToItsEnd() {
    JobRecord job = begin();
    assertThat(Job.of(job).info())
        .extracting(JobInfo::kind, JobInfo::state, JobInfo::description, JobInfo::progress)
        .containsExactly("tenant.visit", "running", "Visit the groups of acme", "visiting g1");
    cluster.run(0, 0);
    assertThat(cluster.job(job.getJobId()).getResult()).isEqualTo("ok");
  }

  @Test
  void itExcludesOtherJobsInBothDirections() {
    long jobId = begin().getJobId();
    assertThatThrownBy(() -> cluster.begin(Start.IN_PLACE)).hasMessageContaining("job " + jobId);
    cluster.run(0, 0);
    long restore = cluster.begin(Start.IN_PLACE);
    assertThatThrownBy(this::begin).hasMessageContaining("job " + restore + " is a restore");
  }

  @Test
  void movesAndRemovalsWaitForIt() {
    begin();
    Claims claims = Claims.of(cluster.catalog.view());
    assertThat(claims.allows(Claim.tenant(Use.HANDOVER, MoveCatalog.TENANT))).isFalse();
    assertThat(claims.allows(Claim.group(Use.GROUP_DELETION, "g1"))).isFalse();
  }

  @Test
  void itHasAFindingAndADeadline() {
    long jobId = begin().getJobId();
    JobContext late = withoutLeadersAt(JobCluster.DEADLINE_MS + 1);
    cluster.runner.observe(withoutLeadersAt(0));
    cluster.runner.observe(late);
    assertThat(cluster.runner.findings()).hasSize(1);
    cluster.catalog.change(cluster.runner.next(late, false).orElseThrow().change());
    assertThat(Job.of(cluster.job(jobId)).info().error()).startsWith("deadline_exceeded");
  }

  private JobContext withoutLeadersAt(long ms) {
    return JobContexts.of(cluster.catalog.view(), new NodeStates(), Set.of(), ms, ms);
  }
}
