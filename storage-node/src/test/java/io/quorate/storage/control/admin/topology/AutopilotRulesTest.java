package io.quorate.storage.control.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.NodeOutages;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.move.MoveCatalog;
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

  private JobRecord change(CatalogChange.Builder change) {
    return catalog
        .change(new Administration(600_000, MasterKeySource.NONE, 3), change.build())
        .getJob();
  }

  private void turnOn(FormatLevel level) {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setAutopilot(true).setFormatLevel(level.number()).build());
  }

  private List<NodeRecord> nodes() {
    return new CatalogTransaction(catalog, 0).nodes();
  }

  private JobRecord move(String reason, String to, String... groups) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    for (String group : groups) {
      change
          .getChangeMembersBuilder()
          .setKind("node.drain")
          .setTarget("node/n1")
          .setAutopilotReason(reason)
          .addStepsBuilder()
          .setGroupId(group)
          .addVoters(to);
    }
    return change(change);
  }

  @Test
  void aNodeStaysDrainedWhileAnotherJobBeginsBesideItsQueuedSteps() {
    move("", "n2", "g1", "g2", "g3", "g4", "g5");
    move("", "n3", "g6");

    assertThat(nodes()).extracting(NodeRecord::getDrained).containsExactly(true, false, false);
  }

  @Test
  void theRemovalOfItsLastReplicaDoesNotDrainANode() {
    CatalogChange.Builder removal = CatalogChange.newBuilder();
    removal
        .getChangeMembersBuilder()
        .setKind("member.replace")
        .setTarget("group/g6")
        .addStepsBuilder()
        .setGroupId("g6")
        .addVoters("n3");
    change(removal);

    assertThat(nodes()).noneMatch(NodeRecord::getDrained);
  }

  @Test
  void inACatalogFromBeforeTheAutopilotItIsOff() {
    assertThatThrownBy(() -> move("balance", "n3", "g1")).hasMessageContaining("turned off");
  }

  @Test
  void theTargetOfACancelledMoveIsMarked() {
    turnOn(FormatLevel.MOVES);
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(move("balance", "n3", "g1").getJobId());
    change(cancel);
    assertThat(nodes())
        .extracting(NodeRecord::getAvoidedAtMs)
        .containsExactly(0L, 0L, MapCatalog.NOW_MS);
  }

  @Test
  void aTenantThatAnOperatorHasMovedIsMarked() {
    MoveCatalog moves = new MoveCatalog();
    moves.advance(
        moves.begin("g2", 0, 3),
        MoveEvent.newBuilder()
            .setCommit(MoveDecision.newBuilder().setSourceRevision(5).setTargetRevision(6)));
    assertThat(moves.view().getTenants(0).getHeldAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  @Test
  void withoutBalancingOnlyReplacementsBegin() {
    turnOn(FormatLevel.MOVE_CONTINUITY);
    change(CatalogChange.newBuilder().setSetBalancing(false));
    CatalogChange.Builder change = CatalogChange.newBuilder();
    ChangeMembersRequest.Builder job = change.getChangeMembersBuilder().setAutopilotReason("why");
    job.setKind("member.replace").addStepsBuilder().setGroupId("g1").addVoters("n3");
    assertThatThrownBy(() -> change(change)).hasMessageContaining("balancing was turned off");

    job.setKind("node.drain").setFailedNode("n1");
    assertThat(change(change).getChangingList()).containsExactly("g1");
    assertThat(nodes().get(0).getAvoidedAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  @Test
  void balancingStaysOnWhileAnOlderLeaderWouldIgnoreTheSwitch() {
    turnOn(FormatLevel.MOVES);
    assertThatThrownBy(() -> change(CatalogChange.newBuilder().setSetBalancing(false)))
        .hasMessageContaining("needs format level 10");
  }

  @Test
  void outagesAreSavedWithoutAnAuditLineAndReviveNoRemovedNode() {
    NodeOutages outages = NodeOutages.newBuilder().setSilentMs(5).build();
    CatalogChange.Builder save = CatalogChange.newBuilder();
    save.getSaveAutopilotBuilder()
        .putSettings("a", 1)
        .putOutages("n1", outages)
        .putOutages("n9", outages);
    change(save);
    assertThat(nodes()).hasSize(3).first().extracting(NodeRecord::getOutages).isEqualTo(outages);
    assertThat(new CatalogTransaction(catalog, 0).cluster().getAutopilotSettingsMap())
        .containsEntry("a", 1L);
    assertThat(catalog.audit()).isEmpty();
  }
}
