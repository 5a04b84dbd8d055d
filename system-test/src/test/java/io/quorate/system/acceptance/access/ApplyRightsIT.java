package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.DefinitionRequests.PutDefinition;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rights that {@code quorate apply} gives and takes, and what its plans say about them. */
@SlowTest
@Tag(Suite.ACCESS)
final class ApplyRightsIT {
  @AutoClose private static DevCluster cluster;
  @AutoClose private final QuorateClient client = cluster.client("system");
  private final Cli staff = new Cli(cluster, cluster.signIn("system"));

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start(
            "apply-rights", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }

  private Command.Ended apply(String yaml, String options) throws IOException {
    return Cli.runInProcess(
        staff.environment(), yaml.getBytes(UTF_8), List.of(("apply -f - " + options).split(" ")));
  }

  private String export() throws IOException {
    Command.Ended exported = staff.runInProcess("export");
    // Another test may have blocked a user, which no export has.
    return (exported.err().contains("lacks the blocks") ? exported : exported.orFail()).out();
  }

  private boolean signsIn(String apiKey) throws IOException {
    Map<String, String> environment = new HashMap<>(staff.environment());
    environment.put("QUORATE_TOKEN", apiKey);
    return Cli.runInProcess(environment, new byte[0], List.of("whoami")).exitCode() == ExitCode.OK;
  }

  private static String issuer(String name, String grants) {
    return "issuers: [{name: %s, url: 'https://%1$s.example.com', audience: q, grants: [%s]}]\n"
        .formatted(name, grants);
  }

  private static String grant(String group, String tenant, String role) {
    return "{claim: groups, value: %s, tenant: %s, roles: %s}".formatted(group, tenant, role);
  }

  @Test
  void onlyAnExplicitFalseEnablesAUser() throws IOException {
    String file =
        "tenants: {name: leak, users: {name: svc, roles: reader, service_account: true%s}}";
    apply(file.formatted(""), "--yes").orFail();
    Identities users = client.identities("leak");
    String key = users.createApiKey("ci", "svc", List.of(), "1d").apiKey();
    String old = staff.runInProcess("export", "--tenant", "leak").orFail().out();
    var _ = users.setDisabled("svc", true);

    assertThat(apply(file.formatted(""), "--yes").orFail().err())
        .contains("user svc of tenant leak stays disabled");
    assertThat(apply(old, "--prune --exit-code").exitCode()).isZero();
    var user = new TenantDefinition.User("svc", List.of("writer"), true, false);
    var definition =
        new TenantDefinition("leak", null, null, null, null, null, null, null, null, List.of(user));
    var _ = client.admin().call(new PutDefinition("leak", definition, false, false, null, null));
    assertThat(signsIn(key)).isFalse();

    assertThat(apply(file.formatted(", disabled: false"), "--yes").orFail().err())
        .contains(
            "+ user svc is enabled",
            "+ user svc gains the role reader",
            "- user svc loses the role writer",
            "+ user svc regains the API key");
    assertThat(signsIn(key)).isTrue();
    assertThat(export()).doesNotContain("disabled: false");
  }

  @Test
  void aPlanShowsKeyRangesAndThePrunedApiKeys() throws IOException {
    String file =
        "tenants: {name: bills, roles: {name: billing, grants: [%s]}, users: {name: %s, roles: billing, service_account: true}}";
    apply(file.formatted("{verbs: [read, write], prefix: bills/}", "invoicer"), "--yes").orFail();
    assertThat(
            signsIn(
                client
                    .identities("bills")
                    .createApiKey("ci", "invoicer", List.of(), "1d")
                    .apiKey()))
        .isTrue();
    String changed =
        file.formatted(
            "{verbs: read, prefix: bills/}, {verbs: read, all_keys: true}, {verbs: write, prefix: 'a*'}",
            "invocer");

    Command.Ended plan = apply(changed, "--prune --exit-code");

    assertThat(plan.exitCode()).isEqualTo(ExitCode.DIFFERENT);
    assertThat(plan.err()).contains("warning: the input, line 1: the * in the prefix a*");
    assertThat(plan.out())
        .contains(
            "+ role billing may read all keys\n",
            "- role billing may no longer write prefix bills/\n",
            "+ user invocer gains the role billing\n",
            "- user invoicer loses the API key",
            "Deletes 1 user and 1 API key, last used ")
        .doesNotContain("read prefix bills/");
    assertThat(apply(changed, "--prune --dry-run").exitCode()).isZero();
    assertThat(apply(changed, "--prune --yes").orFail().err()).contains("Deletes 1 user");
    assertThat(export()).contains("all_keys: true");
  }

  @Test
  void oneRunRenamesARoleThatAnIssuerGrants() throws IOException {
    String tenant =
        "tenants: {name: renamed, roles: {name: %s, grants: {verbs: read, prefix: a}}}\n";
    apply(tenant.formatted("old") + issuer("roles", grant("x", "renamed", "old")), "--yes")
        .orFail();
    String file = tenant.formatted("new") + issuer("roles", grant("x", "renamed", "new"));

    assertThat(apply(file, "--prune --yes").orFail().err())
        .containsSubsequence(
            "- groups=x loses the role old in tenant renamed",
            "- role old",
            "+ groups=x gains the role new in tenant renamed");
    assertThat(apply(file, "--prune --exit-code").exitCode()).isZero();
  }

