package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The preview of a restore in place says what the job then does, over groups on several nodes. */
@LongTest
final class RestorePreviewIT {
  private static final String TENANT = "default";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient owner;
  @AutoClose private static KvApi http;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> archive = Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000");
    cluster =
        DevCluster.start("restore-preview", new DevCluster.Options(2, archive).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    owner = cluster.client(TENANT);
    http = new KvApi(cluster);
  }

  @Test
  void keysAreComparedWhereTheirShardsHaveMoved() throws Exception {
    moves.move(TENANT, "g1");
    Map<String, String> saved = new TreeMap<>();
    IntStream.range(100, 160).forEach(i -> saved.put("moved/" + i, "saved"));
    http.putAll(saved);
    String backup = backUp(TENANT);
    assertThat(owner.kv().deletePrefix("moved/10".getBytes(UTF_8))).isEqualTo(10);
    moves.move(TENANT, "g2", "0-7");
    cluster.admin().makeLeader("meta", "n1");
    cluster.admin().makeLeader("g2", "n2");
    assertThat(owner.kv().deletePrefix("moved/11".getBytes(UTF_8))).isEqualTo(10);
    assertThat(owner.kv().deletePrefix("moved/12".getBytes(UTF_8))).isEqualTo(10);
    http.putAll(
        Map.of("moved/130", "changed", "moved/131", "saved", "moved/new", "x", "moved0", "x"));
    Map<String, String> before = http.scan("");

    RestoreComparison preview = preview(backup, null, "moved/");
    assertThat(preview.changes()).isEqualTo(new RestoreChanges(30, 1, 1, 0));
    assertThat(names(preview, "undelete"))
        .containsExactlyElementsOf(saved.keySet().stream().limit(20).toList());
    assertThat(names(preview, "overwrite")).containsExactly("moved/130");
    assertThat(names(preview, "delete")).containsExactly("moved/new");
    assertThat(http.scan("")).isEqualTo(before);

    assertThat(restore(backup, null, "moved/")).isEqualTo(preview.changes());
    assertThat(http.scan("moved/")).isEqualTo(saved);
    assertThat(http.scan("moved0")).hasSize(1);
  }

  @Test
  void ttlsAreComparedAndLeasesSkipped() throws Exception {
    String lease =
        http.postJson("/v1/leases", "{\"ttl\":\"10m\"}").expect(201).json().required("id").asText();
    put("timed/same?ttl=1h");
    put("timed/shortened?ttl=1h");
    put("timed/leased-later");
    String backup = backUp(TENANT);
    put("timed/shortened?ttl=10m");
    put("timed/leased-later?lease=" + lease);

    RestoreComparison preview = preview(backup, null, "timed/");
    assertThat(names(preview, "overwrite")).containsExactly("timed/shortened");
    assertThat(names(preview, "skip")).containsExactly("timed/leased-later");
    assertThat(restore(backup, null, "timed/"))
        .isEqualTo(preview.changes())
        .isEqualTo(new RestoreChanges(0, 1, 0, 1));
  }

  @Test
  void aLaterTimeIsComparedWithItsArchivedChanges() throws Exception {
    String backup = backUp(TENANT);
    put("later/archived");
    // A restore can reach a state that is a second older than its time.
    Instant at = Instant.now().plusMillis(1_100);
    var _ =
        Await.until(
            "the time has passed", Await.PATIENCE, Instant::now, at.plusMillis(100)::isBefore);
    assertThat(owner.kv().deletePrefix("later/".getBytes(UTF_8))).isOne();

    assertThat(preview(backup, null, "later/").changes()).isEqualTo(new RestoreChanges(0, 0, 0, 0));
    RestoreComparison preview = preview(backup, at.toString(), "later/");
    assertThat(names(preview, "undelete")).containsExactly("later/archived");
    assertThat(restore(backup, at.toString(), "later/")).isEqualTo(preview.changes());

    RestoreComparison future = preview(backup, at.plus(Duration.ofDays(1)).toString(), "later/");
    assertThat(future.failure()).contains("the archive ends at");
    assertThat(future.changes()).isNull();
  }

