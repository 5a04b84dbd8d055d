package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertRequests.GetRevert;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.model.watch.Positions;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Restores in place and reverts of several prefixes and of patterns, such as one namespace's. */
@Order(16)
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.BACKUP)
final class SelectedKeysIT {
  private static final String UNDO = "To undo this: quorate ";
  private static final String SHOP =
      " --pattern /r/*/shop/ --pattern /r/*/*/shop/ --pattern /r/namespaces/shop --prefix /v/*";
  private static final List<String> SELECTED =
      List.of(
          "/r/namespaces/shop",
          "/r/pods/shop/a",
          "/r/pods/shop/b",
          "/r/services/specs/shop/a",
          "/v/*1");
  private static final List<String> OTHERS =
      List.of("/r/namespaces/shop-2", "/r/pods/shop-2/a", "/r/pods/blog/shop", "/s", "/v/1");

  private final DevCluster cluster;
  private final String tenant = "selected-" + UUID.randomUUID().toString().substring(0, 8);
  private QuorateClient owner;

  SelectedKeysIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  private void createTenant(int shards) throws IOException, InterruptedException {
    ObjectNode body =
        Json.object().put("name", tenant).put("shards", shards).put("etcd", shards == 1);
    body.putObject("owner").put("username", "admin").put("password", cluster.password());
    cluster.admin().send("POST", "/admin/v1/tenants", body.toString()).expect(201);
    owner = Await.value("the owner signs in", Await.PATIENCE, () -> cluster.client(tenant));
    SELECTED.forEach(key -> put(key, "right"));
    OTHERS.forEach(key -> put(key, "right"));
  }

  @AfterEach
  void deleteTenant() throws IOException {
    owner.close();
    cluster
        .admin()
        .send("DELETE", "/admin/v1/tenants/" + tenant + "?grace=0s&confirm=" + tenant, "")
        .expect(200);
  }

  private void put(String key, String value) {
    owner.kv().put(key, value.getBytes(UTF_8));
  }

  /** Deletes all keys, and then writes two selected ones and another. */
  private Map<String, String> makeAMistake() {
    assertThat(owner.kv().deletePrefix(new byte[] {'/'})).isEqualTo(10);
    List.of("/r/pods/shop/b", "/r/pods/shop/new", "/r/pods/blog/new")
        .forEach(key -> put(key, "later"));
    return keys();
  }

  private static Map<String, String> repaired() {
    Map<String, String> keys = new TreeMap<>(Map.of("/r/pods/blog/new", "later"));
    SELECTED.forEach(key -> keys.put(key, "right"));
    return keys;
  }

  private Map<String, String> keys() {
    Map<String, String> keys = new TreeMap<>();
    owner
        .kv()
        .page(ScanRequest.all(), 100, null)
        .items()
        .forEach(row -> keys.put(new String(row.key(), UTF_8), new String(row.value(), UTF_8)));
    return keys;
  }

  private String position() {
    return Positions.of(owner.kv().page(ScanRequest.all(), 1, null).revisions()).text();
  }

  private Command.Ended run(String as, String line) throws IOException {
    return new Cli(cluster, cluster.signIn(as)).runInProcess(line.split(" ", -1));
  }

  private Command.Ended run(String line) throws IOException {
    return run(tenant, line).orFail();
  }

  private void undo(Command.Ended done) throws IOException {
    String line = done.err().lines().filter(one -> one.startsWith(UNDO)).findFirst().orElseThrow();
    var _ = run(line.substring(UNDO.length()).replace("'", "") + " --yes");
  }

  private String backUp() throws IOException {
    return Json.parse(run("backup create --json --tenant " + tenant).out()).required("id").asText();
  }

  @Test
  void aRestoreReplacesOnlyTheSelectedKeysAndCanBeUndone() throws Exception {
    createTenant(4);
    String backup = backUp();
    Map<String, String> wrong = makeAMistake();

    String plan = "restore plan " + backup + " --in-place " + tenant + SHOP + " --prefix typo/";
    assertThat(run(plan).out())
        .contains("  typo/: 0 keys\n")
        .contains("  /r/*/shop/: 3 keys, 1 to bring back, 1 to change, 1 to delete\n")
        .contains("  /r/services/specs/shop/: 1 key, 1 to bring back\n")
        .endsWith("4 to bring back, 1 to change, 1 to delete\n");
    assertThat(run("system", plan).orFail().out())
        .contains("  /r/*/*/shop/: 1 key, 1 to bring back\n")
        .doesNotContain("services");

    Command.Ended restored = run("restore in-place " + backup + " " + tenant + SHOP + " --yes");
    assertThat(keys()).isEqualTo(repaired());
    assertThat(run("audit list --action backup.restore_in_place --json").out())
        .contains("/r/*/shop/ /r/*/*/shop/ /r/namespaces/shop");

    undo(restored);
    assertThat(keys()).isEqualTo(wrong);
  }

