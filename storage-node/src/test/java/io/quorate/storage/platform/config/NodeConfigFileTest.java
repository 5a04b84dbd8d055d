package io.quorate.storage.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.Secret;
import io.quorate.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class NodeConfigFileTest {
  private static final String GOOD =
      """
      cluster: {name: dev, secret_file: secret}
      node: {id: n1, data_dir: data, listen: "127.0.0.1:7101", metrics_listen: "127.0.0.1:7201"}
      peers: {n1: "127.0.0.1:7101", n2: "127.0.0.1:7102", n3: "127.0.0.1:7103"}
      bootstrap: {groups: 2, admin_password_hash: "$argon2id$abc"}
      raft: {election_timeout_ms: 500}
      """;

  /** Every key of release f94122fc. A later release may add keys, and removes none. */
  private static final String RELEASED =
      """
      cluster: {name: prod, secret_file: secret, master_key: "91Q2L8o+QqEC7libE87lvgvppISvyzASskKEBe1T1kI="}
      node:
        id: n1
        data_dir: data
        listen: 0.0.0.0:7101
        advertise: 10.0.0.1:7101
        metrics_listen: 127.0.0.1:7201
        event_loops: 2
      peers: {n1: "10.0.0.1:7101"}
      bootstrap: {groups: 8, default_shards: 32, replicas: 1, admin_password_hash: "$argon2id$abc"}
      raft: {election_timeout_ms: 900, snapshot_log_bytes: 33554432, history_ms: 300000}
      tls: {certificate: secret, private_key: secret, ca: secret}
      plaintext: true
      """;

  @TempDir Path directory;

  @BeforeEach
  void secret() throws IOException {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef\n");
  }

  @Test
  void readsWhatIsGivenAndFillsInTheRest() throws IOException {
    NodeConfig config = read(GOOD, Map.of());

    assertThat(config.node().id()).isEqualTo("n1");
    assertThat(config.node().dataDir()).isEqualTo(directory.resolve("data"));
    assertThat(config.node().advertise()).isEqualTo(new HostPort("127.0.0.1", 7101));
    assertThat(config.cluster().secret().reveal()).isEqualTo("0123456789abcdef");
    assertThat(config.bootstrap().groups()).isEqualTo(2);
    assertThat(config.bootstrap().defaultShards()).isEqualTo(16);
    assertThat(config.raft().electionTimeoutMs()).isEqualTo(500);
    assertThat(config.metaMembers()).containsExactly("n1", "n2", "n3");
    assertThat(config.tls()).isEmpty();
  }

  @Test
  void theHeartbeatFollowsTheElectionTimeoutUnlessItIsSet() throws IOException {
    Map<String, String> set =
        Map.of("QUORATE_RAFT_HEARTBEAT_MS", "60ms", "QUORATE_RAFT_BATCH_BYTES", "512KiB");

    assertThat(read(GOOD, Map.of()).raft().replication()).isEqualTo(new Replication(125, 131_072));
    assertThat(read(GOOD, Map.of("QUORATE_RAFT_ELECTION_TIMEOUT_MS", "100")).raft().replication())
        .isEqualTo(new Replication(25, 131_072));
    assertThat(read(GOOD, set).raft().replication()).isEqualTo(new Replication(60, 524_288));
  }

  @ParameterizedTest
  @CsvSource({
    "QUORATE_RAFT_HEARTBEAT_MS, 167, raft.heartbeat_ms is 167; it must be from 10 to 166",
    "QUORATE_RAFT_HEARTBEAT_MS, 9, raft.heartbeat_ms is 9; it must be from 10 to 166",
    "QUORATE_RAFT_BATCH_BYTES, 1MiB, raft.batch_bytes is 1048576; it must be at most 1024000"
  })
  void replicationMustFitTheElectionTimeout(String variable, String value, String message) {
    assertThatThrownBy(() -> read(GOOD, Map.of(variable, value)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void theStoreDirectoryIsOptionalAndTheEnvironmentCanUnsetIt() throws IOException {
    String set = GOOD.replace("data_dir: data", "data_dir: data, store_dir: stores");

    assertThat(read(GOOD, Map.of()).node().storeDir()).isEmpty();
    assertThat(read(set, Map.of()).node().storeDir()).contains(directory.resolve("stores"));
    assertThat(read(set, Map.of("QUORATE_NODE_STORE_DIR", "")).node().storeDir()).isEmpty();
  }

  @Test
  void sharedSettingsHaveFingerprintsOfKeysAndNoPaths() throws IOException {
    String key = MasterKeys.newKey();
    Files.writeString(directory.resolve("a.key"), key);
    Files.writeString(directory.resolve("b.key"), MasterKeys.newKey());

    Map<String, String> shared = shared("{directory: here, key_file: a.key}");

    assertThat(shared.toString()).doesNotContain(key);
    assertThat(shared("{directory: there, key_file: a.key}")).isEqualTo(shared);
    assertThat(shared("{directory: here, key_file: b.key}")).isNotEqualTo(shared);
    assertThat(shared("{key_file: a.key}")).containsEntry("backup store", "none");
    assertThat(shared("{s3: {bucket: b, prefix: p/}}")).containsEntry("backup store", "s3://b/p");
  }

  @Test
  void aStoreTurnsTheArchiveOnUnlessItIsTurnedOff() throws IOException {
    String interval = "backup.archive_interval_ms";

    assertThat(shared("{directory: b}")).containsEntry(interval, "60000");
    assertThat(shared("{directory: b, archive_interval_ms: 0}")).containsEntry(interval, "0");
    assertThat(shared("{directory: b, read_only: true}")).containsEntry(interval, "0");
    assertThat(shared("{owner_restores: 1}")).containsEntry(interval, "0");
  }

  private Map<String, String> shared(String backup) throws IOException {
    return SharedSettings.of(read(GOOD + "backup: " + backup, Map.of()));
  }

  @Test
  void warnsWithoutAMasterKey() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Settings.class);
    logger.addAppender(lines);
    try {
      read(RELEASED, Map.of());
      assertThat(lines.list).noneMatch(line -> line.getMessage().contains("master key"));
      read(GOOD, Map.of());
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .anyMatch(line ->
            line.getLevel().equals(Level.WARN) && line.getMessage().startsWith("no master key"));
  }

  @Test
  void knowsAllKeysOfARelease() throws IOException {
    NodeConfig config = read(RELEASED, Map.of());

    assertThat(config.raft().electionTimeoutMs()).isEqualTo(900);
    assertThat(config.node().advertise()).isEqualTo(new HostPort("10.0.0.1", 7101));
  }

  @Test
  void neverShowsSecrets() throws IOException {
    assertThat(read(GOOD, Map.of()).toString())
        .doesNotContain("0123456789abcdef")
        .doesNotContain("argon2id");
  }

  @Test
  void letsTheEnvironmentWin() throws IOException {
    NodeConfig config =
        read(
            GOOD,
            Map.of(
                "QUORATE_NODE_ID", "n2",
                "QUORATE_NODE_LISTEN", "127.0.0.1:9",
                "QUORATE_PEERS", "n2=localhost:1,n3=localhost:2",
                "QUORATE_HOME", "/x"));

    assertThat(config.node().id()).isEqualTo("n2");
    assertThat(config.node().listen().port()).isEqualTo(9);
    assertThat(config.peers()).containsOnlyKeys("n2", "n3");
  }

  @ParameterizedTest
  @CsvSource({
    "QUORATE_LOG_SLOW_WRITE_MS, -1",
    "QUORATE_NODE_LISTEN, nowhere",
    "QUORATE_PEERS, n1=nowhere"
  })
  void namesOnlyTheVariableThatHasTheWrongValue(String variable, String text) {
    assertThatThrownBy(() -> read(GOOD, Map.of(variable, text, "QUORATE_NODE_ZONE", "a")))
        .isInstanceOf(ConfigException.class)
        .hasMessageEndingWith("(the environment variable " + variable + " overrides the file)")
        .hasMessageNotContaining("QUORATE_NODE_ZONE");
  }

  @Test
  void namesAnUnknownKeyAndTheNearestKnownOne() {
    assertThatThrownBy(() -> read(GOOD.replace("election_timeout_ms", "election_timout"), Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("unknown key \"raft.election_timout\"")
        .hasMessageContaining("did you mean \"raft.election_timeout_ms\"");
    assertThatThrownBy(() -> read(GOOD.replace("cluster:", "clutser:"), Map.of()))
        .hasMessageContaining("unknown key \"clutser\"; did you mean \"cluster\"");
    assertThatThrownBy(() -> read(GOOD.replace("id: n1", "ident: n1"), Map.of()))
        .hasMessageContaining("unknown key \"node.ident\"; did you mean \"node.id\"");
  }

  @Test
  void refusesAddressesThatOthersReachWithoutTls() {
    String open = GOOD.replace("listen: \"127.0.0.1:7101\"", "listen: \"0.0.0.0:7101\"");

    assertThatThrownBy(() -> read(open, Map.of())).hasMessageContaining("plaintext: true");
    assertThat(readUnchecked(open + "plaintext: true\n").plaintext()).isTrue();
  }

  @Test
  void saysWhichKeyIsMissingOrWrong() {
    assertThatThrownBy(() -> read(GOOD.replace("id: n1, ", ""), Map.of()))
        .hasMessageContaining("node.id is missing");
    assertThatThrownBy(() -> read(GOOD.replace("groups: 2", "groups: two"), Map.of()))
        .hasMessageContaining("bootstrap.groups is \"two\", not a whole number");
    assertThatThrownBy(
            () -> read(GOOD.replace("groups: 2", "groups: 2, default_shards: 12"), Map.of()))
        .hasMessageContaining("power of two");
    assertThatThrownBy(() -> read(GOOD.replace("127.0.0.1:7102", "127.0.0.1"), Map.of()))
        .hasMessageContaining("peers.n2")
        .hasMessageContaining("host:port");
  }

  @Test
  void theTenantsShareAFirstPasswordOnlyOnLoopback() throws IOException {
    Map<String, String> two =
        Map.of("QUORATE_BOOTSTRAP_ADMIN_PASSWORD_HASH", "$argon2a\n$argon2b\n");

    assertThat(hashes(RELEASED, Map.of())).containsExactly("$argon2id$abc");
    assertThat(hashes(RELEASED, two)).containsExactly("$argon2a", "$argon2b");
    assertThat(hashes(GOOD, two)).containsExactly("$argon2a", "$argon2b");
    assertThat(hashes(GOOD, Map.of())).containsExactly("$argon2id$abc", "$argon2id$abc");
  }

  private List<String> hashes(String yaml, Map<String, String> environment) throws IOException {
    return read(yaml, environment).bootstrap().adminPasswordHashes().stream()
        .map(Secret::reveal)
        .toList();
  }

  @Test
  void aNodeDoesNotStartWithoutAMasterKey() throws IOException {
    Path file = Files.writeString(directory.resolve("keyless.yaml"), GOOD);

    assertThatThrownBy(() -> NodeConfigFile.open(file, Map.of()))
        .hasMessageContainingAll("cluster.master_key_file is missing", "openssl rand -base64 32");
  }

  @Test
  void takesTheFirstPasswordsHashFromAFile() throws IOException {
    Files.writeString(directory.resolve("admin.hash"), "$argon2id$file\n");
    String key = "admin_password_hash_file: admin.hash";
    NodeConfig config = read(GOOD.replace("admin_password_hash: \"$argon2id$abc\"", key), Map.of());
    assertThat(config.bootstrap().adminPasswordHashes().getFirst().reveal())
        .isEqualTo("$argon2id$file");
    assertThatThrownBy(() -> read(GOOD.replace("$argon2id$abc", "a password"), Map.of()))
        .hasMessageContaining("quorate hash-password")
        .hasMessageNotContaining("a password\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "backup: {key_command: exit 3}; true",
        "backup: {key_command: exit 3 | cat}; true",
        "backup: {key_file: not-mounted}; true",
        "tls: {certificate: not-issued, private_key: secret, ca: secret}; true",
        "backup: {key_command: exit 0, key_file: secret}; false",
        "backups: {}; false"
      })
  void tellsWhetherALaterStartCanSucceed(String line, boolean isTransient) {
    assertThatThrownBy(() -> read(GOOD + line + "\n", Map.of()))
        .isInstanceOfSatisfying(
            ConfigException.class, e -> assertThat(e.isTransient()).isEqualTo(isTransient));
  }

  @Test
  void warnsOfUnquotedTextThatAnEarlierReleaseReadDifferently() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Settings.class);
    logger.addAppender(lines);
    try {
      read(
          GOOD.replace("id: n1", "id: no, zone: 010").replace("{n1:", "{no:").replace("dev", "on")
              + "plaintext: yes\nbackup: {s3: {bucket: \"1.50\", prefix: 2026.10}}\n",
          Map.of());
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list.stream().map(ILoggingEvent::getFormattedMessage))
        .filteredOn(line -> line.contains("earlier release"))
        .map(line -> line.replaceAll("(\\S+) has \"(.*?)\".*?\"(.*?)\".*", "$1 $2 $3"))
        .containsExactly(
            "backup.s3.prefix 2026.10 2026.1",
            "cluster.name on true",
            "node.id no false",
            "node.zone 010 8",
            "peers.no no false");
  }

  @Test
  void takesTheMasterKeyFromACommand() throws IOException {
    String key = MasterKeys.newKey();
    String command = "QUORATE_CLUSTER_MASTER_KEY_COMMAND";
    NodeConfig config =
        read(GOOD, Map.of(command, "echo " + key, "QUORATE_CLUSTER_MASTER_KEY_FILE", "missing"));
    assertThat(config.cluster().masterKeys().keys().orElseThrow().keyIds())
        .isEqualTo(MasterKeys.parse(key).keyIds());
    assertThat(config.settings().toString()).doesNotContain(key);
    assertThatThrownBy(() -> read(GOOD, Map.of(command, "exit 3")))
        .hasMessageContaining("cluster.master_key_command failed with exit code 3");
    assertThatThrownBy(() -> read(GOOD, Map.of(command, "true", "QUORATE_CLUSTER_MASTER_KEY", key)))
        .hasMessageContaining("set either");
  }

  @Test
  void takesTheKeyOfBackupsFromACommand() throws IOException {
    String key = MasterKeys.newKey();
    MasterKeySource keys =
        read(GOOD + "backup: {key_command: \"echo " + key + "\"}\n", Map.of()).backup().keys();
    byte[] sealed = MasterKeys.parse(key).seal("a", new byte[] {7});
    assertThat(keys.keys().orElseThrow().open("a", sealed)).containsExactly(7);
    assertThatThrownBy(() -> read(GOOD + "backup: {key_command: exit 3}\n", Map.of()))
        .hasMessageContaining("backup.key_command failed with exit code 3");
    assertThatThrownBy(() -> read(GOOD + "backup: {key_command: echo short}\n", Map.of()))
        .hasMessageContaining("backup.key_command gave no key")
        .hasMessageNotContaining("short");
  }

  @Test
  void readsHowABucketIsAddressed() throws IOException {
    String store =
        GOOD + "backup: {s3: {bucket: b, endpoint: \"https://s3.example\", addressing: %s}}\n";
    assertThat(read(store.formatted("virtual_host"), Map.of()).backup().bucket())
        .hasValueSatisfying(bucket -> assertThat(bucket.usesPathStyle()).isFalse());
    assertThatThrownBy(() -> read(store.formatted("dns"), Map.of()))
        .hasMessageContaining("it must be auto, path or virtual_host");
  }

  @Test
  void refusesAnEndpointThatIsNotAllowed() throws IOException {
    String store =
        GOOD
            + "backup: {s3: {bucket: b, endpoint: \"https://s3.example\", allowed_endpoints: [%s]}}\n";
    assertThat(read(store.formatted("other.example, s3.example"), Map.of()).backup().bucket())
        .isPresent();
    assertThatThrownBy(() -> read(store.formatted("other.example"), Map.of()))
        .hasMessageContaining("backup.s3.endpoint is forbidden")
        .hasMessageContaining("s3.example");
  }

  @Test
  void takesFiveMembersOfMetaFromFiveNodesOn() {
    String five = GOOD.replace("n3: \"127.0.0.1:7103\"", "n3: \"h:3\", n4: \"h:4\", n5: \"h:5\"");

    assertThat(readUnchecked(five).metaMembers()).hasSize(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"010", "2026.10", "no", "2026-12-31", "1e3", "12:30", "0x1F", "1_0"})
  void takesTextAsWritten(String text) throws IOException {
    NodeConfig config = read(GOOD + "backup:\n  directory: " + text + "\n", Map.of());

    assertThat(config.backup().directory()).contains(directory.resolve(text));
  }

  @Test
  void takesTheNamesOfPeersAsWritten() throws IOException {
    assertThat(read(GOOD.replace("n2:", "no:"), Map.of()).peers())
        .containsOnlyKeys("n1", "no", "n3");
  }

  @ParameterizedTest
  @CsvSource({
    "history_ms, 0600000, 600000",
    "history_ms, 600_000, 600000",
    "history_ms, 10m, 600000",
    "history_ms, 2 h, 7200000",
    "history_bytes, 2GiB, 2147483648",
    "history_bytes, 512Mi, 536870912",
    "history_bytes, 0x10000000, 268435456"
  })
  void readsDecimalNumbersAndUnits(String key, String text, String number) throws IOException {
    NodeConfig config = read(GOOD.replace("election_timeout_ms: 500", key + ": " + text), Map.of());

    assertThat(config.settings()).containsEntry("raft." + key, number);
    assertThat(key.endsWith("ms") ? config.raft().historyMs() : config.raft().historyBytes())
        .isEqualTo(Long.parseLong(number));
  }

  @ParameterizedTest
  @CsvSource({
    "QUORATE_NODE_DATA_DIR, '', node.data_dir is empty",
    "QUORATE_CLUSTER_NAME, ' ', cluster.name is empty",
    "QUORATE_NODE_DATA_DIR, ~/data, are not expanded",
    "QUORATE_BACKUP_DIRECTORY, $HOME/backups, are not expanded",
    "QUORATE_RAFT_HISTORY_MS, 2GiB, a duration such as",
    "QUORATE_RAFT_HISTORY_MS, 600.000, a duration such as",
    "QUORATE_RAFT_HISTORY_MS, 8d, 8d (691200000); it must be from",
    "QUORATE_RAFT_HISTORY_BYTES, 2GB, a size such as",
    "QUORATE_BOOTSTRAP_GROUPS, 4m, not a whole number"
  })
  void rejectsAValueThatItWouldHaveToGuess(String variable, String text, String message) {
    assertThatThrownBy(() -> read(GOOD, Map.of(variable, text)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void readsFlagsAndMergedSectionsOfYaml() throws IOException {
    String yaml = GOOD.replace("raft: {", "raft: {<<: {history_ms: 5s}, ");
    NodeConfig config = read(yaml + "plaintext: Yes\nbackup:\n", Map.of());

    assertThat(config.plaintext()).isTrue();
    assertThat(config.raft().historyMs()).isEqualTo(5_000);
  }

  @Test
  void doesNotStartEmptyBesideTheDataOfAnEarlierRelease() throws IOException {
    Files.createDirectory(directory.resolve("8"));

    assertThatThrownBy(() -> read(GOOD.replace("data_dir: data", "data_dir: 010"), Map.of()))
        .hasMessageContaining("an earlier release read that value as " + directory.resolve("8"));
  }

  private NodeConfig readUnchecked(String yaml) {
    try {
      return read(yaml, Map.of());
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private NodeConfig read(String yaml, Map<String, String> environment) throws IOException {
    Path file = directory.resolve("node.yaml");
    Files.writeString(file, yaml);
    return NodeConfigFile.read(file, environment);
  }

  @Test
  void warnsOfUnknownVariablesExceptThoseOfTheCli() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Settings.class);
    logger.addAppender(lines);
    try {
      read(GOOD, Map.of("QUORATE_NODE", "n1", "QUORATE_NODE_IDD", "n1"));
      read(GOOD, Map.of("QUORATE_ISSUER_TOKEN_FILE", "token"));
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list.stream().map(ILoggingEvent::getFormattedMessage))
        .contains("the environment variable QUORATE_NODE_IDD stands for no key")
        .noneMatch(line -> line.contains("QUORATE_NODE ") || line.contains("QUORATE_ISSUER"));
  }
}
