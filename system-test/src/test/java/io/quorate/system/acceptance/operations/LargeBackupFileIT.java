package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The role {@code backup} downloads a file that is larger than the default heaps of the CLI, the
 * gateway and the node, and another cluster restores it. {@code -Dbackup.megabytes=N} sets its
 * size.
 */
@LongTest
final class LargeBackupFileIT {
  private static final int MEGABYTES = Integer.getInteger("backup.megabytes", 1_024);
  private static final int VALUE_BYTES = 256 << 10;
  private static final int KEYS = 4 * MEGABYTES;

  /** Unlike {@code forBusyMachine}, this leaves the options of the JVMs as users have them. */
  private static final DevCluster.Options DEFAULT_HEAPS =
      new DevCluster.Options(
          1,
          2,
          Map.of(
              "QUORATE_RAFT_ELECTION_TIMEOUT_MS",
              "3000",
              "QUORATE_LIMITS_REQUEST_TIMEOUT_MS",
              "60000"),
          false);

  @Test
  void isRestoredInAnotherCluster(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("default.qbackup");
    Path key = directory.resolve("backup.key");
    try (DevCluster home = DevCluster.start("large-file-home", DEFAULT_HEAPS);
        QuorateClient client = home.client("default")) {
      for (int i = 0; i < KEYS; i++) {
        client.kv().put("key" + i, value(i));
      }
      Cli nightly = BackupFileIT.nightly(home);
      String backup = id(run(nightly, "backup create --tenant default -o json"));
      run(nightly, "backup download " + backup + " " + file);
      Files.copy(home.data().resolve("master.key"), key);
      assertThat(home.gateway().log()).content().doesNotContain("OutOfMemoryError");
      home.discard();
    }
    assertThat(Files.size(file)).isGreaterThan((long) MEGABYTES << 20);

    try (DevCluster other = DevCluster.start("large-file-other", DEFAULT_HEAPS)) {
      Cli admin = new Cli(other, other.signIn("system"));
      String uploaded = id(run(admin, "backup upload " + file + " -o json --key-file " + key));
      run(admin, "restore start " + uploaded + " --into copy");
      run(
          admin,
          "user create admin --tenant copy --role reader --password-file "
              + other.data().resolve("admin.password"));
      try (QuorateClient client = other.client("copy")) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(client.kv().get("key" + i).orElseThrow().value()).isEqualTo(value(i));
        }
      }
      assertThat(other.gateway().log()).content().doesNotContain("OutOfMemoryError");
      other.discard();
    }
  }

  private static byte[] value(int seed) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(seed).nextBytes(value);
    return value;
  }

  private static String id(Command.Ended ended) {
    return Json.parse(ended.out()).required("id").asText();
  }

  /** Runs the CLI as a process, so that it has its own heap. */
  private static Command.Ended run(Cli cli, String command) throws Exception {
    Command.Ended ended = cli.run(Duration.ofMinutes(20), command.split(" ")).orFail();
    System.out.println(ended.millis() + " ms: quorate " + command);
    return ended;
  }
}
