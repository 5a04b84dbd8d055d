package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import org.junit.jupiter.api.Tag;

/** The first release with checkpoints of the store, and with authenticated manifests. */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedCheckpointsIT extends ReleaseChecks {
  ReleasedCheckpointsIT() {
    super(
        new ReleaseWithBackups(
            new Release("8f707c57"),
            "default-20270109-247fe6-2-h4e96ad38",
            "system-20270109-247fe6-3-h0c15995f"),
        "--etcd",
        "0");
  }

  @Override
  void assertIsWhole(DevCluster cluster) throws Exception {
    ReleasedDownloadsIT.assertIsWhole(data, cluster, "g1-20270109-247fe6-1-h44485956");
  }
}
