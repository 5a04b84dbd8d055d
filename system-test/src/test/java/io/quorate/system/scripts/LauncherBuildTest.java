package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher's build in an empty checkout, with a script in the place of Maven. */
final class LauncherBuildTest {
  @TempDir Path checkout;

  @Test
  void aBuildShowsItsProgressAndHasADeadline() throws Exception {
    String maven =
        "echo '[INFO] --- compiler:3:compile (default-compile) @ quorate-gateway ---'; exec sleep 600";
    assertThat(launch(maven, 5)).contains("compiling gateway", "did not end within 5 seconds");
    assertThat(lock()).doesNotExist();
  }

  @Test
  void theWaitForAnotherBuildHasADeadline() throws Exception {
    holdLock();
    assertThat(launch("exit 1", 1)).contains("another build has held");
    assertThat(lock()).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOldLockIsTakenWhetherItsPidIsMissingOrReused(boolean isMissing) throws Exception {
    holdLock();
    if (isMissing) {
      Files.delete(lock().resolve("pid"));
    }
    Files.setLastModifiedTime(lock(), FileTime.fromMillis(0));
    assertThat(launch("echo '[ERROR] Maven has run'; exit 1", 60))
        .contains("Maven has run", "the build failed");
  }

  private Path lock() {
    return checkout.resolve("deploy/target/launcher.lock");
  }

  private void holdLock() throws IOException {
    Files.writeString(
        Files.createDirectories(lock()).resolve("pid"),
        Long.toString(ProcessHandle.current().pid()));
  }

  /** Returns what the launcher has printed before it failed. */
  private String launch(String maven, int seconds) throws Exception {
    Path launcher =
        Files.copy(Distribution.find().root().resolve("quorate"), checkout.resolve("quorate"));
    Files.copy(
        Distribution.find().root().resolve("deploy/build.sh"),
        Files.createDirectories(checkout.resolve("deploy")).resolve("build.sh"));
    Files.createFile(checkout.resolve("pom.xml"));
    assertThat(
            Files.writeString(checkout.resolve("mvn"), "#!/bin/sh\n" + maven)
                .toFile()
                .setExecutable(true))
        .isTrue();
    Map<String, String> environment =
        Map.of(
            "PATH",
            checkout + ":" + System.getenv("PATH"),
            "JAVA_HOME",
            System.getProperty("java.home"),
            "QUORATE_LIB",
            "",
            "QUORATE_BUILD_SECONDS",
            Integer.toString(seconds));
    Command.Ended ended =
        Command.run(List.of("sh", launcher.toString(), "version"), environment, Await.PATIENCE);
    assertThat(ended.exitCode()).isEqualTo(1);
    return ended.err();
  }
}
