package io.quorate.storage.platform.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsReport.Change;
import io.quorate.internal.v1.SettingsRequest.Action;
import io.quorate.model.secret.MasterKeys;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class NodeReloadTest {
  private static final String BASE =
      """
      cluster: {name: prod, secret_file: secret, master_key_file: master.key}
      node: {id: n1, data_dir: data, listen: "127.0.0.1:7101", metrics_listen: "127.0.0.1:7201"}
      peers: {n1: "127.0.0.1:7101"}
      """;
  private static final String KEY = Base64.getEncoder().encodeToString(new byte[32]);

  private static final String OTHER_KEY = "B" + KEY.substring(1);

  @TempDir Path directory;
  private LiveConfig<NodeConfig> live;

  @BeforeEach
  void open() throws IOException {
    Files.writeString(directory.resolve("secret"), "a secret of the test cluster");
    Files.writeString(directory.resolve("master.key"), OTHER_KEY);
    live = NodeConfigFile.open(write(""), Map.of());
  }

  private Path write(String more) throws IOException {
    return Files.writeString(directory.resolve("node.yaml"), BASE + more);
  }

  private SettingsReport reload(String more) throws IOException {
    write(more);
    return live.handle(Action.RELOAD);
  }

  static Stream<Setting> numbers() {
    return NodeConfigFile.SETTINGS.stream()
        .filter(setting -> setting.max() > 0 && !setting.key().equals("node.memory_budget_bytes"));
  }

  @ParameterizedTest
  @MethodSource("numbers")
  void exactlyTheReloadableNumbersChange(Setting setting) throws IOException {
    long other =
        setting.initial().equals(Long.toString(setting.max())) ? setting.min() : setting.max();
    String needed =
        switch (setting.key()) {
          case "raft.heartbeat_ms", "raft.batch_bytes" -> "raft.election_timeout_ms: 1m\n";
          case "backup.archive_interval_ms" -> "backup.directory: backups\n";
          case String key when key.startsWith("authority.") ->
              "authority.key_file: secret\ntls: {certificate: secret, private_key: secret, ca: secret}\n";
          default -> "";
        };
    NodeConfig before =
        needed.isEmpty() ? live.get() : NodeConfigFile.read(write(needed), Map.of());
    NodeConfig next = NodeConfigFile.read(write(needed + setting.key() + ": " + other), Map.of());

    assertThat(before.reloadedFrom(next, before.settings()).equals(before))
        .isEqualTo(!setting.isReloadable());
  }

  @Test
  void aChangeThatNeedsARestartIsNamedUntilItIsUndone() throws IOException {
    SettingsReport report = reload("raft: {history_ms: 1h, election_timeout_ms: 2s}");

    assertThat(report.getAppliedList())
        .containsExactly(
            Change.newBuilder()
                .setKey("raft.history_ms")
                .setBefore("600000")
                .setAfter("3600000")
                .build());
    assertThat(report.getSettingsMap()).containsEntry("raft.election_timeout_ms", "700");
    assertThat(live.handle(Action.RELOAD).getNeedsRestartList())
        .extracting(Change::getKey)
        .containsExactly("raft.election_timeout_ms");
    assertThat(reload("").getNeedsRestartList()).isEmpty();
    assertThat(live.get().raft().historyMs()).isEqualTo(600_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "  history_bytes: lots",
        "  histroy_bytes: 1GiB",
        "  history_ms: 2h",
        "\thistory_bytes: 1GiB",
        "log.level: loud",
        "log.levels: [debug]",
        "plaintext: perhaps",
        "backup.key_file: absent",
        "cluster.master_key: \"hunter2"
      })
  void aWrongFileChangesNothingAndGivesItsLine(String wrong) throws IOException {
    NodeConfig before = live.get();

    SettingsReport report = reload("raft:\n  history_ms: 1h\n" + wrong + "\n");

    assertThat(report.getRejection()).contains("node.yaml", "line 6").doesNotContain("hunter2");
    assertThat(live.get()).isSameAs(before);
    assertThat(live.rejection()).isEqualTo(report.getRejection());
    assertThat(reload("").getRejection() + live.rejection()).isEmpty();
  }

  @Test
  void aCheckChangesNothing() throws IOException {
    write("raft.history_ms: 1h");

    assertThat(live.handle(Action.CHECK).getAppliedList()).hasSize(1);
    assertThat(live.get().raft().historyMs()).isEqualTo(600_000);
  }

  @Test
  void backupsDoNotGetAMasterKeyThatWaitsForARestart() throws IOException {
    SettingsReport report = reload("backup.owner_restores: 1\ncluster.master_key: " + KEY);

    assertThat(report.getNeedsRestartList()).extracting(Change::getAfter).containsExactly("***");
    assertThat(live.get().backup().keys().keyIds()).isEqualTo(MasterKeys.parse(OTHER_KEY).keyIds());
  }

  @Test
  void anUnchangedKeyCommandRunsOnce() throws IOException {
    Path runs = directory.resolve("runs");
    String command = "backup.key_command: echo run >> '%s'; echo %s".formatted(runs, KEY);

    assertThat(reload(command).getAppliedList()).hasSize(1);
    assertThat(reload(command).getAppliedList()).isEmpty();

    assertThat(runs).hasContent("run");
    assertThat(live.get().backup().keys().keyIds()).isEqualTo(MasterKeys.parse(KEY).keyIds());
  }

  @Test
  void aLogLevelReturnsWhenItsSettingIsRemoved() throws IOException {
    Logger logger = LoggerFactory.getLogger("example.reloaded.Part");

    reload("log.levels: [example.reloaded=trace]");
    assertThat(logger.isTraceEnabled()).isTrue();
    reload("");
    assertThat(logger.isTraceEnabled()).isFalse();
  }

  @Test
  void backupsDoNotLoseTheirKeyToAMasterKeyThatWaitsForARestart() throws IOException {
    reload("backup.key_command: echo " + KEY);

    assertThat(reload("cluster.master_key: " + KEY).getRejection()).contains("restart");
    assertThat(live.get().backup().keys().keyIds()).isEqualTo(MasterKeys.parse(KEY).keyIds());
  }

  @Test
  void aReloadDoesNotUseTheKeyThatACheckHasFetched() throws IOException {
    Path vault = Files.writeString(directory.resolve("vault"), OTHER_KEY);
    write("backup.key_command: cat '" + vault + "'");
    assertThat(live.handle(Action.CHECK).getRejection()).isEmpty();
    Files.writeString(vault, KEY);

    assertThat(live.handle(Action.RELOAD).getRejection()).isEmpty();

    assertThat(live.get().backup().keys().keys().orElseThrow().keyIds())
        .isEqualTo(MasterKeys.parse(KEY).keyIds());
  }
}
