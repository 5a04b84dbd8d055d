package io.quorate.system.acceptance.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

/**
 * The first release with etcd's API, increments and history ids. Its data opens with its revisions
 * and leases, and its backups and its archive can be restored.
 */
@SlowTest(seconds = 70)
final class ReleasedEtcdIT {
  private static final ReleaseWithBackups DATA =
      new ReleaseWithBackups(
          new Release("3b6d3509"),
          "default-20261228-205a86-1-h64dcf740",
          "system-20261228-205a86-2-h3a497b3e");

  @Test
  void dataOpensWholeAfterACleanStop() throws Exception {
    try (DevCluster cluster = DATA.open("stopped", "--etcd", "0")) {
      assertIsWhole(cluster);
      cluster.killAll();
      DATA.assertRestoresIntoANewCluster(cluster);
      cluster.discard();
    }
  }

  @Test
  void dataOpensWholeAfterAKill() throws Exception {
    try (DevCluster cluster = DATA.open("killed", "--etcd", "0")) {
      assertIsWhole(cluster);
      cluster.discard();
    }
  }

  private static void assertIsWhole(DevCluster cluster) throws Exception {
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
        .containsExactlyElementsOf(DATA.release().records("etcd"));
    DATA.assertIsWhole(cluster);
  }
}
