package io.quorate.storage.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.storage.health.NodeStates;
import java.util.List;
import java.util.Optional;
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

  private void report(LedGroup... groups) {
    states.report(1, NodeState.newBuilder().addAllGroups(List.of(groups)).build(), 0);
  }

  private Optional<MoveDecision> removalAt(long monotonicMs) {
    return JobSteps.nextRemoval(view.build(), states, MINUTE_MS, MINUTE_MS, monotonicMs)
        .map(change -> change.getAdvanceJob().getMove().getRemoveGroup());
  }

  @Test
  void itWaitsForTheArchiveAndRecordsItsEnd() {
    LedGroup.Builder group = LedGroup.newBuilder().setGroupId("g3");
    report(group.setArchiveBehind(true).build());
    assertThat(removalAt(MINUTE_MS)).isEmpty();
    report(group.setArchiveBehind(false).setArchivedRevision(7).setArchivedHistoryId(9).build());
    assertThat(removalAt(MINUTE_MS))
        .contains(MoveDecision.newBuilder().setSourceRevision(7).setSourceHistoryId(9).build());
  }

  @Test
  void aNewLeaderWaitsForReportsBeforeItTakesTheGroupForDead() {
    assertThat(removalAt(MINUTE_MS)).isEmpty();
    report();
    assertThat(removalAt(1_000)).isEmpty();
    assertThat(removalAt(MINUTE_MS)).contains(MoveDecision.getDefaultInstance());
  }

  @Test
  void aDeadGroupStaysIfRestoresOfMovedShardsMayNeedItsChanges() {
    view.addRoutesBuilder().addHandoversBuilder().setSource("g3").setTarget("g1");
    report();
    assertThat(removalAt(MINUTE_MS)).isEmpty();
  }
}
