package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SlowTest
@Tag(Suite.RAFT)
class ScheduledSnapshotsTest {
  @TempDir Path directory;

  @Test
  void aScheduledSnapshotDoesNotReplaceItsPredecessor() {
    try (TestCluster cluster =
        new TestCluster(directory, "dev", 1, 1).with("QUORATE_RAFT_SNAPSHOT_INTERVAL_MS", 200)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      var request = ListSnapshotsRequest.newBuilder().setGroupId("g1").build();

      TestCluster.eventually(
          30_000,
          "the last snapshots are kept",
          () -> {
            ClusterRestartTest.put(cluster, catalog, "key", "value");
            return assertThat(
                    cluster.call("n1", Methods.NODE_LIST_SNAPSHOTS, request).getSnapshotsList())
                .hasSize(SnapshotArchive.DEFAULT_RETAINED);
          });
    }
  }
}
