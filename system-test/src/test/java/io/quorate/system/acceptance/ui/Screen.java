package io.quorate.system.acceptance.ui;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.deque.html.axecore.results.AxeResults;
import com.deque.html.axecore.results.Rule;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import com.microsoft.playwright.options.ViewportSize;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One browser window that remembers every complaint: console errors, exceptions, and breaches of
 * the content security policy, which Chromium reports on the console too.
 */
final class Screen implements AutoCloseable {
  static final int WIDE = 1280;
  static final int NARROW = 390;

  /** Bounds what hangs; a browser without a graphics card takes long on a busy machine. */
  private static final double TIMEOUT_MS = 60_000;

  private static final double JOB_TIMEOUT_MS = 120_000;
  private static final int MAX_TABS = 100;
  private static final Path SHOTS = Path.of("target", "screenshots");

  final Page page;
  private final BrowserContext context;
  private final String url;
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  Screen(Browser browser, String url, ColorScheme scheme, int width) {
    this(browser, url, scheme, width, "UTC");
  }

  Screen(Browser browser, String url, ColorScheme scheme, int width, String timeZone) {
    this.url = url;
    this.context =
        browser.newContext(
            new Browser.NewContextOptions()
                .setColorScheme(scheme)
                // The identity provider of the tests has a self-signed certificate.
                .setIgnoreHTTPSErrors(true)
                .setTimezoneId(timeZone)
                // Without a graphics card, an endless animation keeps the browser busy drawing.
                .setReducedMotion(ReducedMotion.REDUCE)
                .setViewportSize(width, width == NARROW ? 780 : 860));
    context.setDefaultTimeout(TIMEOUT_MS);
    this.page = context.newPage();
    page.onConsoleMessage(this::heard);
    page.onPageError(error -> complaints.add("exception: " + error));
  }

  private void heard(ConsoleMessage message) {
    // A refused request is the browser's own line for an answer that the page handles and shows.
    boolean network = message.text().startsWith("Failed to load resource");
    if (message.type().equals("error") && !network) {
      complaints.add(message.text());
    }
  }

  Screen open(String path) {
    page.navigate(url + path);
    return this;
  }

