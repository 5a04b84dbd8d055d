package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A release's data opens whole, and its backups and its archive can be restored. The tests are
 * ordered because they share the cluster that was stopped cleanly.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ReleaseChecks {
  final ReleaseWithBackups data;
  private final String[] devOptions;
  private DevCluster stopped;

  ReleaseChecks(ReleaseWithBackups data, String... devOptions) {
    this.data = data;
    this.devOptions = devOptions;
  }

  abstract void assertIsWhole(DevCluster cluster) throws Exception;

  @BeforeAll
  void open() throws Exception {
    stopped = data.open("stopped", devOptions);
  }

  @AfterAll
  void close() throws Exception {
    if (stopped != null) {
      stopped.discard();
      stopped.close();
    }
  }

  @Test
  @Order(1)
  void dataOpensWholeAfterACleanStop() throws Exception {
    assertIsWhole(stopped);
  }

  @Test
  @Order(2)
  void aClusterBackupIsRestoredIntoANewCluster() throws Exception {
    data.assertRestoresIntoANewCluster(stopped);
  }

  @Test
  @Order(3)
  void dataOpensWholeAfterAKill() throws Exception {
    stopped.killAll();
    try (DevCluster killed = data.open("killed", devOptions)) {
      assertIsWhole(killed);
      killed.discard();
    }
  }
}
