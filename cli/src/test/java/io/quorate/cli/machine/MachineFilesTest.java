package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.cli.Shell;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a machine with a node and a gateway, and whom it trusts. */
final class MachineFilesTest {
  private static final Duration LIFETIME = Duration.ofDays(90);
  private static final Machine.Addresses ADDRESSES =
      new Machine.Addresses("127.0.0.1:1", "127.0.0.1:1", "127.0.0.1:2");
  private static final Machine MACHINE =
      new Machine(
          "h1", List.of(), Map.of(ServerKind.NODE, ADDRESSES, ServerKind.GATEWAY, ADDRESSES));
  private static final String RECOVERY_FILE =
      """
      {"format": 1, "cluster_id": "old", "saved_at": "2027-01-01T00:00:00Z", "groups": 6, "gateways": ["h1:8443"],
       "settings": {"cluster.name": "prod"}, "files": {"backup.key": "SECRET"}, "environment": {"AWS_ACCESS_KEY_ID": "id"}}
      """;

  private final Shell shell =
      new Shell(Map.of(), InputStream.nullInputStream(), System.out, System.err, "");

  private final RootAuthority authority = RootAuthority.create();

  @TempDir Path root;
  @AutoClose private MachineFiles files;
  private SharedConfiguration shared;
  private ServerCertificates certificates;
  private ServerConfigs configs;

  @BeforeEach
  void setUp() throws Exception {
    Files.createDirectories(root.resolve("etc/quorate"));
    files = MachineFiles.open(root);
    shared = ClusterOptions.newSecrets(authority);
    configs = new ServerConfigs(files, MACHINE);
    configs.writeSecrets(shared);
    certificates = new ServerCertificates(files, MACHINE);
    for (ServerKind server : ServerKind.values()) {
      certificates.issue(server, files.authority(), List.of(), LIFETIME);
    }
  }

  @Test
  void certificatesAreDueAfterAThirdOfTheirLifetimeOrWhenDamaged() throws IOException {
    assertThat(certificates.areDue(Instant.now().plus(Duration.ofDays(29)))).isFalse();
    assertThat(certificates.areDue(Instant.now().plus(Duration.ofDays(31)))).isTrue();
    files.write("gateway.pem", "damaged");
    assertThat(certificates.areDue(Instant.now())).isTrue();
  }

  @Test
  void aReplacementIsCompletedOnlyIfBothFilesWereStaged() throws IOException {
    String key = files.read("node.key");
    files.write("node.key.new", "key");
    files.write("gateway.key.new", "key");
    files.write("gateway.pem.new", "certificate");

    certificates.completeReplacements();

    assertThat(files.read("node.key")).isEqualTo(key);
    assertThat(List.of(files.read("gateway.key"), files.read("gateway.pem")))
        .containsExactly("key", "certificate");
  }

  @Test
  void aCertificateOfAnUntrustedAuthorityIsNotInstalled() throws IOException {
    String before = files.read("node.pem");

    assertThatThrownBy(() ->
            certificates.issue(
                ServerKind.NODE,
                new MachineAuthority(Signer.authority(LIFETIME)),
                List.of(),
                LIFETIME))
        .hasMessageContaining("was not installed");
    assertThat(files.read("node.pem")).isEqualTo(before);
  }

  @Test
  void aPinAdmitsOnlyAServerThatTheAuthorityHasCertifiedForItsAddress() throws Exception {
    assertThat(isAccepted(files.authority(), "127.0.0.1")).isTrue();
    assertThat(isAccepted(files.authority(), "other.example")).isFalse();
    assertThat(
            isAccepted(
                new MachineAuthority(
                    new Signer.Signed(
                        files.authority().signer().certificate(), Signer.newKeys().getPrivate())),
                "127.0.0.1"))
        .as("a forged certificate beside the genuine authority's")
        .isFalse();
  }

