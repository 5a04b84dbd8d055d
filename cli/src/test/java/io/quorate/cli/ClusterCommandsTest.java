package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCommandsTest {
  private static final String GROUP =
      """
      {"group_id":"g1","state":"healthy","leader":"n1","term":2,"committed_index":9,"applied_index":9,
       "revision":7,"compact_revision":3,"keys":5,"size_bytes":4096,"log_bytes":1,"members":[]}\
      """;
  private static final String GROUP_ON_N2 =
      GROUP.replace("[]", "[{\"node_id\":\"n2\",\"role\":\"follower\",\"state\":\"up\"}]");

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.staff(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void info() {
    gateway.staff(
        "GET /admin/v1/cluster",
        """
        {"cluster_id":"c-1","name":"dev","state":"healthy","version":"0.1.0","epoch":3,"nodes":3,
         "nodes_up":3,"groups":5,"groups_healthy":0,"groups_serving":5,"failures_tolerated":1,
         "format_level":0,"format_held_back_by":["n3"]}\
        """);
    assertThat(cli.run("cluster", "info").out())
        .contains("cluster   dev (c-1)")
        .contains("format    level 0, held back by n3")
        .contains("groups    5 of 5 serving, 0 without findings")
        .endsWith("It can lose 1 more node.\n");
    assertThat(cli.run("cluster", "info", "-o", "yaml").out()).contains("nodes_up: 3\n");
  }

  @Test
  void healthTellsScriptsByItsExitCode() {
    String finding =
        "{\"severity\":\"error\",\"code\":\"node_unreachable\",\"subject\":\"n2\",\"message\":\"n2 does not respond\",\"remedy\":\"Start it.\"}";
    health("healthy", "");
    assertThat(cli.run("cluster", "health").code()).isZero();
    health("degraded", finding);
    Cli.Result degraded = cli.run("cluster", "health");
    assertThat(degraded.code()).isEqualTo(8);
    assertThat(degraded.out()).contains("n2 does not respond").contains("Start it.");
    health("no_quorum", finding);
    assertThat(cli.run("cluster", "health", "--json").code()).isEqualTo(5);
  }

  @Test
  void theListOfNodesNamesAnImpairedResource() {
    gateway.staff(
        "GET /admin/v1/nodes",
        """
        {"items":[{"node_id":"n2","address":"h:1","state":"up","version":"1","metrics_address":"","zone":"",
         "findings":[{"severity":"error","code":"slow_disk","subject":"n2","message":"","remedy":""}]}]}\
        """);

    assertThat(cli.run("cluster", "nodes").out()).contains("n2    up, hung disk");
  }

  @Test
  void theHistoryOfAGroupsLeadersHasTheCauses() {
    gateway.staff(
        "GET /admin/v1/groups/g1",
        GROUP.replace(
            "[]",
            """
            [],"leader_changes":[{"term":2,"leader":"n1","previous_leader":"n2","cause":"disk",
             "reason":"the disk of n2 was slow","unplanned":true,"at":"2026-01-01T00:00:00Z"}]\
            """));

    assertThat(cli.run("cluster", "leader", "g1", "--history").out())
        .containsPattern("g1 +2 +n1 +disk +the disk of n2 was slow");
    assertThat(cli.run("cluster", "leader", "g1", "--history", "--json").out())
        .contains("previous_leader");
  }

  @Test
  void aNodeIsReplacedInItsGroups() {
    String job =
        "{\"job_id\":\"7\",\"kind\":\"node.drain\",\"target\":\"node/n3\","
            + "\"state\":\"%s\",\"subject\":\"admin\",\"started_at\":\"2026-01-01T00:00:00Z\"%s}";
    String plan =
        """
        {"groups":[{"group_id":"g1","voters":["n1","n4"],"learners":[],"failures_tolerated_before":0,
         "failures_tolerated":1,"copy_bytes":2048,"warnings":["look out"]}],"job":%s}\
        """;
    String path = "POST /admin/v1/nodes/n3:drain";
    gateway.staff(path + "?dry_run=true", plan.formatted("null"));
    gateway.staff(path, plan.formatted(job.formatted("running", "")));
    gateway.staff(
        "GET /admin/v1/jobs/7", job.formatted("ok", ",\"ended_at\":\"2026-01-01T00:00:01Z\""));
    String[] replace = {"cluster", "replace", "n3", "n4", "--group", "g1"};

    assertThat(cli.run(with(replace, "--dry-run")).out())
        .contains("g1: voters n1, n4; it can lose 1 (now 0); copies 2.0 KiB")
        .contains("warning: look out");
    assertThat(cli.run(replace).code()).isEqualTo(7);
    Cli.Result done = cli.run(with(replace, "--yes"));
    assertThat(done.code()).isZero();
    assertThat(done.out()).contains("node/n3  ok");
    assertThat(cli.run(with(replace, "--yes", "--no-wait")).out()).contains("running");
  }

  @Test
  void whatWasConfirmedIsDoneOrNothing() {
    String plan =
        """
        {"groups":[{"group_id":"g1","voters":["n1","n4"],"voters_before":["n1","n3"],"learners":[],
         "failures_tolerated_before":0,"failures_tolerated":0,"copy_bytes":0,"warnings":[]}],
         "plan_id":"p7","job":%s}\
        """;
    String job =
        "{\"job_id\":\"7\",\"kind\":\"node.drain\",\"target\":\"node/n3\",\"state\":\"ok\","
            + "\"subject\":\"admin\",\"started_at\":\"2026-01-01T00:00:00Z\",\"ended_at\":\"2026-01-01T00:00:01Z\"}";
    String path = "POST /admin/v1/nodes/n3:drain";
    gateway.staff(path + "?dry_run=true", plan.formatted("null"));
    gateway.staff(path + "?plan_id=p7", plan.formatted(job));
    Cli.Result drained = cli.run("cluster", "drain", "n3", "--yes", "--wait");
    assertThat(drained.code()).isZero();
    assertThat(drained.err()).contains("g1: voters n1, n3 -> n1, n4;");

    gateway.staff("DELETE /admin/v1/nodes/n3", "");
    assertThat(cli.run("cluster", "decommission", "n3", "--yes").err()).contains("n3 is removed");
    assertThat(gateway.requests()).last().isEqualTo("DELETE /admin/v1/nodes/n3");
  }

  @Test
  void aNodeWithoutReplicasIsRemovedOnceThatIsConfirmed() {
    gateway.staff("POST /admin/v1/nodes/n4:drain?dry_run=true", "{\"groups\":[],\"job\":null}");
    gateway.staff("DELETE /admin/v1/nodes/n4", "");
    for (String command : List.of("decommission", "remove-node")) {
      assertThat(cli.run("cluster", command, "n4").code()).isEqualTo(7);
      assertThat(gateway.requests()).noneMatch(request -> request.startsWith("DELETE"));
    }
    for (String command : List.of("decommission", "remove-node")) {
      assertThat(cli.run("cluster", command, "n4", "--yes").code()).isZero();
      assertThat(gateway.requests()).last().isEqualTo("DELETE /admin/v1/nodes/n4");
    }
  }

  @Test
  void thePlanForANodeWithoutReplicasAnnouncesItsRemoval() {
    gateway.staff("POST /admin/v1/nodes/n4:drain?dry_run=true", "{\"groups\":[],\"job\":null}");

    assertThat(cli.run("cluster", "decommission", "n4").err())
        .contains("n4 has no replicas to move, and is ready to be removed")
        .doesNotContain("nothing to change");
  }

  @Test
  void aNodeIsNotDecommissionedInSomeOfItsGroups() {
    String group =
        "{\"group_id\":\"%s\",\"voters\":[\"n4\"],\"voters_before\":[\"n3\"],\"learners\":[],\"warnings\":[]}";
    gateway.staff(
        "POST /admin/v1/nodes/n3:drain?dry_run=true",
        "{\"groups\":[%s,%s]}".formatted(group.formatted("g1"), group.formatted("g2")));
    String[] decommission = {"cluster", "decommission", "n3", "--group", "g1"};
    assertThat(cli.run(with(decommission, "--dry-run")).code()).isEqualTo(6);
    assertThat(cli.run(with(decommission, "--yes")).err()).contains("n3 also has replicas of g2");
    assertThat(gateway.requests()).doesNotContain("POST /admin/v1/nodes/n3:drain");
    assertThat(cli.run(with(decommission, "--group", "g2", "--dry-run")).code()).isZero();
  }

  /** A node that lost its data directory reports no replicas, but is still a member. */
  @Test
  void aMemberWithoutDataCanNotBeRemoved() {
    gateway.staff("GET /admin/v1/nodes/n2", "{\"node_id\":\"n2\",\"state\":\"up\",\"replicas\":0}");
    gateway.staff("GET /admin/v1/groups", "{\"items\":[" + GROUP_ON_N2 + "]}");
    assertThat(cli.run("cluster", "remove-node", "n2", "--dry-run").code()).isEqualTo(6);
  }

  @Test
  void aGroupsLeaderAndOneOfItsMembers() {
    gateway.staff("GET /admin/v1/groups", "{\"items\":[" + GROUP + "]}");
    gateway.staff("GET /admin/v1/groups/g1", GROUP);
    gateway.staff("GET /admin/v1/groups/g2", GROUP.replace("\"n1\"", "null"));
    gateway.staff(
        "GET /admin/v1/groups/g1/members",
        """
        {"items":[{"node_id":"n3","role":"follower","state":"up","match_index":7,"next_index":8,"checksum":"00ff",
          "lag_entries":2,"lag_bytes":2048,"lag_ms":61000,"last_contact_ms":0}]}\
        """);
    assertThat(cli.run("cluster", "leader", "g1").out()).isEqualTo("n1\n");
    assertThat(cli.run("cluster", "leader").out()).contains("g1     n1         2");
    assertThat(cli.run("cluster", "leader", "g2").code()).isEqualTo(5);
    assertThat(cli.run("cluster", "member", "g1", "n3").out())
        .contains("lag           2 entries, 2.0 KiB, 1m1s");
    assertThat(cli.run("cluster", "member", "g1", "n4").code()).isEqualTo(3);
  }

  /** What restarts a node is run once for each that the job names. */
  @Test
  void nodesAreRestartedInTurn(@TempDir Path directory) throws IOException {
    String job =
        "{\"job_id\":\"7\",\"kind\":\"cluster.restart\",\"target\":\"cluster\",\"state\":\"%s\","
            + "\"subject\":\"admin\",\"started_at\":\"2026-01-01T00:00:00Z\"%s}";
    gateway.staff("GET /admin/v1/jobs", "{\"items\":[]}");
    gateway.staff(
        "POST /admin/v1/rolling-restarts",
        job.formatted("running", ",\"restart\":\"n2\",\"progress\":\"restart n2 now\""));
    gateway.staff(
        "GET /admin/v1/jobs/7", job.formatted("ok", ",\"ended_at\":\"2026-01-01T00:00:01Z\""));
    Path restarted = directory.resolve("restarted");
    String command = "echo $QUORATE_NODE >> " + restarted;
    assertThat(cli.run("cluster", "roll", "--restart", command).out()).contains("cluster  ok");
    assertThat(restarted).hasContent("n2");
    Process json = cli.process("cluster", "roll", "--restart", "echo noise", "--json").start();
    assertThat(json.getInputStream()).asString(UTF_8).startsWith("{").doesNotContain("noise");
    assertThat(json.getErrorStream()).asString(UTF_8).contains("noise");
    assertThat(cli.run("cluster", "roll", "--restart", "true").err())
        .contains("waiting until n2 is back")
        .doesNotContain("restart n2 now");
    Cli.Result failed = cli.run("cluster", "roll", "--restart", "exit 3");
    assertThat(failed.code()).isEqualTo(1);
    assertThat(failed.err()).contains("restart of n2 failed with exit code 3");
    assertThat(cli.run("cluster", "roll").err()).contains("restart n2 now");
    assertThat(cli.run("cluster", "roll", "--restart", command, "--no-wait").err())
        .contains("--restart is ignored");

    gateway.staff("GET /admin/v1/jobs", "{\"items\":[" + job.formatted("running", "") + "]}");
    gateway.staff("GET /admin/v1/nodes", "{\"items\":[]}");
    assertThat(cli.run("cluster", "roll", "n2", "n3").err()).contains("NODE is ignored");
    assertThat(cli.run("cluster", "roll", "--dry-run").err()).contains("would continue job 7");
  }

  @Test
  void raisingRevisionsNeedsAConfirmationAndWaitsForItsJob() {
    String job =
        """
        {"job_id":"7","kind":"cluster.raise_revisions","target":"cluster","state":"%s",
         "subject":"admin","started_at":"2026-01-01T00:00:00Z"%s}\
        """;
    gateway.staff("POST /admin/v1/cluster:raise-revisions", job.formatted("running", ""));
    gateway.staff(
        "GET /admin/v1/jobs/7", job.formatted("ok", ",\"ended_at\":\"2026-01-01T00:00:01Z\""));

    assertThat(cli.run("cluster", "raise-revisions").code())
        .isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    assertThat(cli.run("cluster", "raise-revisions", "--yes").out()).contains("cluster  ok");
  }

  @Test
  void theListOfJobsFitsATerminal() {
    gateway.staff(
        "GET /admin/v1/jobs",
        """
        {"items":[
         {"job_id":"8","kind":"backup.restore","target":"backup/20260101T000000Z-payments-0123abcd",
          "description":"Restore a backup into payments-copy","state":"running","subject":"admin",
          "started_at":"2026-01-01T00:05:00Z","progress":"copying",
          "transfer":{"bytes_done":1048576,"bytes_total":4194304,"bytes_per_second":2048,"seconds_left":90}},
         {"job_id":"7","kind":"backup.create","target":"backup/20260101T000000Z-payments-0123abcd",
          "description":"Back up payments","state":"failed","subject":"admin","error":"the store is full",
          "started_at":"2026-01-01T00:00:00Z","ended_at":"2026-01-01T00:01:05Z"}]}\
        """);

    assertThat(cli.run("job", "list").out().lines())
        .containsExactly(
            "JOB  DESCRIPTION                          STATE    BY     STARTED               TOOK",
            "8    Restore a backup into payments-copy  running  admin  2026-01-01T00:05:00Z  -",
            "     copying; 1.0 MiB of 4.0 MiB (25%), 2.0 KiB/s, 1m30s left",
            "7    Back up payments                     failed   admin  2026-01-01T00:00:00Z  1m5s",
            "     the store is full");
  }

  @Test
  void aJobShowsItsBytesAndTakesAPriority() {
    String job =
        """
        {"job_id":"7","kind":"backup.restore","target":"backup/b","state":"running",
         "subject":"admin","started_at":"2026-01-01T00:00:00Z","progress":"copying","priority":"low",
         "transfer":{"bytes_done":1048576,"bytes_total":4194304,"bytes_per_second":2048,"seconds_left":90}}\
        """;
    gateway.staff("PATCH /admin/v1/jobs/7", job);
    gateway.staff("POST /admin/v1/restores", job);

    assertThat(cli.run("job", "priority", "7", "low").out())
        .contains("copying; 1.0 MiB of 4.0 MiB (25%), 2.0 KiB/s, 1m30s left; low priority");
    assertThat(gateway.lastBody()).isEqualTo("{\"priority\":\"low\"}");
    assertThat(cli.run("job", "priority", "7", "urgent").code()).isEqualTo(ExitCode.USAGE);

    String[] restore = {"restore", "start", "b", "--into", "copy", "--no-wait"};
    assertThat(cli.run(with(restore, "--priority", "high")).code()).isZero();
    assertThat(gateway.lastBody()).contains("\"priority\":\"high\"");
    assertThat(cli.run(restore).code()).isZero();
    // An older gateway rejects members that it does not know.
    assertThat(gateway.lastBody()).doesNotContain("priority");
  }

  private static String[] with(String[] command, String... more) {
    return Stream.concat(Arrays.stream(command), Arrays.stream(more)).toArray(String[]::new);
  }

  @Test
  void issuers() {
    String issuer =
        """
        {"name":"corp","url":"https://login.example.com","audience":"quorate","username_claim":"sub",
         "grants":[{"claim":"groups","value":"a:b","tenant":"default","roles":["writer","reader"]}]}\
        """;
    gateway.staff("GET /admin/v1/issuers", "{\"items\":[" + issuer + "]}");
    gateway.staff("PUT /admin/v1/issuers/corp", issuer);
    gateway.staff("DELETE /admin/v1/issuers/corp", issuer);
    String grant = "groups=a:b:default:writer,reader";
    String url = "https://login.example.com";
    assertThat(cli.run("issuer", "list").out()).contains(grant);
    assertThat(
            cli.run(
                    "issuer",
                    "set",
                    "corp",
                    "--issuer-url",
                    url,
                    "--audience",
                    "quorate",
                    "--grant",
                    grant)
                .out())
        .isEqualTo("corp: " + url + " " + grant + "\n");
    assertThat(
            cli.run("issuer", "set", "corp", "--issuer-url", url, "--audience", "q", "--grant", "x")
                .code())
        .isEqualTo(2);
    assertThat(cli.run("issuer", "delete", "corp").code()).isZero();
  }

  @Test
  void anIssuerIsSetWithoutAConditionOnlyWhileTheNodesCannotCheckOne() {
    String issuer =
        "{\"name\":\"corp\",\"url\":\"https://a\",\"username_claim\":\"sub\",\"etag\":\"1\"}";
    String put = "PUT /admin/v1/issuers/corp";
    String[] set = "issuer set corp --issuer-url https://a --audience q".split(" ");
    gateway.staff("GET /admin/v1/issuers", "{\"items\":[" + issuer + "]}").staff(put, issuer);
    gateway.refuseConditions(ErrorCode.CONFLICT);

    gateway.staff("GET /admin/v1/cluster", "{\"format_level\":8}");
    assertThat(cli.run(set).code()).isEqualTo(ExitCode.CONFLICT);
    gateway.staff("GET /admin/v1/cluster", "{\"format_level\":7}");
    assertThat(cli.run(set).code()).isZero();
  }

  @Test
  void anIssuerLosesNoGrantWithoutAWord() {
    String issuer =
        """
        {"name":"corp","url":"https://a.example.com","audience":"q","username_claim":"sub",
         "warning":"a.example.com is not among auth.issuer_hosts of this gateway","grants":[%s]}\
        """;
    String grant =
        "{\"claim\":\"groups\",\"value\":\"ops\",\"tenant\":\"system\",\"roles\":[\"admin\"]}";
    gateway.staff("GET /admin/v1/issuers", "{\"items\":[" + issuer.formatted(grant) + "]}");
    gateway.staff("PUT /admin/v1/issuers/corp", issuer.formatted(""));
    gateway.staff("PATCH /admin/v1/issuers/corp", issuer.formatted(grant));

    assertThat(
            cli.run("issuer set corp --issuer-url https://a.example.com --audience q".split(" "))
                .err())
        .contains("removed the grant groups=ops:system:admin", "auth.issuer_hosts");
    assertThat(cli.run("issuer", "show", "corp").out()).contains("  groups=ops:system:admin");
    assertThat(cli.run("issuer", "update", "corp").err()).contains("nothing to change");
    assertThat(cli.run("issuer update corp --add-grant groups=ops:system:admin".split(" ")).out())
        .contains("groups=ops:system:admin");
  }

  @Test
  void coloursAreForTerminalsThatWantThem() {
    health("healthy", "");
    assertThat(cli.run("cluster", "health").out()).isEqualTo("healthy\n");
    cli.terminals("012");
    assertThat(cli.run("cluster", "health").out()).isEqualTo("\u001b[32mhealthy\u001b[0m\n");
    cli.with("NO_COLOR", "1");
    assertThat(cli.run("cluster", "health").out()).isEqualTo("healthy\n");
  }

  @Test
  void whatIsNotKnownOfANodeIsADash() {
    gateway.staff(
        "GET /admin/v1/nodes",
        """
        {"items":[{"node_id":"n2","state":"unreachable","address":"127.0.0.1:7102","version":"",
          "uptime_ms":0,"leaders":0,"replicas":5,"disk_free_bytes":0,"disk_total_bytes":0}]}\
        """);
    gateway.staff(
        "GET /admin/v1/groups/g1/members",
        """
        {"items":[{"node_id":"n2","role":"unknown","state":"unreachable","match_index":9,"next_index":10,
          "committed_index":0,"applied_index":0,"lag_entries":2,"checksum":"0000000000000000"}]}\
        """);
    assertThat(cli.run("cluster", "nodes").out().lines().skip(1).findFirst().orElseThrow())
        .matches("n2 +unreachable +127.0.0.1:7102 +- +- +5 +- +- +-");
    assertThat(cli.run("cluster", "members", "g1").out().lines().skip(1).findFirst().orElseThrow())
        .matches("n2 +unknown +unreachable +9 +10 +- +- +2 +- +0 B +- +-");
  }

  @Test
  void groupsAndMembers() {
    gateway.staff("GET /admin/v1/groups", "{\"items\":[" + GROUP + "]}");
    gateway.staff(
        "GET /admin/v1/groups/g1/members",
        "{\"items\":[{\"node_id\":\"n1\",\"role\":\"leader\",\"state\":\"up\",\"match_index\":9,\"next_index\":10,\"checksum\":\"00ff\"}]}");
    assertThat(cli.run("cluster", "groups").out())
        .contains("GROUP  STATE    LEADER  TERM")
        .contains("REVISION  COMPACTED")
        .contains("4.0 KiB");
    assertThat(cli.run("cluster", "members", "g1").out()).contains("n1    leader  up");
    assertThat(cli.run("cluster", "members", "g9").code()).isEqualTo(3);
  }

  @Test
  void aTransferCanBeTriedFirst() {
    gateway.staff("GET /admin/v1/groups/g1", GROUP_ON_N2);
    assertThat(cli.run("cluster", "transfer", "g1", "--to", "n9", "--dry-run").code()).isEqualTo(6);
    gateway.staff(
        "POST /admin/v1/groups/g1/leader:transfer", "{\"group_id\":\"g1\",\"leader\":\"n2\"}");
    assertThat(cli.run("cluster", "transfer", "g1", "--to", "n2", "--dry-run").err())
        .contains("led by n1");
    assertThat(gateway.requests()).noneMatch(request -> request.startsWith("POST"));
    assertThat(cli.run("cluster", "transfer", "g1", "--to", "n2").out())
        .isEqualTo("g1 is led by n2\n");

    assertThat(cli.run("cluster", "transfer", "g1", "--dry-run").code()).isZero();
    gateway.staff("GET /admin/v1/groups/g1", GROUP_ON_N2.replace("\"n2\"", "\"n1\""));
    assertThat(cli.run("cluster", "transfer", "g1", "--dry-run").code()).isEqualTo(6);
    gateway.staff("GET /admin/v1/groups/g1", GROUP_ON_N2.replace("\"n1\"", "null"));
    assertThat(cli.run("cluster", "transfer", "g1", "--dry-run").code()).isEqualTo(5);
  }

  @Test
  void snapshots() {
    String snapshot =
        "{\"snapshot_id\":\"g1-9\",\"group_id\":\"g1\",\"node_id\":\"n1\",\"index\":9,\"keys\":5,\"size_bytes\":2048}";
    gateway.staff("POST /admin/v1/groups/g1/snapshots", snapshot);
    gateway.staff("GET /admin/v1/groups/g1/snapshots", "{\"items\":[" + snapshot + "]}");
    assertThat(cli.run("snapshot", "create", "g1").out())
        .isEqualTo("g1-9 on n1: 5 keys, 2.0 KiB, up to log index 9\n");
    assertThat(cli.run("snapshot", "list", "g1", "-o", "jsonl").out())
        .contains("\"snapshot_id\":\"g1-9\"")
        .hasLineCount(1);
    gateway.staff("DELETE /admin/v1/groups/g1/snapshots?older_than=7d", "{\"items\":[]}");
    assertThat(cli.run("snapshot", "delete", "g1", "--older-than", "7d").code()).isZero();
    assertThat(cli.run("snapshot", "delete", "g1").code()).isEqualTo(2);
  }

  @Test
  void oneSnapshotIsDeleted() {
    String on = "{\"snapshot_id\":\"g1-9\",\"group_id\":\"g1\",\"node_id\":\"%s\"}";
    gateway.staff(
        "GET /admin/v1/groups/g1/snapshots",
        "{\"items\":[%s,%s,%s]}"
            .formatted(on.formatted("n1"), on.formatted("n2"), on.formatted("n3")));
    gateway.staff(
        "DELETE /admin/v1/groups/g1/snapshots/g1-9?node=n2",
        "{\"items\":[" + on.formatted("n1") + "],\"unanswered\":[\"n3\"]}");
    assertThat(cli.run("snapshot", "delete", "g1", "g1-9", "--node", "n2").err())
        .contains("n3 did not respond", "Deleted g1-9 on n2.");
    assertThat(cli.run("snapshot", "delete", "g1", "g1-9", "--keep", "1").code()).isEqualTo(2);
    assertThat(cli.run("snapshot", "delete", "g1", "--node", "n2", "--keep", "1").code())
        .isEqualTo(2);
  }

  @Test
  void aSnapshotIsDownloaded(@TempDir Path directory) throws IOException {
    gateway.staff("GET /admin/v1/groups/g1/snapshots/g1-9/file", "its bytes");
    Path file = directory.resolve("file");
    assertThat(cli.run("snapshot", "download", "g1", "g1-9", file.toString()).err())
        .isEqualTo("written to " + file + "\n");
    assertThat(file).hasContent("its bytes");
    assertThat(cli.run("snapshot", "download", "g1", "g1-9", "-").out()).isEqualTo("its bytes");
    assertThat(cli.run("snapshot", "download", "g1", "g1-8", file.toString()).code()).isEqualTo(3);
    assertThat(directory).isDirectoryNotContaining("glob:**.partial");
  }

  @Test
  void whatIsWrongWithAStoreIsSaid(@TempDir Path directory) {
    String absent = directory.resolve("absent").toString();
    assertThat(cli.run("backup", "list", "--directory", absent).err())
        .isEqualTo("error: there is no directory " + absent + "\n");
    assertThat(cli.run("backup", "list", "--key-file", absent).code()).isEqualTo(2);
    Cli.Result extracted = cli.run("backup", "extract", "b", "-");
    assertThat(extracted.err()).contains("by --directory or --config");
    assertThat(extracted.out()).isEqualTo("{\"incomplete_output\":true}\n");
  }

  @Test
  void aBackupIsCreatedAndItsRestorePlanned() {
    String job =
        "{\"job_id\":\"1\",\"kind\":\"backup.create\",\"target\":\"backup/%s\",\"state\":\"ok\",\"ended_at\":\"now\"}";
    String backup = "{\"backup_id\":\"b\",\"tenant\":\"acme\",\"keys\":5,\"created_at\":\"now\"}";
    gateway.staff("POST /admin/v1/backups?tenant=acme", job.formatted("b"));
    gateway.staff("POST /admin/v1/groups/g1/backups", job.formatted("g"));
    gateway.staff("GET /admin/v1/backups/b", backup);
    assertThat(cli.run("backup", "create", "--tenant", "acme", "--wait", "-o", "json").out())
        .startsWith("{\n  \"id\" : \"b\",\n  \"items\" : [ {\n    \"format\"");
    assertThat(cli.run("backup", "create", "--group", "g1", "--no-wait", "-o", "json").out())
        .contains("\"id\" : \"g\"", "\"job_id\" : \"1\"");

    gateway.staff(
        "POST /admin/v1/backups/b:plan-restore",
        "{\"backup_id\":\"b\",\"kind\":\"in_place\",\"source\":\"acme\",\"target\":\"acme\",\"created_at\":\"now\","
            + "\"keys\":5,\"size_bytes\":9,\"replaced_keys\":7,\"estimated_seconds\":1}");
    assertThat(cli.run("restore", "plan", "b", "--in-place", "acme").out())
        .isEqualTo(
            "5 keys (9 B) of acme, as of now, in place of the 7 present keys of acme, which are backed"
                + " up first; takes about 1 s\n");
    assertThat(cli.run("restore", "plan", "b", "--in-place", "acme", "--json").out())
        .contains("\"tenant\" : \"acme\"", "\"replaced_keys\" : 7");

    gateway.staff("GET /admin/v1/backups/b", backup.replace("acme", "system"));
    assertThat(cli.run("restore", "plan", "b", "--in-place", "acme").out())
        .startsWith("the keys of acme among the 5 keys (9 B) of a cluster backup, as of now,")
        .endsWith("; takes up to about 1 s\n");
  }

  @Test
  void aPlanDescribesThePrefixAndTheTime() {
    gateway.staff(
        "GET /admin/v1/backups/b", "{\"backup_id\":\"b\",\"tenant\":\"acme\",\"shards\":16}");
    gateway.staff(
        "POST /admin/v1/backups/b:plan-restore",
        """
        {"kind":"in_place","source":"acme","target":"acme","created_at":"then","keys":5,"size_bytes":9,
         "replaced_keys":2,"estimated_seconds":1,"prefix":"a/","at":"latest"}\
        """);

    assertThat(
            cli.run(
                    "restore",
                    "plan",
                    "b",
                    "--in-place",
                    "acme",
                    "--prefix",
                    "a/",
                    "--at",
                    "latest")
                .out())
        .startsWith("the keys of acme that begin with \"a/\" among the 5 keys (9 B) of the backup,")
        .contains(
            "changes from then to the latest one",
            "the 2 present keys of acme that begin with \"a/\"");
    assertThat(gateway.lastBody()).contains("\"prefix\":\"a/\"", "\"at\":\"latest\"");
  }

  @Test
  void theRestoreOfAFileSaysHowToUploadIt() {
    assertThat(cli.run("restore", "start", "payments.qbackup", "--into", "copy").err())
        .contains("payments.qbackup names a file", "quorate backup upload");
  }

  @Test
  void ignoredOptionsOfARestoreAreReported() {
    gateway.staff(
        "GET /admin/v1/backups/b",
        "{\"backup_id\":\"b\",\"tenant\":\"acme\",\"shards\":16,\"created_at\":\"now\"}");
    gateway.staff(
        "POST /admin/v1/backups/b:plan-restore",
        "{\"backup_id\":\"b\",\"kind\":\"new_tenant\",\"created_at\":\"now\"}");
    String error = "--source names other, but the backup has only the keys of acme";
    assertThat(cli.run("restore", "plan", "b", "--source", "acme").err()).isEmpty();
    assertThat(cli.run("restore", "plan", "b", "--source", "other").err()).contains(error);
    assertThat(cli.run("restore", "start", "b", "--source", "other", "--into", "x").err())
        .contains(error);
    assertThat(cli.run("restore", "plan", "b", "--in-place", "acme", "--into", "x").err())
        .contains("--into is ignored");
  }

  @Test
  void aDamagedBackupIsDeleted() {
    gateway.refuseStaff("GET /admin/v1/backups/b", ErrorCode.BACKUP_DAMAGED);
    gateway.staff("DELETE /admin/v1/backups/b", "{\"backup_id\":\"b\",\"created_at\":\"now\"}");
    assertThat(cli.run("backup", "delete", "b").err())
        .contains("This deletes a damaged backup.")
        .contains("error: there is no terminal to confirm at; confirm with --yes\n");
    assertThat(cli.run("backup", "delete", "b", "--yes").code()).isZero();
  }

  @Test
  void theDeletionOfAGroupsBackupNamesTheGroup() {
    gateway.staff(
        "GET /admin/v1/backups/b",
        "{\"backup_id\":\"b\",\"tenant\":\"system\",\"group\":\"g1\",\"keys\":5,\"created_at\":\"now\"}");
    assertThat(cli.run("backup", "delete", "b").err()).contains("a backup of g1 with 5 keys");
  }

  /** Backups that the new rules do not keep are deleted. */
  @Test
  void aScheduleKeepsTheRulesThatAreNotGiven() {
    String present =
        "{\"tenant\":\"acme\",\"cron\":\"0 3 * * *\",\"time_zone\":\"Europe/Berlin\",\"keep\":3,\"keep_days\":0,"
            + "\"keep_weeks\":5,\"keep_months\":12,\"trial\":true,\"next_at\":\"soon\",\"keep_within\":\"30d\"}";
    gateway.staff("GET /admin/v1/backup-schedules", "{\"items\":[" + present + "]}");
    gateway.staff("PUT /admin/v1/backup-schedules/acme", present);
    gateway.staff("PUT /admin/v1/backup-schedules/other", present);
    String[] schedule = {"backup", "schedule", "acme", "--cron", "0 4 * * *"};
    assertThat(cli.run("backup", "schedules").out())
        .containsPattern("TENANT +CRON +TIME ZONE +KEEP +NEXT +TEST RESTORE +RETENTION")
        .containsPattern("Europe/Berlin +3 +soon +yes")
        .contains(
            "yes",
            "the last 3, all younger than 30 days, one a week for 5 weeks, one a month for 12 months");
    assertThat(cli.run(schedule).code()).isZero();
    assertThat(gateway.lastBody())
        .contains("\"cron\":\"0 4 * * *\"", "\"time_zone\":\"Europe/Berlin\"", "\"keep\":3")
        .contains("\"keep_weeks\":5", "\"keep_months\":12", "\"trial\":true")
        .contains("\"keep_within\":\"30d\"");
    assertThat(cli.run(with(schedule, "--no-try", "--keep-weeks", "0")).code()).isZero();
    assertThat(gateway.lastBody())
        .contains("\"keep_weeks\":0", "\"keep_months\":12", "\"trial\":false");
    assertThat(cli.run("backup", "schedule", "other", "--cron", "0 4 * * *", "--try").code())
        .isZero();
    assertThat(gateway.lastBody()).contains("\"trial\":true").doesNotContain("Berlin", "12");
  }

  @Test
  void aScheduleSaysWhatItHasChanged() {
    String present =
        "{\"tenant\":\"acme\",\"cron\":\"0 3 * * *\",\"time_zone\":\"UTC\",\"keep\":3,\"next_at\":\"soon\"}";
    gateway.staff("GET /admin/v1/backup-schedules", "{\"items\":[" + present + "]}");
    gateway.staff("PUT /admin/v1/backup-schedules/acme", present.replace("0 3", "0 4"));

    assertThat(cli.run("backup", "schedule", "acme", "--cron", "0 4 * * *").err().strip())
        .isEqualTo("changed the schedule of acme: cron from '0 3 * * *' to '0 4 * * *'");
  }

  @Test
  void scrubsAreShownAndStarted() {
    String scrubs =
        """
        {"items":[{"group_id":"g1","node_id":"n1","state":"%s","ended_at":"2025-01-02T03:04:05Z",
          "duration_ms":2000,"bytes":4096,"found_damage":true,"damaged_files":["store","log"]}],
         "unanswered":["n3"]}
        """;
    gateway.staff("GET /admin/v1/groups/g1/scrubs", scrubs.formatted("idle"));
    gateway.staff("POST /admin/v1/groups/g1/scrubs", scrubs.formatted("queued"));

    Cli.Result shown = cli.run("cluster", "scrub", "g1");
    assertThat(shown.out()).contains("idle", "found damage: store, log");
    assertThat(shown.out() + shown.err()).contains("n3 did not respond");
    assertThat(cli.run("cluster", "scrub", "g1", "--start", "--node", "n1").out())
        .contains("queued");
    assertThat(gateway.lastBody()).contains("\"node\":\"n1\"");
  }

  @Test
  void startingAScrubFailsIfAWantedNodeDoesNotRespond() {
    String scrubs =
        """
        {"items":[{"group_id":"g1","node_id":"n1","state":"queued"}],"unanswered":["n3"]}
        """;
    gateway.staff("GET /admin/v1/groups/g1/scrubs", scrubs);
    gateway.staff("POST /admin/v1/groups/g1/scrubs", scrubs);

    Cli.Result started = cli.run("cluster", "scrub", "g1", "--start");

    assertThat(started.code()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(started.out()).contains("queued");
    assertThat(cli.run("cluster", "scrub", "g1", "--start", "--node", "n1").code()).isZero();
    assertThat(cli.run("cluster", "scrub", "g1").code()).isZero();
  }

  @Test
  void aCompactionAsksFirst() {
    gateway.staff(
        "POST /admin/v1/groups/g1/compact",
        "{\"group_id\":\"g1\",\"compact_revision\":7,\"revision\":9}");
    Cli.Result unasked = cli.run("compact", "g1", "--revision", "7");
    assertThat(unasked.code()).isEqualTo(7);
    assertThat(unasked.err()).contains("from before revision 7");
    assertThat(gateway.requests()).noneMatch(request -> request.startsWith("POST /admin"));
    assertThat(cli.run("compact", "g1", "--revision", "7", "--yes").out())
        .isEqualTo("g1 keeps history from revision 7; it is at 9\n");
    assertThat(cli.run("compact", "g1", "--yes", "--json").out()).contains("\"compact_revision\"");
    assertThat(cli.run("compact", "g9", "--yes").code()).isEqualTo(3);
  }

  @Test
  void tenantsAndTheirHistory() {
    String tenant = "{\"name\":\"default\",\"tenant_id\":2,\"shards\":16,\"history_window\":%s}";
    gateway.staff("GET /admin/v1/tenants", "{\"items\":[" + tenant.formatted("null") + "]}");
    gateway.staff("PATCH /admin/v1/tenants/default", tenant.formatted("\"2m\""));
    assertThat(cli.run("tenant", "list").out()).contains("default").contains("cluster");
    assertThat(cli.run("tenant", "update", "default", "--history-window", "2m").out())
        .isEqualTo("default can read back: 2m\n");
    assertThat(cli.run("tenant", "update", "nobody", "--history-window", "2m").code()).isEqualTo(3);
    assertThat(cli.run("tenant", "update", "default").code()).isEqualTo(2);
  }

  @Test
  void usageShowsTheSizeAndReachOfTheHistory() {
    gateway.staff(
        "GET /admin/v1/tenants/acme/usage",
        """
        {"name":"acme","keys":3,"bytes":90,"complete":true,"quota_state":"ok",
         "history":{"bytes":2048,"since":"2025-01-02T03:04:05Z"}}
        """);
    assertThat(cli.run("tenant", "usage", "acme").out()).hasLineCount(1);
    assertThat(cli.run("tenant", "usage", "acme", "--history").out())
        .endsWith("quota: none\nhistory: 2.0 KiB, back to 2025-01-02T03:04:05Z\n");
  }

  @Test
  void unknownUsageIsNotPrintedAsZero() {
    String usage =
        "{\"name\":\"acme\",\"keys\":%s,\"bytes\":0,\"complete\":false,\"quota_state\":\"ok\"}";
    gateway.staff("GET /admin/v1/tenants/acme/usage", usage.formatted(0));
    assertThat(cli.run("tenant", "usage", "acme").out()).contains("is unknown").doesNotContain("0");

    gateway.staff("GET /admin/v1/tenants/acme/usage", usage.formatted(3));
    assertThat(cli.run("tenant", "usage", "acme").out()).contains("at least 3 keys");

    gateway.staff(
        "GET /admin/v1/groups",
        "{\"items\":[{\"group_id\":\"g1\",\"state\":\"unreachable\",\"term\":0}]}");
    assertThat(cli.run("cluster", "groups").out()).contains("unreachable").doesNotContain("0");
  }

  @Test
  void rateLimitsAreShownAndTheirRemovalIsConfirmed() {
    String tenant = "{\"name\":\"acme\",\"tenant_id\":3,\"shards\":16%s}";
    gateway.staff(
        "GET /admin/v1/tenants/acme", tenant.formatted(",\"rates\":{\"requests_per_second\":10}"));
    gateway.staff("PATCH /admin/v1/tenants/acme", tenant.formatted(""));
    gateway.staff(
        "GET /admin/v1/tenants/acme/usage",
        "{\"name\":\"acme\",\"keys\":3,\"bytes\":90,\"complete\":true,\"quota_state\":\"ok\"}");
    assertThat(cli.run("quota", "show", "acme").out()).endsWith("\nrequests per second: 10\n");
    assertThat(cli.run("quota", "show", "acme", "--json").out())
        .startsWith(cli.run("tenant", "usage", "acme", "--json").out().replaceAll("\\s*}\\s*$", ""))
        .contains("requests_per_second");
    assertThat(cli.run("quota", "set", "acme", "--requests-per-second", "none").out())
        .endsWith("\nrequests per second: none (the default applies)\n");
  }

  @Test
  void aWarningThresholdWithoutAQuotaIsReported() {
    String tenant = "{\"name\":\"acme\",\"tenant_id\":3,\"shards\":16,\"quota\":null}";
    gateway.staff("GET /admin/v1/tenants/acme", tenant);
    gateway.staff("PATCH /admin/v1/tenants/acme", tenant);
    Cli.Result result = cli.run("quota", "set", "acme", "--warn-percent", "70");
    assertThat(result.code()).isZero();
    assertThat(result.err()).contains("--warn-percent is ignored");
    assertThat(result.out()).startsWith("acme has no storage quota");
  }

  @Test
  void aTenantIsMadeAndWhatItMayStore() throws IOException {
    String tenant =
        "{\"name\":\"acme\",\"tenant_id\":3,\"state\":\"%s\",\"shards\":16,\"quota\":%s}";
    String quota = "{\"max_bytes\":1048576,\"max_keys\":null,\"warn_percent\":80}";
    gateway.staff("POST /admin/v1/tenants", tenant.formatted("active", "null"));
    gateway.staff("GET /admin/v1/tenants/acme", tenant.formatted("active", quota));
    gateway.staff("PATCH /admin/v1/tenants/acme", tenant.formatted("active", quota));
    gateway.staff("POST /admin/v1/tenants/acme:suspend", tenant.formatted("suspended", "null"));
    gateway.staff(
        "GET /admin/v1/tenants/acme/usage",
        "{\"name\":\"acme\",\"keys\":3,\"bytes\":2048,\"complete\":true,\"quota\":"
            + quota
            + ",\"quota_state\":\"warning\"}");
    Path password = Files.writeString(home.resolve("password"), "secret\n");
    assertThat(
            cli.run("tenant", "create", "acme", "--owner", "ann", "--password-file", "" + password)
                .out())
        .isEqualTo("made acme with 16 shards\n");
    assertThat(cli.run("quota", "set", "acme", "--max-bytes", "1MiB").out())
        .isEqualTo("acme may store: 1.0 MiB\n");
    assertThat(cli.run("quota", "set", "acme").code()).isEqualTo(2);
    assertThat(cli.run("quota", "set", "acme", "--max-keys", "0").code()).isEqualTo(2);
    assertThat(cli.run("tenant", "usage", "acme").out())
        .isEqualTo("acme has 3 keys with 2.0 KiB; quota: 1.0 MiB (warning)\n");
    assertThat(cli.run("tenant", "suspend", "acme").out()).isEqualTo("acme is suspended\n");
    assertThat(cli.run("tenant", "delete", "acme").code()).isEqualTo(7);
  }

  private void health(String state, String findings) {
    gateway.staff(
        "GET /admin/v1/health",
        "{\"state\":\"%s\",\"checked_at\":\"2026-01-01T00:00:00Z\",\"findings\":[%s]}"
            .formatted(state, findings));
  }

  @Test
  void aRestoreUsesTheTimeThatItHasPrinted() {
    String at = "2026-12-31T14:05:00.123Z";
    gateway.beforeRequest(request -> {
      if (request.contains("/restore-range")) {
        gateway.staff(request, "{\"archive\":true,\"backup_id\":\"b\",\"at\":\"" + at + "\"}");
      }
    });
    gateway.staff(
        "POST /admin/v1/restores",
        "{\"job_id\":\"7\",\"kind\":\"backup.restore\",\"target\":\"backup/b\",\"state\":\"running\",\"subject\":\"admin\",\"started_at\":\"2027-01-01T00:00:00Z\"}");

    assertThat(cli.run("restore", "start", "--into", "copy", "--at", "5s", "--no-wait").err())
        .contains("the last one before " + at);
    assertThat(gateway.lastBody()).contains("\"at\":\"" + at + "\"");
  }

  @Test
  void theStatusOfBackupsShowsGapsAndFailsForALoss() {
    gateway.staff(
        "GET /admin/v1/backup-status?tenant=acme",
        """
        {"checked_at":"2027-01-01T12:00:00Z","archive":true,"complete":true,"backups":[],
         "archive_losses":[{"problem":"a file is damaged","found_at":"2027-01-01T11:00:00Z"}],
         "tenants":[{"tenant":"acme","tenant_id":3,"newest_at":"2027-01-01T11:59:00Z","backup_id":"b2","gaps":1,"gap_ms":3600000,"key_ids":["k1"],
           "ranges":[{"from":"2027-01-01T03:00:00Z","to":"2027-01-01T10:00:00Z","backup_id":"b1"},
                     {"from":"2027-01-01T11:00:00Z","to":"2027-01-01T11:59:00Z","backup_id":"b2"}]}]}
        """);

    var status = cli.run("backup", "status", "acme");

    assertThat(status.out())
        .containsPattern("acme +2027-01-01T11:59:00Z +b2 +1 \\(.*\\) +k1")
        .containsPattern("2027-01-01T10:00:00Z +2027-01-01T11:00:00Z .* a gap");
    assertThat(status.err()).contains("warning: a file is damaged");
    assertThat(status.code()).isEqualTo(6);
  }

  @Test
  void theStatusOfBackupsNamesThePeriodOfEachCountAndTheKindOfEachGap() {
    gateway.staff(
        "GET /admin/v1/backup-status?tenant=acme",
        """
        {"checked_at":"2027-01-01T12:00:00Z","archive":true,"complete":true,
         "tenants":[{"tenant":"acme","newest_at":"2027-01-01T11:59:00Z","backup_id":"b2","gaps":2,"gap_ms":3602000,"recent_gaps":1,"recent_gap_ms":2000,
           "ranges":[{"from":"2027-01-01T03:00:00Z","to":"2027-01-01T10:00:00Z","backup_id":"b1","gap_after":"missing"},
                     {"from":"2027-01-01T11:00:00Z","to":"2027-01-01T11:30:00Z","backup_id":"b2","gap_after":"pause"},
                     {"from":"2027-01-01T11:30:02Z","to":"2027-01-01T11:59:00Z","backup_id":"b2","gap_after":"pending"}]}]}
        """);

    var status = cli.run("backup", "status", "acme");

    assertThat(status.out())
        .containsPattern("GAPS SINCE BACKUP +ENCRYPTION KEY")
        .containsPattern("b2 +1 \\(2")
        .containsPattern("T10:00:00Z +2027-01-01T11:00:00Z .* nothing: a gap with missing changes")
        .containsPattern("T11:30:00Z +2027-01-01T11:30:02Z .* a gap, but no changes are missing");
    assertThat(status.err()).contains("Gaps from 2027-01-01T03:00:00Z to 2027-01-01T11:59:00Z: 2");
  }

  @Test
  void aSupportBundleNamesNoKeys() {
    gateway.staff(
        "GET /admin/v1/jobs",
        """
        {"items":[{"job_id":"8","kind":"kv.revert","target":"key/sessions/secret","state":"ok",
        "description":"Revert keys of acme",
          "subject":"ann","started_at":"2026-01-01T00:05:00Z"}]}\
        """);
    assertThat(cli.run("cluster", "bundle").out())
        .contains("key/…")
        .doesNotContain("sessions/secret");
  }
}
