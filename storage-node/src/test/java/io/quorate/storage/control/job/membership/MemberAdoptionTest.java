package io.quorate.storage.control.job.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeState;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The recovered catalog has n1 to n4, and g1 on n1 to n3. */
class MemberAdoptionTest {
  private final CatalogView.Builder view = CatalogView.newBuilder();

  @BeforeEach
  void theCatalogWentBack() {
    view.getClusterBuilder().setFormatLevel(FormatLevel.RECOVERY.number());
    List.of("n1", "n2", "n3", "n4").forEach(nodeId -> view.addNodesBuilder().setNodeId(nodeId));
    view.addGroupsBuilder()
        .setGroupId("g1")
        .addAllReplicas(List.of("n1", "n2", "n3"))
        .setKnownEpoch(7);
  }

  @Test
  void theMembersThatALeaderReportsBecomeAJob() {
    assertThat(next("n2", "n3", "n4").orElseThrow().getChangeMembers().getSteps(0).getVotersList())
        .containsExactly("n2", "n3", "n4");
  }

  @Test
  void theSameMembersAndUnknownNodesAreNotAdopted() {
    assertThat(next("n3", "n2", "n1")).isEmpty();
    assertThat(next("n3", "n4", "n5")).isEmpty();
  }

  @Test
  void aGroupThatAJobChangesIsLeftToIt() {
    view.addJobsBuilder().addStepsBuilder().setGroupId("g1");
    assertThat(next("n2", "n3", "n4")).isEmpty();

    view.clearJobs().getGroupsBuilder(0).getChangeBuilder().setJobId(1);
    assertThat(next("n2", "n3", "n4")).isEmpty();
  }

  @Test
  void aCatalogThatLostNothingAdoptsNothing() {
    view.getGroupsBuilder(0).clearKnownEpoch();
    assertThat(next("n2", "n3", "n4")).isEmpty();
  }

  private Optional<CatalogChange.Builder> next(String... voters) {
    NodeState.Builder report = NodeState.newBuilder();
    report.addGroupsBuilder().setGroupId("g1").getMembersBuilder().addAllVoters(List.of(voters));
    NodeStates states = new NodeStates();
    states.report(1, report.build(), 0);
    return MemberAdoption.next(view.build(), states, 0);
  }
}
