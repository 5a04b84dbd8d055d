package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show authors, and compare, put back, keep and purge versions. */
class VersionCommandsTest {
  private static final String AT = "2026-12-31T14:05:00Z";
  private static final String BY_KEY =
      "'modified_at':'" + AT + "','modified_by':{'user':'ci','api_key':'k1'}";
  private static final String DELETION = "{'type':'delete','revision':9," + BY_KEY + "}";

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.signedIn(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private Cli.Result kv(String arguments) {
    return cli.run(("kv " + arguments).split(" "));
  }

  private static String put(long revision, String value, boolean isKept) {
    return "{'type':'put','revision':%s,'kept':%s,%s,'record':{'key':'k','value':'%s'}}"
        .formatted(revision, isKept, BY_KEY, value);
  }

  private void history(String... items) {
    gateway.respond("/v1/history", json("{'items':[" + String.join(",", items) + "]}"));
  }

  private long write(String value) {
    return gateway.store().put(new byte[] {'k'}, value.getBytes(UTF_8)).modRevision();
  }

  @Test
  void theHistoryNumbersItsRowsAndNamesAuthors() {
    history(DELETION, put(7, "old", true));

    assertThat(kv("history k -o table").out())
        .containsPattern("1 +9 +window +ci \\(API key k1\\) +" + AT + " +delete")
        .containsPattern("2 +7 +rule .* old");
    assertThat(kv("history k -o jsonl").out())
        .contains(json("{'row':2,"), json(BY_KEY + ",'kept':true"));
  }

  @Test
  void aDiffIsAlsoJson() {
    history(put(8, "new", false), put(7, "old", false));

    assertThat(kv("diff k --json").out())
        .startsWith("{")
        .contains("\"old_revision\" : 7", "\"new_revision\" : 8", "-old\\n", "+new\\n");
  }

  @Test
  void aScanHasAuthorsWhichAnImportIgnores() {
    gateway.respond("/v1/kv", json("{'items':[{'key':'k','value':'v'," + BY_KEY + "}]}"));
    Cli.Result scan = kv("scan -o jsonl");

    assertThat(scan.out()).contains(json(BY_KEY));
    assertThat(kv("scan -o table --long").out()).containsPattern(AT + " +ci \\(API key k1\\) +v");
    assertThat(cli.runWith(scan.bytes(), "kv", "import", "-").code()).isZero();
    assertThat(gateway.store().text("k")).isEqualTo("v");
    assertThat(gateway.lastBody()).doesNotContain("modified");
  }

  @Test
  void aWatchNamesTheAuthorOfADeletion() {
    gateway.watchEvents(
        json(
            "event: change\nid: g1:9\ndata: {'group':'g1','revision':9,'changes':[{'type':'delete','key':'k',"
                + BY_KEY
                + "}]}\n\n"));

    assertThat(kv("watch --count 1").out()).isEqualTo("delete k  g1:9\n");
    assertThat(kv("watch --count 1 --long").out())
        .isEqualTo("delete k  g1:9 at " + AT + " by ci (API key k1)\n");
    assertThat(kv("watch --count 1 --json").out()).contains(json(BY_KEY));
  }

  @Test
  void twoRowsAreCompared() {
    history(DELETION, put(8, "a\\nc\\n", false), put(7, "a\\nb\\n", true));

    assertThat(kv("diff k 3 2").out())
        .startsWith("--- row 3: revision 7 at " + AT + " by ci (API key k1)\n+++ row 2:")
        .endsWith("@@ -1,2 +1,2 @@\n a\n-b\n+c\n");
    assertThat(kv("diff k").out())
        .contains("row 1: deleted in revision 9")
        .endsWith("@@ -1,2 +0,0 @@\n-a\n-c\n");
    assertThat(kv("diff k 4").code()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aRollbackReplacesOnlyTheVersionThatItHasSeen() {
    history(put(write("bad"), "bad", false), DELETION, put(7, "good", true));

    assertThat(kv("rollback k --dry-run").code()).isZero();
    assertThat(kv("rollback k --to 2").err()).contains("is a deletion");
    assertThat(kv("rollback k --to 4").code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(kv("rollback k --if-revision 99").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(gateway.store().text("k")).isEqualTo("bad");
    assertThat(kv("rollback k").code()).isZero();
    assertThat(gateway.store().text("k")).isEqualTo("good");
    assertThat(kv("rollback k").code()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void aRollbackTakesTheLastDifferentValue() {
    history(put(write("bad"), "bad", false), put(8, "bad", true), put(7, "good", true));

    assertThat(kv("rollback k").out()).contains("put back row 3");
    assertThat(gateway.store().text("k")).isEqualTo("good");
  }

  @Test
  void aRollbackCrossesAGapOnlyToANamedRow() {
    history(
        put(write("v6"), "v6", false),
        put(7, "v2", true).replace("'kept'", "'gap_after':true,'kept'"));

    assertThat(kv("history k -o table").out()).contains("put, then a gap");
    assertThat(kv("rollback k").err()).contains("has a gap", "--to 2");
    assertThat(gateway.store().text("k")).isEqualTo("v6");
    assertThat(kv("rollback k --to 2").code()).isZero();
  }

  @Test
  void aVersionThatHasExpiredIsMarkedAndNotPutBackUnasked() {
    history(
        put(8, "brief", true).replace("'value'", "'expires_in_ms':0,'value'"),
        put(7, "lasting", true));

    assertThat(kv("history k -o table").out()).containsPattern("put, ended +brief");
    assertThat(kv("rollback k").out()).contains("put back row 2");
  }

  @Test
  void aRollbackDoesNotPassAValueThatIsKeptWithoutItsTtl() {
    history(
        put(write("bad"), "bad", false),
        put(8, "rotated", true).replace("'value'", "'expires_in_ms':0,'value'"),
        put(7, "retired", true));

    assertThat(kv("rollback k").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(gateway.store().text("k")).isEqualTo("bad");
  }

  @Test
  void aDeletedKeyIsPutBackUnlessItExistsAgain() {
    history(DELETION, put(8, "last", true), put(8, "restored", true));

    assertThat(kv("rollback k --to 3").code()).isZero();
    assertThat(kv("rollback k").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(gateway.store().text("k")).isEqualTo("restored");
  }

  @Test
  void aPurgeAndACompactionSayWhatTheyDelete() {
    gateway.respond("/v1/compact", json("{'revisions':{'g1':9},'purged':3}"));
    history();
    assertThat(kv("purge k --yes").code()).isEqualTo(ExitCode.NOT_FOUND);
    history(put(8, "secret", false));

    assertThat(kv("purge k").err()).contains("first run `quorate kv rollback KEY`");
    assertThat(kv("purge k").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    assertThat(kv("purge k --prefix p --yes").code()).isEqualTo(ExitCode.USAGE);
    assertThat(kv("purge --prefix= --yes").code()).isEqualTo(ExitCode.USAGE);
    assertThat(kv("compact").err()).contains("all kept versions are deleted");
    assertThat(gateway.requests()).doesNotContain("POST /v1/compact");
    gateway.staff(
        "GET /admin/v1/backups",
        json("{'items':[{'backup_id':'default-1','parts':[],'tenants':[]}]}"));
    List<String> bodies = new CopyOnWriteArrayList<>();
    gateway.beforeRequest(request -> bodies.add(gateway.lastBody()));
    Cli.Result purged = kv("purge k --yes");
    assertThat(purged.out()).contains("deleted 3 kept versions");
    assertThat(purged.err()).contains("current value stays", "1 backup", "default-1");
    assertThat(bodies).contains(json("{'key':'k'}"));
    String changes = "{'complete_since':'" + AT + "','items':[%s]}";
    gateway.respond("/v1/changes", json(changes.formatted("")));
    Cli.Result empty = kv("purge --prefix e --yes");
    assertThat(empty.code()).isZero();
    assertThat(empty.err()).contains("warning: no key with this prefix");
    assertThat(bodies).contains(json("{'prefix':'e'}"));
    gateway.respond(
        "/v1/changes",
        json(changes.formatted("{" + BY_KEY + ",'keys':[{'key':'p1','revision':9,'version':0}]}")));
    assertThat(kv("changes --prefix p").err()).contains("quorate kv diff KEY");
    assertThat(kv("purge --prefix p --yes").code()).isZero();
    assertThat(bodies).contains(json("{'prefix':'p'}"));
    assertThat(kv("compact --yes").out()).contains("deleted 3 kept versions");
  }

  @Test
  void anOwnerManagesTheRulesOfItsTenant() {
    String path = " /admin/v1/tenants/default/version-rules";
    String rule = json("{'prefix':'config/','versions':10}");
    gateway
        .staff("PUT" + path, rule)
        .staff("GET" + path, "{\"items\":[" + rule + "]}")
        .staff("DELETE" + path + "?prefix=config%2F", "");

    assertThat(kv("version-rule set config/ 10").out())
        .isEqualTo("keeping 10 versions for prefix config/\n");
    assertThat(gateway.lastBody()).isEqualTo(rule);
    assertThat(kv("version-rule set config/ 101").code()).isEqualTo(ExitCode.USAGE);
    assertThat(kv("version-rule list -o jsonl").out()).isEqualTo(rule + "\n");
    assertThat(kv("version-rule delete config/").code()).isZero();
  }

  @Test
  void aRevertNamesTheKeysThatItLeftAlone() {
    String revert =
        json(
            "{'job':{'job_id':'1','state':'ok','ended_at':'"
                + AT
                + "'},'skipped':3,'position':'g1:4'}");
    gateway.staff("POST /admin/v1/reverts", revert).staff("GET /admin/v1/reverts/1", revert);
    String command = "revert --prefix p --before 1m --yes --limit 1";
    Cli.Result withoutPreview = kv(command);
    assertThat(withoutPreview.err()).contains("can't be listed");
    assertThat(withoutPreview.code()).isEqualTo(ExitCode.CONFLICT);

    gateway.staff(
        "POST /admin/v1/reverts:preview",
        json(
            "{'position':'g1:4','items':[{'key':'p0','effect':'overwrite'},{'key':'p1','effect':'skip'},{'key':'p2','effect':'skip'}]}"));
    assertThat(kv(command).err())
        .contains("left alone: p1", "purged", "left alone: p0", "1 more")
        .doesNotContain("p2");
  }

  @Test
  void aRevisionIsNotTakenForAnAge() {
    Cli.Result result = cli.run("kv", "revert", "--prefix", "c/", "--before", "412", "--yes");
    assertThat(result.code()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains("412s", "g1:412");
  }
}
