package io.quorate.system.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.harness.Command;
import io.quorate.system.harness.JavaProgram;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** However a supervised run ends, its processes, mounts and files end too. */
@SlowTest
@Tag(Suite.BASE)
final class SuperviseTest {
  private static final String SUPERVISE = "system-test/scripts/supervise ";

  /**
   * Like a test, it starts a detached server and writes a file. Then it runs the code that follows.
   */
  private static final String RUN =
      " sh -c 'setsid -f sleep 600; touch \"$TMPDIR/data\"; echo started; eval \"$0\"' ";

  private final ScriptRuns runs;

  SuperviseTest(@TempDir Path registry) {
    Programs.assume("flock", "setsid", "timeout");
    runs = new ScriptRuns(registry);
  }

  @Test
  void aRunKeepsItsExitCode() throws Exception {
    assertThat(runs.run(SUPERVISE + 10 + RUN + "'exit 7'").exitCode()).isEqualTo(7);
    runs.awaitNothingLeft();
  }

  @Test
  void aRunIsStoppedAtItsDeadline() throws Exception {
    Command.Ended ended = runs.run(SUPERVISE + "0.01" + RUN + "'sleep 600'");
    assertThat(ended.exitCode()).isEqualTo(124);
    assertThat(ended.err()).contains("deadline");
    runs.awaitNothingLeft();
  }

  @Test
  void aRunEndsWhenItsSupervisorIsKilled() throws Exception {
    startRun().destroyForcibly();
    runs.awaitNothingLeft();
  }

  @Test
  void theNextRunRemovesWhatAKilledOneHasLeft() throws Exception {
    ScriptRuns.killTree(startRun());
    assertThat(runs.processes()).isNotEmpty();
    assertThat(runs.registry()).isNotEmptyDirectory();
    runs.run(SUPERVISE + "1 true").orFail();
    runs.awaitNothingLeft();
  }

  @Test
  void aRunInProgressIsLeftAlone() throws Exception {
    Process running = startRun();
    runs.run("system-test/clean && test -f \"$SYSTEM_TEST_RUNS\"/*/tmp/data").orFail();
    assertThat(running.isAlive()).isTrue();
    running.destroy();
    runs.awaitNothingLeft();
  }

  @Test
  void theServersOfAJvmWithoutARunEndWithIt() throws Exception {
    JavaProgram program =
        JavaProgram.compile(
            "Killed",
            """
            public class Killed {
              public static void main(String[] arguments) throws Exception {
                var server = new ProcessBuilder("setsid", "sleep", "600");
                server.environment().putAll(io.quorate.system.harness.Supervisor.marks());
                server.start();
                Runtime.getRuntime().halt(0);
              }
            }
            """);
    runs.run(
            "unset ${!SYSTEM_TEST_MARK_*}; '%s/bin/java' -cp '%s:%s' Killed"
                .formatted(System.getProperty("java.home"), program.classes(), program.classPath()))
        .orFail();
    runs.awaitNothingLeft();
  }

  @Test
  void nothingIsDeletedThroughAMount(@TempDir Path host) throws Exception {
    assumeTrue(runs.run("unshare --mount true").exitCode() == 0, "mounting needs root");
    Path device = Files.createFile(host.resolve("device"));
    String script =
        """
        . system-test/scripts/common.sh
        mkdir -p "$TMPDIR/a root/dev"
        mount --bind "$1" "$TMPDIR/a root/dev"
        remove_tree "$TMPDIR/a root"
        """;
    Command.Ended ended = runs.run(SUPERVISE + "1 bash -c '" + script + "' bash " + host);
    assertThat(ended.err()).contains("a root/dev is mounted");
    runs.awaitNothingLeft();
    assertThat(device).exists();
    assertThat(Files.readString(Path.of("/proc/mounts")))
        .doesNotContain(runs.registry().toString());
  }

  private Process startRun() throws IOException {
    Process supervisor = runs.start(SUPERVISE + 10 + RUN + "'sleep 600'");
    assertThat(supervisor.inputReader(UTF_8).readLine()).isEqualTo("started");
    return supervisor;
  }
}