  private boolean isAccepted(MachineAuthority signer, String host) throws Exception {
    KeyPair keys = Signer.newKeys();
    String chain =
        signer.issue(
            CertificateKind.GATEWAY,
            "h1",
            List.of(host),
            keys.getPublic(),
            Signer.Validity.of(Instant.now(), LIFETIME));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "own",
        keys.getPrivate(),
        new char[1],
        Pem.certificates(chain.getBytes(UTF_8)).toArray(X509Certificate[]::new));
    KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
    managers.init(store, new char[1]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.start();
    try {
      return ClusterTrust.pinned(files.authority().pin())
          .accepts("127.0.0.1:" + server.getAddress().getPort(), Duration.ofMinutes(1));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void onlyTheMarkedAddressesAreUpdated() throws IOException {
    configs.writeMembers(shared, "no", List.of());
    files.write("gateway.yaml", "nodes: [\"mine:1\"]\n");

    configs.updateSeeds(List.of("127.0.0.1:1", "[::2]:1"));

    assertThat(Adoption.settings(files, ServerKind.NODE))
        .containsEntry("join.addresses", "[[::2]:1]")
        .containsEntry("node.zone", "no");
    assertThat(files.read("gateway.yaml")).isEqualTo("nodes: [\"mine:1\"]\n");
  }

  @Test
  void aReplyCanWriteOnlyTheKnownFiles() throws IOException {
    configs.writeSecrets(
        SharedConfiguration.newBuilder()
            .putFiles("../other", "x")
            .putEnvironment("LD_PRELOAD", "x")
            .putEnvironment("AWS_ACCESS_KEY_ID", "a\"$b")
            .build());

    assertThat(root.resolve("etc/other")).doesNotExist();
    assertThat(files.read("node.env")).isEqualTo("AWS_ACCESS_KEY_ID=\"a\\\"\\$b\"\n");
  }

  @Test
  void theStateKeepsItsFormat() throws IOException {
    String golden =
        """
        {"format": 1, "origin": "JOIN", "stage": "DONE", "token_id": "t", "cluster_id": "c", "gateways": ["h2:8443"],
         "machine": {"name": "h1", "hosts": [], "servers": {"NODE": {"advertised": "a:1", "listen": "b:1", "metrics": "b:2"}}},
         "key": {"public_key": "AA==", "private_key": "AQ=="}}
        """;
    files.write(MachineState.FILE, golden);

    MachineState.require(files).save(files);

    assertThat(ApiJson.MAPPER.readTree(files.read(MachineState.FILE)))
        .isEqualTo(ApiJson.MAPPER.readTree(golden));
    assertThat(Files.getPosixFilePermissions(files.path(MachineState.FILE)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aRecoveryFileKeepsItsFormatAndItsKeys() throws IOException {
    Path file =
        Files.writeString(root.resolve("recovery"), "\ufeff" + RECOVERY_FILE.replace("\n", "\r\n"));

    assertThat(ApiJson.MAPPER.readTree(VersionedJson.format(RecoveryFile.read(file))))
        .isEqualTo(ApiJson.MAPPER.readTree(RECOVERY_FILE));
    assertThatThrownBy(() -> RecoveryFile.requireWritable(file, shared))
        .hasMessageContaining("has other keys");
    for (String damaged :
        List.of("", "{\"format\": 1}", RECOVERY_FILE.replace("\"SECRET\"", "SECRET"))) {
      assertThatThrownBy(() -> RecoveryFile.read(Files.writeString(file, damaged)))
          .hasMessageContaining("is damaged")
          .hasMessageNotContaining("SECRET");
    }
  }

  @Test
  void aRebuildDoesNotPassOverTheBackupsOfALaterCluster() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    List<BackupInfo> stored =
        List.of(backup("a", "old", 2020), backup("b", "old", 2021), backup("c", "rebuilt", 2022));

    StoreSummary store = new StoreSummary(stored, true, Map.of("old", Long.MAX_VALUE));

    assertThatThrownBy(() -> new Rebuild(shell, file, null, null, false, false).plan(store, ""))
        .hasMessageContaining("add --backup c");
    assertThat(new Rebuild(shell, file, "c", null, false, false).plan(store, ""))
        .isEqualTo(new RestoreCluster("c", "backup", "high", true, "old"));
    assertThat(new Rebuild(shell, file, null, null, false, false).plan(store, "rebuilt"))
        .as("the archive counts, although the file is from before it was on")
        .isEqualTo(new RestoreCluster("b", "latest", "high", true, "old"));
  }

  @Test
  void aRebuildPassesOverBackupsUnderARetiredKeyUnlessOneIsNamed() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    List<BackupInfo> stored = List.of(backup("forged", "old", 2021), backup("a", "old", 2020));
    StoreSummary store =
        new StoreSummary(stored, true, Map.of(), List.of("forged"), List.of(), Map.of(), Map.of());

    assertThat(new Rebuild(shell, file, null, null, false, false).plan(store, "").backup())
        .isEqualTo("a");
    assertThat(new Rebuild(shell, file, "forged", null, false, false).plan(store, "").backup())
        .isEqualTo("forged");
  }

  @Test
  void aRebuildWarnsIfNoBackupIsUnderTheCurrentKey() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    List<BackupInfo> stored = List.of(backup("b", "old", 2021), backup("a", "old", 2020));
    StoreSummary store =
        new StoreSummary(stored, true, Map.of(), List.of("b", "a"), List.of(), Map.of(), Map.of());
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    Shell recorded =
        new Shell(Map.of(), shell.in(), shell.out(), new PrintStream(said, true, UTF_8), "");

    assertThat(new Rebuild(recorded, file, null, null, false, false).plan(store, "").backup())
        .isEqualTo("b");
    assertThat(said.toString(UTF_8))
        .contains("no backup is under the current backup key")
        .doesNotContain("passed over");
  }

  @Test
  void aRebuildNeitherPassesOverAnUnauthenticatedBackupNorTakesItWithoutConsent()
      throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    List<BackupInfo> stored = List.of(backup("late", "old", 2021), backup("a", "old", 2020));
    StoreSummary store =
        new StoreSummary(stored, true, Map.of(), List.of(), List.of("late"), Map.of(), Map.of());

    for (String named : new String[] {null, "late"}) {
      assertThatThrownBy(() -> new Rebuild(shell, file, named, null, false, false).plan(store, ""))
          .hasMessageContaining("add --backup late --accept-backup");
    }
    assertThat(new Rebuild(shell, file, "late", null, true, false).plan(store, "").backup())
        .isEqualTo("late");
    assertThat(new Rebuild(shell, file, "a", null, false, false).plan(store, "").backup())
        .isEqualTo("a");
  }

  @Test
  void aRebuildNeedsTheKeyOfALaterClusterToo() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    StoreSummary store =
        new StoreSummary(
            List.of(backup("a", "old", 2020)),
            true,
            Map.of(),
            List.of(),
            List.of(),
            Map.of("rebuilt", new StoreSummary.Servers(List.of(), "00ff")),
            Map.of("old", List.of("rebuilt")));

    assertThatThrownBy(() ->
            new Rebuild(shell, file, null, null, false, false)
                .requireOldStopped(store, file.shared(), (_, _) -> false))
        .hasMessageContaining("cluster rebuilt has used the backup key 00ff");
  }

