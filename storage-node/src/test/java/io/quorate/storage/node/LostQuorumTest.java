package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SlowTest
@Tag(Suite.RAFT)
final class LostQuorumTest {
  @Test
  void theSurvivorServesItsFirstStaleRead(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      ClusterRestartTest.put(cluster, catalog, "greeting", "hello");
      String survivor = cluster.leaderOf("g1");
      cluster.runningNodes().stream()
          .filter(id -> !id.equals(survivor))
          .toList()
          .forEach(cluster::stop);
      TestCluster.eventually(
          15_000,
          "the survivor has no leader",
          () -> assertThat(cluster.replica(survivor, "g1").getLeaderId()).isEqualTo(""));

      GetRequest get =
          GetRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("greeting"))
              .setStale(true)
              .build();
      GetResponse found =
          cluster.call(survivor, PublicMethods.KV_GET, get, Tokens.bearer(catalog, "reader"));

      assertThat(found.getKv().getValue().toStringUtf8()).isEqualTo("hello");
    }
  }
}
