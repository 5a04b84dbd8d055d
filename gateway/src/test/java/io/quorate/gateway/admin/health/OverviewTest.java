package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupSnapshots;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The cluster's JSON, member by member: programs and the UI read it. */
final class OverviewTest {
  @Test
  void membersKeepTheirNamesTypesAndValues() throws IOException {
    ClusterView view =
        new TestCluster(3)
            .replica("g1", "n1", r -> r.setVerifiedRevision(80).setSnapshotIndex(40))
            .silence("n3")
            .view();
    try (InputStream in = OverviewTest.class.getResourceAsStream("overview.json")) {
      String expected = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(new JsonObject(ActionRoutes.json(view))).isEqualTo(new JsonObject(expected));
    }
  }

  @Test
  void aGroupHasTheSnapshotsOfItsFollowers() {
    ClusterView view =
        new TestCluster(3)
            .replica(
                "g1",
                "n2",
                r -> r.setSnapshots(2).setNewestSnapshotIndex(40).setNewestSnapshotAtMs(1_000))
            .replica("g1", "n3", r -> r.setSnapshots(1).setNewestSnapshotIndex(30))
            .view();

    GroupInfo group = view.group("g1").orElseThrow();

    assertThat(group.snapshots())
        .isEqualTo(new GroupSnapshots(3, 40, Timestamps.orNull(1_000), group.logLastIndex() - 40));
  }
}
