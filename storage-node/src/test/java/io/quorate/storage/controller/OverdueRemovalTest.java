package io.quorate.storage.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import org.junit.jupiter.api.Test;

final class OverdueRemovalTest {
  @Test
  void theRemovalOfAnEmptyGroupFailsAtItsDeadline() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.addJobsBuilder().setJobId(7).getMoveBuilder().setRemovedGroup("g2").setEmptiedAtMs(1);
    assertThat(JobSteps.overdueRemoval(view.build(), JobSteps.REMOVAL_DEADLINE_MS)).isEmpty();
    assertThat(JobSteps.overdueRemoval(view.build(), JobSteps.REMOVAL_DEADLINE_MS + 2))
        .hasValueSatisfying(
            change -> assertThat(change.getAdvanceJob().getMove().getAbort()).contains("an hour"));
  }
}
