package io.quorate.system.fault.damage;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Nodes with full disks of 64 MiB reject writes with a clear error, keep serving reads and deletes,
 * and accept writes again when there is space. The test is skipped without the right to mount file
 * systems.
 */
@LongTest(seconds = 60)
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
