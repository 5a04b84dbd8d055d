package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reverts to the time of a change, over two groups, within the history window and beyond it. */
@SlowTest
@Tag(Suite.BACKUP)
final class LastingUndoTest {
  private static final String UNDO = "To undo this: quorate ";

  @TempDir static Path directory;
  @AutoClose private static TwoTenants cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new TwoTenants(directory);
  }

  private static String owner() {
    return cluster.tokens().good(TwoTenants.OTHER, "owner");
  }

  private static String run(String command) {
    return run(owner(), command, ExitCode.OK);
  }

  private static String run(String token, String command, int exitCode) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Map<String, String> env =
        Map.of(
            "HOME",
            directory.toString(),
            "QUORATE_URL",
            "http://" + cluster.calls().gateway(),
            "QUORATE_TOKEN",
            token.replace("Bearer ", ""));
    int code =
        QuorateCli.run(
            new Shell(env, InputStream.nullInputStream(), out, out, ""), command.split(" "));
    assertThat(code).as("%s: %s", command, bytes.toString(UTF_8)).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  private static String rejected(String command) {
    return run(owner(), command, ExitCode.of(ErrorCode.REVISION_COMPACTED));
  }

  private static String undo(String output) {
    return run(output.substring(output.indexOf(UNDO) + UNDO.length()).strip() + " --yes");
  }

  private static JsonObject http(String method, String path, String body) throws IOException {
    Calls.Answer answer =
        cluster.calls().http(method, path, owner(), body, "Content-Type", "application/json");
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  private static void endWindow() throws IOException {
    http("POST", "/v1/compact", "{\"revision\":0}");
  }

  private static Map<String, String> scan(String prefix, String member) throws IOException {
    return http("GET", "/v1/kv?prefix=" + prefix, "").getJsonArray("items").stream()
        .map(JsonObject.class::cast)
        .collect(Collectors.toMap(item -> item.getString("key"), item -> item.getString(member)));
  }

  /** Writes some keys in one transaction, and returns its time, which no other change has. */
  private static String push(String prefix, int keys, String value) throws IOException {
    nextMillisecond();
    http(
        "POST",
        "/v1/txn",
        JsonObject.of(
                "success",
                IntStream.range(0, keys)
                    .mapToObj(
                        i -> JsonObject.of("put", JsonObject.of("key", prefix + i, "value", value)))
                    .toList())
            .encode());
    nextMillisecond();
    return Objects.requireNonNull(scan(prefix, "modified_at").get(prefix + 0));
  }

  private static void nextMillisecond() {
    long nowMs = System.currentTimeMillis();
    while (System.currentTimeMillis() <= nowMs + 1) {
      Thread.onSpinWait();
    }
  }

  @Test
  void theTimeOfAChangeIsExactWithoutARule() throws IOException {
    push("plain/", 12, "older");
    push("plain/", 12, "good");
    String revert = "kv revert --yes --prefix plain/ --before " + push("plain/", 12, "bad");

    assertThat(run(revert + " --fail-on-skip")).contains("12 restored");
    assertThat(scan("plain/", "value").values()).containsOnly("good");
    assertThat(Set.copyOf(scan("plain/", "modified_at").values())).as("one transaction").hasSize(1);
    endWindow();
    assertThat(rejected(revert))
        .contains("reaches back to 20", "version-rule", "kv rollback", "backup");
  }

  @Test
  void aPreviewWithoutKeysHasTheTimeAndChecksTheHistory() throws IOException {
    run("kv version-rule set timed/ 3");
    push("timed/", 12, "good");
    String position = http("GET", "/v1/kv?prefix=timed/", "").getString("position");
    String time = push("timed/", 12, "bad");
    String path = "/admin/v1/reverts:preview";
    String request = JsonObject.of("prefix", "timed/", "before", position, "limit", 0).encode();

    JsonObject page = http("POST", path, request);
    assertThat(page.getJsonArray("items")).isEmpty();
    assertThat(page.getString("next_start")).isEqualTo("timed/");
    assertThat(page.getString("changed_at")).isEqualTo(time);

    endWindow();
    assertThat(
            cluster
                .calls()
                .http("POST", path, owner(), request, "Content-Type", "application/json")
                .body())
        .contains("revision_compacted");
    assertThat(http("POST", path, request.replace(position, time)).getString("position"))
        .isEqualTo(time);
  }

  @Test
  void aJobThatReadsTheHistoryCanFallBackToKeptVersions() throws IOException {
    run("kv version-rule set spare/ 3");
    push("spare/", 2, "good");
    String time = push("spare/", 2, "bad");
    String output = run("kv revert --yes --json --skip-undecided --prefix spare/ --before " + time);

    JsonObject result =
        new JsonObject(output.substring(output.indexOf('{'), output.lastIndexOf('}') + 1));
    RevertScope scope =
        cluster.endedJob(Long.parseLong(result.getString("job_id"))).getRevert().getScope();
    assertThat(scope.hasKept()).isFalse();
    assertThat(scope.getSkipUndecided()).isTrue();
    assertThat(Instant.ofEpochMilli(scope.getFallback().getBeforeMs())).isEqualTo(time);
    assertThat(RevertWorks.rules(scope.getFallback()).keepsAll(RevertWorks.start(scope))).isTrue();
  }

  @Test
  void aSelectionNeedsRulesOnlyForItsOwnKeys() throws IOException {
    run("kv version-rule set some/a/ 3");
    run("kv version-rule set some/c/ 3");
    List<String> folders = List.of("some/a/", "some/b/", "some/c/");
    for (String folder : folders) {
      push(folder, 2, "good");
    }
    String time = push("some/a/", 2, "bad");
    push("some/b/", 2, "bad");
    push("some/c/", 2, "bad");
    Map<String, String> bad = scan("some/", "value");
    endWindow();

    String revert = "kv revert --pattern some/c/*1 --prefix some/a/ --before " + time;
    assertThat(run(revert + " --dry-run")).contains("some/c/1: 1 key", "3 restored");
    assertThat(rejected(revert + " --yes --prefix some/b/"))
        .contains("no version rule has covered");
    String reverted = run(revert + " --yes");
    Map<String, String> expected = new HashMap<>(bad);
    expected.putAll(Map.of("some/a/0", "good", "some/a/1", "good", "some/c/1", "good"));
    assertThat(scan("some/", "value")).isEqualTo(expected);

    endWindow();
    undo(reverted.replace("'", ""));
    assertThat(scan("some/", "value")).isEqualTo(bad);
  }

  @Test
  void theLongestKeyIsReverted() throws IOException {
    String prefix = "long/" + "k".repeat(Limits.MAX_KEY_BYTES - "long/0".length());
    run("kv version-rule set long/ 3");
    push(prefix, 2, "good");
    String reverted =
        run("kv revert --yes --key " + prefix + "0 --before " + push(prefix, 2, "bad"));
    assertThat(scan("long/", "value")).isEqualTo(Map.of(prefix + 0, "good", prefix + 1, "bad"));

    endWindow();
    undo(reverted);
    assertThat(scan("long/", "value").values()).containsExactly("bad", "bad");
  }

  @Test
  void undoCommandsOutlastTheWindowAndAMove() throws IOException {
    run("kv put app/unchanged same");
    run("kv version-rule set app/ 3");
    push("app/", 12, "good");
    Map<String, String> good = scan("app/", "value");
    String time = push("app/", 16, "bad");
    for (int i = 0; i < 20; i++) {
      push("app/", 16, "bad");
    }
    run("kv delete app/0");
    run("kv delete app/1");
    push("app/", 1, "recreated");
    Map<String, String> bad = scan("app/", "value");
    run(
        cluster.tokens().good(TwoTenants.SYSTEM, "admin"),
        "tenant move other --to g2 --shards 0-3 --yes",
        ExitCode.OK);
    endWindow();

    String revert = "kv revert --prefix app/ --before " + time;
    assertThat(run(revert + " --dry-run")).contains("12 restored, 4 deleted");
    String reverted = run(revert + " --yes");
    assertThat(scan("app/", "value")).isEqualTo(good);
    endWindow();
    undo(reverted);
    assertThat(scan("app/", "value")).isEqualTo(bad);
    String deleted = run("kv delete --prefix app/ --yes");
    endWindow();
    undo(deleted);
    assertThat(scan("app/", "value")).isEqualTo(bad);
  }

  @Test
  void undecidedKeysAreNamedBeforeAnyChanges() throws IOException {
    run("kv version-rule set few/ 2");
    push("few/", 2, "good");
    String revert = "kv revert --prefix few/ --before " + push("few/", 2, "bad");
    push("few/", 1, "worse");
    endWindow();

    assertThat(rejected(revert)).contains("undecided  few/0");
    assertThat(rejected(revert + " --yes")).contains("state of few/0;", "--skip-undecided");
    assertThat(scan("few/", "value")).containsEntry("few/1", "bad");
    assertThat(run(revert + " --yes --skip-undecided")).contains("warning: the earlier state of 1");
    assertThat(scan("few/", "value")).isEqualTo(Map.of("few/0", "worse", "few/1", "good"));
  }

  @Test
  void aRuleDoesNotCoverTheTimeBeforeIt() throws IOException {
    push("late/", 2, "good");
    String time = push("late/", 1, "bad");
    run("kv delete --prefix late/ --yes");
    run("kv version-rule set late/ 5");
    push("late/", 1, "recreated");
    endWindow();

    assertThat(rejected("kv revert --yes --prefix late/ --before " + time))
        .contains("state of late/0", "without a trace");
  }

  @Test
  void aPurgedKeyDoesNotCountAsNew() throws IOException {
    run("kv version-rule set purged/ 5");
    push("purged/", 2, "good");
    String revert = "kv revert --yes --prefix purged/ --before " + push("purged/", 2, "bad");
    run("kv delete purged/0");
    run("kv purge purged/0 --yes");
    run("kv put purged/0 again");
    run("kv put purged/00 new");
    endWindow();

    assertThat(rejected(revert)).contains("state of purged/0;");
    run(owner(), revert + " --skip-undecided --fail-on-skip", ExitCode.CONFLICT);
    assertThat(scan("purged/", "value")).isEqualTo(Map.of("purged/0", "again", "purged/1", "good"));

    http("POST", "/v1/compact", "{\"all_keys\":true}");
    assertThat(rejected(revert)).contains("state of purged/0, purged/1", "across a purge");
  }

  @Test
  void anEmptyPrefixIsNotAllKeys() throws IOException {
    String time = push("all/", 1, "bad");
    assertThat(
            cluster
                .calls()
                .http("POST", "/v1/compact", owner(), "{}", "Content-Type", "application/json")
                .body())
        .contains("all_keys");
    Map<String, JsonObject> requests =
        Map.of(
            "/v1/compact",
            JsonObject.of(),
            "/admin/v1/reverts",
            JsonObject.of("before", time),
            "/admin/v1/reverts:preview",
            JsonObject.of("before", time),
            "/admin/v1/restores",
            JsonObject.of("backup", "b1"),
            "/admin/v1/backups/b1:restore-in-place",
            JsonObject.of("target", "other"));
    for (var request : requests.entrySet()) {
      String body = request.getValue().put("prefix", "").encode();
      Calls.Answer answer =
          cluster
              .calls()
              .http("POST", request.getKey(), owner(), body, "Content-Type", "application/json");
      assertThat(answer.status()).as("%s: %s", request.getKey(), answer.body()).isEqualTo(400);
      assertThat(new JsonObject(answer.body()).getString("field")).isEqualTo("prefix");
    }

    assertThat(run("kv revert --all-keys --yes --before " + time)).contains("--all-keys --before");
    assertThat(scan("all/", "value")).isEmpty();
  }
}
