package io.quorate.system.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.Browse.HistoryEntry;
import io.quorate.client.Lease;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RestartNodes;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.system.fault.UpgradeRound.Load;
import io.quorate.system.fault.transaction.BankCopies;
import io.quorate.system.fault.transaction.TransactionCalls;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a cluster of the last release under load, as docs/operating/UPGRADING.md says. {@code
 * -Dupgrade.from} names a directory with that release's jars, which saves their build. {@code
 * -Dfault.seed=N} replays the clients' choices.
 */
@LongTest
final class RollingUpgradeIT {
  private static final String RELEASE = System.getProperty("upgrade.from", OlderBuild.LAST_RELEASE);
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final String NAME = "rolling-upgrade";
  private static final int NEW_LEVEL = FormatLevel.SUPPORTED.number();
  private static final String VERSIONED_KEY = "config/mode";
  private static final String ROLE = "deployer";
  private static final String LEASED_KEY = "service/instance";

  @AutoClose private NetworkedCluster cluster;
  @AutoClose private Moves jobs;
  @AutoClose private QuorateClient owner;
  private AdminApi admin;
  private List<SignedInGateway> endpoints;
  private Map<String, String> tags;
  private BankCopies copies;
  private BankCopies.Backup backup;
  private JobInfo roll;

  /** The values of the versioned key, newest first. */
  private final List<String> versions = new ArrayList<>();

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void clientsKeepTheirGuaranteesAndTheirData() throws Exception {
    FaultTools.require();
    System.out.println("seed " + SEED);
    startRelease();
    createData();
    int oldLevel =
        Await.until("the release has its format level", this::formatLevel, level -> level > 0);

    try (Lease lease = owner.leases().hold(Duration.ofSeconds(30))) {
      var _ = owner.kv().put(LEASED_KEY, new byte[1], PutOptions.DEFAULT.endsWith(lease));
      round("first").run(this::upgradeFirstMachine);
      assertOldLevel(oldLevel);
      round("second").run(this::upgradeSecondMachine);
      assertOldLevel(oldLevel);
      round("last").run(this::upgradeRemainingMachines);
      assertThat(lease.isLost()).isFalse();
      assertThat(owner.kv().get(LEASED_KEY)).isPresent();
    }

    assertThat(owner.kv().get(LEASED_KEY)).isEmpty();
    assertThat(roleTag()).isNotEmpty();
    assertVersionsAreKept();
    copies.restore(backup);
    cluster.health().awaitAgreement();
    assertThat(cluster.replicaFailures()).isEmpty();
  }

  private void upgradeFirstMachine(Load load) throws Exception {
    writeVersions();
    backup = copies.backUp(true);
    roll = jobs.staff().admin().call(new RestartNodes(cluster.nodeIds()));
    upgradeNode("n1");
    cluster.upgrade("gw1");
    // Until the job has turned to the next node, it moves leaderships away from n1.
    awaitPrompt("n2");
    serveFrom("n1", load);
    serveFrom("n3", load);

    // Transfers now commit between an old and a new leader.
    admin.makeLeader("g1", "n1");
    load.awaitProgress();
  }

  private void upgradeSecondMachine(Load load) throws Exception {
    upgradeNode("n2");
    awaitPrompt("n3");
    serveFrom("n2", load);
  }

  /** The second gateway stands for a machine without a node, so it meets the new level. */
  private void upgradeRemainingMachines(Load load) throws Exception {
    upgradeNode("n3");
    jobs.awaitOk(roll);
    Await.until("the format level rises", this::formatLevel, level -> level == NEW_LEVEL);
    serveFrom("n3", load);
    cluster.upgrade("gw2");
    serveFrom("n3", load);
  }

  private void upgradeNode(String node) throws IOException, InterruptedException {
    awaitPrompt(node);
    cluster.upgrade(node);
  }

  private void awaitPrompt(String node) throws InterruptedException {
    Await.until(
        "the job requests the restart of " + node,
        () -> admin.get("/admin/v1/jobs/" + roll.jobId()),
        job -> job.path("restart").asText().equals(node));
  }

