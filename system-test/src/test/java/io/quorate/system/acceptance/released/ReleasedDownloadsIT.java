package io.quorate.system.acceptance.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Entry;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import org.junit.jupiter.api.Tag;

/** The first release with downloaded backups, changes of TTLs and request ids. */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedDownloadsIT extends ReleaseChecks {
  ReleasedDownloadsIT() {
    super(
        new ReleaseWithBackups(
            new Release("ac59a945"),
            "default-20270104-a1ba4b-2-hd9a7001c",
            "system-20270104-a1ba4b-3-hebea9d64"),
        "--etcd",
        "0");
  }

  @Override
  void assertIsWhole(DevCluster cluster) throws Exception {
    assertIsWhole(data, cluster, "g1-20270104-a1ba4b-1-h0138f1f0");
  }

  static void assertIsWhole(ReleaseWithBackups data, DevCluster cluster, String groupBackup)
      throws Exception {
    ReleasedPurgesIT.assertIsWhole(data, cluster, groupBackup);
    assertThat(cluster.client("default").kv().ttl("renewed"))
        .as("the key whose TTL was removed")
        .contains(Entry.End.NEVER);
    data.assertRestoresDownload(cluster, "default.qbackup");
  }
}
