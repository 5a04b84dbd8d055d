package io.quorate.system.fault.damage;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes with full disks of 64 MiB reject writes with a clear error, keep serving reads and deletes,
 * and accept writes again when there is space. The test is skipped without the right to mount file
 * systems.
 */
@LongTest
@Order(70)
final class FullDiskIT {
  private static final int VALUE_BYTES = 200_000;
  private static final int MOST_VALUES = 400;

  private final List<Path> mounts = new ArrayList<>();

  @Test
  void refusesWritesUntilThereIsRoom() throws Exception {
    // What an earlier run left mounted can't be deleted.
    for (String node : List.of("n1", "n2", "n3")) {
      unmount(Distribution.find().workDirectory("full-disk").resolve(node + "/data"));
    }
    try (DevCluster cluster =
        DevCluster.start(
            "full-disk", new DevCluster.Options(2, Map.of()).forBusyMachine(), this::mountAll)) {
      try (KvApi kv = new KvApi(cluster)) {
        Map<String, String> written = new LinkedHashMap<>();
        Response refused = fill(kv, written);
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.text()).contains("\"overloaded\"", "disk full");
        assertThat(refused.header("Retry-After")).isPresent();
        String inAllGroups =
            IntStream.range(0, 16)
                .mapToObj("{\"put\":{\"key\":\"k%s\",\"value\":\"1\"}}"::formatted)
                .collect(Collectors.joining(",", "{\"success\":[", "]}"));
        assertThat(kv.postJson("/v1/txn", inAllGroups).text()).contains("disk full");

        check(kv, written);
        String given = written.keySet().iterator().next();
        assertThat(kv.send("DELETE", "/v1/kv/" + given, new byte[0]).status()).isEqualTo(204);
        written.remove(given);
        assertThat(cluster.processes()).allMatch(ServerProcess::isAlive);

        for (Path mount : mounts) {
          run("mount", "-o", "remount,size=128m", mount.toString());
        }
        Await.until("writes are taken again", PATIENCE, () -> writable(kv));
        check(kv, written);
      }
      cluster.stop();
      unmountAll();
      cluster.discard();
    }
  }

  /** The follower n2 is full, under a leader with ample space or with as little. */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 14})
  void aDeletionLargerThanTheFreeSpaceEndsTheFullState(int leaderFreeMib) throws Exception {
    try (DevCluster cluster =
        DevCluster.start(
            "full-disk-deletion-" + leaderFreeMib,
            new DevCluster.Options(1, Map.of()).forBusyMachine(),
            this::mountAll)) {
      for (Path mount : mounts) {
        leaveFree(mount, 2_000);
      }
      cluster.admin().makeLeaderOfAllGroups("n1");
      try (KvApi kv = new KvApi(cluster)) {
        kv.put("other", "1");
        byte[] value = new byte[1_000_000];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 80; i++) {
          assertThat(kv.send("PUT", "/v1/kv/old/" + i, value).status()).isEqualTo(201);
        }
        cluster.awaitAgreement();
        // A snapshot that is still being written would fail, and free its space again.
        for (String node : List.of("n1", "n2")) {
          Await.untilTrue(
              "a snapshot on " + node,
              () -> {
                cluster.admin().snapshot("g1", node);
                return true;
              });
        }
        leaveFree(mounts.get(0), leaderFreeMib);
        leaveFree(mounts.get(1), 14);
        Await.until(
            "a disk is full",
            PATIENCE,
            () -> fullDisk(cluster).isPresent() ? Optional.empty() : Optional.of("none is"));
        // The leader's view of other disks may be this old.
        Thread.sleep(3_000);

        Response deletion = kv.send("DELETE", "/v1/kv?prefix=old/&confirm=old/", new byte[0]);
        assertThat(deletion.status()).as(deletion.toString()).isEqualTo(200);

        cluster.awaitAgreement();
        assertThat(kv.scan("")).isEqualTo(Map.of("other", "1"));
        Cli staff = new Cli(cluster, cluster.signIn("system"));
        staff.runInProcess("compact", "g1", "--yes").orFail();
        staff.runInProcess("snapshot", "create", "g1", "--node", "n2").orFail();
        staff.runInProcess("snapshot", "delete", "g1", "--keep", "1", "--yes").orFail();
        Await.until("no disk is full", PATIENCE, () -> fullDisk(cluster));
        Await.until("writes are taken again", PATIENCE, () -> writable(kv));
        for (String node : cluster.nodeIds()) {
          assertThat(cluster.data().resolve(node + "/log/process.log"))
              .content()
              .doesNotContain("stops serving");
        }
      }
      cluster.stop();
      unmountAll();
      cluster.discard();
    }
  }

  /** Reproduce a failure with {@code -Dfull.seed}; {@code -Dfull.minutes} sets the duration. */
  @Test
  void fullDisksOutlastDeletionsExpiriesRevertsAndKills() throws Exception {
    try (DevCluster cluster =
        DevCluster.start(
            "full-disk-mix",
            new DevCluster.Options(1, Map.of()).forBusyMachine(),
            this::mountAll)) {
      for (Path mount : mounts) {
        run("mount", "-o", "remount,size=600m", mount.toString());
      }
      try (FullDiskMix mix = new FullDiskMix(cluster, Long.getLong("full.seed", 1));
          KvApi kv = new KvApi(cluster)) {
        mix.fill();
        mix.run(Duration.ofMinutes(Integer.getInteger("full.minutes", 10)));
        mix.fill();
        mix.deleteHalf();
        Await.until("writes are taken again", PATIENCE, () -> writable(kv));
      }
      for (String node : cluster.nodeIds()) {
        assertThat(cluster.node(node).log()).content().doesNotContain("stops serving");
      }
      cluster.stop();
      unmountAll();
      cluster.discard();
    }
  }

  private static Optional<String> fullDisk(DevCluster cluster) throws IOException {
    for (String node : cluster.nodeIds()) {
      if (cluster.admin().node(node).findValuesAsText("code").contains("disk_full")) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  private static void leaveFree(Path mount, long freeMib) throws IOException, InterruptedException {
    FileStore disk = Files.getFileStore(mount);
    long size = disk.getTotalSpace() - disk.getUsableSpace() + (freeMib << 20);
    run("mount", "-o", "remount,size=" + size, mount.toString());
  }

  /** Writes until a write is refused, and returns that answer. */
  private static Response fill(KvApi kv, Map<String, String> written) throws IOException {
    for (int i = 0; i < MOST_VALUES; i++) {
      String value = i + " " + "x".repeat(VALUE_BYTES);
      Response answer = kv.send("PUT", "/v1/kv/full-" + i, value.getBytes(StandardCharsets.UTF_8));
      if (answer.status() != 201) {
        return answer;
      }
      written.put("full-" + i, value);
    }
    throw new AssertionError("never full");
  }

  private static Optional<String> writable(KvApi kv) throws IOException {
    // Of every group.
    for (int i = 0; i < 16; i++) {
      Response answer = kv.send("PUT", "/v1/kv/again-" + i, new byte[] {1});
      if (answer.status() > 201) {
        return Optional.of(answer.toString());
      }
    }
    return Optional.empty();
  }

  private static void check(KvApi kv, Map<String, String> written) throws IOException {
    for (Map.Entry<String, String> row : written.entrySet()) {
      Response got = kv.send("GET", "/v1/kv/" + row.getKey(), new byte[0]);
      assertThat(got.text()).as(row.getKey()).isEqualTo(row.getValue());
    }
  }

  private void mountAll(Path data) throws IOException, InterruptedException {
    for (String node : List.of("n1", "n2", "n3")) {
      Path mount = Files.createDirectories(data.resolve(node + "/data"));
      Command.Ended ended =
          Command.run(
              List.of("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mount.toString()),
              Map.of(),
              PATIENCE);
      assumeTrue(ended.exitCode() == 0, "may not mount: " + ended.err());
      mounts.add(mount);
    }
  }

  @AfterEach
  void unmountAll() throws IOException, InterruptedException {
    for (Path mount : mounts) {
      unmount(mount);
    }
  }

  private static void unmount(Path mount) throws IOException, InterruptedException {
    if (Files.isDirectory(mount)) {
      // Lazily: a killed process may still be going.
      Command.run(List.of("umount", "-l", mount.toString()), Map.of(), PATIENCE);
    }
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Command.run(List.of(command), Map.of(), PATIENCE).orFail();
  }
}
