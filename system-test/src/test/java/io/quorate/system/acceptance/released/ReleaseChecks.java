package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tests of a release with data and programs: its data opens whole, its backups and its archive
 * can be restored, and its programs run. The tests are ordered because they share the cluster that
 * was stopped cleanly, which the programs change.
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
  void theJavaProgramCompilesAndRuns() throws Exception {
    data.release().assertProgramRuns(stopped);
  }

  @Test
  @Order(4)
  void commandsExitAsBeforeAndPrintWhatScriptsRead(@TempDir Path home) throws Exception {
    data.release().assertCommandsRun(stopped, home);
  }

  @Test
  @Order(5)
  void dataOpensWholeAfterAKill() throws Exception {
    stopped.killAll();
    try (DevCluster killed = data.open("killed", devOptions)) {
      assertIsWhole(killed);
      killed.discard();
    }
  }
}
