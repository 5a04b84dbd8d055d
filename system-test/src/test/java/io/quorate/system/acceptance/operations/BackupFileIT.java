package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupFileRequests.BeginBackupUpload;
import io.quorate.client.admin.BackupFileRequests.GetBackupUpload;
import io.quorate.client.admin.BackupFileRequests.SendBackupPiece;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups as files, between two clusters with different keys. */
@SlowTest
@Tag(Suite.BACKUP)
final class BackupFileIT {
  @TempDir private static Path directory;
  @AutoClose private static DevCluster home;
  @AutoClose private static DevCluster other;
  private static Cli owner;
  private static Cli staff;
  private static Cli otherOwner;
  private static Cli otherStaff;
  private static String withKey;
  private static String backup;

  /** The backup under the caller's key. It has three pieces. */
  private static Path file;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> archive = Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000");
    home =
        DevCluster.start(
            "file-home", new DevCluster.Options(1, 2, archive, false).forBusyMachine());
    other =
        DevCluster.start(
            "file-other", new DevCluster.Options(1, 1, archive, false).forBusyMachine());
    owner = new Cli(home, home.session());
    staff = new Cli(home, home.signIn("system"));
    otherOwner = new Cli(other, other.session());
    otherStaff = new Cli(other, other.signIn("system"));
    try (QuorateClient client = home.client("default")) {
      for (int i = 0; i < 3; i++) {
        client.kv().put("large" + i, value(i));
      }
    }
    ok(owner, "kv put greeting hello");
    withKey =
        " --key-file " + Files.writeString(directory.resolve("key"), MasterKeys.newKey() + "\n");
    backup = id(owner, "backup create --tenant default");
    file = directory.resolve("default.qbackup");
    ok(owner, "backup download " + backup + " " + file + withKey);
  }

  private static byte[] value(int seed) {
    byte[] value = new byte[900_000];
    new Random(seed).nextBytes(value);
    return value;
  }

  @Test
  void anOwnerTakesItsTenantToAnotherCluster() throws Exception {
    String uploaded = id(otherOwner, "backup upload " + file + withKey);

    assertThat(ok(otherOwner, "backup list")).contains(uploaded);
    ok(otherOwner, "backup try " + uploaded);
    String copy =
        Json.parse(ok(otherOwner, "restore start " + uploaded + " -o json"))
            .findValue("tenant")
            .asText();
    try (QuorateClient client = Await.value("the copy", Await.PATIENCE, () -> other.client(copy))) {
      assertThat(client.kv().get("large2").orElseThrow().value()).isEqualTo(value(2));
    }
    assertThat(failure(otherOwner, "restore in-place " + uploaded + " default --yes"))
        .contains("another cluster");
    assertThat(failure(otherOwner, "restore start --at latest"))
        .contains("no backup of the tenant");
    assertThat(failure(otherOwner, "restore start " + uploaded + " --at latest"))
        .contains("no changes were archived");
    assertThat(ok(otherOwner, "audit list --result ok --action backup.upload")).contains(uploaded);
    assertThat(ok(owner, "audit list --result ok --action backup.download")).contains(backup);
  }

  @Test
  void theRoleBackupGetsOnlyFilesThatItCannotRead() throws Exception {
    Cli nightly = nightly(home);
    Path sealed = directory.resolve("nightly.qbackup");

    assertThat(failure(nightly, "backup download " + backup + " " + sealed + withKey))
        .contains("admin or owner");
    assertThat(directory).isDirectoryNotContaining("glob:**/nightly*");
    ok(nightly, "backup download " + backup + " " + sealed);

    assertThat(failure(otherStaff, "backup upload " + sealed)).contains("this cluster lacks");
    ok(
        staff,
        "tenant create intruder --owner admin --password-file "
            + home.data().resolve("admin.password"));
    Cli intruder = new Cli(home, home.signIn("intruder"));
    assertThat(failure(intruder, "backup upload " + sealed))
        .contains("not a backup of your tenant");
    assertThat(failure(intruder, "backup download " + backup + " -"))
        .contains("there is no backup");
    assertThat(ok(staff, "audit list --result permission_denied"))
        .contains("backup.download", "backup.upload");
  }

  /** A user with the role {@code backup}. */
  static Cli nightly(DevCluster cluster) {
    try (QuorateClient admin = cluster.client("system")) {
      admin.identities().createUser("nightly", List.of("backup"), cluster.password());
    }
    return new Cli(cluster, new Session(cluster.url(), "system", "nightly", cluster.password()));
  }

  @Test
  void aDeletedBackupComesBackAndIsRestoredInPlace() throws Exception {
    for (String group : List.of("g1", "g2")) {
      ok(owner, "kv put greeting hello");
      String ofGroup = id(staff, "backup create --group " + group);
      Path saved = directory.resolve(group + ".qbackup");
      ok(staff, "backup download " + ofGroup + " " + saved);
      ok(staff, "backup delete " + ofGroup + " --yes");
    }
    ok(owner, "kv put greeting changed");

    for (String group : List.of("g1", "g2")) {
      String uploaded = id(staff, "backup upload " + directory.resolve(group + ".qbackup"));
      ok(staff, "restore in-place " + uploaded + " " + group + " --yes");
    }

    assertThat(ok(owner, "kv get greeting")).contains("hello");
  }

  @Test
  void aClusterIsRebuiltFromItsFile() throws Exception {
    Path whole = directory.resolve("cluster.qbackup");
    ok(staff, "backup download " + id(staff, "backup create --cluster") + " " + whole + withKey);
    assertThat(failure(otherOwner, "backup upload " + whole + withKey)).contains("only an admin");

    DevCluster.Options options = new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine();
    try (DevCluster fresh = DevCluster.start("file-rebuilt", options)) {
      Cli admin = new Cli(fresh, fresh.signIn("system"));
      ok(
          admin,
          "restore cluster " + id(admin, "backup upload " + whole + withKey) + " --yes --no-wait");
      Await.untilTrue(
          "the old password reads the old keys",
          () -> {
            try (KvApi kv =
                new KvApi(
                    fresh.url(), new Session(fresh.url(), "default", "admin", home.password()))) {
              return kv.scan("greeting").equals(Map.of("greeting", "hello"));
            }
          });
    }
  }

  @Test
  void aBadFileGetsAClearErrorAndLeavesNothing() throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    List<String> before = uploads();
    Path bad = directory.resolve("bad.qbackup");
    String upload = "backup upload " + bad + withKey;

    Files.write(bad, Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(failure(otherOwner, upload)).contains("damaged", "bytes instead of");
    Files.write(bad, Arrays.copyOf(bytes, bytes.length + 1));
    assertThat(failure(otherOwner, upload)).contains("continues after its end");
    bytes[2_000_000] ^= 1;
    Files.write(bad, bytes);
    assertThat(failure(otherOwner, upload)).contains("damaged", "content is changed");
    Files.writeString(bad, "{\"key\": \"an export\"}");
    assertThat(failure(otherOwner, upload)).contains("not a backup file");
    for (String limit : List.of("100KiB", "1MiB")) {
      String tenant = "small-" + limit.length();
      ok(
          otherStaff,
          "tenant create %s --max-bytes %s --owner admin --password-file %s"
              .formatted(tenant, limit, other.data().resolve("admin.password")));
      assertThat(failure(new Cli(other, other.signIn(tenant)), "backup upload " + file + withKey))
          .contains("your tenant's quota");
    }

    assertThat(uploads()).isEqualTo(before);
  }

  @Test
  void anUploadSurvivesItsGatewayAndAKilledNodeCleansUp() throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    List<String> before = uploads();
    try (QuorateClient client = other.client("system")) {
      Admin admin = client.admin();
      String key = Files.readString(directory.resolve("key")).strip();
      String upload = admin.call(new BeginBackupUpload(bytes.length, key)).uploadId();
      admin.call(new SendBackupPiece(upload, 0, Arrays.copyOf(bytes, 100_000)));
      other.gateway().kill();
      other.gateway().restart();
      other.awaitServing();
      byte[] next = Arrays.copyOfRange(bytes, 100_000, 200_000);
      assertThat(admin.call(new SendBackupPiece(upload, 100_000, next)).receivedBytes())
          .isEqualTo(200_000);
      assertThatThrownBy(
              () -> admin.call(new SendBackupPiece(upload, 200_000, new byte[(1 << 20) + 1])))
          .isInstanceOfSatisfying(
              QuorateException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE));
      Await.untilTrue("the upload has files", () -> !uploads().equals(before));

      other.node("n1").kill();
      other.node("n1").restart();
      other.awaitServing();

      Await.untilTrue("the remains are deleted", () -> uploads().equals(before));
      assertThatThrownBy(() -> admin.call(new GetBackupUpload(upload)))
          .hasMessageContaining("start it again");
    }
  }

  private static List<String> uploads() throws IOException {
    try (Stream<Path> all = Files.list(other.data().resolve("backups"))) {
      return all.map(one -> String.valueOf(one.getFileName()))
          .filter(name -> name.startsWith("upload-"))
          .sorted()
          .toList();
    }
  }

  private static String id(Cli cli, String command) throws IOException {
    return Json.parse(ok(cli, command + " -o json")).required("id").asText();
  }

  private static String ok(Cli cli, String command) throws IOException {
    return cli.runInProcess(command.split(" ")).orFail().out();
  }

  private static String failure(Cli cli, String command) throws IOException {
    Command.Ended ended = cli.runInProcess(command.split(" "));
    assertThat(ended.exitCode()).as(command).isNotZero();
    return ended.err();
  }
}
