package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key browser follows the changes of other clients, at a bounded cost. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class LiveKeysUiIT {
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
            "live-keys", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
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

  private static void asStaff(String command) throws IOException {
    new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail();
  }

  private void waitForValue(String text) {
    waitFor("pre.value", text);
  }

  /** The watches that the page has open. */
  private Set<Request> watches() {
    Set<Request> open = new HashSet<>();
    screen.page.onRequest(request -> {
      if (request.url().contains("/v1/watch")) {
        open.add(request);
      }
    });
    screen.page.onRequestFailed(open::remove);
    screen.page.onRequestFinished(open::remove);
    return open;
  }

  private void setHidden(boolean isHidden) {
    screen.page.evaluate(
        """
        (value) => {
          Object.defineProperty(document, 'hidden', {value, configurable: true});
          document.dispatchEvent(new Event('visibilitychange'));
        }\
        """,
        isHidden);
  }

  @Test
  void theKeyAndItsFolderFollowAWriteADeletionAnExpiryAndAMove() throws IOException {
    kv.put("flags/gift-cards", "off");
    open("prefix=flags/&key=flags/gift-cards");
    waitFor(".follows", "Live");

    kv.putAll(Map.of("flags/gift-cards", "enabled", "flags/zz", "new", "flags/sub/a", ""));
    waitForValue("enabled");
    screen.link("zz").waitFor();
    kv.put("flags/sub/b", "");
    waitFor(".tree tr", "2 keys");

    asStaff("tenant move default --shards 0-7 --to g2 --yes");
    asStaff("tenant move default --shards 8-15 --to g1 --yes");
    kv.put("flags/gift-cards", "moved");
    waitForValue("moved");

    assertThat(kv.send("DELETE", "/v1/kv/flags/gift-cards", NONE).status()).isEqualTo(204);
    screen.waitForText("This key was deleted by admin.");
    screen.page.waitForCondition(() -> screen.link("gift-cards").count() == 0);
    assertThat(screen.shoot("keys-deleted").axe()).isEmpty();

    kv.put("flags/gift-cards", "back");
    screen.button("Edit").waitFor();
    putWith("ttl=1s", "flags/gift-cards", "brief");
    screen.waitForText("This key has expired.");
  }

  @Test
  void aDraftSurvivesAChangeAndADeletion() throws IOException {
    kv.put("draft/a", "first");
    open("prefix=draft/&key=draft/a").button("Edit").click();
    screen.enterValue("mine");

    putWith("ttl=2h", "draft/a", "theirs");
    screen.waitForText("Somebody else has changed this key meanwhile");
    waitFor(".differences", "− theirs + mine");
    assertThat(screen.shoot("keys-conflict").axe()).isEmpty();
    assertThat(screen.button("Save").isDisabled()).isTrue();
    screen.page.getByLabel("Time to live").press("Enter");
    assertThat(kv.scan("draft/")).containsValue("theirs");
    screen.button("Overwrite their change").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("draft/")).containsValue("mine");

    screen.button("Edit").click();
    assertThat(screen.page.getByLabel("Time to live").inputValue()).isIn("2 h", "1 h 59 min");
    screen.enterValue("again");
    assertThat(kv.send("DELETE", "/v1/kv/draft/a", NONE).status()).isEqualTo(204);
    screen.waitForText("This key no longer exists.");
    screen.button("Create it again").click();
    screen.waitForText("Saved as revision");
    assertThat(kv.scan("draft/")).containsValue("again");
  }

  @Test
  void aBurstCausesAtMostOneReadASecond() throws IOException {
    kv.put("burst/a", "start");
    open("prefix=burst/&key=burst/a");
    waitFor(".follows", "Live");
    List<String> scans = new ArrayList<>();
    screen.page.onRequest(request -> {
      if (request.url().contains("/v1/kv?")) {
        scans.add(request.url());
      }
    });

    long startNanos = System.nanoTime();
    for (int i = 1; i <= 300; i++) {
      kv.put("burst/a", "write " + i);
    }
    waitForValue("write 300");
    waitFor(".tree tr", "write 300");
    assertThat(scans)
        .hasSizeBetween(1, 2 + (int) ((System.nanoTime() - startNanos) / 1_000_000_000));
  }

  @Test
  void aFolderThatNeverRestsIsReadAsRarelyAsByPolling() throws IOException {
    kv.put("busy/a", "start");
    open("prefix=busy/");
    waitFor(".follows", "Live");
    List<Long> scanNanos = new ArrayList<>();
    screen.page.onRequest(request -> {
      if (request.url().contains("/v1/kv?")) {
        scanNanos.add(System.nanoTime());
      }
    });

    long deadlineNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (scanNanos.size() < 5) {
      assertThat(deadlineNanos - System.nanoTime()).as("the time left for five reads").isPositive();
      kv.put("busy/a", "again");
      // This paces the writes, and lets Playwright deliver its events.
      screen.page.waitForTimeout(50);
    }
    assertThat(Duration.ofNanos(scanNanos.get(4) - scanNanos.get(3)))
        .isGreaterThan(Duration.ofMillis(3_500));
  }

  @Test
  void aGatewayThatHangsIsNotShownAsLive() throws IOException {
    kv.put("hung/a", "before");
    open("prefix=hung/&key=hung/a");
    waitFor(".follows", "Live");
    waitFor(".tree tr", "before");

    List<Route> scans = screen.holdNext("/v1/kv*/**");
    List<Route> gets = screen.holdNext("/v1/batch");
    kv.put("hung/a", "meanwhile");
    screen.waitForText("The gateway does not respond.");
    assertThat(screen.page.locator(".follows").count()).isZero();
    assertThat(scans).hasSize(1);
    assertThat(gets).hasSize(1);
    waitForValue("meanwhile");
    waitFor(".follows", "Live");
  }

  @Test
  void aLostConnectionIsShownAndItsChangesAreCaughtUp() throws IOException {
    kv.put("lost/a", "before");
    open("prefix=lost/&key=lost/a");
    waitFor(".follows", "Live");

    screen.page.route("**/v1/**", route -> route.abort());
    screen.page.evaluate("stop()");
    screen.waitForText("These keys may be out of date since");
    assertThat(screen.shoot("keys-stale").page.locator(".follows").count()).isZero();
    kv.put("lost/a", "meanwhile");
    screen.page.unrouteAll();
    waitForValue("meanwhile");
    waitFor(".follows", "Live");
  }

  @Test
  void aRejectedWatchIsReplacedByPolling() throws IOException {
    kv.put("poll/a", "before");
    screen.stubNext("/v1/watch*", 429, "application/problem+json", "{\"code\":\"rate_limited\"}");
    open("prefix=poll/&key=poll/a");
    waitFor(".follows", "Updated every 5 s");

    kv.put("poll/a", "polled");
    waitForValue("polled");
  }

  @Test
  void aTabHasOneWatchAndAHiddenTabHasNone() throws IOException {
    Set<Request> watches = watches();
    kv.put("tab/a", "before");
    open("prefix=tab/&key=tab/a");
    waitFor(".follows", "Live");
    assertThat(watches).hasSize(1);

    setHidden(true);
    screen.page.waitForCondition(watches::isEmpty);
    kv.put("tab/a", "while hidden");
    setHidden(false);
    waitForValue("while hidden");

    screen.button("Watch changes").click();
    screen.waitForText("None since you began to watch.");
    kv.put("tab/a", "with the feed");
    waitForValue("with the feed");
    assertThat(watches).hasSize(1);
    screen.link("Home").click();
    screen.page.waitForCondition(watches::isEmpty);
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "default"})
  void aForgottenPageStopsReading(String tenant) throws IOException {
    kv.put("staff/a", "before");
    screen
        .open("/ui/keys?tenant=default&prefix=staff/&key=staff/a")
        .signIn(tenant, "admin", cluster.password());
    waitFor(".follows", "Live");

    screen.skipMinutes(6);
    kv.put("staff/a", "unread");
    screen.waitForText("Updates are paused");
    assertThat(screen.page.locator("pre.value").textContent()).isEqualTo("before");
    screen.page.keyboard().press("Shift");
    waitForValue("unread");
  }

  @Test
  void aLargeSearchSaysThatItDoesNotFollow() throws IOException {
    kv.putAll(
        IntStream.range(0, 4_001).boxed().collect(Collectors.toMap(i -> "many/" + i, i -> "")));
    open("prefix=many/&search=needle").waitForText("Found 0 among 4,001 keys.");
    screen.waitForText("This search reads too many keys to follow changes.");

    kv.put("many/needle", "");
    screen.button("Refresh").click();
    screen.link("needle").waitFor();
  }

  @Test
  void theShownKeysOfALeaseFollowChanges() throws IOException {
    String lease =
        kv.send("POST", "/v1/locks/deploy?ttl=2h", NONE).json().required("lease").asText();
    screen.open("/ui/leases").signIn("default", "admin", cluster.password());
    screen.waitForText("holds the lock deploy");
    screen.button("Show keys of " + lease).click();
    screen.waitForText("locks/{deploy}/");

    putWith("lease=" + lease, "%7Bdeploy%7D/step", "1");
    screen.link("{deploy}/step").waitFor();
    assertThat(screen.shoot("keys-leases").axe()).isEmpty();
    screen.link("{deploy}/step").click();
    waitFor(".tree tr", "with its lease");
  }
}
