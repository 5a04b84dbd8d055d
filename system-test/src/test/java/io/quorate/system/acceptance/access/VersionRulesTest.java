package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.system.harness.Await;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An owner keeps, compares, puts back and purges versions with the CLI. */
@SlowTest
@Tag(Suite.BASE)
final class VersionRulesTest {
  @TempDir static Path directory;
  @AutoClose private static TwoTenants cluster;

  private TwoTenants.Tenant tenant = TwoTenants.DEFAULT;

  @BeforeAll
  static void start() throws IOException {
    cluster = new TwoTenants(directory);
  }

  private String run(String command) {
    return run(command, "");
  }

  /** Returns all output of a command, which must succeed. */
  private String run(String command, String input) {
    return run(command, input, ExitCode.OK);
  }

  private String run(String command, String input, int exitCode) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Map<String, String> env =
        Map.of(
            "HOME",
            directory.toString(),
            "QUORATE_URL",
            "http://" + cluster.calls().gateway(),
            "QUORATE_TOKEN",
            cluster.tokens().good(tenant, "owner").replace("Bearer ", ""));
    int code =
        QuorateCli.run(
            new Shell(env, new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, ""),
            command.split(" "));
    assertThat(code).as("%s: %s", command, bytes.toString(UTF_8)).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  @Test
  void versionsOutlastTheHistoryWindowUntilTheyArePurged() throws Exception {
    run("kv put config/timeout 30s");
    run("kv version-rule set config/ 10");
    run("kv put config/timeout 3s");
    run("kv compact --raise --yes"); // Ends the history window, and deletes no kept version.

    assertThat(run("kv history config/timeout -o table"))
        .containsPattern("2 +\\d+ +rule +\\w.*Z +put +30s");
    assertThat(run("kv diff config/timeout")).contains("\n-30s\n", "\n+3s\n");
    assertThat(run("kv rollback config/timeout")).contains("put back row 2");
    assertThat(run("kv get config/timeout --json")).contains("30s", "modified_at", "modified_by");

    run("kv delete config/timeout");
    run("kv compact --raise --yes");
    run("kv rollback config/timeout");
    assertThat(run("kv get config/timeout")).isEqualTo("30s");

    Await.untilTrue(
        "the usage has kept bytes", () -> run("tenant usage default").contains("of kept versions"));
    run("kv version-rule delete config/");
    assertThat(run("kv history config/timeout -o table")).contains(" 3s");
    assertThat(run("kv purge config/timeout --yes")).containsPattern("deleted [1-9] kept versions");
    assertThat(run("kv history config/timeout -o table")).contains("30s").doesNotContain(" 3s");
  }

  @Test
  void aPurgeLeavesTheUndoOfOtherKeys() {
    run("kv put app/db secret");
    run("kv put app/url good");
    Matcher undo =
        Pattern.compile("quorate (kv revert .*)").matcher(run("kv delete --prefix app/ --yes"));
    assertThat(undo.find()).isTrue();
    run("kv put app/db harmless");

    assertThat(run("kv purge app/db --yes"))
        .contains("current value stays")
        .doesNotContain("compacted");

    String revert = undo.group(1).replace("'", "").replace(" --only-deleted", "");
    assertThat(run(revert + " --dry-run")).containsPattern("skip +app/db");
    assertThat(run(revert + " --yes", "", ExitCode.CONFLICT)).contains("left alone: app/db");
    assertThat(run("kv get app/url")).isEqualTo("good");
    assertThat(run("kv get app/db")).isEqualTo("harmless");
    assertThat(run("kv history app/db -o table")).doesNotContain("secret");
  }

  @Test
  void anOwnerAppliesAndExportsRules() {
    tenant = TwoTenants.OTHER;
    String rules = "tenants: {name: other, keep_versions: [%s]}";
    String withoutRules = run("export");

    assertThat(
            run(
                "apply -f - --yes",
                rules.formatted("{prefix: a/, versions: 5}, {all_keys: true, versions: 2}")))
        .contains("+ keep_versions for prefix a/: 5", "+ keep_versions for all keys: 2");
    assertThat(run("kv version-rule list -o jsonl").lines())
        .containsExactly("{\"prefix\":\"\",\"versions\":2}", "{\"prefix\":\"a/\",\"versions\":5}");
    assertThat(run("export")).contains("keep_versions");
    assertThat(run("apply -f - --prune --yes", run("export"))).contains("No changes");

    run("kv version-rule delete --hex-key 612f");
    assertThat(run("apply -f - --yes", rules.formatted("")))
        .contains("kept without --prune: version rules of tenant other: all keys");
    assertThat(run("apply -f - --prune --yes", rules.formatted("")))
        .contains("- keep_versions for all keys: 2");
    assertThat(run("export")).isEqualTo(withoutRules);
  }
}
