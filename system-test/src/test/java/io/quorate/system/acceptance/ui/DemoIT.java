package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.Browse;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.proto.op.Author;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The cluster of {@code quorate dev --demo}. With {@code -Dui.screenshots=true}, this class takes
 * the README's pictures. The tests that change the example data run last.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class DemoIT {
  private static DevCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    DevCluster.Options options = new DevCluster.Options(4, Map.of()).forBusyMachine();
    cluster = DevCluster.start("demo", options, data -> {}, List.of("--demo"));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void hasTenantsUsersALockAndABackup() throws Exception {
    QuorateClient owner = cluster.client("default");
    assertThat(owner.locks().queue("schema-migration")).hasSize(1);
    assertThat(owner.admin().call(new ListBackups())).hasSize(1);
    assertThat(cluster.client("search").kv().get("config/ranking")).isPresent();
    Session auditor = new Session(cluster.url(), "payments", "auditor", cluster.password());
    assertThat(auditor.authorization()).startsWith("Bearer ");
  }

  @Test
  @Order(1)
  void keepsTheVersionsOfAKeyWithTheirAuthors() throws Exception {
    QuorateClient owner = cluster.client("default");
    List<Author> authors =
        owner
            .browse()
            .history("config/checkout".getBytes(UTF_8))
            .map(Browse.HistoryEntry::author)
            .toList();

    assertThat(owner.admin().versionRules("default"))
        .containsExactly(new VersionRuleInfo("config/".getBytes(UTF_8), 10));
    assertThat(authors)
        .extracting(Author::user)
        .containsExactly("deployer", "admin", "developer", "admin");
    assertThat(authors.get(0).apiKeyId()).isEqualTo(owner.identities().apiKeys().get(0).id());
  }

  @Test
  @Order(2)
  void theUiShowsWhatTheReadmeShows() throws Exception {
    Duration lead = Boolean.getBoolean("ui.screenshots") ? Duration.ofMinutes(4) : Duration.ZERO;
    try (Chromium chromium = Chromium.start();
        ExampleTraffic traffic = new ExampleTraffic(cluster, lead);
        Screen payments = signIn(chromium, "payments");
        Screen owner = signIn(chromium, "default");
        Screen staff = signIn(chromium, "system")) {
      payments.waitForText("No own schedule");
      payments.waitForText("Write p99");
      assertThat(payments.shoot("readme/home").complaints()).isEmpty();
      owner.link("Keys").click();
      owner.link("config/").click();
      owner.link("checkout").click();
      owner.button("JSON").click();
      owner.waitForText("orders.db.example");
      assertThat(owner.shoot("readme/keys").complaints()).isEmpty();
      staff.heading("Healthy").waitFor();
      staff.button("Don't show this again").click();
      staff.waitForText("Write p99");
      assertThat(staff.shoot("readme/overview").complaints()).isEmpty();
      traffic.requireNoFailure();
    }
  }

  @Test
  void anOwnerSeesTheClustersNameAndCommandsThatConnect() throws Exception {
    QuorateClient owner = cluster.client("search");
    Map<String, String> environment = cluster.environment();
    environment.put(
        "QUORATE_TOKEN",
        owner.identities().createApiKey("program", "admin", List.of(), "1d").apiKey());
    environment.put("PATH", cluster.distribution().root() + ":" + System.getenv("PATH"));
    String name = cluster.admin().get("/admin/v1/cluster").required("name").asText();
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "search")) {
      assertThat(screen.page.locator(".cluster-name").innerText()).isEqualTo(name);
      screen.page.reload();
      assertThat(screen.page.locator(".cluster-name").innerText()).isEqualTo(name);
      screen.button("Connect a program").click();
      for (String tool : List.of("curl", "CLI")) {
        String command = example(screen, tool);
        assertThat(
                Command.run(List.of("bash", "-c", command), environment, Await.PATIENCE)
                    .orFail()
                    .out())
            .contains("config/ranking");
      }
      // The Java guide reads the API key from a file, and the Python guide the URL from a variable.
      assertInGuide(
          "using/JAVA.md",
          example(screen, "Java").replace("System.getenv(\"QUORATE_TOKEN\"));", ""));
      assertInGuide("using/SPRING.md", example(screen, "Spring Boot"));
      assertInGuide(
          "using/PYTHON.md", example(screen, "Python").replace("\"" + cluster.url() + "\"", ""));
      assertThat(screen.shoot("connect").axe()).isEmpty();
    }
  }

  private static String example(Screen screen, String tool) {
    return screen.page.locator(".connect span:text-is('" + tool + "') + code").innerText();
  }

  private static void assertInGuide(String page, String example) {
    assertThat(cluster.distribution().root().resolve("docs").resolve(page))
        .content(UTF_8)
        .contains(
            example.replace(cluster.url().toString(), "http://127.0.0.1:8080").lines().toList());
  }

  @Test
  void aTenantsTabRestoresItToATime() throws Exception {
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "system")) {
      screen.link("Tenants").click();
      screen.heading("Tenants").waitFor();
      screen.link("default").click();
      screen.waitForText("History kept");
      assertThat(screen.page.locator("q-access, q-shards").count()).isZero();
      screen.link("Backups and restores").click();
      screen.button("Choose a time…").click();
      screen.page.getByLabel("New tenant").fill("earlier");
      screen.page.getByLabel("As of").fill(Instant.now().toString());
      screen.button("Restore").click();
      screen.waitForJob("Restored into earlier. The restored state is that of");
      screen.heading("Restores 1").waitFor();
      assertThat(screen.shoot("tenant-backups").axe()).isEmpty();
      screen.page.goBack();
      screen.waitForText("History kept");
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void theAuditLogCountsThePurgedVersionsInWords() throws Exception {
    Cli owner = new Cli(cluster, cluster.signIn("payments"));
    owner.runInProcess("kv", "put", "secret", "value").orFail();
    owner.runInProcess("kv", "purge", "secret", "--yes").orFail();
    Await.untilTrue(
        "the purge is audited",
        () -> owner.runInProcess("audit", "list").orFail().out().contains("kv.purge"));
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "payments")) {
      screen.link("Audit log").click();
      assertThat(screen.page.locator("tr:has-text('kv.purge')").innerText())
          .contains("0 versions deleted")
          .doesNotContain("deletions");
    }
  }

  @Test
  void aLaterStartDoesNotBringBackADeletedExample() throws Exception {
    QuorateClient owner = cluster.client("default");
    assertThat(owner.kv().delete("flags/dark-mode")).isTrue();
    startWithDemo();
    assertThat(owner.kv().get("flags/dark-mode")).isEmpty();
  }

  @Test
  void anInterruptedStartIsCompletedWithoutReplacingAKey() throws Exception {
    QuorateClient owner = cluster.client("default");
    assertThat(owner.kv().delete("config/mail")).isTrue();
    owner.kv().put("config/cart", "mine".getBytes(UTF_8));
    Files.move(cluster.data().resolve("demo.filled"), cluster.data().resolve("demo.pending"));
    startWithDemo();
    assertThat(owner.kv().get("config/mail")).isPresent();
    assertThat(owner.kv().get("config/cart").orElseThrow().value())
        .asString(UTF_8)
        .isEqualTo("mine");
    assertThat(owner.leases().list()).hasSize(1);
  }

  private static void startWithDemo() throws Exception {
    String data = cluster.data().toString();
    List<String> command =
        cluster.distribution().command("dev", "--demo", "--detach", "--data", data);
    Command.run(command, cluster.environment(), Await.PATIENCE).orFail();
  }

  private static Screen signIn(Chromium chromium, String tenant) {
    return new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)
        .open("/ui/")
        .signIn(tenant, "admin", cluster.password());
  }
}
