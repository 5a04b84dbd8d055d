package io.quorate.system.acceptance.api;

import static io.quorate.system.acceptance.api.ProblemAssertions.expectProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.ExitCode;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertRequests.ListReverts;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.model.watch.Positions;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Deleting by prefix and undoing that, as docs/using/UNDO.md describes it. */
@Order(16)
@ExtendWith(SharedCluster.class)
final class RevertIT {
  private static final byte[] NONE = {};
  private static final String UNDO = "To undo this: quorate ";

  private final DevCluster cluster;
  private final String prefix = "revert/" + UUID.randomUUID() + "/";
  @AutoClose private final KvApi http;

  RevertIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  private Command.Ended cli(String line) throws IOException {
    return new Cli(cluster, cluster.session()).runInProcess(line.split(" ", -1));
  }

  private Command.Ended undo(Command.Ended done) throws IOException {
    return cli(done.orFail().err().substring(done.err().indexOf(UNDO) + UNDO.length()).strip()
            + " --yes")
        .orFail();
  }

  private Map<String, String> putKeys(int count) throws IOException {
    Map<String, String> rows = new HashMap<>();
    IntStream.range(0, count).forEach(i -> rows.put(prefix + i, "v" + i));
    http.putAll(rows);
    return rows;
  }

  private Response delete(String encoded) throws IOException {
    return http.send("DELETE", "/v1/kv?prefix=" + encoded + "&confirm=" + encoded, NONE);
  }

  private static String position(Kv kv) {
    return Positions.of(kv.page(ScanRequest.all(), 1, null).revisions()).text();
  }

  @Test
  void thePrintedCommandsUndoADeletionAndItsRevert() throws IOException {
    Map<String, String> rows = putKeys(50);
    Command.Ended deleted = cli("kv delete --yes --prefix " + prefix);
    Map<String, String> later = Map.of(prefix + "new", "kept", prefix + "0", "kept");
    http.putAll(later);

    Command.Ended reverted = undo(deleted);
    assertThat(reverted.out()).startsWith("keys: 49 restored, 0 deleted");
    rows.putAll(later);
    assertThat(http.scan(prefix)).isEqualTo(rows);

    assertThat(undo(reverted).out()).startsWith("keys: 0 restored, 49 deleted");
    assertThat(http.scan(prefix)).isEqualTo(later);
    assertThat(cli("kv reverts").orFail().out().lines().filter(line -> line.contains(prefix)))
        .hasSize(2);
  }

  /** A tenant of its own, since a tenant gets only some lines about keys in an hour. */
  private QuorateClient newTenant(String name, int shards)
      throws IOException, InterruptedException {
    ObjectNode tenant = Json.object().put("name", name).put("shards", shards);
    tenant.putObject("owner").put("username", "admin").put("password", cluster.password());
    cluster.admin().send("POST", "/admin/v1/tenants", tenant.toString()).expect(201);
    return Await.value("the owner signs in", Await.PATIENCE, () -> cluster.client(name));
  }

  private void deleteTenant(String name) throws IOException {
    cluster
        .admin()
        .send("DELETE", "/admin/v1/tenants/" + name + "?grace=0s&confirm=" + name, "")
        .expect(200);
  }

  @Test
  void theTimeInTheAuditLogUndoesADeletionThatFollowedWritesAtOnce() throws Exception {
    try (QuorateClient owner = newTenant("revert-audit", 4)) {
      IntStream.range(0, 20).forEach(i -> owner.kv().put("k" + i, new byte[1]));
      assertThat(owner.kv().deletePrefix(new byte[] {'k'})).isEqualTo(20);
      // This line is usually written before that of the deletion, which then gets its time.
      cluster
          .admin()
          .send("PATCH", "/admin/v1/tenants/revert-audit", "{\"history_window\":\"9m\"}")
          .expect(200);
      String time =
          Await.until(
                  "the deletion is audited",
                  () ->
                      cluster
                          .admin()
                          .get(
                              "/admin/v1/audit?tenant=revert-audit&action=kv.delete_prefix&since=5m")
                          .findValuesAsText("time"),
                  times -> !times.isEmpty())
              .get(0);

      Command.Ended reverted =
          new Cli(cluster, cluster.signIn("revert-audit"))
              .runInProcess("kv", "revert", "--prefix", "k", "--before", time, "--yes");
      assertThat(reverted.orFail().out()).startsWith("keys: 20 restored");
      String job = owner.admin().call(new ListReverts()).get(0).job().jobId();
      expectProblem(http.send("GET", "/admin/v1/reverts/" + job, NONE), 404, "not_found");
    } finally {
      deleteTenant("revert-audit");
    }
  }