  @Test
  void theCliNamesKeysOnlyToOwnersAndReportsCounts() throws Exception {
    put("cli/deleted");
    String backup = backUp(TENANT);
    assertThat(owner.kv().deletePrefix("cli/".getBytes(UTF_8))).isOne();
    put("cli/new");
    String plan = "restore plan " + backup + " --in-place default --prefix cli/";
    String counts = "1 to bring back, 0 to change, 1 to delete\n";
    assertThat(run(TENANT, plan).out())
        .endsWith("  undelete   cli/deleted\n  delete     cli/new\n" + counts);
    assertThat(run("system", plan).out()).endsWith(counts).doesNotContain("cli/new");
    assertThat(run("system", plan + " -o json").out())
        .contains("\"undeleted\" : 1")
        .doesNotContain("cli/new");
    assertThat(run(TENANT, "restore in-place " + backup + " default --prefix cli/ --yes").err())
        .contains("Keys: 1 brought back, 0 changed, 1 deleted\n");

    var _ = run("system", "backup try " + backup);
    assertThat(run("system", "backup list").out().lines().limit(3))
        .satisfiesExactly(
            head -> assertThat(head).matches("BACKUP .* KIND +TESTED"),
            safety -> assertThat(safety).matches(".* before restore +-"),
            tested -> assertThat(tested).matches(backup + " .* manual +passed"));
  }

  @Test
  void aGroupsBackupIsComparedForAllItsTenants() throws Exception {
    moves.move(TENANT, "g1");
    String backup = backupOf(moves.staff().admin().call(new CreateGroupBackup("g1")));
    put("group/new");
    RestoreChanges changes =
        comparison(moves.staff(), new PlanRestore(backup, null, null, "g1")).changes();
    JobInfo job = moves.staff().admin().call(new RestoreInPlace(backup, "g1", null, null));
    assertThat(moves.awaitOk(job).changes())
        .isEqualTo(changes)
        .isEqualTo(new RestoreChanges(0, 0, 1, 0));
  }

  @Test
  void theBackupOfAFormerTenantOfTheSameNameIsNotCompared() throws Exception {
    String tenants = "/admin/v1/tenants";
    cluster.admin().send("POST", tenants, "{\"name\":\"reused\"}").expect(201);
    String backup = backUp("reused");
    cluster.admin().send("DELETE", tenants + "/reused?confirm=reused&grace=0s", "").expect(200);
    var _ =
        Await.until(
            "the name is free",
            Await.PATIENCE,
            () -> cluster.admin().send("POST", tenants, "{\"name\":\"reused\"}").status(),
            status -> status == 201);
    assertThatThrownBy(
            () -> moves.staff().admin().call(new PlanRestore(backup, null, null, "reused")))
        .hasMessageContaining("was not taken from the existing tenant");
  }

  private static void put(String target) throws IOException {
    assertThat(http.send("PUT", "/v1/kv/" + target, new byte[1]).status()).isIn(200, 201);
  }

  private static String backUp(String tenant) throws InterruptedException {
    return backupOf(moves.staff().admin().call(new CreateBackup(tenant)));
  }

  private static String backupOf(JobInfo job) throws InterruptedException {
    return moves.awaitOk(job).target().substring("backup/".length());
  }

  private static RestoreComparison preview(String backup, @Nullable String at, String prefix)
      throws InterruptedException {
    return comparison(owner, new PlanRestore(backup, null, null, TENANT, at, prefix));
  }

  /** A comparison is incomplete until the archive has reached its time. */
  private static RestoreComparison comparison(QuorateClient caller, PlanRestore request)
      throws InterruptedException {
    return Await.until(
        "all keys are compared",
        Await.PATIENCE,
        () -> Objects.requireNonNull(caller.admin().call(request).comparison()),
        found -> found.incomplete() == null);
  }

  private static RestoreChanges restore(String backup, @Nullable String at, String prefix)
      throws InterruptedException {
    JobInfo job = owner.admin().call(new RestoreInPlace(backup, TENANT, at, prefix));
    return Objects.requireNonNull(moves.awaitOk(job).changes());
  }

  private static List<String> names(RestoreComparison preview, String effect) {
    return Objects.requireNonNull(preview.keys()).stream()
        .filter(key -> key.effect().equals(effect))
        .map(key -> new String(key.key(), UTF_8))
        .toList();
  }

  private static Command.Ended run(String tenant, String command) throws IOException {
    return new Cli(cluster, cluster.signIn(tenant)).runInProcess(command.split(" ")).orFail();
  }
}
