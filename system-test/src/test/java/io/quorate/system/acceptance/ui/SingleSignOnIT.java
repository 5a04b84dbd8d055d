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
import io.quorate.testreport.SlowTest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single sign-on in a browser and in the CLI, against npm's {@code oidc-provider}. */
@SlowTest(seconds = 80)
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
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      cliPort = free.getLocalPort();
    }
    provider
        .append(
            cluster.url().resolve("/ui/callback") + " http://127.0.0.1:" + cliPort + "/callback\n")
        .flush();
    awaitMatch(log, "(ready)\n");
    staff("tenant create shop");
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
        "issuer set %s --issuer-url %s --audience %s --username-claim name --single-sign-on --grant groups=dev:shop:%s --grant groups=ops:system:viewer"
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
    logIn(login);
  }

  private void logIn(String login) {
    screen.page.getByLabel("Login").fill(login);
    screen.button("Continue").click();
  }

  private String post(String path, String body) {
    return (String)
        screen.page.evaluate(
            "async ([path, body]) => (await fetch(path, {method: 'POST', body, headers: {'Quorate-UI': '1'}})).text()",
            List.of(path, body));
  }

  private String renew() {
    return post("/ui/session/refresh", "");
  }

  @Test
  void aMemberLandsInTheTenantWithTheMappedRoleUntilTheGrantChanges() throws IOException {
    signOn("/ui/keys?prefix=a/", "ada+dev");
    screen.waitForText("corp:ada");
    assertThat(screen.page.url()).endsWith("/ui/keys?prefix=a/");
    assertThat(renew()).contains("\"tenant\":\"shop\",\"roles\":[\"writer\"]");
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
        CompletableFuture.supplyAsync(() -> cli.apply(login + " --issuer partner"));
    String url = awaitMatch(opened, "(https.*)\n");
    assertThat(
            screen
                .page
                .navigate("http://127.0.0.1:" + cliPort + "/callback?code=a&state=b")
                .status())
        .isEqualTo(400);
    screen.page.navigate(url);
    logIn("di+dev");
    waiting.get(1, TimeUnit.MINUTES).orFail();

    assertThat(cli.apply("whoami").out()).contains("partner:di of tenant shop (reader)");
    try (QuorateClient staff = cluster.client("system")) {
      assertThat(staff.admin().call(new EndSessions("partner:di", null, "shop")).ended()).isOne();
      assertThatThrownBy(() -> staff.admin().call(new EndSessions("partner:typo", null, "shop")))
          .hasMessageContaining("has no session");
    }
    Await.until(
        "the revocation",
        () -> cli.apply("whoami").exitCode(),
        code -> code == ExitCode.NOT_ALLOWED);
  }
}
