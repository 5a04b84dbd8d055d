package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.ExitCode;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.DefinitionRequests.GetDefinition;
import io.quorate.client.admin.DefinitionRequests.PutDefinition;
import io.quorate.client.admin.IssuerRequests.DeleteIssuer;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.system.acceptance.manual.Runbook;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate apply} and {@code export} on real clusters. */
@SlowTest
@Tag(Suite.ACCESS)
final class TenantsAsCodeIT {
  private static final String TEAM =
      """
      tenants:
        - name: %s
          shards: 1
          history_window: 120s
          quota: {max_bytes: 1GiB, max_keys: 10_000, warn_percent: 80}
          rates: {requests_per_second: 500}
          backup_schedule: {cron: "@yearly", time_zone: europe/berlin}
          roles:
            - name: billing
              grants:
                - {verbs: [write, read], prefix: 010}
                - {verbs: read, start: "a\\x01", end: {base64: /w==}}
          users:
            - {name: ann, roles: [owner]}
            - {name: no, roles: [reader, billing], service_account: yes, disabled: true}
      """;
  private static final String ISSUER =
      """
      issuers:
        - name: corp
          url: https://login.example.com
          audience: quorate
          single_sign_on: true
          grants: [{claim: groups, value: dev, tenant: team-29, roles: [billing]}]
      """;

