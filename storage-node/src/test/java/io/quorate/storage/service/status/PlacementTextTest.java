package io.quorate.storage.service.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementTextTest {
  @Test
  void aReplicaThatIsBeingAddedCounts() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(57);
    List.of("n1", "n2", "n3").forEach(nodeId -> view.addNodesBuilder().setNodeId(nodeId));
    view.addGroupsBuilder()
        .setGroupId("g1")
        .addReplicas("n1")
        .getChangeBuilder()
        .getWantedBuilder()
        .addVoters("n2");
    view.addGroupsBuilder().setGroupId("meta").addReplicas("n1");

    assertThat(PlacementText.of(view.build())).isEqualTo("revision 57\nn1 g1 meta\nn2 g1\nn3\n");
  }
}