  @Test
  void aRevertChangesOnlyTheSelectedKeysAndCanBeUndone() throws Exception {
    createTenant(4);
    String revert = "kv revert --before " + position() + SHOP;
    Map<String, String> wrong = makeAMistake();

    assertThat(run(revert + " --dry-run").out())
        .contains("  /r/pods/shop/: 3 keys, 1 to bring back, 1 to change, 1 to delete\n")
        .contains("would be: 5 restored, 1 deleted");
    Command.Ended reverted = run(revert + " --yes");
    assertThat(keys()).isEqualTo(repaired());
    assertThat(run("kv reverts").out()).contains("prefix//v/* and 3 more");

    undo(reverted);
    assertThat(keys()).isEqualTo(wrong);
  }

  @Test
  void aRevertNeedsRightsOnAllThatCanMatchAndOnNothingBetween() throws Exception {
    createTenant(4);
    String before = position();
    var _ = makeAMistake();
    var _ =
        run(
            "role create app --read /r/pods/shop/ --write /r/pods/shop/ --read /v/ --write /v/ --read /s");
    var _ = owner.identities().createUser("app", List.of("app"), cluster.password());
    try (QuorateClient app = cluster.clientBuilder().build()) {
      var _ = app.auth().login(tenant, "app", cluster.password());

      assertThatThrownBy(() ->
              app.admin()
                  .call(
                      new PreviewRevert(
                          null, null, before, false, null, null, null, bytes("/r/*/shop/"))))
          .hasMessageContaining("do not allow you to read");
      assertThatThrownBy(() ->
              app.admin()
                  .call(new StartRevert(null, null, before, false, null, bytes("/v/", "/s"), null)))
          .hasMessageContaining("do not allow you to write");

      List<byte[]> allowed = bytes("/v/", "/r/pods/shop/");
      List<String> seen = new ArrayList<>();
      byte[] start = null;
      do {
        RevertPreview page =
            app.admin().call(new PreviewRevert(null, null, before, false, start, 1, allowed, null));
        page.items().forEach(item -> seen.add(new String(item.key(), UTF_8)));
        start = page.nextStart();
        assertThat(start == null ? "/v/" : new String(start, UTF_8))
            .matches("/v/.*|/r/pods/shop/.*");
      } while (start != null);
      assertThat(seen)
          .containsExactly("/r/pods/shop/a", "/r/pods/shop/b", "/r/pods/shop/new", "/v/*1", "/v/1");
      assertThatThrownBy(() ->
              app.admin()
                  .call(
                      new PreviewRevert(
                          null, null, before, false, new byte[] {'/', 's'}, 1, allowed, null)))
          .hasMessageContaining("invalid start");

      String job =
          app.admin()
              .call(new StartRevert(null, null, before, false, null, allowed, null))
              .job()
              .jobId();
      assertThat(
              Await.until(
                      "the revert ends",
                      () -> app.admin().call(new GetRevert(job)),
                      info -> info.job().hasEnded())
                  .restored())
          .isEqualTo(4);
    }
  }

  private static List<byte[]> bytes(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
  }

  @Test
  void aRevertLeavesTheCompactionKeyOfKubernetesAlone() throws Exception {
    createTenant(1);
    String revert = "kv revert --all-keys --before " + position();
    Map<String, String> right = keys();
    var _ = makeAMistake();
    put("compact_rev_key", "7");

    assertThat(run(revert + " --dry-run --limit 100").out()).doesNotContain("compact_rev_key");
    var _ = run(revert + " --yes");

    right.put("compact_rev_key", "7");
    assertThat(keys()).isEqualTo(right);
  }

  @Test
  void theUndoOfAnImportLeavesOtherKeysAlone(@TempDir Path directory) throws Exception {
    createTenant(4);
    Map<String, String> right = keys();
    Path file = Files.writeString(directory.resolve("map"), "{\"a/1\":\"x\",\"z/1\":\"x\"}");
    String advice = run("kv import --map " + file).err();
    put("m/1", "later");

    var _ = run(advice.substring(advice.indexOf("kv revert")).strip() + " --yes");

    right.put("m/1", "later");
    assertThat(keys()).isEqualTo(right);
  }

  @Test
  void allKeysCanBePulled(@TempDir Path directory) throws Exception {
    createTenant(1);
    var _ = run("kv delete --yes --prefix /");
    put("a/1", "x");
    put("z", "y");

    var _ = run("kv pull " + directory + " --all-keys");

    assertThat(directory.resolve("a/1")).hasContent("x");
    assertThat(directory.resolve("z")).hasContent("y");
  }

  @Test
  void aSelectionThatCannotBeHonouredIsRejected() throws Exception {
    createTenant(4);
    String backup = backUp();
    assertThatThrownBy(() ->
            owner
                .admin()
                .call(new RestoreInPlace(backup, tenant, null, null, null, List.of(), null)))
        .hasMessageContaining("name at least one");
    assertThat(
            run(tenant, "restore in-place " + backup + " " + tenant + " --pattern a/**/ --yes")
                .err())
        .contains("only one * between two slashes");
    assertThat(run(tenant, "restore plan " + backup + SHOP).err())
        .contains("only a restore in place");
  }
}
