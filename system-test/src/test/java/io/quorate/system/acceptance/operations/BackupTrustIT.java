package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.bytes.Sha256;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster whose backup store and key file are edited while it runs. */
@SlowTest
@Tag(Suite.BACKUP)
final class BackupTrustIT {
  @AutoClose private static DevCluster cluster;
  private static Cli staff;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start(
            "backup-trust", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
    staff = new Cli(cluster, cluster.signIn("system"));
    Await.untilTrue(
        "the inventory is taken", () -> ok("audit list").contains("backup.take_inventory"));
  }

  @Test
  void aManifestWithoutItsMacIsRejectedEverywhere() throws Exception {
    String backup = backUp();
    Path home = cluster.data().resolve("backups").resolve(backup);
    Path manifest = home.resolve("manifest.json");
    String before = sum(manifest);

    Files.writeString(manifest, Files.readString(manifest).replaceFirst(",\"mac\":\"\\w+\"", ""));
    Path sums = home.resolve("SHA256SUMS");
    Files.writeString(sums, Files.readString(sums).replace(before, sum(manifest)));

    for (String command : new String[] {"backup verify %s", "restore start %s --into copy"}) {
      assertThat(failure(command.formatted(backup))).contains("not authenticated");
    }
    assertThat(failure("backup accept " + backup)).contains("lost its MAC");
    ok("backup delete --yes " + backup);
  }

  @Test
  void anAdministratorAcceptsAnUnencryptedBackup() throws Exception {
    String backup = addUnencryptedBackup();
    assertThat(failure("backup verify " + backup)).contains("quorate backup accept " + backup);

    ok("backup accept " + backup);

    ok("backup verify " + backup);
    assertThat(ok("audit list")).contains("backup/" + backup);
    ok("backup delete --yes " + backup);
  }

  @Test
  void theServersKeepAKeyUntilNothingNeedsIt() throws Exception {
    String backup = backUp();
    Path file = cluster.data().resolve("master.key");
    String old = Files.readString(file).strip();
    String next = MasterKeys.newKey();
    String nextId = MasterKeys.parse(next).keyIds().get(0);

    Files.writeString(file, next);
    Await.untilTrue("health reports the file", () -> health().contains("the signing keys need"));
    Await.untilTrue("health names the gateway", () -> health().contains("has rejected a file"));
    assertThat(failure("cluster reload")).contains("gateway", "the signing keys need");

    Files.writeString(file, next + "\n" + old);
    ok("cluster reload");
    Await.untilTrue("the signing keys are sealed", () -> ok("signing-key list").contains(nextId));
    Files.writeString(file, next);
    Await.untilTrue("health names the backup", () -> health().contains(backup));
    assertThat(failure("cluster reload")).contains(backup);
    ok("backup try " + backup);

    ok("backup delete --yes " + backup);
    ok("cluster reload");
    Await.untilTrue("the findings end", () -> !health().contains("settings_rejected"));
  }

  /** Adds a backup of a cluster without a key, which an earlier release has written. */
  private static String addUnencryptedBackup() throws IOException {
    Path source =
        Distribution.find()
            .root()
            .resolve("storage-node/src/test/resources/io/quorate/storage/node/backup-format-1");
    String backup =
        Json.parse(Files.readString(source.resolve("manifest.json")))
            .required("backup_id")
            .asText();
    Path home = Files.createDirectory(cluster.data().resolve("backups").resolve(backup));
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, home.resolve(file.getFileName()));
      }
    }
    return backup;
  }

  private static String health() throws IOException {
    return staff.runInProcess("cluster", "health", "-o", "json").out();
  }

  private static String backUp() throws IOException {
    return Json.parse(ok("backup create --tenant default -o json")).required("id").asText();
  }

  private static String sum(Path file) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(Files.readAllBytes(file)));
  }

  private static String ok(String command) throws IOException {
    return staff.runInProcess(command.split(" ")).orFail().out();
  }

  private static String failure(String command) throws IOException {
    Command.Ended ended = staff.runInProcess(command.split(" "));
    assertThat(ended.exitCode()).as(command).isNotZero();
    return ended.out() + ended.err();
  }
}
