package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node that was away takes its part again, while the other processes keep running. */
final class ReturningNodeIT {
  @Test
  @LongTest
  void aGatewayFollowsANodeToAnIpv6Address() throws Exception {
    DevCluster.Options options = new DevCluster.Options(1, Map.of()).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("moved-node", options);
        KvApi kv = new KvApi(cluster)) {
      String before = cluster.address("n2");
      String after = before.replace("127.0.0.1", "[::1]");
      cluster.node("n2").terminate();
      Path config = cluster.data().resolve("n2/config.yaml");
      Files.writeString(config, Files.readString(config).replace(before, '"' + after + '"'));

      cluster.startAgain();

      assertThat(cluster.admin().node("n2").path("address").asText()).isEqualTo(after);
      assertThat(cluster.admin().transferLeader("g1", "n2")).isTrue();
      kv.put("moved", "here");
      assertThat(kv.scan("moved")).containsExactly(Map.entry("moved", "here"));
    }
  }

  /** Takes so long because a leader is not moved in its first five minutes. */
  @Test
  @LongTest
  void leadersAreSpreadAgain() throws Exception {
    DevCluster.Options options = new DevCluster.Options(2, Map.of()).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("returning-node", options)) {
      cluster.node("n2").kill();
      cluster.awaitServingWithout("n2");
      cluster.startAgain();

      Await.until(
          "n2 leads a group",
          Duration.ofMinutes(7),
          () -> cluster.admin().groups().stream().map(AdminApi.Group::leader).toList(),
          leaders -> leaders.contains("n2"));
    }
  }
}
