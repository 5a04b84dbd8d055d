package io.quorate.storage.control.job.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.RevertWork;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContexts;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whether the leader of {@code meta} records the plan of a revert, which then starts writing. */
final class RevertYieldTest {
  private static final int TENANT = 3;

  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final RevertWork.Builder work = view.addJobsBuilder().setJobId(1).getRevertBuilder();
  private final RevertStep.Builder step = RevertStep.newBuilder().setJobId(1).setGroupId("g2");

  @BeforeEach
  void begin() {
    work.setYields(true).addOwners("g2").addGroups("g2");
    work.getScopeBuilder().setTenantId(TENANT).putTarget("g1", 4).putReplaced("g2", 9);
  }

  private boolean isRecorded(int handingOver, long nowMs) {
    NodeState.Builder node = NodeState.newBuilder();
    node.addGroupsBuilder().setGroupId("g2").addRevertSteps(step);
    NodeStates states = new NodeStates();
    states.report(1, node.build(), 0);
    return JobContexts.next(JobContexts.of(view.build(), states, Set.of(handingOver), nowMs, 0))
        .isPresent();
  }

  @Test
  void itWaitsOnlyForAHandoverOfItsTenant() {
    assertThat(isRecorded(TENANT, 0)).isFalse();
    assertThat(isRecorded(TENANT + 1, 0)).isTrue();
  }

  @Test
  void itDoesNotWaitForEver() {
    assertThat(isRecorded(TENANT, 600_000)).isTrue();
  }

  @Test
  void itDoesNotWaitForAMoveThatWaitsForIt() {
    work.clearYields();
    assertThat(isRecorded(TENANT, 0)).isTrue();
  }

  @Test
  void aFailureIsRecordedAtOnce() {
    step.setError("revision_compacted");
    assertThat(isRecorded(TENANT, 0)).isTrue();
  }
}
