package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first release with backups and membership changes: its data opens with its revisions, its
 * backups and its archive can be restored, and its programs run. The tests are ordered because they
 * share the cluster that was stopped cleanly, which the programs change.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest(seconds = 110)
final class ReleasedBackupsIT {
  private static final Release RELEASE = new Release("73c84f75");
  private static final ReleaseWithBackups DATA =
      new ReleaseWithBackups(RELEASE, "default-20261226-1e7094-2", "system-20261226-1e7094-3");

  private static DevCluster stopped;

  @BeforeAll
  static void open() throws Exception {
    stopped = DATA.open("stopped");
  }

  @AfterAll
  static void close() throws Exception {
    if (stopped != null) {
      stopped.discard();
      stopped.close();
    }
  }

  @Test
  @Order(1)
  void dataOpensWholeAfterACleanStop() throws Exception {
    DATA.assertIsWhole(stopped);
  }

  @Test
  @Order(2)
  void aClusterBackupIsRestoredIntoANewCluster() throws Exception {
    DATA.assertRestoresIntoANewCluster(stopped);
  }

  @Test
  @Order(3)
  void theJavaProgramCompilesAndRuns() throws Exception {
    RELEASE.assertProgramRuns(stopped);
  }

  @Test
  @Order(4)
  void commandsExitAsBeforeAndPrintWhatScriptsRead(@TempDir Path home) throws Exception {
    RELEASE.assertCommandsRun(stopped, home);
  }

  @Test
  @Order(5)
  void dataOpensWholeAfterAKill() throws Exception {
    stopped.killAll();
    try (DevCluster killed = DATA.open("killed")) {
      DATA.assertIsWhole(killed);
      killed.discard();
    }
  }
}
