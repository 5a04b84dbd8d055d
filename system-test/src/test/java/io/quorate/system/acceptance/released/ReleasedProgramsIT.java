package io.quorate.system.acceptance.released;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * What users wrote against the first release works with this build, unchanged: a Java program that
 * uses the client and the HTTP routes, and commands of the CLI with what scripts read of their
 * output. The next release's programs change members, so {@link ReleasedBackupsIT} runs them.
 */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.BASE)
final class ReleasedProgramsIT {
  private static final Release RELEASE = new Release("f94122fc");

  @Test
  void theJavaProgramCompilesAndRuns(DevCluster cluster) throws Exception {
    RELEASE.assertProgramRuns(cluster);
  }

  @Test
  void commandsExitAsBeforeAndPrintWhatScriptsRead(DevCluster cluster, @TempDir Path home)
      throws Exception {
    RELEASE.assertCommandsRun(cluster, home);
  }
}
