package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import org.junit.jupiter.api.Tag;

/** The first release with backups and membership changes. */
@SlowTest
@Tag(Suite.BASE)
final class ReleasedBackupsIT extends ReleaseChecks {
  ReleasedBackupsIT() {
    super(
        new ReleaseWithBackups(
            new Release("73c84f75"), "default-20261226-1e7094-2", "system-20261226-1e7094-3"));
  }

  @Override
  void assertIsWhole(DevCluster cluster) throws Exception {
    data.assertIsWhole(cluster);
  }
}
