package io.quorate.system.acceptance.ui;

import static com.microsoft.playwright.options.WaitForSelectorState.DETACHED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator.WaitForOptions;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.FilePayload;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dialogs change what the user means to change, and nothing else. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class NoOverwriteUiIT {
  private static final String URL = "https://login.example.com";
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
            "no-overwrite", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void anOperatorAddsAndRemovesAGrantAndLosesNoOther() throws IOException {
    createIssuer("corp", "dev", "ops", "qa");
    open("system", "/ui/settings").waitForText("is not among auth.issuer_hosts");
    staff("issuer update corp --add-grant groups=meanwhile:default:reader");

    screen.button("Add a grant to corp").click();
    fill("Value", "search");
    screen.page.locator("select[name=tenant]").selectOption("default");
    screen.page.locator("[value=reader]").check();
    screen.page.locator("[value=writer]").check();
    assertThat(screen.shoot("issuer-grant").axe()).isEmpty();
    screen.button("Add the grant").click();
    screen.waitForText("groups = search");
    assertThat(granted("corp")).containsExactly("dev", "ops", "qa", "meanwhile", "search");

    screen.button("Remove groups=ops:default:writer from corp").click();
    screen.button("Remove the grant").click();
    screen.waitForText("Grant removed from corp.");
    assertThat(granted("corp")).containsExactly("dev", "qa", "meanwhile", "search");
    assertThat(issuer("corp").path("single_sign_on").asBoolean()).isTrue();

    screen.open("/ui/audit?target=issuer/corp");
    screen.waitForText("revoked: writer in default, for groups = ops");
    screen.waitForText("in default, for groups = search");
  }

  @Test
  void creatingAnIssuerRejectsANameThatExists() throws IOException {
    createIssuer("taken", "dev", "ops", "qa");
    JsonNode before = issuer("taken");
    open("system", "/ui/settings").button("Add an issuer…").click();
    fill("Name", "taken");
    fill("Issuer URL", URL);
    screen.button("Add the issuer").click();

    screen.waitForText("The issuer taken exists.");
    assertThat(screen.shoot("issuer-taken").axe()).isEmpty();
    assertThat(issuer("taken")).isEqualTo(before);

    fill("Name", "free");
    screen.button("Add the issuer").click();
    screen.button("Add a grant to free").waitFor();
  }

  @Test
  void anEditOfAnIssuerKeepsItsGrantsAndWhatOthersHaveChanged() throws IOException {
    createIssuer("edited", "dev");
    open("system", "/ui/settings").button("Edit edited").click();
    staff("issuer update edited --audience other --scope groups");
    fill("User name claim", "email");
    screen.button("Save the issuer").click();
    screen.waitForText("since it was read");

    screen.button("Edit edited").click();
    fill("User name claim", "email");
    fill("Additional scopes", "");
    screen.button("Save the issuer").click();
    screen.waitForText("Issuer edited saved.");

    JsonNode issuer = issuer("edited");
    assertThat(issuer.path("username_claim").asText()).isEqualTo("email");
    assertThat(issuer.path("audience").asText()).isEqualTo("other");
    assertThat(issuer.path("scopes")).isEmpty();
    assertThat(issuer.path("single_sign_on").asBoolean()).isTrue();
    assertThat(granted("edited")).containsExactly("dev");
  }

  @Test
  void thousandsOfGrantsAreFilteredAndCountedBeforeADeletion() throws IOException {
    createIssuer("large", "team-0");
    for (int from = 1; from < 2_000; from += 500) {
      staff(
          IntStream.range(from, from + 500)
              .mapToObj(" --add-grant groups=team-%s:default:reader"::formatted)
              .collect(Collectors.joining("", "issuer update large", "")));
    }
    open("system", "/ui/settings").waitForText("Showing 25 of 2,001 grants.");
    fill("Filter grants", "team-199");
    screen.waitForText("groups = team-1999");
    assertThat(screen.shoot("issuer-filter").axe()).isEmpty();
    screen.page.setViewportSize(Screen.NARROW, 780);
    assertThat(screen.shoot("issuer-narrow").overflows()).isFalse();
    screen.page.setViewportSize(Screen.WIDE, 860);

    screen.button("Delete large").click();
    screen.waitForText("This also deletes its 2,001 grants.");
    fill("Type large to confirm", "large");
    screen.button("Delete the issuer large").click();
    screen.waitForText("Issuer large deleted.");

    screen.open("/ui/audit?target=issuer/large").waitForText("url: none (was " + URL + ")");
    assertThat(screen.shoot("audit-grants").axe()).isEmpty();
  }

  @Test
  void aScheduleIsEditedButNotCreatedAgain() throws IOException {
    staff(
        "backup schedule default --cron @weekly --time-zone Europe/Berlin --keep-months 12"
            + " --keep-within 30d --try --priority low");
    JsonNode before = schedule();
    open("system", "/ui/backups").button("Schedule…").click();
    screen.page.locator("dialog [name=tenant]").selectOption("default");
    screen.button("Schedule").click();
    screen.waitForText("There is already a schedule for default.");
    screen.button("Cancel").click();
    assertThat(schedule()).isEqualTo(before);

    screen.button("Edit the schedule of default").click();
    fill("Backups to keep", "9");
    assertThat(screen.shoot("schedule-edit").axe()).isEmpty();
    screen.button("Save the schedule").click();
    screen.waitForText("the last 9");
    for (String rule :
        List.of("cron", "time_zone", "keep_months", "keep_within", "trial", "priority")) {
      assertThat(schedule().required(rule)).as(rule).isEqualTo(before.required(rule));
    }

    screen.open("/ui/audit?action=backup.schedule").waitForText("keep: 9 (was 7)");
    assertThat(screen.shoot("audit-schedule").axe()).isEmpty();
  }

  @Test
  void anEmptyRowOfARoleGrantsNothingAndAllKeysMustBeChosen() throws IOException {
    open("default", "/ui/access").button("Create a role…").click();
    fill("Name", "billing");
    fill("Prefix 1", "bills/");
    screen.button("Add a prefix").click();
    screen.waitForText("A row without a prefix grants nothing");
    assertThat(screen.shoot("role-empty-row").axe()).isEmpty();
    screen.button("Create a role").click();
    screen.button("Edit billing").click();
    assertThat(prefixes()).containsExactly("bills/");

    screen.button("Add a prefix").click();
    screen.page.getByLabel("Access 2").selectOption("write");
    screen.page.getByLabel("All keys 2").check();
    screen.button("Save the role").click();
    screen.waitForText("write all keys");
    assertThat(prefixes()).containsExactlyInAnyOrder("bills/", "");

    screen.button("Edit billing").click();
    assertThat(screen.page.locator(".grant :checked[type=checkbox]").count()).isEqualTo(1);
  }

  @Test
  void staleFormsOfARoleAndAUserUndoNoRevocation() throws IOException {
    staff("role create audit --read open/ --read secret/ --tenant default");
    staff("user create ada --role audit --role writer --service-account --tenant default");
    open("default", "/ui/access").button("Edit audit").click();
    staff("role update audit --read open/ --tenant default");
    screen.button("Save the role").click();
    screen.waitForText("since it was read");
    assertThat(prefixes()).contains("open/").doesNotContain("secret/");

    screen.button("Roles of ada").click();
    staff("user update ada --role audit --tenant default");
    screen.page.locator("[value=reader]").check();
    screen.button("Change the roles of ada").click();
    screen.page.locator("dialog").waitFor(new WaitForOptions().setState(DETACHED));
    assertThat(rolesOfAda()).containsExactly("audit");

    screen.waitForText("since it was read");
    staff("user delete ada --yes --tenant default");
    staff("role delete audit --tenant default");
  }

  @Test
  void aChangeNamesTheServersThatHaveNotConfirmedIt() throws IOException {
    staff("tenant create unconfirmed --shards 1");
    open("system", "/ui/tenants/unconfirmed").button("Set limits…").click();
    Map<String, String> headers = Map.of("Quorate-Unconfirmed-Servers", "node n4");
    screen.page.route(
        "**/admin/v1/tenants/unconfirmed",
        route -> {
          if (route.request().method().equals("PATCH")) {
            route.fulfill(
                new Route.FulfillOptions().setResponse(route.fetch()).setHeaders(headers));
          } else {
            route.resume();
          }
        });
    fill("Requests a second", "50");
    screen.button("Set the limits").click();
    screen.waitForText("Not confirmed by node n4");
  }

  @Test
  void aFormOfLimitsUndoesNoOtherLimit() throws IOException {
    staff("tenant create limited --shards 1 --max-keys 100");
    open("system", "/ui/tenants/limited").button("Set limits…").click();
    assertThat(screen.button("Set the limits").isDisabled()).isTrue();
    staff("quota set limited --max-keys 200 --bytes-per-second 5000");
    fill("Requests a second", "50");
    screen.button("Set the limits").click();
    screen.waitForText("Limits of limited saved.");
    assertThat(limits("limited")).isEqualTo("null 200 50 5000");

    screen.waitForText("of 200");
    screen.button("Set limits…").click();
    staff("quota set limited --max-keys 300");
    fill("Storage", "1 MiB");
    screen.button("Set the limits").click();
    screen.waitForText("Limits of limited: another request has");
    assertThat(limits("limited")).isEqualTo("null 300 50 5000");

    screen.waitForText("of 300");
    screen.button("Set limits…").click();
    fill("Storage", "1 MiB");
    fill("Data a second", "");
    screen.button("Set the limits").click();
    screen.waitForText("Limits of limited saved.");
    assertThat(limits("limited")).isEqualTo("1048576 300 50 null");
  }

  private static String limits(String tenant) throws IOException {
    JsonNode info = cluster.admin().get("/admin/v1/tenants/" + tenant);
    return Stream.of(
            "/quota/max_bytes",
            "/quota/max_keys",
            "/rates/requests_per_second",
            "/rates/bytes_per_second")
        .map(limit -> info.at(limit).asText("null"))
        .collect(Collectors.joining(" "));
  }

  @Test
  void aFormOfTheAuditLogSendsOnlyWhatWasChanged() throws IOException {
    open("system", "/ui/settings").button("Change…").click();
    staff("audit settings --max-age 400d");
    fill("Maximum entries in each tenant log", "54321");
    screen.button("Save").click();
    screen.waitForText("kept for 400 days");
    screen.waitForText("54,321 for each tenant");
  }

  @Test
  void aFormOfAVersionRuleUndoesNoCreationAndNoDeletion() throws IOException {
    open("default", "/ui/").button("Add a rule…").click();
    staff("kv version-rule set --tenant default kept/ 50");
    fill("Prefix", "kept/");
    screen.button("Set the rule").click();
    screen.waitForText("There is already a rule for keys that begin with kept/.");
    assertThat(
            cluster
                .admin()
                .get("/admin/v1/tenants/default/version-rules")
                .findValuesAsText("versions"))
        .containsExactly("50");

    screen.open("/ui/").button("Edit the rule for keys that begin with kept/").click();
    assertThat(screen.button("Set the rule").isDisabled()).isTrue();
    staff("kv version-rule delete --tenant default kept/");
    fill("Versions", "5");
    screen.button("Set the rule").click();
    screen.waitForText("since it was read");
    screen.waitForText("No rule keeps versions.");
  }

  @Test
  void aStaleFormOfASharedCaRestoresNoCertificate(@TempDir Path files) throws Exception {
    CertificateAuthority authority = new CertificateAuthority(files);
    authority.create();
    staff("etcd shared-ca set fleet " + authority.certificateFile());
    open("system", "/ui/tenants/system").button("Change fleet").click();
    assertThat(screen.page.getByLabel("CA certificates").inputValue())
        .isEqualToIgnoringWhitespace(Files.readString(authority.certificateFile()));

    staff("etcd shared-ca set fleet --none --yes");
    screen.page.locator("dialog button.primary").click();
    screen.waitForText("since it was read");
    assertThat(cluster.admin().get("/admin/v1/etcd/shared-cas").requiredAt("/items/0/certificates"))
        .isEmpty();

    screen.button("Change fleet").click();
    staff("etcd shared-ca delete fleet --yes");
    screen.page.locator("dialog button.primary").click();
    screen.waitForText("A shared CA lets the etcd clients");
    assertThat(cluster.admin().get("/admin/v1/etcd/shared-cas").required("items")).isEmpty();
  }

  @Test
  void theCommandsOfAFormDoWhatItWouldDo() throws IOException {
    open("system", "/ui/nodes").button("Restart nodes…").click();
    screen.page.locator("dialog [value=n1]").check();
    assertThat(command("CLI")).isEqualTo("quorate cluster roll n1");
    assertThat(command("curl")).contains("-d '{\"nodes\":[\"n1\"]}'");

    screen.open("/ui/tenants").button("Create a tenant…").click();
    fill("Name", "shown");
    fill("Storage quota", "2 KiB");
    runTheCommand();
    fill("First user (an owner)", "ann");
    fill("Password of that user", "never on the screen");
    assertThat(command("CLI")).contains("--owner=ann --password-file=FILE");
    assertThat(command("curl")).contains("{\"username\":\"ann\",\"password\":\"PASSWORD\"}");

    screen.open("/ui/tenants/shown").button("Set limits…").click();
    fill("Keys", "7");
    assertThat(command("curl")).contains("If-Match", "\"max_bytes\":2048", "\"max_keys\":7");
    runTheCommand();
    assertThat(limits("shown")).isEqualTo("2048 7 null null");

    screen.open("/ui/tenants/shown?tab=access").button("Create a role…").click();
    fill("Name", "clerk");
    fill("Prefix 1", "bills/");
    screen.page.getByLabel("Access 1").selectOption("read and write");
    assertThat(command("CLI"))
        .isEqualTo("quorate role create clerk --tenant shown --read=bills/ --write=bills/");
    runTheCommand();

    screen.open("/ui/tenants/shown?tab=access").button("Create a user…").click();
    fill("User name", "robot");
    screen.page.locator("[value=clerk]").check();
    screen.page.getByLabel("Service account").check();
    runTheCommand();
    JsonNode robot = cluster.admin().get("/admin/v1/users/robot?tenant=shown");
    assertThat(robot.required("roles")).hasToString("[\"clerk\"]");
    assertThat(robot.required("service_account").asBoolean()).isTrue();
  }

  /** A line of "Show as curl / CLI" in the open dialog. */
  private String command(String tool) {
    return screen
        .page
        .locator("dialog .command:has(> span:text-is('%s')) code".formatted(tool))
        .textContent();
  }

  private void runTheCommand() throws IOException {
    staff(command("CLI").substring("quorate ".length()));
  }

  @Test
  void anImportKeepsTheTtlAndTheLeaseOfAKey() throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      String lease = kv.postJson("/v1/leases", "{\"ttl\":\"1h\"}").json().required("id").asText();
      for (String target : List.of("held?lease=" + lease, "timed?ttl=1h", "retimed?ttl=1h")) {
        assertThat(kv.send("PUT", "/v1/kv/ending/" + target, new byte[0]).status()).isEqualTo(201);
      }
      open("default", "/ui/keys?prefix=ending/").button("Import…").click();
      preview(
          """
          {"key":"held","value":"new"}
          {"key":"timed","value":"new"}
          {"key":"retimed","value":"new","expires_in_ms":36000000}
          """,
          StandardCharsets.UTF_8);
      screen.page.getByLabel("Overwrite").check();
      screen.waitForText("Keep their TTL or lease (2)");
      screen.button("Write 3 keys").click();
      screen.waitForText("Wrote 3 keys.");

      assertThat(kv.scan("ending/").values()).containsOnly("new");
      List<JsonNode> keys = kv.items("/v1/kv?prefix=ending/");
      assertThat(keys.get(0).path("lease").asText()).isEqualTo(lease);
      assertThat(keys.get(1).path("expires_in_ms").asLong()).isGreaterThan(30_000_000);
      assertThat(keys.get(2).path("expires_in_ms").asLong()).isBetween(3_000_000L, 3_660_000L);
    }
  }

  @Test
  void aSignOutClearsTheValuesAndDraftsOfAnotherTab() throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      kv.put("private/pin", "seven four one");
    }
    open("default", "/ui/keys?prefix=private/&key=private/pin").waitForText("seven four one");
    screen.button("Edit").click();
    screen.enterValue("an unsaved draft");
    Page other = screen.page.context().newPage();
    other.navigate(screen.page.url());
    other.getByText("Sign out").click();

    screen.heading("Sign in to Quorate").waitFor();
    assertThat(screen.page.content()).doesNotContain("seven four one", "an unsaved draft");
    other.getByText("Sign in to Quorate").waitFor();
    screen.signIn("default", "admin", cluster.password()).button("Edit").waitFor();
    assertThat(screen.page.content()).contains("seven four one").doesNotContain("an unsaved draft");
  }

  private static List<String> rolesOfAda() throws IOException {
    JsonNode roles = cluster.admin().get("/admin/v1/users/ada?tenant=default").required("roles");
    return StreamSupport.stream(roles.spliterator(), false).map(JsonNode::asText).toList();
  }

  @Test
  void anImportReadsAMapAndAnExportOfConsul() throws IOException {
    open("default", "/ui/keys");
    String consul =
        """
        [{"key": "in/c", "flags": 42, "value": "S8O2bG4="},
         {"Key": "in/d", "Flags": 0, "Value": null}]\
        """;
    screen.button("Import…").click();
    Map.of(
            "db:\n  host: a", "The file is in another format.",
            "{\n\"in/a\": \"1\",\n}", "The file is not valid JSON",
            "{\"in/a\": 1}", "--map --json-values",
            "{\"header\":{\"revision\":2},\"kvs\":[]}", "an export of etcd",
            "[{\"key\":\"a\",\"flags\":0,\"value\":\"?\"}]", "Record 1 must have flags and a value")
        .forEach((text, error) -> {
          preview(text, StandardCharsets.UTF_8);
          screen.waitForText(error);
        });
    preview("{\n  \"in/a\": \"1\",\n  \"in/b\": \"Århus\"\n}", StandardCharsets.UTF_16);
    screen.button("Write 2 keys").click();
    screen.button("Close").click();
    screen.button("Import…").click();
    preview(consul, StandardCharsets.UTF_8);
    screen.waitForText("Keys whose Consul flags are left out: 1");
    assertThat(screen.shoot("import-consul").axe()).isEmpty();
    screen.button("Write 2 keys").click();
    screen.waitForText("Wrote 2 keys.");

    try (KvApi kv = new KvApi(cluster)) {
      assertThat(kv.scan("in/"))
          .isEqualTo(Map.of("in/a", "1", "in/b", "Århus", "in/c", "Köln", "in/d", ""));
    }
  }

  @Test
  void anImportTakesKeysRelativeToItsFolder() throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      kv.put("relative/z", "0");
      open("default", "/ui/keys?prefix=relative/");
      screen.button("Import…").click();
      preview("{\"a\":\"1\",\"relative/b\":\"2\"}", StandardCharsets.UTF_8);
      screen.waitForText("Begin all keys or none with relative/");
      preview("{\"a\":\"1\"}", StandardCharsets.UTF_8);
      screen.button("Write 1 key").click();
      screen.waitForText("Wrote 1 key.");

      assertThat(kv.scan("relative/")).isEqualTo(Map.of("relative/a", "1", "relative/z", "0"));
    }
  }

  private void preview(String text, Charset charset) {
    screen
        .page
        .locator("[type=file]")
        .setInputFiles(new FilePayload("keys", "text/plain", text.getBytes(charset)));
    screen.button("Preview").click();
  }

  private Screen open(String tenant, String path) {
    return screen.open(path).signIn(tenant, "admin", cluster.password());
  }

  private void fill(String label, String text) {
    screen
        .page
        .getByLabel(label, new Page.GetByLabelOptions().setExact(true))
        .and(screen.page.locator("input"))
        .fill(text);
  }

  private static void staff(String command) throws IOException {
    var _ = new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail();
  }

  private static void createIssuer(String name, String... groups) throws IOException {
    StringBuilder command =
        new StringBuilder(
            "issuer create %s --issuer-url %s --audience quorate --single-sign-on"
                .formatted(name, URL));
    for (String group : groups) {
      command.append(" --grant groups=").append(group).append(":default:writer");
    }
    staff(command.toString());
  }

  private static JsonNode issuer(String name) throws IOException {
    return StreamSupport.stream(
            cluster.admin().get("/admin/v1/issuers").required("items").spliterator(), false)
        .filter(issuer -> issuer.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> granted(String name) throws IOException {
    return issuer(name).required("grants").findValuesAsText("value");
  }

  private static JsonNode schedule() throws IOException {
    return cluster.admin().get("/admin/v1/backup-schedules").requiredAt("/items/0");
  }

  private static List<String> prefixes() throws IOException {
    return cluster.admin().get("/admin/v1/roles?tenant=default").findValuesAsText("prefix");
  }
}
