package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The UI as an operator uses it, in Chromium. */
@SlowTest
@Tag(Suite.UI_ACCESS)
final class AdminUiIT {
  private static Chromium chromium;
  private static ClusterUnderTest cluster;

  private Screen screen;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
    cluster = new GatewayOnFakes();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    if (chromium != null) {
      chromium.close();
    }
  }

  @AfterEach
  void nothingWasComplainedOf() {
    if (screen != null) {
      List<String> complaints = screen.complaints();
      screen.close();
      assertThat(complaints).as("console errors and policy breaches").isEmpty();
    }
  }

  @Test
  void aWrongPasswordIsToldAndTheFormStays() {
    screen = wide().open("/ui/groups/g2");
    screen.signIn("system", "admin", "wrong");
    screen.waitForText("Tenant, user name or password is wrong.");
    assertThat(screen.page.getByLabel("User name").inputValue()).isEqualTo("admin");
    assertThat(screen.axe()).isEmpty();

    screen.signIn("system", cluster.username(), cluster.password());
    screen.heading("g2").waitFor(); // the deep link that was asked for
  }

  @Test
  void aOneTimePasswordIsChangedInPlace() {
    screen = wide().open("/ui/").signIn("system", "novice", cluster.password());
    screen.waitForText("Choose a new password.");
    assertThat(screen.axe()).isEmpty();
    screen.page.getByLabel("New password").fill("a staple for the horse");
    screen.button("Sign in").click();
    screen.heading("Healthy").waitFor();
  }

  @Test
  void noTokenIsWithinReachOfScripts() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.heading("Healthy").waitFor();

    assertThat(screen.page.evaluate("document.cookie")).isEqualTo("");
    assertThat(
            (String) screen.page.evaluate("JSON.stringify({...localStorage, ...sessionStorage})"))
        .doesNotContain("eyJ");
    screen.page.reload();
    screen.heading("Healthy").waitFor();
    screen.button("Sign out").click();
    screen.heading("Sign in to Quorate").waitFor();
    screen.page.reload();
    screen.heading("Sign in to Quorate").waitFor();
  }

  @Test
  void aSignOutWithoutAGatewayClearsAllTabsAndLasts() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.heading("Healthy").waitFor();
    BrowserContext browser = screen.page.context();
    Page other = browser.newPage();
    other.navigate(cluster.url() + "/ui/groups");
    other.getByText("admin@system").waitFor();

    cluster.killGateway();
    try {
      screen.button("Sign out").click();
      screen.waitForText("This browser is signed out.");
      other.getByText("Sign in to Quorate").waitFor();
      assertThat(screen.page.locator("body").innerText()).doesNotContain("admin", "Healthy");
      assertThat(other.locator("body").innerText()).doesNotContain("admin", "g1");
      assertThat(browser.cookies()).hasSize(1);
    } finally {
      cluster.startGateway();
    }
    screen.heading("Sign in to Quorate").waitFor();
    assertThat(browser.cookies()).isEmpty();
  }

  @Test
  void aSignOutThatDidNotReachTheGatewayIsCompletedByTheNextVisit() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.heading("Healthy").waitFor();
    screen.page.route("**/ui/session", Route::abort);
    screen.button("Sign out").click();
    screen.waitForText("This browser is signed out.");

    BrowserContext browser = screen.page.context();
    assertThat(browser.cookies()).hasSize(1);
    Page later = browser.newPage();
    later.navigate(cluster.url() + "/ui/");
    later.getByText("Sign in to Quorate").waitFor();
    assertThat(browser.cookies()).isEmpty();
  }

  @Test
  void whoHasNoRoleSeesWhyNot() {
    screen = wide().open("/ui/").signIn("system", "guest", FakeStorage.PASSWORD);
    screen.heading("You don't have access to the cluster").waitFor();
    screen.shoot("5-forbidden");
    assertThat(screen.axe()).isEmpty();
    assertThat(screen.page.getByText("Request").count()).isEqualTo(1);
  }

  @Test
  void aViewerIsOfferedNothingThatChangesAnything() {
    screen = wide().open("/ui/groups/g1").signIn("system", "viewer", FakeStorage.PASSWORD);
    screen.heading("Members 3").waitFor();
    assertThat(screen.button("Transfer leadership…").count()).isZero();
    assertThat(screen.button("Create snapshot").count()).isZero();
    screen.heading("Restores 0").waitFor();
    assertThat(screen.page.locator("q-scoped-backups button").count()).isZero();
    screen.heading("Scrubs").waitFor();
    assertThat(screen.button("Scrub g1").count()).isZero();
  }

  @Test
  void leadershipIsTransferredByKeyboard() {
    screen = wide().open("/ui/groups/g3").signIn("system", cluster.username(), cluster.password());
    screen.button("Transfer leadership…").press("Enter");
    screen.heading("Transfer leadership of g3").waitFor();
    assertThat(screen.focused()).isEqualTo("Cancel");
    screen.page.keyboard().press("Escape");
    screen.heading("Transfer leadership of g3").waitFor(hidden());
    assertThat(screen.focused()).isEqualTo("Transfer leadership…");

    screen.page.keyboard().press("Enter");
    screen.heading("Transfer leadership of g3").waitFor();
    screen.page.keyboard().press("Tab");
    assertThat(screen.focused()).startsWith("Transfer leadership to n");
    String target = screen.focused().substring("Transfer leadership to ".length());
    screen.page.keyboard().press("Enter");
    screen.waitForText(target + " leads g3 now.");
    screen.waitForText("Election: term 3, " + target + " leads");
    screen.shoot("6-transferred");
  }

  @Test
  void aSnapshotIsMadeAndListed() {
    screen = wide().open("/ui/groups/g4").signIn("system", cluster.username(), cluster.password());
    screen.waitForText("No snapshot yet");
    screen.button("Create snapshot").click();
    screen.waitForText("Snapshot g4-");
    screen.heading("Snapshots 1").waitFor();
    screen.shoot("7-snapshot");
    assertThat(screen.axe()).isEmpty();
  }

  @Test
  void aScrubIsStartedAndItsResultsAppear() {
    screen = wide().open("/ui/groups/g2").signIn("system", cluster.username(), cluster.password());
    screen.waitForText("None since the node started");

    screen.button("Scrub g2").click();

    screen.waitForText("A scrub was requested on n");
    screen.waitForText("Found damage");
    screen.waitForText("Intact");
    assertThat(
            screen
                .page
                .locator("q-scrubs tr", new Page.LocatorOptions().setHasText("n2"))
                .innerText())
        .contains("Idle", "Found damage", "in the store and log", "3 s", "12.8 MiB");
    screen.shoot("7-scrubs");
    assertThat(screen.axe()).isEmpty();
    screen.page.setViewportSize(Screen.NARROW, 800);
    screen.shoot("7-scrubs-narrow");
    assertThat(screen.overflows()).isFalse();
  }

  @Test
  void aNodeThatMayNotHaveStartedItsScrubIsNamed() {
    screen = wide();
    stub(
        "/g1/scrubs",
        """
        {"items":[{"node_id":"n1","state":"running"}],"unanswered":["n3"]}
        """);
    screen.open("/ui/groups/g1").signIn("system", cluster.username(), cluster.password());
    screen.waitForText("n3 did not respond");
    assertThat(screen.page.locator("q-scrubs tbody").innerText()).contains("n1", "Running");

    screen.button("Scrub g1").click();

    screen.waitForText("The scrub may not have started on n3.");
  }

  @Test
  void aTenantsPageShowsTheSizeAndReachOfItsHistory() {
    screen = wide();
    stub(
        "/admin/v1/tenants/acme",
        """
        {"name":"acme","state":"active","shards":16,"groups":["g1"],"created_at":"2024-01-01T12:00:00Z"}
        """);
    stub("/admin/v1/tenants/acme/traffic", "{}");
    stub(
        "/admin/v1/tenants/acme/usage",
        """
        {"keys":3,"bytes":90,"complete":true,"history":{"bytes":2048,"since":"2025-01-15T12:00:00Z"}}
        """);
    screen.open("/ui/tenants/acme").signIn("system", "viewer", FakeStorage.PASSWORD);
    screen.waitForText("History kept 2.0 KiBback to 2025-01-1");
    screen.shoot("tenant-history");
    assertThat(screen.axe()).isEmpty();
  }

  private void stub(String path, String body) {
    screen.page.route(
        "**" + path, route -> route.fulfill(new Route.FulfillOptions().setBody(body)));
  }

  @Test
  void aDeadNodeIsToldAndThePageStaysFast() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.heading("Healthy").waitFor();
    cluster.stallNode("n3");
    try {
      screen.heading("Degraded").waitFor();
      screen.waitForText("Node n3 is unreachable");
      assertThat(screen.page.locator("dl.figures").textContent())
          .containsPattern("Groups serving\\s*[1-9]")
          .containsPattern("\\d+ healthy")
          .contains("Requests a second");
      screen.shoot("8-degraded");
      assertThat(screen.axe()).isEmpty();

      long fastestMs = Long.MAX_VALUE;
      for (int load = 0; load < 3; load++) { // the machine has other things to do as well
        long start = System.nanoTime();
        screen.page.reload();
        screen.heading("Degraded").waitFor();
        fastestMs = Math.min(fastestMs, (System.nanoTime() - start) / 1_000_000);
      }
      System.out.println("a page with a dead node is usable after " + fastestMs + " ms");
      if (Boolean.getBoolean("limits")) {
        assertThat(fastestMs).as("milliseconds until the page is usable").isLessThan(1_000);
      }
    } finally {
      cluster.resumeNode("n3");
    }
    screen.heading("Healthy").waitFor();
  }

  @Test
  void theHeaderOfAnyPageShowsTheCurrentHealth() {
    screen = wide().open("/ui/jobs").signIn("system", cluster.username(), cluster.password());
    screen.link("Cluster: Healthy").waitFor();
    cluster.killNode("n3");
    try {
      screen.link("Cluster: Degraded").waitFor();
      assertThat(screen.shoot("header-degraded").axe()).isEmpty();
    } finally {
      cluster.startNode("n3");
    }
    screen.link("Cluster: Healthy").waitFor();
    screen.button("Pause").click();
    screen.link("Cluster: Healthy").waitFor(hidden());
  }

  @Test
  void aLostMajorityIsToldInWords() {
    screen =
        new Screen(chromium.browser(), cluster.url(), ColorScheme.DARK, Screen.WIDE)
            .open("/ui/")
            .signIn("system", cluster.username(), cluster.password());
    screen.heading("Healthy").waitFor();
    cluster.killNode("n2");
    cluster.killNode("n3");
    try {
      screen.heading("No quorum").waitFor();
      screen.waitForText("can neither read nor write");
      screen.shoot("9-no-quorum");
      assertThat(screen.axe()).isEmpty();
    } finally {
      cluster.startNode("n2");
      cluster.startNode("n3");
    }
    screen.heading("Healthy").waitFor();
  }

  @Test
  void aLostGatewayMakesThePageStaleAndItsReturnLive() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.waitForText("Live");
    cluster.killGateway();
    try {
      screen.waitForText("Stale since");
      screen.waitForText("Was healthy at");
      screen.shoot("10-stale");
      assertThat(screen.axe()).isEmpty();
    } finally {
      cluster.startGateway();
    }
    screen.page.getByText("Live", new Page.GetByTextOptions().setExact(false)).first().waitFor();
  }

  @Test
  void pauseHoldsThePictureStill() {
    screen = wide().open("/ui/").signIn("system", cluster.username(), cluster.password());
    screen.waitForText("First steps");
    screen.waitForText("Live");
    screen.button("Pause").click();
    screen.waitForText("Paused at");
    String before = screen.page.locator("main").innerText();
    screen.page.waitForTimeout(3_000);
    assertThat(screen.page.locator("main").innerText()).isEqualTo(before);
    screen.button("Resume").click();
    screen.waitForText("Live");
  }

  @Test
  void anExpiredSessionIsRenewedOverThePage() {
    screen = wide().open("/ui/groups/g1");
    // A stream ends with the token that opened it, while the cookie already has a newer one.
    String ended = "event: ended\ndata: {\"code\":\"unauthenticated\"}\n\n";
    screen.stubNext("/admin/v1/events", 200, "text/event-stream", ended);
    screen.signIn("system", cluster.username(), cluster.password());
    screen.heading("Members 3").waitFor();
    screen.heading("Restores 0").waitFor(); // the page has finished loading
    screen.page.context().clearCookies();
    screen.button("Create snapshot").click();
    screen.heading("Your session has ended").waitFor();
    screen.shoot("11-renewal");
    assertThat(screen.axe()).isEmpty();
    assertThat(screen.page.getByLabel("User name").inputValue()).isEqualTo("admin");
    // The pending request must not be resent as another user, or to another tenant.
    assertThat(screen.page.locator("input[name=tenant]").isEditable()).isFalse();
    assertThat(screen.page.getByLabel("User name").isEditable()).isFalse();
    screen.page.getByLabel("Password").fill(cluster.password());
    screen.button("Sign in").click();
    screen.waitForText("Snapshot g1-"); // what was asked for was done
    screen.heading("Members 3").waitFor();

    // Tabs share the cookie, so a sign-in in another tab changes this one's user too.
    Page other = screen.page.context().newPage();
    other.navigate(cluster.url() + "/ui/groups");
    other.getByText("Sign out").click();
    other.getByLabel("User name").fill("viewer");
    other.getByLabel("Password").fill(FakeStorage.PASSWORD);
    other.getByLabel("Password").press("Enter");
    screen.waitForText("viewer@system");
    other.close();
  }

  @Test
  void anUnknownPageAndAnUnknownGroupSaySo() {
    screen = wide().open("/ui/groups/g99").signIn("system", cluster.username(), cluster.password());
    screen.heading("There is no group g99").waitFor();
    screen.open("/ui/nowhere");
    screen.heading("Page not found").waitFor();
    assertThat(screen.axe()).isEmpty();
  }

  private Screen wide() {
    return new Screen(chromium.browser(), cluster.url(), ColorScheme.LIGHT, Screen.WIDE);
  }

  private static Locator.WaitForOptions hidden() {
    return new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN);
  }
}
