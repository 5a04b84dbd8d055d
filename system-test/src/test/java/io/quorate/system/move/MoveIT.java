package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Admin;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Page;
import io.quorate.client.QuorateClient;
import io.quorate.client.ReadOptions;
import io.quorate.client.ScanRequest;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.client.admin.TenantUsage;
import io.quorate.model.watch.Positions;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows a tenant when its shards move, on a cluster without faults. */
@LongTest
final class MoveIT {
  private static final String PASSWORD = "a long enough password";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private QuorateClient owner;
  private Kv kv;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start(
            "moves",
            new DevCluster.Options(3, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "2000"))
                .forBusyMachine());
    moves = new Moves(cluster.client("system"));
  }

  private void create(String tenant) throws Exception {
    Path password = Files.writeString(cluster.data().resolve("owner.password"), PASSWORD);
    cli("tenant create " + tenant + " --owner ann --password-file " + password);
    assertThat(moves.shards(tenant))
        .singleElement()
        .extracting(ShardRange::lastShard)
        .isEqualTo(15);
    owner = QuorateClient.builder(cluster.url()).build();
    var _ = owner.auth().login(tenant, "ann", PASSWORD);
    kv = owner.kv();
    moves.move(tenant, "g1");
  }

  private static Command.Ended attempt(String line) throws IOException {
    return new Cli(cluster, cluster.signIn("system")).runInProcess(line.split(" "));
  }

  private static String cli(String line) throws IOException {
    return attempt(line).orFail().out();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private void putAll(String value) {
    IntStream.range(0, 40).forEach(i -> kv.put("k" + i, bytes(value)));
  }

  private List<String> values(ScanRequest scan) {
    return kv.scan(scan).stream().map(KeyValue::valueText).toList();
  }

  @Test
  void theHistoryIsReadThroughAllOwnersUntilItIsCompacted() throws Exception {
    create("history");
    putAll("old");
    long etag = kv.get("k1").orElseThrow().modRevision();
    Page page = kv.page(ScanRequest.all(), 10, null);
    String position = Positions.of(page.revisions()).text();
    putAll("middle");
    moves.move("history", "g2", "0-7");
    kv.delete("k1");
    moves.move("history", "g3");
    putAll("new");
    moves.move("history", "g1");

    assertThat(kv.get(bytes("k1"), ReadOptions.atRevision(etag)).orElseThrow().valueText())
        .isEqualTo("old");
    assertThat(kv.page(ScanRequest.all(), 100, page.nextPageToken()).items())
        .hasSize(30)
        .extracting(KeyValue::valueText)
        .containsOnly("old");
    assertThat(values(ScanRequest.all().withAsOf(position))).hasSize(40).containsOnly("old");
    assertThat(
            owner
                .browse()
                .history(bytes("k1"))
                .map(one -> one.record() == null ? "-" : one.record().valueText()))
        .containsExactly("new", "-", "middle", "old");
    assertThat(events(WatchRequest.key(bytes("k1")).fromRevision(etag), 4))
        .containsExactly("old", "middle", "-", "new");
    assertThat(
            events(WatchRequest.all().after(position), 81).stream()
                .collect(Collectors.groupingBy(value -> value, Collectors.counting())))
        .isEqualTo(Map.of("middle", 40L, "-", 1L, "new", 40L));
    assertThat(
            new Cli(cluster, new Session(cluster.url(), "history", "ann", PASSWORD))
                .runInProcess("kv", "revert", "--prefix", "k", "--before", position, "--dry-run")
                .orFail()
                .out())
        .contains("40 restored");
    try (KvApi http =
        new KvApi(cluster.url(), new Session(cluster.url(), "history", "ann", PASSWORD))) {
      JsonNode split =
          http.send("GET", "/v1/watch?prefix=k&start_revision=" + etag, new byte[0]).json();
      assertThat(split.required("detail").asText()).contains("in several groups");
      assertThat(
              events(
                  WatchRequest.all().fromRevision(split.required("compact_revision").asLong() + 1),
                  40))
          .containsOnly("new");
    }

    String inG3 = Positions.of(Map.of("g3", kv.get("k1").orElseThrow().modRevision())).text();
    assertThat(values(ScanRequest.all().withAsOf(inG3))).hasSize(40);
    kv.compact(0);
    assertThatThrownBy(() -> values(ScanRequest.all().withAsOf(inG3)))
        .hasMessageContaining("compacted");
    assertThatThrownBy(() -> kv.get(bytes("k1"), ReadOptions.atRevision(etag)))
        .hasMessageContaining("compacted");
  }

  private List<String> events(WatchRequest request, int count) {
    try (Watch watch = kv.watch(request)) {
      return Stream.generate(() -> watch.next(Await.PATIENCE).orElseThrow().changes().get(0))
          .limit(count)
          .map(change -> change.isPut() ? change.put().valueText() : "-")
          .toList();
    }
  }

  @Test
  void aGrantThatIsRetriedAfterASplitReturnsItsLease() throws Exception {
    create("grant");
    try (KvApi http =
        new KvApi(cluster.url(), new Session(cluster.url(), "grant", "ann", PASSWORD))) {
      Callable<JsonNode> grant =
          () ->
              http.postJson("/v1/leases", "{\"ttl\":\"5m\"}", "Idempotency-Key", "once")
                  .json()
                  .required("id");
      JsonNode id = grant.call();
      moves.move("grant", "g2", "8-15");
      assertThat(grant.call()).isEqualTo(id);
    }
  }

  @Test
  void aScanOfTheTimeOfAHandoverHasNoWriteFromAfterTheTimeThatItReports() throws Exception {
    create("clock");
    try (KvApi http =
            new KvApi(cluster.url(), new Session(cluster.url(), "clock", "ann", PASSWORD));
        ClientThreads writer = new ClientThreads("writer")) {
      writer.start(
          30_000,
          () -> kv,
          same -> kv.put("sent", bytes("" + System.currentTimeMillis())).modRevision() > 0,
          ended -> {});
      long startMs = System.currentTimeMillis();
      Await.untilTrue(
          "writes are older than a time mark",
          () ->
              kv.get("sent")
                  .filter(sent -> Long.parseLong(sent.valueText()) > startMs + 1_000)
                  .isPresent());
      for (String target : List.of("g2", "g1", "g3", "g2")) {
        moves.move("clock", target);
        JsonNode page = http.page("/v1/kv?before=" + moves.shards("clock").get(0).movedAt());
        assertThat(page.at("/items/0/value").asLong())
            .isBetween(1L, Instant.parse(page.required("as_of").asText()).toEpochMilli());
      }
    }
  }

  @Test
  void theUsageStaysTheSameDuringAndAfterMoves() throws Exception {
    create("counted");
    putAll("v");
    Admin admin = moves.staff().admin();
    Await.untilTrue("the usage is reported", () -> admin.tenantUsage("counted").keys() == 40);
    Set<Long> seen = ConcurrentHashMap.newKeySet();
    try (ClientThreads reader = new ClientThreads("reader")) {
      reader.start(
          30_000,
          () -> admin,
          same -> {
            TenantUsage usage = same.tenantUsage("counted");
            return usage.complete() && seen.add(usage.keys());
          },
          ended -> {});
      moves.move("counted", "g2");
      moves.move("counted", "g3");
      Await.untilTrue(
          "the group names its new tenant",
          () ->
              Objects.requireNonNull(admin.group("g3").contents()).largest().stream()
                  .anyMatch(share -> share.name().equals("counted")));
      assertThat(seen).containsExactly(40L);
      kv.put("last", bytes("v"));
      Await.untilTrue("the new group reports", () -> seen.contains(41L));
    }
    assertThat(seen).containsExactlyInAnyOrder(40L, 41L);
  }

  @Test
  void aNearlyFullQuotaIsNeitherDoubledNorForgotten() throws Exception {
    create("quota");
    cli("quota set quota --max-keys 50");
    putAll("v");
    Await.untilTrue(
        "the usage is reported", () -> moves.staff().admin().tenantUsage("quota").keys() == 40);
    try (ClientThreads writer = new ClientThreads("writer")) {
      writer.start(
          30_000,
          () -> kv,
          same -> kv.put("extra", bytes("v")).created() && kv.delete("extra"),
          ended -> {});
      moves.move("quota", "g2");
      moves.move("quota", "g3");
    }
    assertThatThrownBy(() -> IntStream.range(0, 20).forEach(i -> kv.put("more" + i, bytes("v"))))
        .hasMessageContaining("quota");
  }

  @Test
  void restoresFollowTheShardsThroughAGroupThatIsRemoved() throws Exception {
    create("saved");
    putAll("first");
    String first = TenantContents.of(owner);
    String backup = Json.parse(cli("backup create --tenant saved -o json")).required("id").asText();
    String added = cli("cluster add-group --yes").strip();
    cluster.awaitServing();
    kv.put("in-g1", bytes("v"));
    moves.move("saved", added);
    putAll("second");
    kv.delete("k7");
    moves.move("saved", "g2", "4-11");
    kv.put("k8", bytes("third"));
    String last = TenantContents.of(owner);

    assertThat(cli("cluster remove-group " + added + " --dry-run"))
        .contains("loses its history", "saved: shards 0-3 from " + added + " to g2");
    cli("cluster remove-group " + added + " --yes");
    assertThat(moves.shards("saved")).extracting(ShardRange::group).containsOnly("g2");
    assertThat(TenantContents.of(owner)).isEqualTo(last);
    Await.untilTrue(
        "the replicas are deleted",
        () -> {
          try (Stream<Path> files = Files.walk(cluster.data().resolve("n1"))) {
            return files.noneMatch(file -> file.endsWith(added));
          }
        });
    assertThat(cli("cluster add-group --dry-run")).doesNotContain(added);

    Instant afterMoves = Instant.now();
    cli("restore start " + backup + " --into copy --at latest");
    Await.untilTrue(
        "the copy has all keys", () -> moves.staff().admin().tenantUsage("copy").keys() == 40);
    cli("restore in-place " + backup + " saved --yes");
    assertThat(TenantContents.of(owner)).isEqualTo(first);
    cli("restore in-place " + backup + " saved --yes --at " + afterMoves);
    assertThat(TenantContents.of(owner)).isEqualTo(last);

    cluster.stop().orFail();
    cluster.startAgain();
    assertThat(cluster.awaitAgreement())
        .extracting(AdminApi.Group::groupId)
        .containsExactlyInAnyOrder("meta", "g1", "g2", "g3");
  }

  @Test
  void aRevertThatCannotCrossAMoveNamesAWayThatCan() throws Exception {
    create("undone");
    putAll("kept");
    String before = Positions.of(kv.page(ScanRequest.all(), 1, null).revisions()).text();
    Cli ann = new Cli(cluster, new Session(cluster.url(), "undone", "ann", PASSWORD));
    ann.runInProcess("kv", "delete", "--prefix", "k", "--yes").orFail();
    moves.move("undone", "g2");
    Path saved =
        Files.writeString(
            cluster.data().resolve("undone.jsonl"),
            ann.runInProcess("kv", "scan", "--before", before, "-o", "jsonl").orFail().out());
    ann.runInProcess("kv", "import", saved.toString()).orFail();
    assertThat(values(ScanRequest.all())).hasSize(40).containsOnly("kept");
  }

  @Test
  void aChangeThatIsRejectedWhileItIsPlannedIsAudited() throws Exception {
    Admin admin = moves.staff().admin();
    assertThatThrownBy(() -> moves.start("unknown", "g1", "0"))
        .hasMessageContaining("no such tenant");
    assertThatThrownBy(() -> admin.call(new AddMember("g1", "n9", false, false, null, null)))
        .hasMessageContaining("n9");
    Await.untilTrue(
        "both are in the audit log",
        () ->
            admin.audit().page(Map.of("limit", "1000")).items().stream()
                .map(line -> line.action() + " " + line.target() + " " + line.result())
                .toList()
                .containsAll(
                    List.of(
                        "tenant.move tenant/unknown not_found",
                        "member.add group/g1 node_not_found")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tenant move nobody --to g1|no such tenant",
        "tenant move system --to g1|no keys to move",
        "tenant move default --to meta|no data group meta",
        "tenant move default --to g1 --shards 8-16|shards 0 to 15",
        "tenant move default --to g1 --shards 5-4|invalid shards",
        "tenant move default --to g1 --shards 1,2|one shard or one range",
        "cluster remove-group meta|holds the catalog",
        "cluster remove-group g99|no group g99",
        "cluster remove-group g1 --to g1|another group"
      })
  void anImpossibleMoveIsRejectedWithItsReason(String line, String reason) throws IOException {
    Command.Ended ended = attempt(line + " --yes");
    assertThat(ended.exitCode()).isNotZero();
    assertThat(ended.err()).contains(reason);
  }
}
