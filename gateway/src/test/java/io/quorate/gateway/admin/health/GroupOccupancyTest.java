package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.GroupContents;
import io.quorate.client.admin.GroupContents.TenantShare;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupMove;
import io.quorate.client.admin.WorkShare;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The tenants of a group, and what is moving. */
final class GroupOccupancyTest {
  private final TestCluster cluster = new TestCluster(3);

  private GroupInfo g1(Consumer<CatalogView.Builder> change) {
    return cluster.view(change).group("g1").orElseThrow();
  }

  /**
   * Adds tenants with the ids from 10. The leader measures the first, each larger than the last.
   */
  private GroupContents contents(int tenants, int measured) {
    for (int i = 0; i < measured; i++) {
      int id = 10 + i;
      cluster.replica(
          "g1",
          "n2",
          leader ->
              leader.setDataBytes(1_000).addTenantsBuilder().setTenantId(id).setDataBytes(id));
    }
    return Objects.requireNonNull(
        g1(
                catalog -> {
                  for (int id = 10; id < 10 + tenants; id++) {
                    catalog.addTenantsBuilder().setTenantId(id).setName("t" + id);
                    catalog.addRoutesBuilder().setTenantId(id).setGroupId("g1").setLastShard(3);
                  }
                })
            .contents());
  }

  @Test
  void ofManyTenantsOnlyTheLargestAreNamed() {
    GroupContents contents = contents(10_000, 20);

    assertThat(contents.tenants()).isEqualTo(10_001);
    assertThat(contents.largest())
        .extracting(TenantShare::name)
        .containsExactly("t29", "t28", "t27", "t26", "t25", "t24");
  }

  @Test
  void aBusyTenantWithoutDataIsNamedAndARemovedOneIsNot() {
    cluster.replica(
        "g1",
        "n2",
        leader -> {
          leader.addBusiestBuilder().setTenantId(99).setShare(0.9).setMeanWaitSeconds(0.25);
          leader.addBusiestBuilder().setTenantId(999).setShare(0.1);
        });
    assertThat(contents(100, 20).busiest())
        .containsExactly(new WorkShare("g1", "t99", 90, 0, 0, 250));
  }

  @Test
  void aSmallTenantIsNamedWithoutASize() {
    assertThat(contents(1, 1).largest())
        .containsExactly(
            new TenantShare("t10", 4, 10L, 0L), new TenantShare("default", 1, null, null));
  }

  @Test
  void theSizeOfAnUnreachableGroupIsUnknown() {
    cluster.silence("n1", "n2", "n3");

    GroupInfo group = g1(catalog -> {});

    assertThat(group.hasFigures()).isFalse();
    assertThat(group.contents())
        .isEqualTo(
            new GroupContents(1, null, null, List.of(new TenantShare("default", 1, null, null))));
  }

  @Test
  void aReplicaThatIsOnlyAddedComesFromNoNode() {
    GroupInfo group =
        g1(catalog -> {
          catalog.addJobsBuilder().setJobId(7).setAutopilotReason("n3 is silent");
          GroupChange.Builder change = catalog.getGroupsBuilder(1).getChangeBuilder().setJobId(7);
          change.getBeforeBuilder().addAllVoters(List.of("n1", "n2", "n3"));
          change.getWantedBuilder().addAllVoters(List.of("n1", "n2", "n4")).addLearners("n5");
        });

    assertThat(group.moves())
        .containsExactly(
            new GroupMove("7", GroupMove.REPLICA, "n3", "n4", null, null, true),
            new GroupMove("7", GroupMove.REPLICA, null, "n5", null, null, true));
  }
}