  /** Lets a node lead all groups, until writes and all kinds of scans have succeeded. */
  private void serveFrom(String node, Load load) throws IOException, InterruptedException {
    admin.makeLeaderOfAllGroups(node);
    writeVersions();
    load.awaitProgress();
    load.audit().awaitMore(1);
  }

  /** Each value is written twice: replicas that merge equal versions too early would diverge. */
  private void writeVersions() {
    for (SignedInGateway gateway : endpoints) {
      String value = "v" + versions.size();
      ObjectNode request = Json.object();
      ObjectNode put = request.putArray("success").addObject().putObject("put");
      put.put("key", VERSIONED_KEY).put("value", value);
      TransactionCalls.transact(List.of(gateway), request);
      TransactionCalls.transact(List.of(gateway), request);
      versions.add(0, value);
    }
  }

  private void assertVersionsAreKept() throws IOException {
    for (AdminApi.Group group : admin.dataGroups()) {
      admin.compact(group.groupId(), group.revision());
    }
    List<HistoryEntry> history = owner.browse().history(VERSIONED_KEY.getBytes(UTF_8)).toList();
    List<String> values =
        history.stream().map(entry -> Objects.requireNonNull(entry.record()).valueText()).toList();
    assertThat(values.stream().distinct()).containsExactlyElementsOf(versions);
    assertThat(history.get(history.size() - 1).isKept()).isTrue();
  }

  private void assertOldLevel(int oldLevel) throws IOException {
    assertThat(formatLevel()).isEqualTo(oldLevel);
    assertThat(roleTag().isEmpty()).isEqualTo(oldLevel < FormatLevel.OPERATIONS.number());
  }

  private int formatLevel() throws IOException {
    return admin.get("/admin/v1/cluster").required("format_level").asInt();
  }

  /** Uses a feature that needs the level {@code OPERATIONS}. */
  private String roleTag() throws IOException {
    try (KvApi kv = kv()) {
      return kv.send("GET", "/admin/v1/roles/" + ROLE, new byte[0])
          .expect(200)
          .json()
          .path("etag")
          .asText("");
    }
  }

  private void startRelease() throws IOException, InterruptedException {
    NetworkedCluster.Options options =
        new NetworkedCluster.Options(3, 2, 2, Map.of(), Map.of(), "")
            .withFastStart()
            .withOlderBuild(OlderBuild.jars(RELEASE));
    Map<String, String> node = new HashMap<>(options.nodeEnvironment());
    node.put("QUORATE_BACKUP_DIRECTORY", Distribution.find().workDirectory(NAME) + "/backups");
    cluster =
        NetworkedCluster.start(NAME, options.withEnvironments(node, options.gatewayEnvironment()));
    admin = cluster.admin("gw1");
    // The checkers need each key to stay in its group.
    admin.disableAutopilot();
    endpoints = TransactionCalls.endpoints(cluster);
    jobs = new Moves(TransactionCalls.signIn(cluster, "system"));
    owner = TransactionCalls.signIn(cluster, "default", cluster.gatewayIds());
    copies = new BankCopies(cluster.url("gw1"), admin, jobs, owner);
  }

  private void createData() throws IOException {
    GrantInfo grant = GrantInfo.ofPrefix(true, false, Bank.PREFIX.getBytes(UTF_8));
    var role = owner.admin().createRole("default", ROLE, List.of(grant));
    assertThat(role.name()).isEqualTo(ROLE);
    for (String prefix : List.of(VERSIONED_KEY, Bank.PREFIX)) {
      var _ = owner.admin().setVersionRule("default", prefix.getBytes(UTF_8), 30);
    }
    try (KvApi kv = kv()) {
      tags = kv.tagsOfGroups(cluster.groups(), 4);
    }
    TransactionCalls.transact(endpoints, Bank.opening());
  }

  private UpgradeRound round(String name) {
    return new UpgradeRound(cluster, endpoints, new LoadKeys(name, tags), SEED);
  }

  private KvApi kv() {
    return new KvApi(endpoints.get(0).gateway(), endpoints.get(0).session());
  }
}