  @Test
  void thePreviewListsWhatTheJobThenDoes() throws IOException {
    try (QuorateClient client = cluster.client("default")) {
      putKeys(4);
      http.send("PUT", "/v1/kv/" + prefix + "4?ttl=1h", NONE).expect(201);
      String before = position(client.kv());
      http.putAll(Map.of(prefix + 0, "v0", prefix + 1, "changed", prefix + 5, "new"));
      delete(prefix + 2).expect(200);
      delete(prefix + 4).expect(200);
      String lease = http.postJson("/v1/leases", "{\"ttl\":\"1m\"}").json().required("id").asText();
      http.send("PUT", "/v1/kv/" + prefix + "6?lease=" + lease, NONE).expect(201);

      List<String> paged = new ArrayList<>();
      byte[] start = null;
      do {
        RevertPreview page =
            client
                .admin()
                .call(new PreviewRevert(prefix.getBytes(UTF_8), null, before, false, start, 2));
        assertThat(page.items()).hasSizeLessThanOrEqualTo(2);
        page.items()
            .forEach(item ->
                paged.add(item.effect() + " " + new String(item.key(), UTF_8).replace(prefix, "")));
        start = page.nextStart();
      } while (start != null);
      assertThat(paged)
          .containsExactly("overwrite 1", "undelete 2", "undelete 4", "delete 5", "delete 6");

      String revert = "kv revert --prefix " + prefix + " --before " + before;
      String counts = "3 restored, 2 deleted that were created since";
      assertThat(cli(revert + " --dry-run").orFail().out())
          .contains("undelete   " + prefix + 2, counts);
      assertThat(cli(revert).exitCode()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
      assertThat(cli("kv revert --yes --key " + prefix + " --before " + before).orFail().out())
          .contains("0 restored, 0 deleted");
      assertThat(cli(revert + " --yes").orFail().out()).contains(counts);
      assertThat(http.scan(prefix))
          .hasSize(5)
          .containsEntry(prefix + 1, "v1")
          .containsKeys(prefix + 2, prefix + 4);
      assertThat(client.kv().get(prefix + 4).orElseThrow().end().hasTtl()).isTrue();
      assertThat(http.send("DELETE", "/v1/leases/" + lease, NONE).status()).isLessThan(300);
    }
  }

  @Test
  void aTimeThatCanNotBeReachedStartsNoJob() throws IOException {
    ObjectNode body = Json.object().put("prefix", prefix);
    for (String invalid : List.of("2026-12-28 05:20:20", "2999-01-01T00:00:00Z", "g1:0", "soon")) {
      assertThat(
              expectProblem(
                  http.postJson("/admin/v1/reverts", body.put("before", invalid).toString()),
                  400,
                  "invalid_argument"))
          .startsWith("invalid before: ");
    }
    expectProblem(
        http.postJson("/admin/v1/reverts", body.put("before", "30d").toString()),
        410,
        "revision_compacted");
    assertThat(cli("kv reverts").orFail().out()).doesNotContain(prefix);
  }

  @Test
  void aRawPlusIsPointedOutInReadsAndRejectedInDeletions() throws IOException {
    http.putAll(Map.of(prefix + "pro x", "space", prefix + "pro+x", "plus"));
    JsonNode page = http.page("/v1/kv?prefix=" + prefix + "pro+x");
    assertThat(page.findValuesAsText("value")).containsExactly("plus");
    assertThat(page.required("warning").asText()).contains("%2B", "%20");
    assertThat(http.page("/v1/kv?prefix=" + prefix + "pro%2Bx").has("warning")).isFalse();

    assertThat(expectProblem(delete(prefix + "pro+x"), 400, "invalid_argument"))
        .startsWith("nothing was deleted");
    String before =
        delete(prefix + "pro%20x").expect(200).header("quorate-undo-position").orElseThrow();
    assertThat(http.items("/v1/kv?prefix=" + prefix + "&before=" + before)).hasSize(2);
    assertThat(http.scan(prefix)).containsOnlyKeys(prefix + "pro+x");
  }
}