  Screen signIn(String tenant, String username, String password) {
    page.getByLabel("Tenant").fill(tenant);
    page.getByLabel("User name").fill(username);
    page.getByLabel("Password").fill(password);
    button("Sign in").click();
    return this;
  }

  Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator heading(String name) {
    return page.getByRole(
        AriaRole.HEADING, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator link(String name) {
    return page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  void waitForText(String text) {
    waitForText(text, TIMEOUT_MS);
  }

  /** Answers the next request for such a path as a gateway does whose cluster elects a leader. */
  void failNext(String path) {
    String problem = "{\"code\":\"no_leader\",\"detail\":\"No leader at the moment.\"}";
    stubNext(path, 503, "application/problem+json", problem);
  }

  /** Replaces the response to the next request for such a path. */
  void stubNext(String path, int status, String type, String body) {
    stub(path, status, type, body, new Page.RouteOptions().setTimes(1));
  }

  /** Replaces the responses to all further requests for such a path. */
  void stubAll(String path, int status, String type, String body) {
    stub(path, status, type, body, new Page.RouteOptions());
  }

  private void stub(String path, int status, String type, String body, Page.RouteOptions options) {
    page.route(
        "**" + path,
        route ->
            route.fulfill(
                new Route.FulfillOptions().setStatus(status).setContentType(type).setBody(body)),
        options);
  }

  /** Leaves the next request for such a path unanswered, and adds it to the returned list. */
  List<Route> holdNext(String path) {
    List<Route> held = new CopyOnWriteArrayList<>();
    // The handler stays, because Playwright resumes a request when its handler is removed.
    page.route(
        "**" + path,
        route -> {
          if (held.isEmpty()) {
            held.add(route);
          } else {
            route.fallback();
          }
        });
    return held;
  }

  /** Sets the page's clock forward, without running its timers. */
  void skipMinutes(int minutes) {
    page.evaluate("ms => { const now = Date.now; Date.now = () => now() + ms; }", minutes * 60_000);
  }

  /** The same of what a job of the cluster has done, which takes longer than a page. */
  void waitForJob(String text) {
    waitForText(text, JOB_TIMEOUT_MS);
  }

  private void waitForText(String text, double timeoutMs) {
    try {
      page.getByText(text).first().waitFor(new Locator.WaitForOptions().setTimeout(timeoutMs));
    } catch (TimeoutError e) {
      throw new AssertionError(
          "\"" + text + "\" did not appear. The page says:\n" + page.locator("body").innerText(),
          e);
    }
  }

  /** The words of the element that has the focus, or of its label. */
  String focused() {
    return ((String)
            page.evaluate(
                "(e => e.labels?.length ? e.labels[0].innerText : e.innerText)(document.activeElement)"))
        .strip();
  }

  /** Tabs to what has these words, and presses Enter. */
  void pressAt(String words) {
    tabTo(words);
    page.keyboard().press("Enter");
  }

  /** Tabs to the field with that label, and types. */
  void typeAt(String label, String text) {
    tabTo(label);
    page.keyboard().type(text);
  }

  private void tabTo(String words) {
    for (int i = 0; i < MAX_TABS; i++) {
      if (focused().equals(words)) {
        return;
      }
      page.keyboard().press("Tab");
    }
    throw new AssertionError("no Tab leads to " + words);
  }

  /** Opens the folded part of a dialog whose summary has these words. */
  void unfold(String summary) {
    page.locator("dialog summary").getByText(summary).click();
  }

  /** Replaces the text in the editor of a value. */
  void enterValue(String text) {
    page.locator(".cm-content").press("Control+a");
    page.keyboard().insertText(text);
  }

  /** Chooses an action in the menu of a table's first row. */
  void chooseInFirstRow(String action) {
    chooseInFirstRow("body", action);
  }

  /** The same within the elements that a selector finds. */
  void chooseInFirstRow(String selector, String action) {
    Locator menu = page.locator(selector).locator(".row-menu").first();
    menu.locator("[popovertarget]").click();
    menu.getByText(action).click();
  }

  /** Saves a picture in target/screenshots, if the tests run with {@code -Dui.screenshots=true}. */
  Screen shoot(String name) {
    if (Boolean.getBoolean("ui.screenshots")) {
      // In a window as high as the page, the header and the navigation are where they belong.
      ViewportSize window = page.viewportSize();
      int height = (int) page.evaluate("document.documentElement.scrollHeight");
      page.setViewportSize(window.width, height);
      page.screenshot(new Page.ScreenshotOptions().setPath(SHOTS.resolve(name + ".png")));
      page.setViewportSize(window.width, window.height);
    }
    return this;
  }

  /** Like {@link #shoot}, but the picture ends below the element that a selector finds. */
  Screen shootDownTo(String selector, String name) {
    if (Boolean.getBoolean("ui.screenshots")) {
      ViewportSize window = page.viewportSize();
      page.evaluate("scrollTo(0, 0)");
      var last = page.locator(selector).boundingBox();
      page.setViewportSize(window.width, (int) (last.y + last.height) + 24);
      page.screenshot(new Page.ScreenshotOptions().setPath(SHOTS.resolve(name + ".png")));
      page.setViewportSize(window.width, window.height);
    }
    return this;
  }

  /** Like {@link #shoot}, of the open dialog only. */
  Screen shootDialog(String name) {
    if (Boolean.getBoolean("ui.screenshots")) {
      ViewportSize window = page.viewportSize();
      page.setViewportSize(window.width, 2 * window.height);
      page.locator("dialog[open]")
          .screenshot(new Locator.ScreenshotOptions().setPath(SHOTS.resolve(name + ".png")));
      page.setViewportSize(window.width, window.height);
    }
    return this;
  }

  /** Violations of WCAG 2.2 A and AA and of axe's best practices, one line each. */
  List<String> axe() {
    return violations(new AxeBuilder(page));
  }

  private static List<String> violations(AxeBuilder axe) {
    // Otherwise it opens another page to sum up those of frames, of which there are none.
    AxeResults results = axe.setLegacyMode(true).analyze();
    return results.getViolations().stream().map(Screen::line).toList();
  }

  private static String line(Rule rule) {
    return rule.getId() + ": " + rule.getHelp() + " " + rule.getNodes().get(0).getHtml();
  }

  /** Whether anything is cut off or has to be scrolled to sideways. */
  boolean overflows() {
    return (boolean)
        page.evaluate(
            "document.documentElement.scrollWidth > document.documentElement.clientWidth");
  }

  List<String> complaints() {
    return complaints;
  }

  @Override
  public void close() {
    // Of a test that failed it shows why.
    shoot("last");
    context.close();
  }
}
