package io.quorate.storage.control.job.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContexts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the group g3, which was empty before its job began, is removed. */
final class GroupRemovalStepTest {
  private static final long MINUTE_MS = 60_000;

  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final NodeStates states = new NodeStates();

  @BeforeEach
  void begin() {
    view.addJobsBuilder().getMoveBuilder().setRemovedGroup("g3").setEmptiedAtMs(1);
  }

  private void reportAt(long monotonicMs, LedGroup... groups) {
    states.report(1, NodeState.newBuilder().addAllGroups(List.of(groups)).build(), monotonicMs);
  }

  private Optional<MoveDecision> removalAt(long monotonicMs) {
    return JobContexts.next(JobContexts.of(view.build(), states, Set.of(), MINUTE_MS, monotonicMs))
        .map(change -> change.getAdvanceJob().getMove().getRemoveGroup());
  }

  @Test
  void itWaitsForTheArchiveAndRecordsItsEnd() {
    LedGroup.Builder group = LedGroup.newBuilder().setGroupId("g3");
    reportAt(MINUTE_MS, group.setArchiveBehind(true).build());
    assertThat(removalAt(MINUTE_MS)).isEmpty();
    reportAt(
        MINUTE_MS,
        group.setArchiveBehind(false).setArchivedRevision(7).setArchivedHistoryId(9).build());
    assertThat(removalAt(MINUTE_MS))
        .contains(MoveDecision.newBuilder().setSourceRevision(7).setSourceHistoryId(9).build());
  }

  @Test
  void aNewLeaderWaitsForReportsBeforeItTakesTheGroupForDead() {
    assertThat(removalAt(MINUTE_MS)).isEmpty();
    reportAt(0);
    assertThat(removalAt(1_000)).isEmpty();
    reportAt(MINUTE_MS);
    assertThat(removalAt(MINUTE_MS)).contains(MoveDecision.getDefaultInstance());
  }

  @Test
  void aDeadGroupStaysIfRestoresOfMovedShardsMayNeedItsChanges() {
    view.addRoutesBuilder().addHandoversBuilder().setSource("g3").setTarget("g1");
    reportAt(0);
    reportAt(MINUTE_MS);
    assertThat(removalAt(MINUTE_MS)).isEmpty();
  }

  /** As when this node leads again, and has received no report in its new term. */
  @Test
  void oldReportsProveNothing() {
    reportAt(0, LedGroup.newBuilder().setGroupId("g3").setArchivedRevision(7).build());
    assertThat(removalAt(MINUTE_MS)).isEmpty();
  }

  @Test
  void itFailsAfterAnHourAlsoUnderANewLeader() {
    assertThat(JobContexts.next(JobContexts.of(view.build(), states, Set.of(), 60 * MINUTE_MS, 0)))
        .isEmpty();
    assertThat(
            JobContexts.next(JobContexts.of(view.build(), states, Set.of(), 60 * MINUTE_MS + 2, 0)))
        .hasValueSatisfying(
            change -> assertThat(change.getCancelJob().getOverdue()).contains("an hour"));
  }
}