  @Test
  void aRebuildAsksEvenAClusterWithoutAListOfServersWhetherItRuns() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    StoreSummary store = new StoreSummary(List.of(), true, Map.of());

    assertThatThrownBy(() ->
            new OldCluster(shell, file, 0)
                .requireStopped(List.of("old"), store, (ids, _) -> ids.contains("old")))
        .hasMessageContaining("the old cluster still runs: it writes to the backup store");
  }

  @Test
  void aBegunRehearsalDoesNotBecomeARebuild() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(Files.writeString(root.resolve("recovery"), RECOVERY_FILE));
    SharedConfiguration begun =
        new Rebuild(shell, file, "./a", null, false, true)
            .configure(file.shared(), Optional.empty());

    assertThatThrownBy(() ->
            new Rebuild(shell, file, "./a", null, false, false)
                .configure(begun, Optional.of(begun)))
        .hasMessageContaining("has begun with --rehearse");
  }

  @Test
  void theFirstBackupWaitsForAJobThatHasBegunAfterTheListing() {
    List<String> steps = new ArrayList<>();

    String begun =
        FirstBackup.afterOthers(
            () -> steps.add("wait"),
            () -> {
              if (steps.size() == 1) {
                throw ErrorCode.CHANGE_IN_PROGRESS.error("job 7 is a backup of tenant system");
              }
              return "job 8";
            });

    assertThat(begun).isEqualTo("job 8");
    assertThat(steps).containsExactly("wait", "wait");
  }

  @Test
  void aRebuildWithoutTheExpectedArchiveNeedsConsent() throws IOException {
    RecoveryFile file =
        RecoveryFile.read(
            Files.writeString(
                root.resolve("recovery"),
                RECOVERY_FILE
                    .replace("cluster.name", "backup.directory")
                    .replace("prod", "/backups")));
    StoreSummary store = new StoreSummary(List.of(backup("a", "old", 2020)), true, Map.of());

    assertThatThrownBy(() -> new Rebuild(shell, file, null, null, false, false).plan(store, ""))
        .hasMessageContaining("--at backup");
    assertThat(new Rebuild(shell, file, null, Rebuild.AT_BACKUP, false, false).plan(store, ""))
        .isEqualTo(new RestoreCluster("a", "backup", "high", true, "old"));
  }

  @Test
  void theJournalKnowsItsOwnWritesAlsoAfterAnInterruptedOne() throws IOException {
    SetUpJournal journal = files.journal();
    journal.begin();
    files.write("node.yaml", "first");
    journal.beforeWrite("node.yaml", "second");
    journal.beforeWrite("node.yaml", "third");
    assertThat(journal.foreignPath()).isEmpty();

    Files.createDirectories(files.dataDirectory().resolve("groups"));
    assertThat(journal.foreignPath()).contains(files.dataDirectory());
    journal.beforeStart();
    assertThat(journal.foreignPath()).isEmpty();
    Path edited = Files.writeString(files.path("node.yaml"), "by hand");
    assertThat(journal.foreignPath()).contains(edited);
  }

  @Test
  void theStoresVariablesOverrideEarlierValuesButTheirAbsenceDoesNot() throws IOException {
    SharedConfiguration earlier =
        shared.toBuilder()
            .putSettings("backup.s3.bucket", "b")
            .putSettings("backup.s3.endpoint", "https://old.example")
            .putEnvironment("AWS_ACCESS_KEY_ID", "id")
            .putFiles("s3-ca.pem", "old")
            .build();
    Shell exported =
        new Shell(
            Map.of(
                "AWS_ENDPOINT_URL",
                "https://new.example",
                "AWS_CA_BUNDLE",
                files.authorities().toString()),
            shell.in(),
            shell.out(),
            shell.err(),
            "");

    SharedConfiguration moved = new ClusterOptions().applyTo(earlier, exported);

    assertThat(new ClusterOptions().applyTo(earlier, shell)).isEqualTo(earlier);
    assertThat(moved.getSettingsMap()).containsEntry("backup.s3.endpoint", "https://new.example");
    assertThat(SharedFile.hasKeysOf(moved, earlier)).isTrue();
  }

  private static BackupInfo backup(String id, String clusterId, int year) {
    return new BackupInfo(
        2,
        id,
        clusterId,
        "system",
        0,
        year + "-01-01T00:00:00Z",
        0,
        0,
        false,
        List.of(),
        List.of());
  }

  @Test
  void aWrongClockStopsAJoin() {
    assertThatThrownBy(() ->
            new Preflight(shell, files)
                .checkCluster(MACHINE, MachineReply.getDefaultInstance(), 7_000, true))
        .hasMessageContaining("by 7 seconds");
  }
}
