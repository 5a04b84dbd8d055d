package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The pages for users, API keys, single sign-on and the audit log say what things are, and offer
 * what exists.
 */
@SlowTest
@Tag(Suite.UI_ACCESS)
final class AccessUiIT {
  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    cluster =
        DevCluster.start(
            "access-ui", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void aOneTimePasswordNamesItsUserAndItsLifetime() {
    open("default", "/ui/access").button("Create a user…").click();
    field("username").fill("ada");
    screen.button("Create a user").click();

    screen.heading("One-time password for ada, valid for 7 days").waitFor();
    screen.button("Copy to the clipboard").waitFor();
    assertThat(screen.shoot("one-time-password").axe()).isEmpty();
    screen.button("I have saved it").click();
    screen.waitForText("User ada created.");
  }

  @Test
  void singleSignOnComesFirstAndAJoinTokenNamesItsLifetime() {
    open("system", "/ui/settings").button("Create a join token…").click();
    assertThat(screen.page.locator("main section h2").allInnerTexts())
        .startsWith("Single sign-on")
        .contains("Token signing keys");
    screen.button("Create a join token").click();

    screen.heading("Join token, valid for 1 hour").waitFor();
  }

  @Test
  void anApiKeyGetsANewServiceAccountAndIsNamedInTheAuditLog() {
    open("default", "/ui/access").button("Create an API key…").click();
    assertThat(field("username").inputValue()).isEmpty();
    field("name").fill("nightly");
    field("username").selectOption("New service account…");
    field("account").fill("importer");
    screen.page.locator("[value=reader]").check();
    field("expires_in").selectOption("30 days");
    assertThat(screen.shoot("new-service-account").axe()).isEmpty();
    // The account exists after this failure, and the second attempt must use it.
    screen.failNext("/admin/v1/api-keys");
    screen.button("Create an API key").click();
    screen.waitForText("No leader at the moment.");
    screen.button("Create an API key").click();

    screen.heading("API key \"nightly\" for importer, valid for 30 days").waitFor();
    assertThat(screen.page.locator("dialog.once").innerText())
        .contains(":" + cluster.url().getPort(), "Tenant: default");
    try (QuorateClient importer =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build()) {
      var _ = importer.auth().loginWithApiKey(screen.page.locator("code.secret").innerText());
      assertThat(importer.auth().whoami().roles()).containsExactly("reader");
    }
    screen.button("I have saved it").click();
    screen.button("Revoke nightly").click();
    screen.page.locator("dialog .primary").click();
    screen.waitForText("API key nightly revoked.");
    screen.link("Audit log").click();
    screen.waitForText("Create the API key \"nightly\"");
    screen.waitForText("roles: those of its user");
    screen.waitForText("Revoke the API key \"nightly\"");
  }

  @Test
  void aUserMustBeChosenAlsoAmongMany() throws IOException {
    staff("tenant create crowd");
    for (int i = 0; i < 20; i++) {
      staff("user create app-" + i + " --service-account --role reader --tenant crowd");
    }
    open("system", "/ui/tenants/crowd?tab=access").button("Create an API key…").click();
    field("name").fill("nightly");
    screen.button("Create an API key").click();
    assertThat(screen.page.locator("dialog [name=username]:invalid:focus").count()).isOne();

    screen.page.getByLabel("Filter the list").fill("app-17");
    screen.button("Create an API key").click();
    screen.heading("API key \"nightly\" for app-17, valid for 90 days").waitFor();
  }

  @Test
  void aSecondAdministratorCountsOnlyIfItCanSignIn() throws IOException {
    staff("user create robot --service-account --role admin --tenant system");
    open("system", "/ui/");
    Locator step = screen.page.locator(".first-steps li:has-text('second administrator')");
    assertThat(step.getAttribute("class")).isEmpty();

    staff("api-key create spare --user robot --tenant system");
    screen.open("/ui/");
    assertThat(step.getAttribute("class")).isEqualTo("done");

    staff("user disable robot --tenant system");
    screen.open("/ui/");
    assertThat(step.getAttribute("class")).isEmpty();
  }

  @Test
  void aGrantOffersTheRolesOfTheChosenTenant() throws IOException {
    staff("role create billing --read bills/ --tenant default");
    staff("issuer create corp --issuer-url https://login.example.com --audience quorate");
    open("system", "/ui/settings").button("Add a grant to corp").click();
    field("value").fill("finance");
    field("tenant").selectOption("Whole cluster (system)");
    screen.page.locator("[value=admin]").check();
    field("tenant").selectOption("default");
    screen.page.locator("[value=billing]").check();
    screen.button("Add the grant").click();

    screen.waitForText("Grant added to corp.");
    assertThat(cluster.admin().get("/admin/v1/issuers").findValue("roles"))
        .hasToString("[\"billing\"]");
  }

  @Test
  void signInsAndTheStepsOfJobsAreHiddenUntilRequested() throws IOException {
    staff("backup create --tenant default");
    open("system", "/ui/audit").waitForText("backup.create");
    assertThat(screen.page.locator("tbody").innerText())
        .doesNotContain("job.end", "job.advance", "session.start");

    screen.page.getByLabel("Show sign-ins").check();
    screen.waitForText("session.start");
    screen.page.getByLabel("Show job steps").check();
    screen.waitForText("End job");
    screen.open("/ui/audit?action=job.*").waitForText("End job");
  }

  @Test
  void theFilterFailedFindsAJobThatFailed() throws IOException {
    staff("backup create --tenant default");
    try (Stream<Path> files = Files.walk(cluster.data().resolve("backups"))) {
      for (Path part : files.filter(file -> file.toString().endsWith(".qsnap")).toList()) {
        Files.writeString(part, "damaged");
      }
    }
    String backup = cluster.admin().get("/admin/v1/backups").at("/items/0/backup_id").asText();
    new Cli(cluster, cluster.session()).runInProcess("restore", "start", backup);
    open("default", "/ui/audit").waitForText("backup.restore");

    screen.page.getByLabel("Result").fill("Failed");
    screen.page.getByLabel("Result").press("Enter");

    screen.page.waitForURL("**result=failed");
    screen.waitForText("error: backup_damaged");
    assertThat(screen.page.locator("tbody .badge.bad").first().innerText()).isEqualTo("Failed");
  }

  private Screen open(String tenant, String path) {
    return screen.open(path).signIn(tenant, "admin", cluster.password());
  }

  private Locator field(String name) {
    return screen.page.locator("dialog [name=" + name + "]");
  }

  private static void staff(String command) throws IOException {
    var _ = new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail();
  }
}
