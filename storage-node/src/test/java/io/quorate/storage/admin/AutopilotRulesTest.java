package io.quorate.storage.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.secret.MasterKeySource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Five groups are on n1, and a sixth is on n2. */
final class AutopilotRulesTest {
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void place() {
    List.of("n1", "n2", "n3")
        .forEach(
            id -> catalog.put(CatalogKeys.node(id), NodeRecord.newBuilder().setNodeId(id).build()));
    for (int i = 1; i <= 6; i++) {
      catalog.put(
          CatalogKeys.group("g" + i),
          GroupRecord.newBuilder().setGroupId("g" + i).addReplicas(i < 6 ? "n1" : "n2").build());
    }
  }

  private void move(String reason, String to, String... groups) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    for (String group : groups) {
      change
          .getChangeMembersBuilder()
          .setKind("node.drain")
          .setAutopilotReason(reason)
          .addStepsBuilder()
          .setGroupId(group)
          .addVoters(to);
    }
    catalog.change(new Administration(600_000, MasterKeySource.NONE, 3), change.build());
  }

  @Test
  void aNodeStaysDrainedWhileAnotherJobBeginsBesideItsQueuedSteps() {
    move("", "n2", "g1", "g2", "g3", "g4", "g5");
    move("", "n3", "g6");

    assertThat(new CatalogTransaction(catalog, 0).nodes())
        .extracting(NodeRecord::getDrained)
        .containsExactly(true, false, false);
  }

  @Test
  void inACatalogFromBeforeTheAutopilotItIsOff() {
    assertThatThrownBy(() -> move("balance", "n3", "g1")).hasMessageContaining("turned off");
  }
}