  @AutoClose private static DevCluster cluster;
  @AutoClose private final QuorateClient client = cluster.client("system");
  private final Cli staff = new Cli(cluster, cluster.signIn("system"));
  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    cluster = start("as-code");
  }

  private static DevCluster start(String name) throws Exception {
    return DevCluster.start(name, new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }

  private static Command.Ended apply(Cli cli, String yaml, String options) throws IOException {
    return Cli.runInProcess(
        cli.environment(), yaml.getBytes(UTF_8), List.of(("apply -f - " + options).split(" ")));
  }

  private String export(String tenant) throws IOException {
    return staff.runInProcess("export", "--tenant", tenant).out();
  }

  @Test
  void twentyTenantsSurviveAnInterruptionAndMoveToAnotherCluster() throws Exception {
    for (int i = 10; i < 30; i++) {
      Files.writeString(directory.resolve(i + ".yaml"), TEAM.formatted("team-" + i));
    }
    Files.writeString(directory.resolve("issuers.yml"), ISSUER);
    String[] apply = {"apply", "-f", directory.toString(), "--yes"};
    String exported;
    try (DevCluster empty = start("as-code-first")) {
      Cli first = new Cli(empty, empty.signIn("system"));
      killAfter("created tenant team-11", first, apply);
      assertThat(first.runInProcess(apply).orFail().err())
          .contains("created tenant team-29", "created issuer corp")
          .doesNotContain("team-11");
      String audit = first.runInProcess("audit", "list").orFail().out();
      assertThat(first.runInProcess(apply).orFail().out()).startsWith("No changes");
      assertThat(first.runInProcess("audit", "list").out()).isEqualTo(audit);
      exported = first.runInProcess("export").orFail().out();
      assertThat(apply(first, exported, "--prune").orFail().out()).startsWith("No changes");
    }
    assertThat(exported.lines().filter(line -> line.contains("name: team-"))).hasSize(20);
    assertThat(exported).contains("1GiB", "'010'", "Europe/Berlin").doesNotContain("argon");
    try (DevCluster other = start("as-code-second")) {
      Cli second = new Cli(other, other.signIn("system"));
      apply(second, exported, "--yes").orFail();
      assertThat(second.runInProcess("export").out()).isEqualTo(exported);
      apply(second, ISSUER.replace("team-29", "team-28"), "--yes").orFail();
      assertThat(apply(second, ISSUER, "").orFail().out())
          .as("the other team's grant stays")
          .startsWith("No changes");
      assertThat(apply(second, "issuers: []", "--prune --yes").orFail().err())
          .contains("deleted issuer corp")
          .doesNotContainPattern("(?m)^\\w+ tenant ");
    }
  }

  private static void killAfter(String line, Cli cli, String... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(cli.command(arguments)).redirectErrorStream(true);
    builder.environment().putAll(cli.environment());
    Process process = builder.start();
    try {
      assertThat(process.inputReader(UTF_8).lines().anyMatch(line::equals)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void nothingIsAppliedWithoutConsentOrAfterAnErrorInAnyFile() throws IOException {
    String valid = TEAM.formatted("early");
    assertThat(apply(staff, valid, "--dry-run").orFail().out())
        .contains(
            "create tenant early", "+ quota.max_bytes: 1GiB", "+ user ann gains the role owner");
    assertThat(apply(staff, valid, "--dry-run --json").orFail().out())
        .contains("tenant early")
        .doesNotContain("if_match");
    assertThat(apply(staff, valid, "").exitCode()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    assertThat(
            apply(
                    staff,
                    TEAM.formatted("late").replace("[owner]", "[boss]") + "---\n" + valid,
                    "--yes")
                .err())
        .contains("line 14: tenant late: user ann: there is no role 'boss'");
    assertThat(export("early")).isEmpty();
  }

  @Test
  void onlyPruningDeletesAndOnlyInListedSections() throws IOException {
    apply(staff, TEAM.formatted("pruned"), "--yes").orFail();
    String smaller =
        "tenants: [{name: pruned, backup_schedule: {}, roles: [], users: [{name: bo, roles: owner}]}]";

    assertThat(apply(staff, smaller, "--yes").orFail().err())
        .contains("kept without --prune: users of tenant pruned: ann, no");
    apply(staff, "tenants: [{name: pruned, rates: {watches: 5}}]", "--prune --yes").orFail();
    assertThat(export("pruned"))
        .contains("ann", "billing", "cron", "watches")
        .doesNotContain("requests_per_second");
    assertThat(apply(staff, smaller, "--prune --yes").orFail().err())
        .contains("- user ann", "- role billing");
    assertThat(export("pruned"))
        .contains("1GiB", "name: bo")
        .doesNotContain("ann", "billing", "cron");
  }

  @Test
  void aScheduleThatOmitsItsRetentionKeepsTheBackups() throws IOException {
    String file = "tenants: [{name: retained, backup_schedule: {%s}}]";
    apply(staff, file.formatted("cron: '@yearly', keep: 3"), "--yes").orFail();
    apply(staff, file.formatted("cron: '@monthly'"), "--yes").orFail();
    assertThat(export("retained")).contains("keep: 3", "keep_days: 7");

    staff
        .runInProcess("backup", "schedule", "retained", "--cron", "@monthly", "--keep-months", "12")
        .orFail();
    assertThat(apply(staff, file.formatted("cron: '@monthly'"), "--yes").orFail().out())
        .startsWith("No changes");
    assertThat(export("retained")).contains("keep_months: 12");
  }

  @Test
  void anOwnerManagesUsersButNeitherLimitsNorOtherTenants() throws IOException {
    Cli owner = new Cli(cluster, cluster.session());
    String users = "tenants: [{name: default, users: [{name: eve, roles: owner}]}]";
    apply(owner, users, "--yes").orFail();
    assertThat(apply(owner, owner.runInProcess("export").orFail().out(), "--prune").orFail().out())
        .startsWith("No changes");

    assertThat(apply(owner, users, "--prune --yes").err()).contains("your own user admin");
    assertThat(apply(owner, "tenants: [{name: default, quota: {max_keys: 9}}]", "--yes").err())
        .contains("only operators can change");
    try (QuorateClient own = cluster.client("default")) {
      for (String other : List.of("system", "absent")) {
        assertThatThrownBy(() -> own.admin().call(put(other, "eve", null, null)))
            .hasMessageContaining("no such tenant");
      }
    }
  }

  private static PutDefinition put(
      String tenant, String user, @Nullable String ifMatch, @Nullable String ifNoneMatch) {
    List<TenantDefinition.User> users =
        List.of(new TenantDefinition.User(user, List.of(), true, false));
    return new PutDefinition(
        tenant,
        new TenantDefinition(tenant, null, null, null, null, null, null, null, null, users),
        false,
        false,
        ifMatch,
        ifNoneMatch);
  }

  @Test
  void aStaleTagIsRejectedAndARetrySucceeds() {
    Admin admin = client.admin();
    String first = admin.call(put("tagged", "a", null, "*")).etag();
    String second = admin.call(put("tagged", "b", first, null)).etag();
    assertThat(admin.call(put("tagged", "b", first, null)).etag()).isEqualTo(second);
    String issuer =
        admin.putIssuer("tagged", "https://a.example.com", "a", "sub", List.of()).etag();
    var _ = admin.putIssuer("tagged", "https://a.example.com", "b", "sub", List.of());

    for (AdminRequest<?> stale :
        List.of(
            put("tagged", "c", first, null),
            put("tagged", "c", null, "*"),
            new DeleteIssuer("tagged", issuer))) {
      assertThatThrownBy(() -> admin.call(stale))
          .isInstanceOfSatisfying(
              QuorateException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED));
    }
    assertThat(admin.call(new GetDefinition("tagged")).etag()).isEqualTo(second);
  }

  @Test
  void aDefinitionCanNeedAsManyChangesAsTheManualSays() throws IOException {
    IntFunction<String> file =
        users ->
            IntStream.range(0, users)
                .mapToObj(i -> "{name: user" + i + ", roles: reader}")
                .collect(Collectors.joining(",", "tenants: [{name: large, users: [", "]}]"));
    assertThat(apply(staff, file.apply(500), "--yes").err()).contains("more than 500 changes");
    apply(staff, file.apply(499), "--yes").orFail();
    assertThat(export("large")).contains("user498");
    assertThat(apply(staff, file.apply(990), "--dry-run").err())
        .contains("too many users and sessions");
  }

  @Test
  void theGuideOnboardsATeam() throws Exception {
    try (DevCluster own = start("onboarding");
        Runbook runbook = new Runbook(own, "docs/operating/ONBOARDING.md")) {
      runbook.command("quorate context use system@" + own.url().getAuthority());
      assertThat(runbook.run("With commands", "With files")).contains("No changes");
    }
  }

  @Test
  void rateLimitsAreSetAndRemovedByCommand() throws IOException {
    staff.runInProcess("tenant", "create", "rated").orFail();
    staff
        .runInProcess(
            "quota set rated --max-keys 7 --max-watches 5 --bytes-per-second 1MiB".split(" "))
        .orFail();
    staff.runInProcess("quota set rated --max-watches none".split(" ")).orFail();
    assertThat(export("rated"))
        .contains("max_keys: 7", "bytes_per_second: 1MiB")
        .doesNotContain("watches");
  }

  @Test
  void aPipelineCannotReplaceAllAdministratorsByNewOnes() throws IOException {
    var _ = client.identities().createServiceAccount("ci", List.of("admin"));
    Map<String, String> environment = new HashMap<>(staff.environment());
    environment.put(
        "QUORATE_TOKEN", client.identities().createApiKey("ci", "ci", List.of(), "1d").apiKey());
    String file =
        "tenants: {name: system, users: [{name: new, roles: admin}, {name: ci, roles: admin, service_account: true}]}";
    assertThat(
            Cli.runInProcess(
                    environment,
                    file.getBytes(UTF_8),
                    List.of("apply", "-f", "-", "--prune", "--yes"))
                .err())
        .contains("current administrators must remain");
  }
}
