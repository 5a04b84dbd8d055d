package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.proto.health.ClusterObservation.NodeAnswer;
import io.vertx.core.Vertx;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClusterProbeTest {
  @Test
  void anOldViewIsNotRecentAfterTheClockHasGoneBack() {
    Vertx vertx = Vertx.vertx();
    try {
      MovableClock clock = new MovableClock();
      TestCluster cluster = new TestCluster(3);
      ClusterProbe probe = new ClusterProbe(vertx, clock);
      var unused =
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
          .isEqualTo(new NodeAnswer.Silent("node n7 replies at its address"));
    } finally {
      vertx.close().await();
    }
  }
}
