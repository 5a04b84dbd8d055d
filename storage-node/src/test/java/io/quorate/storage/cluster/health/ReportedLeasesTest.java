package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GatewayLoad.Phase;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ShareRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReportedLeasesTest {
  private static final CatalogView VIEW =
      CatalogView.newBuilder().addNodes(node("n1")).addNodes(node("n2")).build();

  private long nowMs;
  private ReportedLeases leases = new ReportedLeases(() -> nowMs, NodeStatus.getDefaultInstance());

  @Test
  void theLeaseOfASilentNodeRunsOut() {
    report("n2", 1);
    nowMs = 65_000;
    report("n1", 1);
    assertThat(remaining(1)).containsExactlyInAnyOrder("n1 60000", "n2 0");
  }

  @Test
  void aNodeMayHaveReportedToAnotherLeaderBetweenTwoTerms() {
    report("n2", 1);
    nowMs = 3_600_000;
    assertThat(remaining(3)).isEmpty();
    report("n1", 3);
    assertThat(remaining(3)).containsExactlyInAnyOrder("n1 60000", "n2 60000");
  }

  @Test
  void aFormerLeaderListsOnlyGateways() {
    report("n2", 1);
    report(Phase.SERVING);
    nowMs = 25_000;
    assertThat(remaining(0)).containsExactly("gw 40000");
  }

  @Test
  void aGatewayThatHasStoppedHasNoLease() {
    report(Phase.SERVING);
    report(Phase.STOPPED);
    assertThat(remaining(0)).isEmpty();
  }

  @Test
  void aGatewayDoesNotHideAnotherOfTheSameName() {
    report("cut off", Phase.SERVING);
    nowMs = 25_000;
    report("connected", Phase.SERVING);
    assertThat(remaining(0)).containsExactly("gw 40000", "gw 60000");
  }

  @Test
  void aRestartKeepsTheGatewaysThatMayStillServe() {
    report("expired", Phase.SERVING);
    nowMs = 100_000;
    report("cut off", Phase.SERVING);

    leases = new ReportedLeases(() -> nowMs, leases.toSave(60_000));

    assertThat(remaining(0)).containsExactly("gw 60000");
    nowMs = 165_000;
    assertThat(leases.toSave(60_000).getCatalogLeasesList()).isEmpty();
  }

  private void report(String nodeId, long term) {
    leases.nodeReported(
        term,
        NodeState.newBuilder().setNode(node(nodeId)).setMaxCatalogAgeMs(60_000).build(),
        VIEW);
  }

  private void report(Phase phase) {
    report("id", phase);
  }

  private void report(String gatewayId, Phase phase) {
    ShareRequest.Builder report =
        ShareRequest.newBuilder().setGatewayId(gatewayId).setGatewayName("gw");
    report.getLoadBuilder().setPhase(phase).getLeaseBuilder().setRemainingMs(60_000);
    leases.gatewayReported(report.build());
  }

  private List<String> remaining(long term) {
    return leases.list(term).stream()
        .map(lease -> lease.getServer() + " " + lease.getRemainingMs())
        .toList();
  }

  private static NodeRecord node(String id) {
    return NodeRecord.newBuilder().setNodeId(id).build();
  }
}
