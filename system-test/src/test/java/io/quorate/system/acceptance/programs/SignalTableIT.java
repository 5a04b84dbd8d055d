package io.quorate.system.acceptance.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.QuorateClient;
import io.quorate.proto.admin.ApiJson;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a program alone with the same program under each command, as PUSH-PULL.md promises. */
@SlowTest
@Tag(Suite.CLIENTS)
final class SignalTableIT {
  @AutoClose private static DevCluster cluster;
  @AutoClose private static QuorateClient client;
  private static Map<String, String> environment;
  private static ObjectNode alone;

  @TempDir Path directory;

  @BeforeAll
  static void measureAlone() throws Exception {
    Programs.assume("python3");
    cluster =
        DevCluster.start(
            "signal-table", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
    client = cluster.client("default");
    client.kv().put("files/a", new byte[1]);
    environment = cluster.environment();
    environment.put("XDG_CONFIG_HOME", cluster.data().toString());
    environment.put("Q", cluster.distribution().command().get(0));
    Cli.runInProcess(
            environment,
            cluster.password().getBytes(UTF_8),
            List.of("login", cluster.url().toString(), "--tenant", "default", "--password-stdin"))
        .orFail();
    alone = measure(List.of());
    assertThat(alone.required("SIGHUP").asText()).isEqualTo("SIGHUP, exit 0");
    assertThat(alone.required("descriptors")).hasToString("[0,1,2,3,10,200]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --prefix none/ --allow-empty",
        "run --prefix none/ --allow-empty --watch",
        "lock t",
        "elect t me"
      })
  void aCommandChangesOnlyThePid(String command) throws Exception {
    assertSame(under(command), alone.deepCopy().put("same pid", command.endsWith("empty")));
  }

  @Test
  void aSignalEndsAPullAndItsCommand() throws Exception {
    ObjectNode found = under("kv pull " + directory + " --prefix files/");
    ObjectNode expected =
        alone
            .deepCopy()
            .put("same pid", false)
            .put("SIGHUP", "SIGTERM, exit 129")
            .put("SIGINT", "SIGTERM, exit 130")
            .put("SIGTERM", "SIGTERM, exit 143")
            .put("Ctrl-C", "SIGINT SIGTERM, exit 130")
            .put("unhandled SIGTERM", "exit 143");
    expected.putArray("descriptors").add(0).add(1).add(2);
    expected.remove(List.of("reloads", "suspended", "continued", "unhandled SIGKILL"));
    assertSame(found, expected);
  }

  @Test
  void aProgramDrainsItsWorkersAtARestartAndIsNotRestartedAfterSigterm() throws Exception {
    client.kv().put("pool/a", "1".getBytes(UTF_8));
    try (BackgroundCommand run =
        start(
            """
            exec $Q run --prefix pool/ --watch --debounce 0s --stop-timeout 2m -- sh -c '
              (until [ -e go$A ]; do sleep 0.1; done) &
              trap "echo draining $A; wait $!; echo worker \\$?; exit 7" TERM
              echo ready $A; wait'
            """)) {
      run.awaitOutput("ready 1");
      client.kv().put("pool/a", "2".getBytes(UTF_8));
      run.awaitOutput("draining 1");
      Files.createFile(directory.resolve("go1"));
      run.awaitOutput("worker 0\nready 2");
      run.process().destroy();
      run.awaitOutput("draining 2");
      client.kv().put("pool/a", "3".getBytes(UTF_8));
      // The warning about this key shows that the command has seen the change.
      client.kv().put("pool/path", "x".getBytes(UTF_8));
      run.awaitOutput("PATH is ignored");
      Files.createFile(directory.resolve("go2"));

      assertThat(run.awaitExit()).isEqualTo(7);
      assertThat(run.output()).containsOnlyOnce("restarting");
    }
  }

  @Test
  void aLockOutlastsAnOrphanThatHasDroppedRootAndItsVariables() throws Exception {
    assumeWorks("setpriv --bounding-set -sys_ptrace --reuid 65534 true");
    try (BackgroundCommand lock =
        start(
            """
            exec setpriv --bounding-set -sys_ptrace $Q lock other --stop-timeout 1s -- sh -c '
              (trap "" TERM; setpriv --reuid 65534 env -i sh -c "echo pid \\$\\$.; exec sleep 900" &); read line'
            """)) {
      lock.awaitOutput(".");
      ProcessHandle orphan =
          ProcessHandle.of(Long.parseLong(lock.output().replaceAll("\\D", ""))).orElseThrow();
      lock.process().getOutputStream().close();
      Await.until("the release", () -> client.locks().queue("other"), List::isEmpty);

      assertThat(orphan.info().command()).isEmpty();
      assertThat(lock.output()).contains("did not exit within 1 s");
    }
  }

  @Test
  void theFirstProcessOfAContainerReapsOrphansAndRelaysSignals() throws Exception {
    assumeWorks("unshare --pid --fork --mount-proc true");
    try (BackgroundCommand run =
        start(
            """
            exec unshare --pid --kill-child --mount-proc $Q run --prefix none/ --allow-empty --watch -- sh -c '
              for i in $(seq 20); do
                orphan=$(sleep 0.1 & echo $!)
                while [ -e /proc/$orphan ]; do sleep 0.05; done
              done
              echo reaped; exec sleep 900'
            """)) {
      run.awaitOutput("reaped");
      run.process().children().forEach(ProcessHandle::destroy);
      assertThat(run.awaitExit()).isEqualTo(143);
    }
  }

  @Test
  void withoutNativeCallsAProgramStillRuns() throws Exception {
    try (BackgroundCommand run =
        start(
            "QUORATE_CLI_OPTS=-Djna.nounpack=true exec env a.b=c $Q run --prefix none/ --allow-empty --transparent -- env")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.output()).contains("a.b=c", "gets no signals").doesNotContain("_QUORATE_ENV");
    }
  }

  private void assumeWorks(String command) throws IOException {
    try (BackgroundCommand trial = start(command)) {
      assumeTrue(trial.awaitExit() == 0, "this user can't run: " + command);
    }
  }

  private BackgroundCommand start(String script) throws IOException {
    return BackgroundCommand.start(directory, environment, List.of("sh", "-c", script));
  }

  private static void assertSame(ObjectNode found, ObjectNode expected) {
    expected
        .fieldNames()
        .forEachRemaining(row -> assertThat(found.get(row)).as(row).isEqualTo(expected.get(row)));
  }

  private static ObjectNode under(String command) throws Exception {
    return measure(cluster.distribution().command((command + " --").split(" ")));
  }

  private static ObjectNode measure(List<String> words) throws Exception {
    List<String> line =
        new ArrayList<>(
            List.of(
                "python3",
                cluster.distribution().root() + "/system-test/programs/signal_table.py"));
    line.addAll(words);
    return (ObjectNode)
        ApiJson.MAPPER.readTree(Command.run(line, environment, Await.PATIENCE).orFail().out());
  }
}
