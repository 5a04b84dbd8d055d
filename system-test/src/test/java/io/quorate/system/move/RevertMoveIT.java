package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RevertInfo;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertRequests.GetRevert;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.model.watch.Positions;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reverts of a tenant whose shards have moved, or are moving, between groups on other nodes. */
@LongTest
final class RevertMoveIT {
  private static final String TENANT = "default";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient owner;
  @AutoClose private static KvApi http;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start("revert-moves", new DevCluster.Options(3, Map.of()).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    owner = cluster.client(TENANT);
    http = new KvApi(cluster);
  }

  @BeforeEach
  void gatherTheShards() throws InterruptedException {
    moves.move(TENANT, "g1");
  }

  private static Map<String, String> put(String prefix, int count, String value)
      throws IOException {
    Map<String, String> rows = new HashMap<>();
    IntStream.range(0, count).forEach(i -> rows.put(prefix + i, value));
    http.putAll(rows);
    return rows;
  }

  private static String position() {
    return Positions.of(owner.kv().page(ScanRequest.all(), 1, null).revisions()).text();
  }

  /** Returns the position with which the web UI and the CLI undo the deletion. */
  private static String delete(String prefix) throws IOException {
    return http.send("DELETE", "/v1/kv?prefix=" + prefix + "&confirm=" + prefix, new byte[0])
        .expect(200)
        .header("Quorate-Undo-Position")
        .orElseThrow();
  }

  private static RevertInfo begin(String prefix, String before) {
    return owner.admin().call(new StartRevert(prefix.getBytes(UTF_8), null, before, false));
  }

  private static RevertInfo awaitOk(RevertInfo begun) throws InterruptedException {
    moves.awaitOk(begun.job());
    return owner.admin().call(new GetRevert(begun.job().jobId()));
  }

  /** Reverts as the CLI does, and checks that the job does what the preview has listed. */
  private static RevertInfo revert(String prefix, String before) throws InterruptedException {
    RevertPreview preview =
        owner
            .admin()
            .call(new PreviewRevert(prefix.getBytes(UTF_8), null, before, false, null, null));
    RevertInfo done = awaitOk(begin(prefix, preview.position()));
    assertThat(preview.items()).hasSize((int) (done.restored() + done.deleted()));
    assertThat(preview.items())
        .filteredOn(item -> item.effect().equals("delete"))
        .hasSize((int) done.deleted());
    return done;
  }

  @Test
  void aDeletionAndItsUndoAreUndoneAfterMoves() throws Exception {
    Map<String, String> rows = put("undo/", 100, "right");
    String beforeDeletion = delete("undo/");
    moves.move(TENANT, "g2", "0-7");
    moves.move(TENANT, "g3", "4-15");
    cluster.admin().makeLeader("g1", "n1");
    cluster.admin().makeLeader("g2", "n2");
    cluster.admin().makeLeader("g3", "n3");
    RevertInfo undo = revert("undo/", beforeDeletion);
    assertThat(http.scan("undo/")).isEqualTo(rows);

    moves.move(TENANT, "g1");
    assertThat(revert("undo/", undo.undoPosition()).deleted()).isEqualTo(100);
    assertThat(http.scan("undo/")).isEmpty();
  }

  @Test
  void aTimeBeforeAMoveIsReachedForAPrefixAndForOneKey() throws Exception {
    Map<String, String> rows = put("time/", 50, "right");
    // A time can mean a state that is a quarter of a second earlier.
    Instant time = Instant.now().plusMillis(500);
    Await.untilTrue("the time has passed", () -> Instant.now().isAfter(time.plusMillis(500)));
    put("time/", 60, "wrong");
    moves.move(TENANT, "g2");

    StartRevert oneKey = new StartRevert(null, "time/7".getBytes(UTF_8), time.toString(), false);
    assertThat(awaitOk(owner.admin().call(oneKey)).restored()).isEqualTo(1);
    assertThat(revert("time/", time.toString()).restored()).isEqualTo(49);
    assertThat(http.scan("time/")).isEqualTo(rows);
  }

  @Test
  void itOutlastsTheLeaderOfAFormerOwner() throws Exception {
    Map<String, String> rows = put("crash/", 5_000, "right");
    String before = delete("crash/");
    moves.move(TENANT, "g2");
    cluster.admin().makeLeaderOfAllGroups("n2");
    cluster.admin().makeLeader("g1", "n1");
    RevertInfo begun = begin("crash/", before);
    cluster.node("n1").kill();
    assertThat(awaitOk(begun).restored()).isEqualTo(5_000);
    assertThat(http.scan("crash/")).isEqualTo(rows);
    cluster.node("n1").restart();
    cluster.awaitServing();
  }

  @Test
  void overlappingRevertsNeitherFailNorPostponeAMove() throws Exception {
    Map<String, String> rows = new HashMap<>();
    for (int i = 0; i < 40; i++) {
      rows.putAll(put("many/" + i + "/", 20, "right"));
    }
    String before = position();
    var _ = delete("many/");
    Deque<RevertInfo> running = new ArrayDeque<>();
    int begun = 0;
    running.add(begin("many/" + begun++ + "/", before));
    JobInfo move = moves.start(TENANT, "g2", null);
    // Each revert begins before the previous one has ended.
    while (!moves.shards(TENANT).get(0).group().equals("g2")) {
      assertThat(begun).as("reverts before the handover").isLessThan(40);
      running.add(begin("many/" + begun++ + "/", before));
      if (running.size() == 4) {
        assertThat(awaitOk(running.removeFirst()).restored()).isEqualTo(20);
      }
    }
    for (RevertInfo revert : running) {
      assertThat(awaitOk(revert).restored()).isEqualTo(20);
    }
    moves.awaitOk(move);
    assertThat(revert("many/", before).restored()).isEqualTo(20L * (40 - begun));
    assertThat(http.scan("many/")).isEqualTo(rows);
  }
}
