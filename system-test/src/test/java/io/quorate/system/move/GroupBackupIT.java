package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RemoveMember;
import io.quorate.proto.key.Shards;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A group's backup follows its shards. */
@LongTest
final class GroupBackupIT {
  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static KvApi kv;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> archive = Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000");
    cluster = DevCluster.start("group-backup", new DevCluster.Options(3, archive).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    kv = new KvApi(cluster);
  }

  @Test
  void aBackupIsRestoredAfterMovesAndAfterTheRemovalOfItsGroup() throws Exception {
    moves.move("default", "g2");
    moves.move("default", "g3", "0-7");
    cli("tenant create reused --groups g3");
    cli("tenant share-groups reused");
    kv.putAll(keys("saved", "saved"));
    String backup = backUp("--group g3");
    cluster
        .admin()
        .send("DELETE", "/admin/v1/tenants/reused?confirm=reused&grace=0s", "")
        .expect(200);
    Await.untilTrue(
        "the name is free", () -> attempt("system", "tenant create reused").exitCode() == 0);
    moves.move("default", "g1", "0-3");
    moves.move("default", "g3", "8-11");
    kv.putAll(keys("moved", "moved"));
    cluster.admin().makeLeader("meta", "n2");

    assertThat(cli("restore plan " + backup))
        .contains(
            "default: shards 0-7, now in g1, g3; shards 8-",
            "reused: not restored",
            "can tear transactions");
    Instant afterMoves = Instant.now().plusMillis(1_100);
    Await.untilTrue(
        "a restore can reach that time", () -> Instant.now().isAfter(afterMoves.plusMillis(100)));
    JobInfo job = restore(backup, null);
    assertThat(job.group()).isEqualTo("g3");
    assertThat(kv.scan("")).isEqualTo(keys("saved", "moved"));
    String lines = "audit list --action backup.restore_in_place -o jsonl";
    assertThat(attempt("default", lines).orFail().out())
        .hasLineCount(2)
        .contains(backup, "0-7", "\"begun\"", "\"ok\"");

    cli("cluster remove-group g3 --yes");
    kv.putAll(keys("later", "later"));
    restore(job.savedAs(), null);
    assertThat(kv.scan("")).as("undone").isEqualTo(keys("moved", "later"));
    restore(backup, null);
    assertThat(kv.scan("")).isEqualTo(keys("saved", "later"));
    restore(backup, afterMoves.toString());
    assertThat(kv.scan("")).isEqualTo(keys("moved", "later"));
  }

  @Test
  void aCopyStaysInOneGroupAndNamesTheReservationThatItLacks() throws Exception {
    cli("tenant create small");
    String group = moves.owners("small").get(0);
    assertThat(cli("tenant reserve-groups small")).contains("reserved for small: " + group);
    String restore = "restore start " + backUp("--tenant small") + " --into copy";
    String warning = "the reservation of " + group + " is not restored";

    assertThat(cli(restore + " --dry-run")).contains(warning);
    assertThat(attempt("system", restore).orFail().err()).contains(warning);
    assertThat(moves.owners("copy").stream().distinct()).hasSize(1).doesNotContain(group);
    cli("tenant share-groups small");
  }

  @Test
  void aPlanThatCannotRunHasAnExitCode() throws Exception {
    String future = " --at " + Instant.now().plus(Duration.ofDays(1));
    String ofGroup = backUp("--group g2");
    for (String command :
        List.of(
            "plan " + ofGroup + future,
            "in-place " + ofGroup + " g2 --dry-run" + future,
            "cluster " + backUp("--cluster") + " --dry-run")) {
      Command.Ended plan = attempt("system", "restore " + command);
      assertThat(plan.out()).contains("the restore would fail");
      assertThat(plan.exitCode()).as(command).isEqualTo(6);
    }
  }

  @Test
  void aScheduleOutlastsAChangeOfMembersAndDeletesOnlyItsOwnBackups() throws Exception {
    cli("tenant create scheduled --groups g1");
    cli("tenant share-groups scheduled");
    assertThat(attempt("system", "backup schedule g1 --cron @daily").err()).contains("--group g1");
    for (String route : List.of("groups/g1/backup-schedule", "backup-schedules/system")) {
      cluster
          .admin()
          .send("PUT", "/admin/v1/" + route, "{\"cron\":\"* * * * *\",\"keep\":1}")
          .expect(200);
    }
    moves.awaitOk(moves.staff().admin().call(new RemoveMember("g1", "n3", false)).job());
    assertThat(cli("backup schedules")).contains("group g1");

    Duration twoRuns = Duration.ofMinutes(3);
    List<BackupInfo> first =
        Await.until("both have run", twoRuns, GroupBackupIT::scheduled, made -> made.size() == 2);
    cli("backup unschedule system");
    List<BackupInfo> kept =
        Await.until(
            "a backup is replaced",
            twoRuns,
            GroupBackupIT::scheduled,
            made -> !made.containsAll(first));
    cli("backup unschedule --group g1");
    assertThat(kept).extracting(BackupInfo::group).containsExactly("g1", null);
    assertThat(cli("backup schedules")).doesNotContain("g1");
    Await.untilTrue("the backup has ended", () -> !cli("job list").contains("running"));
  }

  private static List<BackupInfo> scheduled() {
    return moves.staff().admin().call(new ListBackups()).stream()
        .filter(BackupInfo::scheduled)
        .toList();
  }

  /** Keys in all shards, with one value for shards 0-7 and one for the others. */
  private static Map<String, String> keys(String inBackup, String others) {
    int shards = moves.owners("default").size();
    return IntStream.range(0, 300)
        .mapToObj(i -> "k" + i)
        .collect(
            Collectors.toMap(
                key -> key,
                key -> Shards.shardOf(key.getBytes(UTF_8), shards) < 8 ? inBackup : others));
  }

  private static JobInfo restore(String backup, @Nullable String at) throws InterruptedException {
    return moves.awaitOk(moves.staff().admin().call(new RestoreInPlace(backup, "g3", at, null)));
  }

  private static String backUp(String scope) throws IOException {
    return Json.parse(cli("backup create " + scope + " -o json")).required("id").asText();
  }

  private static String cli(String command) throws IOException {
    return attempt("system", command).orFail().out();
  }

  private static Command.Ended attempt(String tenant, String command) throws IOException {
    return new Cli(cluster, cluster.signIn(tenant)).runInProcess(command.split(" "));
  }
}
