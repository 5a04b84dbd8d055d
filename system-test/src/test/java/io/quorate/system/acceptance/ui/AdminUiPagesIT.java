package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.RoleRequests.CreateRole;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.UserRequests.CreateApiKey;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages of the UI on a real cluster, for staff and for users of a tenant. */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class AdminUiPagesIT {
  /** What would be markup if it were not shown as text. */
  private static final String MARKUP = "<img src=x onerror=alert(1)>" + "w".repeat(200);

  /** Stubs the first watch, and records the position at which the second one resumes. */
  private static final String STUB_WATCH =
      """
      () => {
        const real = window.fetch;
        const change = {type: 'delete', key: 'tree/gone', mod_revision: 7};
        const data = JSON.stringify({changes: [change]});
        const event = new TextEncoder().encode(`id: g1:7\\nevent: change\\ndata: ${data}\\n\\n`);
        let resume;
        window.resumedAt = new Promise((resolve) => (resume = resolve));
        window.fetch = async (path, init) => {
          if (!path.startsWith('/v1/watch')) return real(path, init);
          if (!window.stub) {
            const start = (stream) => (window.stub = stream).enqueue(event);
            return new Response(new ReadableStream({start}));
          }
          const response = await real(path, {...init, headers: {'Quorate-UI': '1'}});
          resume(init.headers['Last-Event-ID'] ?? '');
          return response;
        };
      }\
      """;

  /** Counts the rows of tiles that end before the right edge of their grid. */
  private static final String TILE_HOLES =
      """
      () => [...document.querySelectorAll('.figures')].flatMap((grid) => {
        const boxes = [...grid.children].map((tile) => tile.getBoundingClientRect());
        const edge = grid.getBoundingClientRect().right;
        return boxes.filter((box, i) => boxes[i + 1]?.top !== box.top && edge - box.right > 2);
      }).length\
      """;

  /** The most primary buttons that the page, or one dialog above it, shows. */
  private static final String PRIMARY_BUTTONS =
      """
      () => {
        const places = [...document.querySelectorAll('.primary')]
          .filter((button) => button.checkVisibility()).map((button) => button.closest('dialog'));
        return Math.max(0, ...places.map((place) => places.filter((other) => other === place).length));
      }\
      """;

  /** Gives a chart one sample, and returns the opacity of the pixel where it belongs. */
  private static final String DRAW_ONE_SAMPLE =
      """
      async () => {
        const chart = document.createElement('q-chart');
        const values = [null, null, null, 498, null, null, null, null];
        Object.assign(chart, {from: 7, axis: [7, 84], step: 11, series: [{name: 'p99', values}]});
        document.querySelector('main').append(chart);
        await chart.updateComplete;
        await new Promise(requestAnimationFrame);
        const {plot} = chart;
        const pixel = plot.ctx.getImageData(plot.valToPos(40, 'x', true) - 1, plot.valToPos(498, 'y', true) - 1, 2, 2);
        return Math.min(pixel.data[3], pixel.data[7], pixel.data[11], pixel.data[15]);
      }\
      """;

  private static Chromium chromium;

  private final DevCluster cluster;
  private QuorateClient client;
  private Screen screen;
  private final SoftAssertions pages = new SoftAssertions();

  AdminUiPagesIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
    }
  }

  @BeforeEach
  void signIn() throws IOException {
    client = QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
    var _ = client.auth().login("default", "admin", cluster.password());
  }

  @AfterEach
  void nothingWasComplainedOf() {
    client.close();
    List<String> complaints = screen.complaints();
    screen.close();
    assertThat(complaints).as("console errors and policy breaches").isEmpty();
    pages.assertAll();
  }

  private Screen open(ColorScheme scheme, int width, String tenant, String path) {
    String url = cluster.url().toString().replaceFirst("/$", "");
    screen = new Screen(chromium.browser(), url, scheme, width).open(path);
    return screen.signIn(tenant, "admin", cluster.password());
  }

  @Test
  void everyPageIsAccessibleAndFitsAWideScreen() {
    checkEveryPage(ColorScheme.LIGHT, Screen.WIDE);
  }

  @ParameterizedTest
  @CsvSource({"DARK, " + Screen.NARROW, "DARK, " + Screen.WIDE})
  @LongTest
  void everyPageIsAccessibleAndFitsInOtherAppearances(ColorScheme scheme, int width) {
    checkEveryPage(scheme, width);
  }

  private void checkEveryPage(ColorScheme scheme, int width) {
    String suffix = "-" + scheme.name().toLowerCase(Locale.ROOT) + "-" + width;
    open(scheme, width, "system", "/ui/").heading("Healthy").waitFor();
    var _ = client.kv().put("pages/" + MARKUP, MARKUP.getBytes(UTF_8));
    for (String page :
        List.of(
            "/ Healthy",
            "/groups Groups",
            "/groups/g1 Restores",
            "/nodes Uptime",
            "/nodes/n2 Maintenance",
            "/tenants Created",
            "/tenants/default History kept",
            "/tenants/default?tab=placement Last moved",
            "/tenants/default?tab=backups Back up…",
            "/tenants/default?tab=access Active sessions",
            "/backups Schedules",
            "/jobs Jobs",
            "/metrics Heap",
            "/audit chained by hashes")) {
      String path = page.substring(0, page.indexOf(' '));
      String words = page.substring(path.length() + 1);
      screen.open("/ui" + path).page.locator("main").getByText(words).first().waitFor();
      check(path.substring(1).replaceAll("\\W", "-") + suffix);
    }
    screen.open("/ui/settings").waitForText("raft.history_ms");
    check("settings" + suffix);
    stubList(
        "tenants",
        200,
        """
        {"name":"%s","state":"active","shards":16,"created_at":"2026-01-01T00:00:00Z",
         "expires_at":"2026-01-08T00:00:00Z","quota":{"max_keys":1000000000,"max_bytes":1000000000}}\
        """);
    screen.open("/ui/tenants").waitForText("Restored copy, expires");
    check("many-tenants" + suffix);
    stubList(
        "jobs",
        1_000,
        """
        {"job_id":"1000","kind":"backup.create","target":"backup/%1$s","description":"Back up %1$s","subject":"%1$s",
         "state":"failed","error":"%1$s","started_at":"2026-01-01T00:00:00Z","ended_at":"2026-01-01T00:00:09Z"}\
        """);
    screen.open("/ui/jobs").waitForText("Show more of 1,000");
    check("many-jobs" + suffix);
    screen.page.getByLabel("Filter by").fill("w999");
    assertThat(screen.page.locator("tbody tr").count()).isOne();
    screen.page.keyboard().press("Control+k");
    screen.page.getByRole(AriaRole.COMBOBOX).fill("g1");
    check("palette" + suffix);
    screen.close();

    open(scheme, width, "default", "/ui/keys?prefix=pages%2f&key=pages%2f" + escaped(MARKUP));
    screen.waitForText("revision");
    assertThat(screen.page.locator("pre.value").innerText()).isEqualTo(MARKUP);
    check("keys" + suffix);
    screen.open("/ui/access").waitForText("Active sessions");
    check("access" + suffix);
    screen.open("/ui/").waitForText("Next backup");
    check("home" + suffix);
    screen.open("/ui/leases").waitForText("Locks and elections");
    check("leases" + suffix);
  }

  /** Replaces a listing by items whose names have the greatest length. */
  private void stubList(String kind, int items, String item) {
    String body =
        IntStream.range(0, items)
            .mapToObj(i -> item.formatted("w".repeat(60) + i))
            .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    screen.page.route(
        "**/admin/v1/" + kind, route -> route.fulfill(new Route.FulfillOptions().setBody(body)));
  }

  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    for (byte one : text.getBytes(UTF_8)) {
      escaped.append(String.format(Locale.ROOT, "%%%02x", one));
    }
    return escaped.toString();
  }

  private void check(String name) {
    screen.shoot("page-" + name);
    pages.assertThat(screen.axe()).as(name).isEmpty();
    pages
        .assertThat((Integer) screen.page.evaluate(PRIMARY_BUTTONS))
        .as(name + ": primary buttons")
        .isLessThanOrEqualTo(1);
    pages.assertThat(screen.overflows()).as(name + " needs sideways scrolling").isFalse();
    pages
        .assertThat(screen.page.evaluate(TILE_HOLES))
        .as(name + ": holes among tiles")
        .isEqualTo(0);
  }

  @Test
  void anIsolatedSampleIsDrawnAsADot() {
    open(ColorScheme.LIGHT, Screen.WIDE, "system", "/ui/metrics").waitForText("Heap");

    assertThat((Integer) screen.page.evaluate(DRAW_ONE_SAMPLE)).isPositive();
  }

  /** Creates a tenant with a full quota, in which each name has the greatest length. */
  private void addLongNames(String tenant, String user) throws IOException {
    try (QuorateClient staff = cluster.client("system");
        QuorateClient owner =
            QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build()) {
      staff
          .admin()
          .call(
              new CreateTenant(
                  tenant,
                  1,
                  List.of(),
                  null,
                  new StorageQuota(null, 1L, null),
                  null,
                  new NewTenant.Owner(user, cluster.password())));
      var _ = owner.auth().login(tenant, user, cluster.password());
      KeyGrant grant = KeyGrant.of(GrantInfo.ofPrefix(true, true, MARKUP.getBytes(UTF_8)));
      owner.admin().call(new CreateRole(tenant, List.of(grant), null));
      owner.admin().call(new CreateUser("v".repeat(128), List.of(tenant), null, true, null));
      owner.admin().call(new CreateApiKey(user, user, List.of(), null, null));
      owner.admin().call(new ScheduleBackups(tenant, "0 3 29 2 *", null, null));
    }
  }

  @ParameterizedTest
  @CsvSource({"LIGHT, " + Screen.NARROW, "LIGHT, " + Screen.WIDE})
  @LongTest
  void everyPageIsAccessibleAndFitsWithTheLongestNames(ColorScheme scheme, int width)
      throws IOException {
    String suffix = "-" + scheme.name().toLowerCase(Locale.ROOT) + "-" + width;
    String tenant = "w".repeat(63 - suffix.length()) + suffix;
    String user = "w".repeat(128);
    addLongNames(tenant, user);
    screen = new Screen(chromium.browser(), cluster.url().toString(), scheme, width).open("/ui/");
    screen.button("Sign in").waitFor();
    check("sign-in" + suffix);
    screen
        .signIn(tenant, user, cluster.password())
        .page
        .locator("nav")
        .first()
        .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.ATTACHED));
    screen.page.evaluate(
        """
        async ([name, tenant]) => {
          const {request} = await import(new URL('api/api.js', document.querySelector('script[src]').src));
          const {id: lease} = await request('POST', '/v1/leases', {ttl: '10m'});
          await request('POST', `/v1/locks/${name}?lease=${lease}`);
          await request('POST', `/admin/v1/backups?tenant=${tenant}`);
        }\
        """,
        List.of(user, tenant));
    checkPagesWith(tenant, "long-owner" + suffix, "", "access", "backups", "audit");
    checkPagesWith(user, "long-owner" + suffix, "leases");
    assertThat(screen.complaints()).isEmpty();
    screen.close();
    open(scheme, width, "system", "/ui/tenants/" + tenant).waitForText("1 of 1");
    checkPagesWith(
        tenant,
        "long-staff" + suffix,
        "",
        "tenants/" + tenant,
        "tenants/" + tenant + "?tab=access",
        "backups",
        "jobs",
        "metrics",
        "audit");
  }

  private void checkPagesWith(String text, String picture, String... paths) {
    for (String path : paths) {
      screen
          .open("/ui/" + path)
          .page
          .locator("main :not(option):text('" + text + "'):visible")
          .first()
          .waitFor();
      check(picture + "-" + path.split("/", 2)[0]);
    }
  }

  @Test
  void keysAreBrowsedEditedAndRestored() {
    Batch many = new Batch();
    for (int i = 0; i < 1_000; i++) {
      many = many.put(("tree/many/" + i).getBytes(UTF_8), "x".getBytes(UTF_8));
    }
    assertThat(client.kv().batch(many)).allMatch(BatchResult::ok);
    var _ = client.kv().put("tree/one", "first".getBytes(UTF_8));
    var second = client.kv().put("tree/one", "second".getBytes(UTF_8));
    open(ColorScheme.LIGHT, Screen.WIDE, "default", "/ui/keys");
    screen.page.getByRole(AriaRole.LINK, named("tree/")).click();
    screen.page.getByRole(AriaRole.LINK, named("many/")).waitFor();
    screen.page.getByRole(AriaRole.LINK, named("one")).click();
    Locator value = screen.page.locator("pre.value");
    value.waitFor();
    assertThat(value.innerText()).isEqualTo("second");

    screen.page.evaluate(STUB_WATCH);
    screen.button("Watch changes").click();
    screen.waitForText("tree/gone");
    screen.page.evaluate("window.stub.error(new TypeError('network error'))");
    assertThat(screen.page.evaluate("window.resumedAt")).isEqualTo("g1:7");
    screen.page.getByText("The gateway does not respond").waitFor(hidden());
    screen.button("Edit").click();
    screen.enterValue("mine");
    var _ = client.kv().put("tree/one", "theirs".getBytes(UTF_8));
    screen.waitForText("written");
    // The button is disabled as soon as the page has noticed the change.
    screen.page.locator("form.editor").evaluate("form => form.requestSubmit()");
    screen.waitForText("Somebody else has changed this key meanwhile");
    assertThat(screen.axe()).isEmpty();
    screen.shoot("flow-conflict");
    assertThat(client.kv().get("tree/one").orElseThrow().value())
        .isEqualTo("theirs".getBytes(UTF_8));
    screen.button("Overwrite their change").click();
    screen.waitForText("Saved as revision");
    assertThat(client.kv().get("tree/one").orElseThrow().value()).isEqualTo("mine".getBytes(UTF_8));

    screen.button("History").click();
    screen.button("Show revision " + second.modRevision()).click();
    assertThat(screen.page.locator(".differences").textContent()).isEqualTo("− mine\n+ second\n");
    screen.shoot("flow-history");
    screen.button("Restore revision " + second.modRevision()).click();
    screen.waitForText("Saved as revision");
    screen.button("History").click();
    value.getByText("second").waitFor();
    // What was not shown is not deleted.
    screen.button("Delete…").click();
    var _ = client.kv().put("tree/one", "newer".getBytes(UTF_8));
    screen.button("Delete tree/one").click();
    screen.waitForText("precondition_failed");
    value.getByText("newer").waitFor();
    long last = client.kv().get("tree/one").orElseThrow().modRevision();
    screen.button("Delete…").click();
    screen.button("Delete tree/one").click();
    screen.waitForText("Deleted.");
    screen.page.getByRole(AriaRole.LINK, named("one")).waitFor(hidden());
    assertThat(client.kv().get("tree/one")).isEmpty();
    // By mistake.
    screen.button("Restore revision " + last).click();
    screen.waitForText("Saved as revision");
    assertThat(client.kv().get("tree/one").orElseThrow().value())
        .isEqualTo("newer".getBytes(UTF_8));
  }

  @Test
  void staffReadATenantsKeysAndItsAuditLogSaysSo() {
    var _ = client.kv().put("staff/sees", "this".getBytes(UTF_8));
    open(ColorScheme.LIGHT, Screen.WIDE, "system", "/ui/tenants/default");
    String partial = "{\"keys\":0,\"bytes\":0,\"complete\":false}";
    screen.page.route(
        "**/usage", route -> route.fulfill(new Route.FulfillOptions().setBody(partial)));
    screen.page.locator("dt:text-is('Keys') + dd:has-text('–')").waitFor();
    screen.page.getByRole(AriaRole.LINK, named("Browse keys")).click();
    screen.page.getByRole(AriaRole.LINK, named("staff/")).click();
    screen.page.getByRole(AriaRole.LINK, named("sees")).click();
    Locator value = screen.page.locator("pre.value");
    value.waitFor();
    assertThat(value.innerText()).isEqualTo("this");
    assertThat(screen.button("Edit").count()).isZero();
    assertThat(screen.axe()).isEmpty();
    screen.shoot("staff-keys");
    screen.close();

    open(ColorScheme.LIGHT, Screen.WIDE, "default", "/ui/audit");
    screen.waitForText("tenant.read");
  }

  /** A folder with a million keys must not cost more than one with ten. */
  @Test
  @LongTest
  void aMillionKeysAreBrowsed() {
    TenantContents.fill(client, 0, 1_000_000, 16);
    open(ColorScheme.LIGHT, Screen.WIDE, "default", "/ui/keys");
    screen.page.getByRole(AriaRole.LINK, named("object/")).waitFor();
    long start = System.nanoTime();
    screen.page.getByRole(AriaRole.LINK, named("object/")).click();
    screen.page.getByRole(AriaRole.LINK, named("00000199")).waitFor();
    long openedMs = (System.nanoTime() - start) / 1_000_000;
    screen.button("Show more").click();
    screen.page.getByRole(AriaRole.LINK, named("00000399")).waitFor();
    System.out.printf(Locale.ROOT, "a folder of a million keys opened in %,d ms%n", openedMs);
  }

  @Test
  void aTenantIsMadeWithAUserARoleAndAnApiKey() {
    open(ColorScheme.DARK, Screen.WIDE, "system", "/ui/tenants");
    screen.button("Create a tenant…").click();
    fill("Name", "shop");
    fill("First user (an owner)", "ann");
    screen.page.getByLabel("Password of that user").fill("a staple for the horse");
    screen.button("Create a tenant").click();
    screen.page.getByRole(AriaRole.LINK, named("shop")).click();
    screen.link("Access").click();
    screen.button("Create a role…").click();
    fill("Name", "billing");
    fill("Prefix 1", "bills/");
    screen.button("Create a role").click();
    screen.waitForText("read keys that begin with bills/");
    screen.button("Edit billing").click();
    screen.button("Add a prefix").click();
    screen.page.getByLabel("Access 2").selectOption("write");
    fill("Prefix 2", "drafts/");
    assertThat(screen.shoot("flow-role").axe()).isEmpty();
    screen.button("Save the role").click();
    screen.waitForText("write keys that begin with drafts/");
    screen.button("Create a user…").click();
    fill("User name", "bot");
    assertThat(screen.page.locator("[name=roles]:checked").count()).isZero();
    screen.page.locator("[value=billing]").check();
    screen.shoot("flow-user");
    screen.page.getByLabel("Service account").check();
    screen.button("Create a user").click();
    screen.page.getByRole(AriaRole.ROWHEADER, rowheader("bot Service account")).waitFor();
    screen.button("Create an API key…").click();
    fill("Key name", "nightly bills");
    screen.page.locator("select[name=username]").selectOption("bot");
    screen.button("Create an API key").click();
    screen.waitForText("Copy this now");
    String key = screen.page.locator("code.secret").innerText();
    assertThat(screen.axe()).isEmpty();
    screen.shoot("flow-api-key");
    screen.button("I have saved it").click();
    try (QuorateClient bot =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build()) {
      var _ = bot.auth().loginWithApiKey(key);
      assertThat(bot.kv().get("bills/1")).isEmpty();
    }
    screen.button("Suspend…").click();
    screen.button("Suspend shop").click();
    screen.waitForText("Suspended");

    screen.button("Set limits…").click();
    fill("Storage", "1.5 GiB");
    screen.button("Set the limits").click();
    screen.waitForText("Limits of shop saved.");
    screen.link("Usage").click();
    screen.waitForText("of 1.5 GiB");
    screen.open("/ui/audit").waitForText("max bytes: from none to 1536 MiB");
    assertThat(screen.page.locator("tbody").innerText()).doesNotContain("warn percent");
    screen.waitForText("Change the role billing");
  }

  @ParameterizedTest
  @CsvSource({"default, '', ''", "system, g1, ''", "system, '', done"})
  void onlyAScheduleOfSystemCompletesItsFirstStep(String tenant, String group, String state) {
    open(ColorScheme.LIGHT, Screen.WIDE, "system", "/ui/jobs").button("Sign out").waitFor();
    screen.stubAll(
        "/admin/v1/backup-schedules",
        200,
        "application/json",
        "{\"items\":[{\"tenant\":\"%s\",\"group\":\"%s\"}]}".formatted(tenant, group));
    // The list is shown only while a step is open.
    screen.stubAll("/admin/v1/tenants", 200, "application/json", "{\"items\":[]}");

    screen.link("Overview").click();

    assertThat(
            screen
                .page
                .locator(".first-steps li:has-text('Schedule backups')")
                .getAttribute("class"))
        .isEqualTo(state);
  }

  @Test
  void aTenantForEtcdTrustsAnAuthority(@TempDir Path directory) throws IOException {
    CertificateAuthority authority = new CertificateAuthority(directory);
    authority.create();
    open(ColorScheme.LIGHT, Screen.WIDE, "system", "/ui/tenants");
    screen.button("Create a tenant…").click();
    fill("Name", "k8s");
    screen.page.getByLabel("One shard, for etcd's API").check();
    screen.button("Create a tenant").click();
    screen.page.getByRole(AriaRole.LINK, named("k8s")).click();
    screen.link("Access").click();

    screen.button("Add a client CA…").click();
    fill(
        "CA certificate (PEM, without the private key)",
        Files.readString(authority.certificateFile()));
    screen.button("Add a client CA").click();

    screen.page.locator("q-etcd tbody tr").waitFor();
    assertThat(screen.axe()).isEmpty();
    screen.shoot("flow-etcd");
    screen.page.locator("q-etcd tbody button").click();
    screen.button("Remove the client CA").click();
    screen.waitForText("Client CA removed.");

    screen.button("Turn off…").click();
    screen.button("Turn the etcd API off").click();
    screen.waitForText("The etcd API is off for this tenant.");
  }

  private void fill(String label, String text) {
    screen
        .page
        .locator("dialog")
        .getByLabel(label, new Locator.GetByLabelOptions().setExact(true))
        .fill(text);
  }

  private static Page.GetByRoleOptions named(String name) {
    return new Page.GetByRoleOptions().setName(name).setExact(true);
  }

  private static Page.GetByRoleOptions rowheader(String name) {
    return named(name);
  }

  private static Locator.WaitForOptions hidden() {
    return new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN);
  }

  @Test
  void theAutopilotIsSwitchedAndShowsItsReasons() {
    open(ColorScheme.LIGHT, Screen.WIDE, "system", "/ui/nodes").button("Turn off…").click();
    screen.button("Turn the autopilot off").click();
    screen.waitForText("If it were on: no move would spread");
    screen.button("Turn on…").click();
    screen.button("Turn the autopilot on").click();
    screen.button("Turn off…").waitFor();
    screen.button("Stop balancing…").click();
    screen.button("Turn balancing off").click();
    screen.waitForText("balancing is off, so it only replaces");
    screen.button("Resume balancing…").click();
    screen.button("Turn balancing on").click();
    screen.button("Stop balancing…").waitFor();

    String both =
        """
        {"enabled":true,"reason":"job 7 is running","moves":[{"group":"g2","from":"n1","to":"n4","size_bytes":9000000,"reason":"the disk of n1 is nearly full"}],
         "jobs":[{"job_id":"7","state":"running","started_at":"2026-01-01T00:00:00Z","description":"Move g1 from n3 to n4 (autopilot: n3 has been silent for 15m)"}]}\
        """;
    screen.page.route(
        url -> url.contains("/v1/autopilot"),
        route -> route.fulfill(new Route.FulfillOptions().setBody(both)));
    screen.waitForText("n3 has been silent for 15m");
    screen.waitForText("g2 from n1 to n4");
    check("autopilot");
  }
}
