package io.quorate.system.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes and two gateways reload their files. The gateways share one file. */
@SlowTest
@Tag(Suite.CONTROL)
final class ReloadIT {
  private static final Map<Path, String> ORIGINALS = new HashMap<>();
  @TempDir static Path runtime;
  private static DevCluster cluster;
  private static DevCluster.AnotherGateway second;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster =
        DevCluster.start(
            "reload", new DevCluster.Options(1, Map.of()).forBusyMachine().withDefaultArchive());
    second = cluster.startGateway(Map.of("RUNTIME_DIRECTORY", runtime.toString()));
    for (String server : List.of("n1", "n2", "n3", "gateway")) {
      ORIGINALS.put(file(server), Files.readString(file(server)));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void restoreFiles() throws Exception {
    for (Map.Entry<Path, String> original : ORIGINALS.entrySet()) {
      Files.writeString(original.getKey(), original.getValue());
    }
    staff("cluster", "reload").orFail();
  }

  @Test
  void sighupReloadsOneNodeAndTheDifferenceIsShown() throws Exception {
    add("n2", "raft.history_ms: 1h\nnode.event_loops: 77\nlog.level: error");

    cluster.node("n2").reload();

    Await.until(
        "the difference",
        () -> staff("cluster", "settings", "--diff", "raft").out(),
        out -> out.contains("1h"));
    Command.Ended shown = staff("cluster", "settings", "--diff", "raft").orFail();
    assertThat(shown.out().lines().skip(1).map(line -> line.strip().replaceAll(" +", " ")))
        .containsExactly(
            "raft.history_ms n1,n3 yes 600000 (10m; a change needs a reload)",
            "raft.history_ms n2 yes 3600000 (1h; default 10m; a change needs a reload)",
            "How long old versions of keys can be read");
    assertThat(staff("cluster", "settings", "raft").out())
        .containsSubsequence("raft.history_ms", "raft.batch_bytes")
        .containsPattern("raft.batch_bytes .* 131072 \\(128KiB; a change needs a restart");
    assertThat(staff("cluster", "settings", "raft", "--json").out())
        .containsSubsequence("raft.batch_bytes", "raft.history_ms")
        .contains(
            "\"value\":\"3600000\"", "\"text\":\"1h\",\"default_text\":\"10m\",\"changed\":true");
    assertThat(shown.err()).contains("node n2: needs a restart to change node.event_loops");
    assertThat(cluster.node("n2").log()).content().contains("needs_restart=[node.event_loops=77]");
  }

  @Test
  void theAuditLogSaysWhatAReloadHasChanged() throws Exception {
    add(
        "n1",
        "raft.history_ms: 1h\nbackup.key_command: cat " + cluster.data().resolve("master.key"));
    add("n3", "raft.history_ms: 1h");

    staff("cluster", "reload").orFail();

    JsonNode line =
        cluster
            .admin()
            .get("/admin/v1/audit?action=settings.reload&result=ok&limit=1")
            .requiredAt("/items/0/details");
    assertThat(line.path("raft.history_ms").asText()).isEqualTo("3600000");
    assertThat(line.path("old_raft.history_ms").asText()).isEqualTo("600000");
    assertThat(line.path("servers_raft.history_ms").asText()).isEqualTo("n1,n3");
    assertThat(line.path("backup.key_command").asText()).isEqualTo("***");
  }

  @Test
  void oneWrongFileStopsTheReloadOfAllServers() throws Exception {
    add("n1", "raft.history_ms: 1h");
    assertThat(staff("cluster", "reload", "--dry-run").orFail().out())
        .contains("node n1: would change raft.history_ms from 10m to 1h");
    add("n3", "backup.directory: unmounted");

    Command.Ended reload = staff("cluster", "reload");

    assertThat(reload.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(reload.err()).contains("node n3", "unmounted does not exist", "(line ");
    assertThat(staff("cluster", "settings", "raft.history_ms").orFail().out()).contains("n1,n2,n3");
  }

  @Test
  void healthReportsAFileThatSighupFoundWrong() throws Exception {
    add("n1", "raft.history_ms: long");

    cluster.node("n1").reload();

    Await.until(
        "the finding",
        () -> staff("cluster", "health", "--json").out(),
        out -> out.contains("settings_rejected"));
    assertThat(staff("cluster", "settings").exitCode()).isEqualTo(ExitCode.DEGRADED);
  }

  @Test
  void anotherGatewayEnforcesANewLimitAfterAChangeOfLeader() throws Exception {
    add("gateway", "limits.tenant_requests_per_second: 1\nauth.login_workers: 7");
    cluster
        .admin()
        .makeLeader("meta", staff("cluster", "leader", "meta").out().contains("n1") ? "n2" : "n1");

    String out = staff("cluster", "reload").orFail().out();

    assertThat(
            out.lines()
                .filter(
                    line -> line.endsWith("changed limits.tenant_requests_per_second from 0 to 1")))
        .hasSize(2);
    assertThat(out)
        .contains("needs a restart to change auth.login_workers from 2 to 7", "node n1: no change");
    String authorization = cluster.session().authorization();
    try (HttpConnection connection = new HttpConnection(second.url(), 10_000)) {
      Await.until(
          "the limit",
          () ->
              connection
                  .send("GET", "/v1/kv/any", new byte[0], "Authorization", authorization)
                  .status(),
          status -> status == 429);
    }
  }

  @Test
  void aNewStoreKeyAndArchiveServeARestoreToATime() throws Exception {
    Path store = Files.createDirectory(cluster.data().resolve("other-store"));
    Path key =
        Files.writeString(
            cluster.data().resolve("other.key"), Base64.getEncoder().encodeToString(new byte[32]));
    addToNodes(
        "backup.directory: %s\nbackup.key_file: %s\nbackup.archive_interval_ms: 1s"
            .formatted(store, key));

    staff("cluster", "reload").orFail();

    Await.until(
        "a backup", () -> staff("backup", "create", "--cluster"), made -> made.exitCode() == 0);
    var _ = cluster.client("default").kv().put("archived", "later".getBytes(UTF_8));
    String at = Instant.now().plusSeconds(3).toString();
    Await.until("the time", Instant::now, now -> now.isAfter(Instant.parse(at).plusSeconds(1)));
    var _ = cluster.client("default").kv().put("archived", "wrong".getBytes(UTF_8));
    String backup = cluster.admin().get("/admin/v1/backups").findValue("backup_id").asText();
    staff("restore", "in-place", backup, "default", "--at", at, "--yes").orFail();
    assertThat(cluster.client("default").kv().get("archived").orElseThrow().valueText())
        .isEqualTo("later");
    assertThat(store).isDirectoryRecursivelyContaining("glob:**.qsnap");

    // The end of the archive must release the history that it has held.
    addToNodes("raft.history_ms: 1s\nbackup.archive_interval_ms: 0");
    staff("cluster", "reload").orFail();
    var _ = cluster.client("default").kv().put("archived", "last".getBytes(UTF_8));
    long revision = cluster.admin().get("/admin/v1/groups/g1").required("revision").asLong();
    Await.until(
        "the compaction",
        () -> cluster.admin().get("/admin/v1/groups/g1").required("compact_revision").asLong(),
        compacted -> compacted >= revision);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "gateway"})
  void theUnitsReloadCommandFailsForAWrongFile(String kind) throws Exception {
    String unit =
        Files.readString(
            cluster
                .distribution()
                .root()
                .resolve("deploy/package/systemd/quorate-" + kind + ".service"));
    String script =
        unit.replaceFirst("(?s).*ExecReload=/bin/sh -c '([^']*)'.*", "$1")
            .replace("$$", "$")
            .replace("%%", "%");
    ProcessBuilder command = new ProcessBuilder("timeout", "60", "sh", "-c", script);
    command
        .environment()
        .putAll(
            Map.of(
                "RUNTIME_DIRECTORY",
                runtime.toString(),
                "MAINPID",
                Long.toString(second.process().pid())));

    add("gateway", "log.level: loud");
    assertThat(command.start().waitFor()).isEqualTo(1);
    add("gateway", "log.level: info");
    assertThat(command.start().waitFor()).isZero();
  }

  private static Path file(String server) {
    return cluster.data().resolve(server).resolve("config.yaml");
  }

  /** Gives a server its original file with further lines. */
  private static void add(String server, String lines) throws IOException {
    Files.writeString(file(server), ORIGINALS.get(file(server)) + lines + "\n");
  }

  private static void addToNodes(String lines) throws IOException {
    for (String node : cluster.nodeIds()) {
      add(node, lines);
    }
  }

  private static Command.Ended staff(String... arguments) throws IOException {
    return new Cli(cluster, cluster.signIn("system")).runInProcess(arguments);
  }
}
