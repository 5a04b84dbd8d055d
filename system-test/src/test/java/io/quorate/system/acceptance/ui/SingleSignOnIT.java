package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.UserRequests.EndSessions;
import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single sign-on in a browser and in the CLI, against npm's {@code oidc-provider}. */
@SlowTest
@Tag(Suite.UI_ACCESS)
final class SingleSignOnIT {
  @TempDir static Path directory;
  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  /** The provider ends when its input is closed. */
  @AutoClose private static Writer provider;

  private static String issuerUrl;
  private static int cliPort;

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @BeforeAll
  static void start() throws Exception {
    Programs.assume("node", "npm");
    chromium = Chromium.start();
    for (String file : List.of("package.json", "package-lock.json", "provider.mjs")) {
      Files.copy(
          Distribution.find().root().resolve("system-test/oidc-provider").resolve(file),
          directory.resolve(file));
    }
    Command.run(
            List.of(
                "npm", "ci", "--no-audit", "--ignore-scripts", "--prefix", directory.toString()),
            Map.of(),
            Duration.ofMinutes(3))
        .orFail();
    Path log = directory.resolve("provider.log");
    String certificate = TestIssuer.file("issuer.pem").toString();
    provider =
        new ProcessBuilder(
                "node", "provider.mjs", certificate, TestIssuer.file("issuer-key.pem").toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .outputWriter(UTF_8);
    String host = "localhost:" + awaitMatch(log, "port (\\d+)\n");
    issuerUrl = "https://" + host;
    Files.writeString(directory.resolve("partner"), "a+b:c\n");
    Map<String, String> settings =
        Map.of(
            "QUORATE_AUTH_ISSUER_HOSTS",
            host,
            "QUORATE_AUTH_ISSUER_PRIVATE_ADDRESSES",
            "true",
            "QUORATE_AUTH_ISSUER_CA",
            certificate,
            "QUORATE_AUTH_ISSUER_SECRETS",
            directory.toString());
    cluster =
        DevCluster.start("sign-on", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
    cliPort = ReservedPort.next();
    provider
        .append(
            cluster.url().resolve("/ui/callback") + " http://127.0.0.1:" + cliPort + "/callback\n")
        .flush();
    awaitMatch(log, "(ready)\n");
    staff("tenant create shop");
    staff("tenant create search");
    setIssuer("partner", "confidential", "reader");
  }

  private static String awaitMatch(Path file, String regex) throws InterruptedException {
    Pattern pattern = Pattern.compile(regex);
    return pattern
        .matcher(Await.until(regex, () -> Files.readString(file), pattern.asPredicate()))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private static String staff(String command) throws IOException {
    return new Cli(cluster, cluster.signIn("system"))
        .runInProcess(command.split(" "))
        .orFail()
        .out();
  }

  private static void setIssuer(String name, String client, String role) throws IOException {
    staff(
        "issuer set %s --issuer-url %s --audience %s --username-claim name --single-sign-on --grant groups=dev:shop:%s --grant groups=ops:system:viewer --grant groups=leads:search:owner"
            .formatted(name, issuerUrl, client, role));
  }

  @BeforeEach
  void grant() throws IOException {
    setIssuer("corp", "quorate", "writer");
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  private void signOn(String path, String login) {
    screen.open(path).button("Sign in with corp").click();
    logIn(screen, login);
  }

  private static void logIn(Screen screen, String login) {
    screen.page.getByLabel("Login").fill(login);
    screen.button("Continue").click();
  }

  private String post(String path, String body) {
    return send("POST", path, body);
  }

  private String send(String method, String path, @Nullable String body) {
    return (String)
        screen.page.evaluate(
            "async ([method, path, body]) => (await fetch(path, {method, body, headers: {'Quorate-UI': '1'}})).text()",
            Arrays.asList(method, path, body));
  }

  private String renew() {
    return post("/ui/session/refresh", "");
  }

  @Test
  void aMemberLandsInTheTenantWithTheMappedRoleUntilTheGrantChanges() throws IOException {
    signOn("/ui/keys?prefix=a/", "ada+dev");
    screen.waitForText("corp:ada");
    assertThat(screen.page.url()).endsWith("/ui/keys?prefix=a/");
    assertThat(renew()).contains("\"tenant\":\"shop\"", "\"roles\":[\"writer\"]");
    assertThat(staff("audit list --action session.start")).contains("corp:ada");

    setIssuer("corp", "quorate", "reader");
    assertThat(renew()).contains("[\"reader\"]");
    staff("issuer delete corp");
    assertThat(renew()).contains("unauthenticated");
  }

  @Test
  void aMemberOfTwoTenantsChoosesOneAndSignsOut() throws IOException {
    signOn("/ui/", "bo/ü+dev+ops");
    screen.button("Open shop").waitFor();
    assertThat(screen.shoot("sign-on").axe()).isEmpty();
    screen.button("Open system").click();
    screen.waitForText("Groups serving");
    assertThat(staff("session list --tenant system")).contains("corp:bo/ü");
    screen.button("Sign out").click();
    screen.button("Sign in with corp").waitFor();
    assertThat(staff("session list --tenant system")).doesNotContain("corp:bo");
  }

  @Test
  void aDisplayNameStandsBesideTheId() throws IOException {
    signOn("/ui/access", "u-17+leads");
    screen.waitForText("hedy (corp:u-17)@search");
    screen.waitForText("hedy (corp:u-17) (you)");
    screen.page.getByLabel("Single sign-on user").fill("corp:hedy");
    screen.button("Disable this user…").click();
    screen.page.locator("dialog button:text-is('Disable corp:hedy')").click();
    screen.waitForText("nobody was disabled: hedy is the display name of corp:u-17");
    assertThat(staff("user list --tenant search")).doesNotContain("corp:hedy");
    assertThat(screen.shoot("display-names").axe()).isEmpty();
    screen.open("/ui/access").page.getByLabel("Single sign-on user").fill("corp:nobody");
    screen.button("Disable this user…").click();
    screen.page.locator("dialog button:text-is('Disable corp:nobody')").click();
    screen.waitForText("no session belongs to corp:nobody");
    screen.open("/ui/audit").waitForText("hedy (search/corp:u-17)");
    assertThat(send("PUT", "/v1/kv/signed", "1")).doesNotContain("code");
    screen.open("/ui/keys").waitForText("by hedy (corp:u-17)");
    assertThat(send("DELETE", "/v1/kv/signed", null)).doesNotContain("code");

    // A display name can't prevent a block permanently.
    staff("user disable corp:u-17 --tenant search");
    staff("user disable corp:hedy --tenant search");
    staff("user enable corp:u-17 --tenant search");
    assertThat(staff("user list --tenant search")).contains("corp:hedy");
  }

  @ParameterizedTest
  @CsvSource({"ida+dev, true", "guest+sales, false"})
  void theProviderShowsItsLoginPageAfterASignOutOrARejection(String login, boolean isAccepted) {
    signOn("/ui/", login);
    if (isAccepted) {
      screen.button("Sign out").click();
    } else {
      screen.waitForText("no grant gives");
    }
    screen.button("Sign in with corp").click();
    screen.page.getByLabel("Login").waitFor();
    assertThat(screen.page.url()).startsWith(issuerUrl);
  }

  private void switchTo(String tenant) {
    screen.button("Switch tenant…").click();
    screen.page.locator("select[name=tenant]").selectOption(tenant);
    screen.button("Switch").click();
    screen.waitForText("@" + tenant);
  }

  @Test
  void aMemberOfTwoTeamsSwitchesTenantsAndRestoresACopy() throws IOException {
    signOn("/ui/", "eve+dev+leads");
    screen.button("Open shop").click();
    screen.button("Switch tenant…").click();
    assertThat(screen.shoot("switch-tenant").axe()).isEmpty();
    screen.button("Cancel").click();
    switchTo("search");
    assertThat(staff("session list --tenant shop")).doesNotContain("corp:eve");

    assertThat(send("PUT", "/v1/kv/index", "kept")).doesNotContain("code");
    screen.open("/ui/backups").button("Back up search…").click();
    screen.button("Back up").click();
    screen.waitForJob(" created.");
    assertThat(send("DELETE", "/v1/kv/index", null)).doesNotContain("code");
    screen.chooseInFirstRow("Restore…");
    screen.button("Restore").click();
    screen.waitForJob("Restored at ");
    screen.button("Compare").click();
    screen.button("Copy 1 keys to search").click();
    screen.waitForText("1 keys copied to search.");
    assertThat(send("GET", "/v1/kv/index", null)).isEqualTo("kept");

    String copy = screen.page.locator("q-restored h2").textContent();
    assertThat(post("/v1/auth/switch", "{\"tenant\":\"" + copy + "\"}"))
        .contains("access_token")
        .doesNotContain("refresh_token");
    assertThat(post("/v1/auth/switch", "{\"tenant\":\"shop\"}")).contains("permission_denied");
    screen.open("/ui/");
    switchTo(copy);
    assertThat(send("GET", "/v1/kv/index", null)).isEqualTo("kept");
    switchTo("shop");
    assertThat(renew()).contains("\"tenant\":\"shop\"", "\"roles\":[\"writer\"]");
  }

  @Test
  void anOwnerDisablesAUser() throws IOException {
    try (Screen other =
        new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)) {
      other.open("/ui/").button("Sign in with corp").click();
      logIn(other, "mal/ü+leads");
      other.waitForText("corp:mal/ü");

      signOn("/ui/access", "fay+leads");
      screen.heading("Single sign-on grants 2").waitFor();
      screen.button("Disable corp:mal/ü").click();
      screen.page.locator("dialog button:text-is('Disable corp:mal/ü')").click();
      screen.button("Enable corp:mal/ü").waitFor();
      assertThat(screen.shoot("grants").axe()).isEmpty();

      other.open("/ui/").button("Sign in with corp").click();
      other.waitForText("corp:mal/ü is disabled in tenant search");
    }
    String longest = "corp:" + "a/".repeat(127) + "a";
    staff("user disable " + longest + " --tenant search");
    assertThat(staff("user list --tenant search")).contains(longest, "corp:mal/ü");
    staff("user enable " + longest + " --tenant search");
    assertThat(staff("user list --tenant search")).doesNotContain(longest);
    assertThat(staff("user grants --tenant search")).contains("leads").doesNotContain("dev");
  }

  @Test
  void aPageContinuesWithTheNewRoleWhenAGrantChanges() throws Exception {
    signOn("/ui/", "gil+dev");
    screen.waitForText("corp:gil");
    setIssuer("corp", "quorate", "reader");
    assertThat(send("GET", "/v1/auth/whoami", null)).contains("unauthenticated");
    screen.page.locator("nav a[title=Keys]").click();
    Await.until(
        "the renewal", () -> send("GET", "/v1/auth/whoami", null), body -> body.contains("reader"));
    assertThat(screen.page.locator("dialog.renewal").count()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "forged+dev, has not signed",
    "expired+dev, has expired",
    "replayed+dev, belongs to another sign-in",
    "misdirected+dev, another client",
    "guest+sales, no grant gives"
  })
  void anInvalidIdTokenIsRejected(String login, String reason) {
    signOn("/ui/", login);
    screen.waitForText(reason);
    assertThat(renew()).contains("no session cookie");
  }

  @Test
  void aResponseWorksOnceAndOnlyForItsOwnSignIn() {
    String body =
        screen.page.waitForRequest("**/ui/session/sso", () -> signOn("/ui/", "cy+dev")).postData();
    screen.button("Sign out").click();
    screen.button("Sign in with corp").waitFor();

    assertThat(post("/ui/session/sso", body)).contains("has rejected the code");
    assertThat(
            post(
                "/ui/session/sso",
                new JsonObject(body).put("code_verifier", "0".repeat(64)).encode()))
        .contains("another sign-in");
    assertThat(post("/ui/session/sso", new JsonObject(body).put("iss", "other").encode()))
        .contains("another provider");
    screen.open("/ui/callback?code=a&state=b").waitForText("belongs to another sign-in");
    assertThat(renew()).contains("no session cookie");
  }

  @Test
  void theCliSignsInWithAConfidentialClientUntilItsSessionIsEnded() throws Exception {
    Path opened = Files.createFile(directory.resolve("opened"));
    Path browser =
        Files.writeString(
            directory.resolve("browser"), "#!/bin/sh\necho \"$1\" > '" + opened + "'\n");
    assertThat(browser.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment =
        Map.of("XDG_CONFIG_HOME", directory.toString(), "BROWSER", browser.toString());
    Function<String, Command.Ended> cli =
        line -> Cli.runInProcess(environment, new byte[0], List.of(line.split(" ")));
    String login = "login " + cluster.url() + " --sso --sso-port " + cliPort;
    assertThat(cli.apply(login).err()).contains("--issuer: corp, partner");

    CompletableFuture<Command.Ended> waiting =
        CompletableFuture.supplyAsync(
            () -> cli.apply(login + " --issuer partner --tenant shop"),
            Thread.ofPlatform().daemon()::start);
    String url = awaitMatch(opened, "(https.*)\n");
    assertThat(
            screen
                .page
                .navigate("http://127.0.0.1:" + cliPort + "/callback?code=a&state=b")
                .status())
        .isEqualTo(400);
    screen.page.navigate(url);
    logIn(screen, "di+dev+leads");
    waiting.get(1, TimeUnit.MINUTES).orFail();

    assertThat(cli.apply("whoami").out())
        .contains("partner:di of tenant shop (reader)", "tenants: search, shop");
    cli.apply("context switch search --name team").orFail();
    assertThat(cli.apply("whoami").out()).contains("partner:di of tenant search (owner)");
    cli.apply("context switch shop").orFail();
    try (QuorateClient staff = cluster.client("system")) {
      assertThat(staff.admin().call(new EndSessions("partner:di", null, "shop")).ended())
          .isEqualTo(2);
      assertThatThrownBy(() -> staff.admin().call(new EndSessions("partner:typo", null, "shop")))
          .hasMessageContaining("has no session");
    }
    Await.until(
        "the revocation",
        () -> cli.apply("whoami").exitCode(),
        code -> code == ExitCode.NOT_ALLOWED);
    assertThat(cli.apply("whoami").err())
        .contains("quorate login " + cluster.url() + " --sso --issuer partner --tenant shop");
    assertThat(cli.apply("context switch shop --context team").err()).contains("was revoked");
  }
}