  @Test
  void aGroupLosesARoleBeforeTheRoleIsWidened() throws IOException {
    String tenant = "tenants: {name: widened, roles: {name: r, grants: {verbs: read, %s}}}\n";
    apply(tenant.formatted("prefix: a") + issuer("wide", grant("x", "widened", "r")), "--yes")
        .orFail();
    String file =
        tenant.formatted("all_keys: true") + issuer("wide", grant("x", "widened", "reader"));

    assertThat(apply(file, "--dry-run").orFail().out())
        .containsSubsequence("- groups=x loses the role r ", "update tenant widened");
  }

  @Test
  void anExportNamesTheBlocksThatItLacks() throws IOException {
    apply("tenants: {name: blocking}\n" + issuer("idp", grant("x", "blocking", "reader")), "--yes")
        .orFail();
    var _ = client.identities("blocking").setDisabled("idp:ada", true);

    Command.Ended exported = staff.runInProcess("export");
    assertThat(exported.err()).contains("blocking", "idp:ada");
    assertThat(exported.exitCode()).isEqualTo(6);
  }

  @Test
  void aPlanShowsTheGrantsOfAMovedOrDeletedIssuer() throws IOException {
    apply(issuer("moved", grant("theirs", "default", "owner")), "--yes").orFail();

    Command.Ended moved = apply(issuer("moved", "").replace(".com", ".org"), "--dry-run").orFail();

    assertThat(moved.out())
        .contains("~ groups=theirs has the role owner in tenant default at another provider");
    assertThat(moved.err()).contains("warning: issuer moved: ", "auth.issuer_hosts");
    assertThat(apply("issuers: []", "--prune --dry-run").out())
        .contains("delete issuer moved\n  - groups=theirs loses the role owner in tenant default");
  }

  @Test
  void anExportWithADeletedTenantsGrantAppliesAndNeverGivesItAgain() throws Exception {
    apply("tenants: {name: gone}\n" + issuer("grace", grant("old-team", "gone", "owner")), "--yes")
        .orFail();
    var _ = client.admin().deleteTenant("gone", "1h");
    String exported = export();
    assertThat(apply(exported, "--prune").orFail().out()).startsWith("No changes");

    var _ = client.admin().undeleteTenant("gone");
    var _ = client.admin().deleteTenant("gone", "0s");
    Await.untilTrue(
        "the purge",
        () -> client.admin().tenants().stream().noneMatch(tenant -> tenant.name().equals("gone")));
    assertThat(apply(exported, "--prune").orFail().out()).startsWith("No changes");
    apply("tenants: {name: gone}", "--yes").orFail();
    assertThat(apply(exported, "--prune").orFail().out()).startsWith("No changes");
    assertThat(export()).doesNotContain("old-team");
  }

  @Test
  void theClustersErrorsAreReportedTogether() throws IOException {
    Command.Ended ended =
        apply(
            "tenants: [{name: e1, users: {name: a, roles: boss}}, {name: e2, shards: 3}]\n"
                + issuer("wrong", grant("x", "typo", "owner")),
            "--exit-code");

    assertThat(ended.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(ended.err()).contains("3 errors", "tenant e1: ", "tenant e2: ", "no tenant typo");
  }

  @Test
  void anIssuerCanHaveMoreGrantsThanARequest() throws IOException {
    String file =
        issuer(
            "large",
            IntStream.range(0, 25_000)
                .mapToObj(i -> grant("team-" + i, "default", "reader"))
                .collect(Collectors.joining(",\n ")));
    apply(file, "--yes").orFail();

    String exported = export();
    assertThat(exported.lines().filter(line -> line.contains("value: team-")).count())
        .isEqualTo(25_000);
    assertThat(apply(exported, "--prune --exit-code").exitCode()).isZero();
    apply(issuer("large", ""), "--prune --yes").orFail();
    assertThat(export()).doesNotContain("value: team-");
  }

  @Test
  void theExportOfATenantThatIsLargerThanARequestApplies() throws IOException {
    List<String> roles = IntStream.range(0, 16).mapToObj(i -> "r".repeat(60) + i).toList();
    String start =
        roles.stream()
            .map(role -> "{name: " + role + "}")
            .collect(Collectors.joining(",", "tenants: {name: crowd, roles: [", "], users: ["));
    IntFunction<String> file =
        users ->
            IntStream.range(0, users)
                .mapToObj(i -> "{name: u" + i + ", roles: " + roles + "}")
                .collect(Collectors.joining(",", start, "]}"));
    apply(file.apply(35), "--yes").orFail();
    apply(file.apply(70), "--yes").orFail();

    assertThat(export()).contains("name: u69");
    assertThat(apply(export(), "--prune").orFail().out()).startsWith("No changes");
  }
}
