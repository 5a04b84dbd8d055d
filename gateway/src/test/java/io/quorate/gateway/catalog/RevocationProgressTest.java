package io.quorate.gateway.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogLease;
import io.quorate.internal.v1.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which servers lack revision 10, in a cluster with the node n1 and this gateway, gw1. */
final class RevocationProgressTest {
  @Test
  void aNodeOfWhichNothingIsKnownHasAWholeLease() {
    assertThat(unconfirmed()).containsExactly("n1 60000");
  }

  @Test
  void aNodeWhoseLeaseHasRunOutIsNotWaitedFor() {
    assertThat(unconfirmed(lease("n1", 0, 0))).isEmpty();
  }

  @Test
  void theNewestReportOfAServerCounts() {
    assertThat(
            unconfirmed(
                lease("n1", 0, 60_000),
                lease("n1", 10, 60_000),
                lease("gw1", 9, 60_000),
                lease("gw2", 9, 30_000),
                lease("gw2", 8, 0)))
        .containsExactly("gw2 30000");
  }

  private static List<String> unconfirmed(CatalogLease... reported) {
    NodeStatus reply = NodeStatus.newBuilder().addAllCatalogLeases(List.of(reported)).build();
    return RevocationProgress.unconfirmed(
            10, List.of("n1"), lease("gw1", 10, 60_000), List.of(reply))
        .stream()
        .map(lease -> lease.getServer() + " " + lease.getRemainingMs())
        .toList();
  }

  private static CatalogLease lease(String server, long revision, long remainingMs) {
    return CatalogLease.newBuilder()
        .setServer(server)
        .setIsGateway(server.startsWith("gw"))
        .setRevision(revision)
        .setRemainingMs(remainingMs)
        .build();
  }
}
