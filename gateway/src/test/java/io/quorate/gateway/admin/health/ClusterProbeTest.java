package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterProbeTest {
  @Test
  void anOldViewIsNotRecentAfterTheClockHasGoneBack() {
    Vertx vertx = Vertx.vertx();
    try {
      MovableClock clock = new MovableClock();
      TestCluster cluster = new TestCluster(3);
      ClusterProbe probe = new ClusterProbe(vertx, clock);
      var _ =
          probe
              .view(new TestCatalogs(cluster.catalog()), new FakeNodes(cluster))
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      assertThat(probe.recent()).isPresent();

      clock.advance(Duration.ofHours(-1));
      assertThat(probe.recent()).isEmpty();
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  @Test
  void anotherNodeAtANodesAddressDoesNotCountAsThatNode() {
    Vertx vertx = Vertx.vertx();
    try {
      TestCluster cluster = new TestCluster(3).node("n3", status -> status.setNodeId("n7"));
      ClusterView view =
          new ClusterProbe(vertx, new MovableClock())
              .view(new TestCatalogs(cluster.catalog()), new FakeNodes(cluster))
              .await();
      assertThat(view.observation().nodes().get("n3"))
          .isEqualTo(new NodeAnswer.Silent("node n7 replies at its address", true));
    } finally {
      vertx.close().await();
    }
  }

  private record AgedCatalog(CatalogView current, Optional<CatalogAge> age)
      implements CatalogSource {
    @Override
    public void suspectStale() {}
  }

  @ParameterizedTest
  @CsvSource({"14, 9, ''", "14, 11, warning", "14, 31, error", "13, 31, ''"})
  void aGatewayReportsItsOwnStaleCatalog(int formatLevel, int ageSeconds, String severity) {
    TestCluster cluster = new TestCluster(3);
    CatalogView.Builder catalog = cluster.catalog().toBuilder();
    catalog.getClusterBuilder().setFormatLevel(formatLevel);
    CatalogAge age = new CatalogAge(30_000, () -> ageSeconds * 1_000_000_000L);
    age.confirm(0);
    Vertx vertx = Vertx.vertx();
    try {
      ClusterView view =
          new ClusterProbe(vertx, new MovableClock())
              .view(new AgedCatalog(catalog.build(), Optional.of(age)), new FakeNodes(cluster))
              .await();

      assertThat(
              view.health().findings().stream()
                  .filter(finding -> finding.code().equals("catalog_stale"))
                  .map(finding -> finding.severity())
                  .collect(Collectors.joining()))
          .isEqualTo(severity);
    } finally {
      vertx.close().await();
    }
  }
}
