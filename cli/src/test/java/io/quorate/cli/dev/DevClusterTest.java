package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.Cli;
import io.quorate.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose processes are shell scripts that end at once or sleep. */
class DevClusterTest {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  @TempDir Path directory;
  private final List<String> said = new ArrayList<>();

  @AfterEach
  void stop() throws IOException, InterruptedException {
    cluster().stop();
  }

  @Test
  void aProcessThatEndsEarlyIsShownAndTheOthersAreStopped() throws IOException {
    ProcessStarter starter =
        starter("case $3 in */n2/*) echo 'no space left'; exit 3;; esac; exec sleep 100");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(3, 2, 0, false, null, false)))
        .isInstanceOf(CliException.class)
        .hasMessageContaining("n2 ended with code 3")
        .hasMessageContaining("no space left");
    assertThat(cluster().running()).isEqualTo(RunningCluster.NOTHING);
    assertThat(directory.resolve("cluster.json")).doesNotExist();
  }

  @Test
  void exampleDataIsNotAddedToAClusterThatWasCreatedWithoutIt() throws IOException {
    ProcessStarter starter = starter("exit 3");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, false)))
        .hasMessageContaining("ended with code 3");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, true)))
        .hasMessageContaining("was created without --demo");
  }

  @Test
  void aDemoWhoseFirstStartFailedCanBeStartedAgain() throws IOException {
    ProcessStarter starter = starter("exit 3");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, true)))
          .hasMessageContaining("ended with code 3");
    }
    assertThat(new DemoState(new DevLayout(directory)).isPending()).isTrue();
  }

  @Test
  void aClusterThatDoesNotServeInTimeIsStopped() throws IOException {
    ProcessStarter starter = starter("exec sleep 100");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, false)))
        .isInstanceOf(CliException.class)
        .hasMessageContaining("does not serve")
        .hasMessageContaining("waiting for n1: starting; gateway: starting")
        .hasMessageContaining("--timeout");
    assertThat(cluster().running()).isEqualTo(RunningCluster.NOTHING);
  }

  @Test
  void aStartThatMakesProgressIsWaitedForHoweverLong() throws Exception {
    long replayNanos = PATIENCE.multipliedBy(3).toNanos();
    try (Readyz readyz = new Readyz(directory, replayNanos)) {
      start(starter("exec sleep 100"), new DevCluster.Wishes(1, 1, 0, false, null, false));
      assertThat(readyz.isReady()).isTrue();
    }
    assertThat(said)
        .anyMatch(line -> line.matches("waiting for n1: applied \\d+ of 1000 entries.*"));
    assertThat(cluster().running().processes().values()).allMatch(ProcessRecord::alive);
  }

  @Test
  void aClusterThatRunsIsWaitedForToo() throws Exception {
    ProcessStarter starter = starter("exec sleep 100");
    try (Readyz readyz = new Readyz(directory, 0)) {
      start(starter, new DevCluster.Wishes(1, 1, 0, false, null, false));
      assertThat(readyz.isReady()).isTrue();
    }
    try (Readyz readyz = new Readyz(directory, Duration.ofMillis(500).toNanos())) {
      start(starter, new DevCluster.Wishes(null, null, null, false, null, false));
      assertThat(readyz.isReady()).isTrue();
    }
    assertThatThrownBy(
            () -> start(starter, new DevCluster.Wishes(null, null, null, false, null, false)))
        .hasMessageContaining("does not serve")
        .hasMessageContaining("--timeout");
    // It was started by somebody else, who may know better.
    assertThat(cluster().running().processes().values()).allMatch(ProcessRecord::alive);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStartThatAddsNodesOwnsAllProcessesThatItStarted(boolean detach) throws Exception {
    assertThatThrownBy(
            () -> start(starter("exit 1"), new DevCluster.Wishes(1, 1, 0, false, null, false)))
        .isInstanceOf(CliException.class);
    DevCluster cluster = cluster();
    DevCluster.Wishes more = new DevCluster.Wishes(2, 1, 0, false, null, false);
    ProcessRecord self = detach ? null : ProcessRecord.of(ProcessHandle.current());
    try (Readyz readyz = new Readyz(directory, 0)) {
      DevCluster.Started started = cluster.start(more, starter("exec sleep 100"), self, PATIENCE);
      assertThat(readyz.isReady()).isTrue();
      assertThat(started.supervised()).as("supervised by another process").isFalse();
    }
    RunningCluster running = cluster.running();
    assertThat(running.processes()).containsOnlyKeys("n1", "n2", "gateway");
    cluster.stopOnSignal();
    assertThat(running.anyAlive()).isFalse();
  }

  @Test
  void stoppingOneProcessWaitsForTheDirectoryLock() throws Exception {
    Path file = new DevLayout(directory).lockFile();
    try (DirectoryLock held = DirectoryLock.acquire(file, Duration.ZERO)) {
      assertThat(held).isNotNull();
      assertThatThrownBy(
              () -> {
                // The interrupt ends the wait for the lock.
                Thread.currentThread().interrupt();
                try {
                  cluster().stop(List.of("n2"));
                } finally {
                  var _ = Thread.interrupted();
                }
              })
          .isInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void theDataOptionCanPrecedeTheStopCommand() throws Exception {
    try (Readyz readyz = new Readyz(directory, 0)) {
      start(starter("exec sleep 100"), new DevCluster.Wishes(1, 1, 0, false, null, false));
      assertThat(readyz.isReady()).isTrue();
    }
    Cli.Result stop = new Cli(directory).run("dev", "--data", directory.toString(), "stop", "n1");
    assertThat(stop.code()).as(stop.err()).isZero();
    assertThat(cluster().running().alive("n1")).isFalse();
  }

  @Test
  void secretsAreMadeOnceAndForTheOwnerOnly() throws IOException {
    ProcessStarter starter = starter("exit 1");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, false)))
        .isInstanceOf(CliException.class);
    String password = Files.readString(directory.resolve("admin.password"));
    assertThat(password).hasSize(24).matches("[A-Za-z2-9]+");
    assertThat(Files.readString(directory.resolve("cluster.secret"))).matches("[0-9a-f]{64}");
    for (String file : List.of("admin.password", "cluster.secret", "n1/config.yaml")) {
      assertThat(
              PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(file))))
          .isEqualTo("rw-------");
    }
    assertThat(Files.readString(directory.resolve("n1/config.yaml")))
        .contains("$argon2id$v=19$m=19456,t=2,p=1$")
        .doesNotContain(password);
    assertThatThrownBy(
            () -> start(starter, new DevCluster.Wishes(null, null, null, false, null, false)))
        .isInstanceOf(CliException.class);
    assertThat(Files.readString(directory.resolve("admin.password"))).isEqualTo(password);
  }

  @Test
  void anotherShapeIsAnotherCluster() throws IOException {
    ProcessStarter starter = starter("exit 1");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(2, 1, 0, false, null, false)))
        .isInstanceOf(CliException.class);
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(1, 1, 0, false, null, false)))
        .hasMessageContaining("has 2 nodes, not 1");
    assertThatThrownBy(() -> start(starter, new DevCluster.Wishes(2, 9, 0, false, null, false)))
        .hasMessageContaining("has 1 groups, not 9");
  }

  @Test
  void onlyTheVeryProcessThatWasStartedIsSignalled() throws IOException, InterruptedException {
    Process stranger = new ProcessBuilder("sleep", "100").start();
    try {
      ProcessRecord mistaken =
          new ProcessRecord(stranger.pid(), Instant.now().minus(Duration.ofHours(1)));
      assertThat(mistaken.alive()).isFalse();
      ProcessStopper.stop(new RunningCluster(Map.of("n1", mistaken), null), Duration.ofSeconds(1));
      assertThat(stranger.isAlive()).isTrue();
      assertThat(ProcessRecord.of(stranger.toHandle()).alive()).isTrue();
    } finally {
      stranger.destroyForcibly().waitFor();
    }
  }

  @Test
  void aProcessThatIgnoresTheQuestionIsKilled() throws IOException, InterruptedException {
    Process deaf =
        new ProcessBuilder("sh", "-c", "trap '' TERM; while :; do sleep 1; done").start();
    Thread.sleep(100);
    ProcessRecord record = ProcessRecord.of(deaf.toHandle());
    ProcessStopper.stop(new RunningCluster(Map.of("n1", record), null), Duration.ofMillis(300));
    assertThat(record.alive()).isFalse();
  }

  @Test
  void whatRunsIsWrittenAndReadBack() throws IOException {
    Topology topology = Topology.plan(2, 1, 8_080, false, new Ports(Set.of()));
    ProcessRecord self = ProcessRecord.of(ProcessHandle.current());
    RunningCluster running =
        RunningCluster.NOTHING.with("n1", self).with("gateway", self).supervisedBy(self);
    Path file = directory.resolve("written.json");
    running.write(file, topology);
    assertThat(RunningCluster.read(file)).isEqualTo(running);
    assertThat(Files.readString(file))
        .contains("\"url\" : \"http://127.0.0.1:8080\"")
        .contains("\"pid\" : " + self.pid());
  }

  private DevCluster cluster() {
    return new DevCluster(new DevLayout(directory), said::add);
  }

  private void start(ProcessStarter starter, DevCluster.Wishes wishes)
      throws IOException, InterruptedException {
    var _ = cluster().start(wishes, starter, null, PATIENCE);
  }

  private ProcessStarter starter(String script) throws IOException {
    Path launcher = directory.resolveSibling(directory.getFileName() + "-launcher");
    Files.writeString(launcher, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    return new ProcessStarter(new DevLayout(directory), launcher, directory);
  }
}
