package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

/** What the key list shows, and how a value is edited. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class KeyBrowserUiIT {
  private static final String DURATION_HINT = "Enter a duration such as 30s, 5m, 2h or 1d.";

  private static final byte[] NONE = {};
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
            "key-browser", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  private Screen open(String query) {
    return screen.open("/ui/keys?" + query).signIn("default", "admin", cluster.password());
  }

  private void waitFor(String selector, String text) {
    screen.page.locator(selector).filter(new Locator.FilterOptions().setHasText(text)).waitFor();
  }

  private void putWith(String parameter, String key, String value) throws IOException {
    assertThat(
            kv.send(
                    "PUT",
                    "/v1/kv/" + key + "?" + parameter,
                    value.getBytes(StandardCharsets.UTF_8))
                .status())
        .isBetween(200, 201);
  }

  private String row(String name) {
    screen.link(name).waitFor();
    return screen
        .page
        .locator(".tree tr")
        .filter(new Locator.FilterOptions().setHas(screen.link(name)))
        .innerText()
        .replaceAll("\\s+", " ");
  }

  private void save(String text) {
    screen.enterValue(text);
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
  }

  @Test
  void theListHasDetailsFromOneSmallResponse() throws IOException {
    kv.putAll(
        IntStream.range(0, 1_001)
            .boxed()
            .collect(Collectors.toMap(i -> "list/orders/" + i, i -> "")));
    kv.putAll(
        Map.of(
            "list/flags/a",
            "",
            "list/flags/b/c",
            "",
            "list/empty",
            "",
            "list/bytes",
            "\0\1",
            "list/checkout",
            "{\n  \"enabled\": true,\n  \"limit\": 20\n}"));
    kv.put("list/large", "x".repeat(512 << 10));
    putWith("ttl=2h", "list/session", "ada");
    List<Request> reads = new ArrayList<>();
    screen.page.onRequest(request -> {
      // Beside the list, the page asks whether the folder is delivered in stages.
      if (request.url().matches(".*/v1/(kv|batch).*")
          && !String.valueOf(request.postData()).contains("deliveries/{list/}/record")) {
        reads.add(request);
      }
    });
    open("prefix=list/");

    assertThat(row("orders/")).contains("1,000+ keys");
    assertThat(row("flags/")).contains("2 keys");
    assertThat(row("session")).contains("ada 3 B 2 h", "by admin");
    assertThat(row("checkout")).contains("{ \"enabled\": true, \"limit\": 20 }");
    assertThat(row("large")).contains("xxx…", "512 KiB");
    assertThat(row("bytes")).contains("binary");
    assertThat(reads)
        .singleElement()
        .satisfies(read -> assertThat(read.response().body()).hasSizeLessThan(5_000));
    assertThat(screen.page.locator(".primary").allInnerTexts()).containsExactly("New key…");
    assertThat(screen.shoot("keys-list").axe()).isEmpty();

    screen.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
    screen.page.setViewportSize(360, 780);
    assertThat(screen.shoot("keys-list-narrow").axe()).isEmpty();
    assertThat(screen.overflows()).isFalse();
    screen.button("Hide values").click();
    assertThat(row("checkout")).doesNotContain("enabled");
  }

  @Test
  void aUserWhoMayOnlyWriteSeesNoValue() throws IOException {
    String password = "a staple for the horse";
    new Cli(cluster, cluster.session())
        .runInProcess("role create drop --read box/open/ --write box/".split(" "))
        .orFail();
    try (QuorateClient owner = cluster.client("default")) {
      var _ = owner.identities().createUser("dropper", List.of("drop"), password);
    }
    kv.putAll(Map.of("box/secret", "hunter2", "box/open/a", "public"));
    try (KvApi dropper =
        new KvApi(cluster.url(), new Session(cluster.url(), "default", "dropper", password))) {
      assertThat(dropper.send("GET", "/v1/kv?prefix=box/&details=true", NONE).status())
          .isEqualTo(403);
    }

    screen
        .open("/ui/keys?prefix=box/")
        .signIn("default", "dropper", password)
        .link("open/")
        .waitFor();
    assertThat(screen.page.locator("main").innerText()).doesNotContain("secret", "hunter2");
    screen.link("open/").click();
    assertThat(row("a")).contains("public");
    waitFor(".follows", "Live");
  }

  @Test
  void anEditStartsFromTheShownJsonAndKeepsTheStoredLayout() throws IOException {
    kv.put("edit/json", "{\"enabled\":false,\"price\":10.00}");
    String shown = open("prefix=edit/&key=edit/json").page.locator("pre.value").textContent();
    assertThat(screen.page.locator(".primary").allInnerTexts()).containsExactly("New key…");
    screen.shoot("keys-open").button("Edit").click();
    screen.waitForText("The value is unchanged.");
    assertThat(screen.page.locator(".cm-line").allTextContents())
        .isEqualTo(shown.lines().toList())
        .hasSize(4);
    assertThat(screen.page.locator(".primary").allInnerTexts()).containsExactly("Save");

    screen.enterValue(shown.replace("false", "true"));
    waitFor(".differences del", "\"enabled\": false");
    waitFor(".differences ins", "\"enabled\": true");
    assertThat(screen.shoot("keys-edit").axe()).isEmpty();
    screen.page.setViewportSize(360, 780);
    assertThat(screen.shoot("keys-edit-narrow").overflows()).isFalse();
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("edit/json")).containsValue("{\"enabled\":true,\"price\":10.00}");

    kv.put("edit/json", "{\r\n    \"four\": 1\r\n}\r\n");
    waitFor("pre.value", "four");
    screen.button("Edit").click();
    save("{\n  \"four\": 2\n}");
    assertThat(kv.scan("edit/json")).containsValue("{\r\n    \"four\": 2\r\n}\r\n");
  }

  @Test
  void aTtlIsReadableAndChangesWithoutTheValue() throws IOException {
    String unusual = "{ \"a\" :1,  \"b\":[ ] }";
    putWith("ttl=7196s", "ttl/a", unusual);
    open("prefix=ttl/&key=ttl/a").button("Edit").click();
    Locator ttl = screen.page.getByLabel("Time to live");
    assertThat(ttl.inputValue()).isIn("2 h", "1 h 59 min");
    ttl.fill("5 minutes");
    assertThat(ttl.evaluate("field => field.validationMessage")).isEqualTo(DURATION_HINT);
    ttl.fill("1 h 30 min");
    screen.button("Save").click();
    screen.waitForText("expires in 1 h 30 min");
    assertThat(kv.scan("ttl/")).containsValue(unusual);

    // The time spent in the editor does not extend the key's life.
    screen.button("Edit").click();
    screen.skipMinutes(10);
    save("{}");
    assertThat(kv.items("/v1/kv?prefix=ttl/").get(0).required("expires_in_ms").asLong())
        .isBetween(70 * 60_000L, 80 * 60_000L + 1_000);
  }

  @Test
  void theTtlButtonsSendNoValue() throws IOException {
    kv.put("buttons/a", "unsent");
    open("prefix=buttons/&key=buttons/a").button("Set TTL…").click();
    List<String> bodies = new ArrayList<>();
    screen.page.onRequest(request -> bodies.add(String.valueOf(request.postData())));
    Locator ttl = screen.page.getByLabel("Time to live");
    ttl.fill("5 minutes");
    screen.button("Set TTL").click();
    assertThat(ttl.evaluate("field => field.matches(':focus') && field.validationMessage"))
        .isEqualTo(DURATION_HINT);
    ttl.fill("1 h 30 min");
    assertThat(screen.shoot("keys-set-ttl").axe()).isEmpty();
    screen.button("Set TTL").click();
    screen.waitForText("TTL set.");
    screen.waitForText("expires in 1 h 30 min");
    screen.shoot("keys-ttl").page.setViewportSize(360, 780);
    assertThat(screen.shoot("keys-ttl-narrow").overflows()).isFalse();

    screen.button("Remove TTL…").click();
    screen.button("Remove TTL").click();
    screen.waitForText("TTL removed.");
    assertThat(kv.items("/v1/kv?prefix=buttons/").get(0).has("expires_in_ms")).isFalse();
    assertThat(bodies)
        .anyMatch(body -> body.contains("persist"))
        .noneMatch(body -> body.contains("unsent"));
  }

  @Test
  void anOldDraftShowsTheTtlThatItSaves() throws IOException {
    putWith("ttl=30m", "aged/a", "old");
    open("prefix=aged/&key=aged/a").button("Edit").click();
    Locator ttl = screen.page.getByLabel("Time to live");
    screen.enterValue("new");
    assertThat(ttl.inputValue()).isEqualTo("30 min");

    screen.skipMinutes(20);
    screen.page.waitForCondition(() -> ttl.inputValue().matches("(9|10) min"));
    ttl.fill("30 min");
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.items("/v1/kv?prefix=aged/").get(0).required("expires_in_ms").asLong())
        .isGreaterThan(25 * 60_000L);
  }

  @Test
  void aDraftIsPutAsideInReadOnlyMode() throws IOException {
    kv.put("aside/a", "stored");
    open("prefix=aside/&key=aside/a").button("Edit").click();
    screen.enterValue("mine");

    screen.button("Make read-only").click();
    screen.waitForText("This browser is read-only.");
    assertThat(screen.button("Save").count()).isZero();
    assertThat(screen.page.locator("pre.value").textContent()).isEqualTo("stored");

    screen.button("Allow changes").click();
    screen.button("Save").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("aside/")).containsValue("mine");
  }

  @Test
  void theDraftOfANewKeyKeepsItsNameAndStaysInItsFolder() throws IOException {
    kv.put("fresh/sub/a", "");
    open("prefix=fresh/").link("New key…").click();
    Locator name = screen.page.locator(".editor [name=key]");
    name.fill("fresh/named");
    screen.enterValue("mine");

    screen.link("sub/").click();
    screen.link("a").waitFor();
    screen.link("New key…").click();
    assertThat(name.inputValue()).isEqualTo("fresh/sub/");
    assertThat(screen.page.locator(".cm-content").innerText()).isBlank();

    screen.link("fresh").click();
    screen.link("sub/").waitFor();
    screen.link("New key…").click();
    screen.button("Save").click();
    screen.heading("fresh/named").waitFor();
    assertThat(kv.scan("fresh/")).containsEntry("fresh/named", "mine");
  }

  @Test
  void aValueThatCannotBeEditedSaysWhy() throws IOException {
    kv.putAll(
        Map.of("why/mixed", "a\r\nb\n", "why/binary", "\0", "why/larger", "x ".repeat(150_000)));
    open("prefix=why/");
    for (String reason : List.of("mixed", "binary", "larger")) {
      screen.link(reason).click();
      screen.heading("why/" + reason).waitFor();
      assertThat(screen.page.getByText("can't be edited here").innerText())
          .containsPattern("because it (is|has) " + reason);
      assertThat(screen.button("Edit").count()).isZero();
    }
    screen.shoot("keys-why");
  }

  @Test
  void aRevertTakesPatternsInsteadOfItsFolder() throws IOException {
    kv.putAll(Map.of("picked/a/shop/x", "old", "picked/b/shop/x", "old", "picked/a/blog/x", "old"));
    String position = kv.page("/v1/kv?prefix=picked/").required("position").asText();
    kv.putAll(Map.of("picked/a/shop/x", "new", "picked/b/shop/x", "new", "picked/a/blog/x", "new"));
    open("prefix=picked/").button("Revert…").click();
    screen.page.getByLabel("To the state before").fill(position);
    screen.page.getByText("Select other keys").click();
    screen.page.getByLabel("Patterns").fill("picked/*/shop/\n");
    screen.button("Preview").click();
    screen.waitForText("picked/b/shop/: 1 key, 1 to change");
    screen.page.getByLabel("Online").check();
    assertThat(screen.shoot("keys-revert-patterns").axe()).isEmpty();
    screen.button("Revert 2 keys").click();
    screen.waitForJob("2 restored, 0 deleted");
    assertThat(kv.scan("picked/"))
        .isEqualTo(
            Map.of("picked/a/shop/x", "old", "picked/b/shop/x", "old", "picked/a/blog/x", "new"));
  }

  @Test
  void aRevertIsUndoneWithAButtonEvenIfAPreviewFails() throws IOException {
    kv.put("undo/a", "old");
    String position = kv.page("/v1/kv?prefix=undo/").required("position").asText();
    kv.putAll(Map.of("undo/a", "new", "undo/b", "added"));
    open("prefix=undo/").button("Revert…").click();
    screen.page.getByLabel("To the state before").fill(position);
    screen.button("Preview").click();
    screen.button("Revert 2 keys").click();
    screen.waitForJob("1 restored, 1 deleted");

    screen.failNext("/admin/v1/reverts:preview");
    screen.shoot("keys-reverted").button("Undo the revert…").click();
    screen.waitForText("No leader at the moment.");
    screen.button("Try again").click();
    screen.waitForText("To bring back (1): undo/b");
    screen.button("Undo the revert of 2 keys").click();
    screen.waitForJob("2 restored, 0 deleted");
    assertThat(kv.scan("undo/")).isEqualTo(Map.of("undo/a", "new", "undo/b", "added"));
  }
}
