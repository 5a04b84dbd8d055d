package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.ManualSite;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The manual's site in a browser, below the path of a reverse proxy. Each test also fails on a
 * request outside that path, a violation of the content security policy, or a console error.
 */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class ManualSiteIT {
  private static final int PHONE = 360;
  private static final int FIRST_RESULTS = 5;

  private static ManualSite site;
  private static GatewayOnFakes cluster;
  private static Vertx vertx;
  private static String root;
  private static Chromium chromium;

  private final List<String> problems = new ArrayList<>();
  private Screen screen;

  @BeforeAll
  static void start() throws Exception {
    site = ManualSite.build();
    chromium = Chromium.start();
    cluster = GatewayOnFakes.withManual(site.archive());
    vertx = Vertx.vertx();
    root = PathProxy.start(vertx, "/quorate", cluster.url());
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
      vertx.close().toCompletionStage().toCompletableFuture().join();
      cluster.close();
    }
  }

  @AfterEach
  void theBrowserReportedNoProblem() {
    screen.close();
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "move etcd, Move from etcd",
    "back to etcd, Move back to etcd",
    "expel machine, quorate machine expel",
    "slow group, Requests are slow",
    "replace node, Replace a node",
    "lost majority, A majority is lost",
    "restore to a time, Restore to a time",
    "rotate certificates, Rotate the certificate authority",
    "revert prefix, Revert a prefix",
    "elect leader, Locks and elections"
  })
  void theSearchFindsATask(String query, String section) {
    Page page = open("/docs/", ColorScheme.LIGHT, Screen.WIDE).page;
    page.locator(".md-search__button").click();
    page.getByRole(AriaRole.COMBOBOX).fill(query);
    Locator result =
        page.getByRole(AriaRole.OPTION, new Page.GetByRoleOptions().setName(section).setExact(true))
            .first();
    assertThat(Integer.parseInt(result.getAttribute("aria-posinset")))
        .isLessThanOrEqualTo(FIRST_RESULTS);
    result.click();
    page.waitForURL("**/*.html#*");
    assertThat(page.locator(":target").textContent()).startsWith(section);
  }

  @Test
  void theSidebarOfAPhoneOpensAPageThatFits() {
    Page page = open("/docs", ColorScheme.DARK, PHONE).page;
    assertThat(page.url()).isEqualTo(root + "/docs/");
    assertThat(screen.overflows()).isFalse();
    page.locator(".md-header__button:not(.md-logo):visible").first().click();
    page.locator(".md-nav--primary a[href$='overview.html']").click();
    page.waitForURL("**/overview.html");
    assertThat(screen.shoot("manual-phone").overflows()).isFalse();
  }

  @Test
  void aPageDoesNotHaveTheOriginOfTheUi() {
    assertThat(open("/docs/", ColorScheme.LIGHT, Screen.WIDE).page.evaluate("window.origin"))
        .isEqualTo("null");
  }

  @Test
  void theNavigationOfTheUiOpensTheSite() {
    signIn();
    assertThat(follow(screen.link("Manual")).locator("h1").textContent()).contains("manual");
  }

  @Test
  void aFindingOpensItsSection() {
    signIn();
    cluster.killNode("n3");
    try {
      Locator finding = screen.link("quorum_at_risk");
      screen.open("/ui/groups/g1");
      assertThat(follow(finding).locator(":target").textContent()).startsWith("A node is lost");
      assertThat(screen.shoot("manual-finding").axe()).isEmpty();
    } finally {
      cluster.startNode("n3");
    }
  }

  @Test
  void anErrorOpensItsRow() {
    signIn();
    failToListTenants();
    assertThat(follow(screen.link("deadline_exceeded")).locator(":target td").first().textContent())
        .isEqualTo("deadline_exceeded");
    assertThat(screen.shoot("manual-error").axe()).isEmpty();
    // The browser also logs the response that this test has made fail.
    problems.removeIf(problem -> problem.contains("status of 504"));
  }

  @Test
  void theUiHasNoLinkWithoutTheSite() {
    try (GatewayOnFakes bare = GatewayOnFakes.withManual(site.directory().resolve("none.zip"))) {
      screen = new Screen(chromium.browser(), bare.url(), ColorScheme.LIGHT, Screen.WIDE);
      screen.open("/ui/").signIn("system", bare.username(), bare.password());
      failToListTenants();
      screen.waitForText("deadline_exceeded");
      assertThat(screen.page.locator("a[href*='/docs']").count()).isZero();
      assertThat(screen.complaints()).isEmpty();
    }
  }

  private void signIn() {
    open("/ui/", ColorScheme.LIGHT, Screen.WIDE)
        .signIn("system", cluster.username(), cluster.password())
        .link("Tenants")
        .waitFor();
  }

  private void failToListTenants() {
    String problem = "{\"code\":\"deadline_exceeded\",\"detail\":\"The read took too long.\"}";
    // The overview, which is still loading, asks for them too.
    screen.stubAll("/admin/v1/tenants*", 504, "application/problem+json", problem);
    screen.link("Tenants").click();
  }

  private Page follow(Locator link) {
    Page tab = screen.page.context().waitForPage(link::click);
    tab.waitForLoadState();
    return tab;
  }

  private Screen open(String path, ColorScheme scheme, int width) {
    screen = new Screen(chromium.browser(), root, scheme, width);
    var context = screen.page.context();
    context.onWebError(error -> problems.add(error.error()));
    // Chromium reports violations of the policy, and failed requests, on the console.
    context.onConsoleMessage(message -> {
      if (message.type().equals("error")) {
        problems.add(message.text() + " at " + message.location());
      }
    });
    context.onRequest(request -> {
      if (!request.url().startsWith(root + "/") && !request.url().startsWith("blob:")) {
        problems.add("a request for " + request.url());
      }
    });
    return screen.open(path);
  }
}
