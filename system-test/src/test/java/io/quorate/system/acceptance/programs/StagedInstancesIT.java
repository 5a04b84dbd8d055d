package io.quorate.system.acceptance.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Instances that crash late, drain, start with old files or are broken. Scripts are their programs.
 */
@SlowTest
@Tag(Suite.CLIENTS)
final class StagedInstancesIT {
  @AutoClose private static DevCluster cluster;
  private static Map<String, String> environment;

  private final List<BackgroundCommand> started = new ArrayList<>();
  private final String prefix = UUID.randomUUID() + "/";
  @TempDir Path directory;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster =
        DevCluster.start(
            "staged-instances", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
    environment = cluster.environment();
    environment.put("XDG_CONFIG_HOME", cluster.data().toString());
    cli("login " + cluster.url() + " --tenant default --password-stdin").orFail();
  }

  @AfterEach
  void stopInstances() {
    started.forEach(BackgroundCommand::close);
  }

  @Test
  void aProgramThatExitsAfterItsCheckHaltsTheChange() throws Exception {
    put("good");
    // The first program with the value exits when the second has it, whose check then waits.
    String program =
        "echo runs $V; if [ $V = bad ]; then if mkdir first; then touch ok$PPID; until [ -e second ]; do sleep 0.1; done; exit 9; fi; touch second; fi; exec sleep 900";
    for (int i = 0; i < 2; i++) {
      start("run --health-timeout 2m", "[ $V = good ] || [ -e ok$PPID ]", program);
    }
    awaitStatus("current", 2);
    put("bad");

    assertThat(cli("kv delivery --wait --prefix " + prefix).err())
        .contains("halted", "exited with code 9 after its check");
    start("run", "true", program).awaitOutput("runs good");
    assertThat(started).allMatch(instance -> instance.process().isAlive());
  }

  @Test
  void aDrainingInstanceLeavesAndAPullReturnsToTheFilesThatItFound() throws Exception {
    put("older");
    cli("kv pull " + directory.resolve("files") + " --prefix " + prefix).orFail();
    put("good");
    BackgroundCommand draining = start("run", "test -e up", "trap '' TERM; touch up; read line");
    awaitStatus("current", 1);
    draining.process().toHandle().destroy();
    awaitStatus("current", 0);
    draining.process().getOutputStream().close();
    put("bad");

    start("kv pull files", "true", "! grep bad files/v");

    awaitStatus("failed", 1);
    assertThat(directory.resolve("files/v")).hasContent("older");
  }

  @Test
  void aBrokenInstanceDoesNotHaltAnUndo() throws Exception {
    put("first");
    start("run", "true", "exec sleep 900");
    awaitStatus("current", 1);
    put("second");
    awaitStatus("current", 1);
    start("kv pull files", "true", "false");
    awaitStatus("unhealthy", 1);

    put("first");

    awaitStatus("current", 1);
    awaitStatus("unhealthy", 1);
  }

  @Test
  void aWrongCheckIsReported() throws Exception {
    put("first");

    start("run --health-timeout 1s", "exit 3", "exec sleep 900")
        .awaitOutput("warning: the health check");
    assertThat(cli("run --prefix p --watch --staged localhost:80/ true").err()).contains("http://");
  }

  @Test
  void aMisspelledPrefixFails() throws Exception {
    assertThat(start("run", "true", "true").awaitExit()).isEqualTo(ExitCode.NOT_FOUND);
  }

  private BackgroundCommand start(String command, String check, String script) throws IOException {
    List<String> line = new ArrayList<>(cluster.distribution().command(command.split(" ")));
    line.addAll(
        List.of(
            "--prefix",
            prefix,
            "--watch",
            "--min-healthy",
            "0s",
            "--staged",
            check,
            "--",
            "sh",
            "-c",
            script));
    BackgroundCommand instance = BackgroundCommand.start(directory, environment, line);
    started.add(instance);
    return instance;
  }

  private void awaitStatus(String status, int instances) throws InterruptedException {
    Await.until(
        instances + " are " + status,
        Duration.ofMinutes(2),
        () -> {
          // Each call opens a watch, so the polls are spaced.
          Thread.sleep(500);
          return cli("kv delivery -o jsonl --prefix " + prefix).out();
        },
        rows -> rows.lines().filter(row -> row.contains('"' + status + '"')).count() == instances);
  }

  private void put(String value) {
    cli("kv put " + prefix + "v " + value).orFail();
  }

  private static Command.Ended cli(String command) {
    return Cli.runInProcess(
        environment, cluster.password().getBytes(UTF_8), List.of(command.split(" ")));
  }
}
