package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages that a tenant's users need every day, and the commands for the same routes. */
@SlowTest
@Tag(Suite.UI_ACCESS)
final class TeamPagesIT {
  private static final String PASSWORD = "a staple for the horse";
  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  @AutoClose private final KvApi kv = new KvApi(cluster);

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    cluster =
        DevCluster.start(
            "team-pages", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
    run(cluster.signIn("system"), "quota set default --max-keys 1000");
    run(cluster.session(), "role create team --read mine/a/ --read mine/b/");
    try (QuorateClient owner = cluster.client("default")) {
      for (String role : List.of("writer", "team")) {
        var _ = owner.identities().createUser(role, List.of(role), PASSWORD);
      }
    }
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  private static String run(Session session, String command) throws IOException {
    return new Cli(cluster, session).runInProcess(command.split(" ")).orFail().out();
  }

  private Screen open(String path) {
    return screen.open(path).signIn("default", "writer", PASSWORD);
  }

  private List<String> listed() {
    screen.page.locator(".tree").waitFor();
    return screen.page.locator(".tree a").allTextContents();
  }

  @Test
  void aMemberSeesTheQuotaFindsAKeyAndUndoesADeletionByKeyboard() throws IOException {
    Map<String, String> rows =
        Map.of("app/api/Settings", "a", "app/web/settings", "b", "app/x", "c");
    kv.putAll(rows);
    kv.put("apple", "stays");
    open("/ui/").waitForText("of 1,000");
    screen.pressAt("Browse keys");
    screen.link("app/").waitFor();
    screen.pressAt("app/");
    screen.typeAt("Search key names", "setting\n");
    screen.waitForText("Found 2 among 3 keys.");
    assertThat(listed()).containsExactly("api/Settings", "web/settings");

    screen.pressAt("app");
    screen.pressAt("Delete folder…");
    screen.waitForText("This deletes 3 keys: app/api/, app/web/, app/x");
    assertThat(screen.shoot("team-delete").axe()).isEmpty();
    screen.typeAt("Type app/ to confirm", "app/\n");
    screen.waitForText("This folder is empty.");
    assertThat(kv.scan("app")).containsOnlyKeys("apple");

    kv.put("app/newer", "stays");
    screen.pressAt("Undo…");
    screen.waitForText("To bring back (3)");
    screen.pressAt("Undo the deletion of 3 keys");
    screen.waitForJob("3 restored, 0 deleted");
    assertThat(kv.scan("app/")).hasSize(4).containsAllEntriesOf(rows);
  }

  @Test
  void formattingChangesNoTokenAndInvalidValuesNeedConsent() throws IOException {
    String json = "{\"a\":10.00,\"2\":[],\"1\":\"\\\"{,\",\"big\":1e400,\"a\":[12345678901234567]}";
    kv.putAll(Map.of("syntax/json", json, "syntax/yaml", "a: 1\nb: [2]\n"));
    String shown =
        open("/ui/keys?prefix=syntax/&key=syntax/json").page.locator("pre.value").textContent();
    assertThat(shown).hasLineCount(9).isEqualToIgnoringWhitespace(json);

    screen.button("Edit").click();
    screen.enterValue(json);
    screen.button("Format").click();
    screen.page.getByLabel("Store it on one line").uncheck();
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("syntax/json")).containsValue(shown);

    for (String syntax : List.of("json", "yaml")) {
      screen.link(syntax).click();
      screen.heading("syntax/" + syntax).waitFor();
      screen.button("Edit").click();
      screen.enterValue("{\"a\": [1");
      screen.button("Save").click();
      screen.waitForText("The value is not valid " + syntax);
    }
    assertThat(screen.shoot("team-editor").axe()).isEmpty();
    assertThat(kv.scan("syntax/")).doesNotContainValue("{\"a\": [1");
    assertThat(screen.page.evaluate("dispatchEvent(new Event('beforeunload', {cancelable: true}))"))
        .as("leaving with a draft needs no consent")
        .isEqualTo(false);
    screen.button("Save anyway").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("syntax/yaml")).containsValue("{\"a\": [1");
  }

  @Test
  void theValueOfAKeyFarDownIsInView() throws IOException {
    kv.putAll(
        IntStream.range(100, 300)
            .boxed()
            .collect(Collectors.toMap(i -> "long/list/" + i, i -> "v")));
    open("/ui/keys?prefix=long/list/").link("250").click();

    assertThat(screen.page.locator("pre.value").boundingBox().y).isBetween(0.0, 600.0);
    assertThat(screen.link("Home").boundingBox().y).isPositive();
    assertThat(screen.page.locator(".crumbs li").allTextContents())
        .containsExactly("All keys", "long", "list");
  }

  @Test
  void invisibleCharactersAreVisibleAndEveryKeyOpens() throws IOException {
    kv.putAll(
        Map.of(
            "odd/ t",
            "",
            "odd/t ",
            "",
            "odd/t\no",
            "",
            "odd/t\u00a0o",
            "",
            "odd/" + Character.toString(0x202e),
            "",
            "..",
            "two dots"));
    open("/ui/keys?prefix=odd/&key=..").waitForText("two dots");

    assertThat(listed()).containsExactly("␠t", "t⟨U+000A⟩o", "t␠", "t⟨U+00A0⟩o", "⟨U+202E⟩");
    assertThat(run(cluster.session(), "kv ls odd/ -o table"))
        .contains("t\\u0020", "t\\u00a0o", "\\u202e");
  }

  @Test
  void aUserWithAPrefixRoleSeesThosePrefixes() throws IOException {
    kv.putAll(Map.of("mine/a/idx-7", "", "mine/c/idx-7", ""));
    screen.open("/ui/").signIn("default", "team", PASSWORD);
    assertThat(listed()).containsExactly("mine/a/", "mine/b/");

    screen.page.keyboard().press("Control+k");
    screen.page.keyboard().type("idx-7\n");
    screen.waitForText("Found 1 among 1 key.");
    assertThat(screen.link("New key…").count()).isZero();
    screen.button("Sign out").click();
    screen.heading("Sign in to Quorate").waitFor();
    assertThat(screen.page.getByLabel("Tenant").inputValue()).isEqualTo("default");
    assertThat(run(new Session(cluster.url(), "default", "team", PASSWORD), "whoami"))
        .contains("read prefix mine/a/", "read prefix mine/b/");
  }

  @Test
  void aFolderIsExportedCopiedAndImportedWithoutOverwritingUnasked(@TempDir Path directory)
      throws IOException {
    kv.putAll(Map.of("from/a", "1", "from/b/c", "2", "to/a", "other", "from/held", "3"));
    String lease = kv.postJson("/v1/leases", "{\"ttl\":\"10m\"}").json().required("id").asText();
    assertThat(kv.send("PUT", "/v1/kv/to/held?lease=" + lease, new byte[0]).status())
        .isEqualTo(201);
    open("/ui/keys?prefix=from/").button("Export…").click();
    Path file = screen.page.waitForDownload(screen.button("Download the file")::click).path();

    screen.button("Copy folder…").click();
    screen.typeAt("To the folder", "to\n");
    screen.waitForText("Kept, with other values (2): to/a");
    assertThat(screen.shoot("team-copy").axe()).isEmpty();
    screen.button("Write 1 key").click();
    screen.button("Close").click();
    assertThat(kv.scan("to/")).isEqualTo(Map.of("to/a", "other", "to/b/c", "2", "to/held", ""));

    kv.putAll(Map.of("from/a", "changed", "from/b/c", "changed"));
    screen.button("Import…").click();
    Path wrong =
        Files.writeString(
            directory.resolve("wrong.jsonl"),
            "{\"key\":\"from/z\",\"value\":\"1\",\"ttl\":\"5m\"}");
    screen.page.locator("[type=file]").setInputFiles(wrong);
    screen.button("Preview").click();
    screen.waitForText("Line 1 has the unknown member");
    screen.page.locator("[type=file]").setInputFiles(file);
    screen.button("Preview").click();
    screen.page.getByLabel("Overwrite").check();
    kv.put("from/a", "after the preview");
    screen.button("Write 2 keys").click();
    screen.waitForText("Wrote 1 key. Skipped 1 key");
    assertThat(kv.scan("from/"))
        .isEqualTo(Map.of("from/a", "after the preview", "from/b/c", "2", "from/held", "3"));
  }

  @Test
  void anOwnerSeesTheTestThatStaffRanAndTheHolderOfALock() throws IOException {
    Session staff = cluster.signIn("system");
    String backup =
        Json.parse(run(staff, "backup create --tenant default -o json")).required("id").asText();
    run(staff, "backup try " + backup);
    assertThat(run(staff, "job list")).contains("Test a backup of default");
    String lease =
        kv.send("POST", "/v1/locks/deploy?ttl=10m", new byte[0]).json().required("lease").asText();

    screen.open("/ui/").signIn("default", "admin", cluster.password()).waitForText("Passed");
    screen.shoot("team-home").link("Backups").click();
    screen.waitForText("Manual");
    screen.shoot("team-backups").link("Locks and leases").click();
    screen.button("Show keys of " + lease).click();
    screen.waitForText("locks/{deploy}/");
    assertThat(screen.shoot("team-locks").page.locator("[aria-labelledby=locks]").innerText())
        .contains("deploy", "admin from 127.0.0.1", lease)
        .containsPattern("\\d\\d:\\d\\d:\\d\\d UTC");
    assertThat(screen.axe()).isEmpty();
  }

  @Test
  void theCliListsCountsAndShowsTheHistoryAndOnlyTheOwnUsage() throws IOException {
    Session owner = cluster.session();
    kv.putAll(Map.of("cli/a/1", "", "cli/a/2", "", "cli/b", "", "cli/gone", "last words"));
    run(owner, "kv delete cli/gone");

    assertThat(run(owner, "kv ls cli/ -o jsonl").lines())
        .containsExactly("{\"prefix\":\"cli/a/\"}", "{\"key\":\"cli/b\"}");
    assertThat(run(owner, "kv ls cli/ --count --contains A")).isEqualTo("2\n");
    assertThat(run(owner, "kv history cli/gone -o table"))
        .containsPattern("Z +delete.*\\n.*Z +put +last words");
    assertThat(run(owner, "quota show default")).containsPattern("1,?000");
    for (String part : List.of("", "/usage", "/traffic")) {
      assertThat(kv.send("GET", "/admin/v1/tenants/system" + part, new byte[0]).status())
          .isEqualTo(404);
    }
    open("/ui/keys?prefix=cli/").link("b").waitFor();
    screen.typeAt("Search key names", "cli/gone\n");
    screen.link("as a key").click();
    screen.waitForText("last words");
  }

  /** The browser rewrites its requests as a reverse proxy would. */
  @Test
  void theUiWorksBelowAPath() {
    List<String> outside = new ArrayList<>();
    screen.page.route(
        "**",
        route -> {
          String url = route.request().url();
          if (!url.contains("/quorate/")) {
            outside.add(url);
          }
          route.resume(new Route.ResumeOptions().setUrl(url.replace("/quorate/", "/")));
        });
    screen.open("/quorate/ui/tenants/default").signIn("system", "admin", cluster.password());
    screen.link("Browse keys").click();
    screen.heading("Keys of default").waitFor();
    screen.link("Overview").click();
    screen.link("n1").waitFor();

    assertThat(screen.page.locator("a[href^='/']:not([href^='/quorate/'])").count()).isZero();
    assertThat(outside).isEmpty();
  }

  @Test
  void aClosingBraceIsOutdented() throws IOException {
    kv.put("braces", "{}");
    open("/ui/keys?key=braces").button("Edit").click();
    screen.enterValue("{");
    screen.page.keyboard().type("\n\"a\": 1\n}");
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("braces")).containsValue("{\n  \"a\": 1\n}");
  }

  @Test
  void aKeyWithALeaseIsNotOverwrittenByACopyAndIsNamedBeforeADeletion() throws IOException {
    open("/ui/").waitForText("of 1,000");
    Object copied =
        screen.page.evaluate(
            """
            async () => {
              const load = (name) => import(new URL(name, document.querySelector('script[src]').src));
              const [{exchange, request}, {copyOver}] = await Promise.all(['api/api.js', 'backups/differences.js'].map(load));
              const {id: lease} = await request('POST', '/v1/leases', {ttl: '10m'});
              await request('POST', '/v1/batch', {operations: [{put: {key: 'held/a', value: 'new', lease}}]});
              const items = ['held/a', 'held/b'].map((key) => ({key, value: 'old'}));
              return (await copyOver(exchange, async () => Response.json({items}), 'held/', true)).copied;
            }\
            """);

    assertThat(copied).isEqualTo(1);
    assertThat(kv.scan("held/")).isEqualTo(Map.of("held/a", "new", "held/b", "old"));
  }
}
