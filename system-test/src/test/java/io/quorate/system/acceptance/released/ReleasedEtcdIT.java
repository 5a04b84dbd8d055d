package io.quorate.system.acceptance.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The releases with etcd's API, increments and history ids. Their data opens with its revisions and
 * leases, and their backups and their archives can be restored. In be095d76, shards have moved
 * between the backups and the last archived changes.
 */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedEtcdIT {
  static List<ReleaseWithBackups> releases() {
    return List.of(
        new ReleaseWithBackups(
            new Release("3b6d3509"),
            "default-20261228-205a86-1-h64dcf740",
            "system-20261228-205a86-2-h3a497b3e"),
        new ReleaseWithBackups(
            new Release("be095d76"),
            "default-20261229-68c43d-1-h6932d731",
            "system-20261229-68c43d-2-hdb9f999c"));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void dataOpensWholeAfterACleanStop(ReleaseWithBackups data) throws Exception {
    try (DevCluster cluster = data.open("stopped", "--etcd", "0")) {
      assertIsWhole(data, cluster);
      cluster.killAll();
      data.assertRestoresIntoANewCluster(cluster);
      cluster.discard();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void dataOpensWholeAfterAKill(ReleaseWithBackups data) throws Exception {
    try (DevCluster cluster = data.open("killed", "--etcd", "0")) {
      assertIsWhole(data, cluster);
      cluster.discard();
    }
  }

  static void assertIsWhole(ReleaseWithBackups data, DevCluster cluster) throws Exception {
    HttpRequest allKeys =
        HttpRequest.newBuilder(cluster.etcdUrl().orElseThrow().resolve("/v3/kv/range"))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Await.PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"AA==\",\"range_end\":\"AA==\"}"))
            .build();
    String range =
        HttpClient.newHttpClient().send(allKeys, HttpResponse.BodyHandlers.ofString()).body();
    assertThat(Json.parse(range).path("kvs"))
        .as(range)
        .hasSize(21)
        .containsExactlyElementsOf(data.release().records("etcd"));
    data.assertIsWhole(cluster);
  }
}
