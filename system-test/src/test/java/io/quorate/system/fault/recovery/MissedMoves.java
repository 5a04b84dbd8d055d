package io.quorate.system.fault.recovery;

import static io.quorate.system.fault.recovery.RecoveryPlan.pick;
import static io.quorate.system.fault.recovery.RecoverySequence.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Recovers {@code meta} and all groups of a cluster, some from replicas that have missed finished
 * moves and the removal of a group. Each key must then be served, or its tenant named as damaged by
 * a plan and by the health report. Backups must continue, and both remedies must work.
 *
 * <p>Each group has a replica on n3 and n4, which are lost, and one on either n1 or n2. The node n1
 * stops before the moves, whereas n2 sees them all. For one thread.
 */
final class MissedMoves implements AutoCloseable {
  private static final List<String> DATA_GROUPS = List.of("g1", "g2", "g3");
  private static final List<String> TENANTS = List.of("default", "ant", "bee");
  private static final int KEYS = 48;

  private final Random random;
  private final RecoveryJudge judge = new RecoveryJudge(new TenantHistory());
  private final DevCluster cluster;
  private final JudgedGateway gateway;
  private final Map<String, String> survivors = new TreeMap<>();
  private final StringBuilder warnings = new StringBuilder();

  MissedMoves(long seed) throws IOException, InterruptedException {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    Map<String, String> settings =
        Map.of("QUORATE_RAFT_HISTORY_MS", "10000", "QUORATE_RAFT_ELECTION_TIMEOUT_MS", "2000");
    this.cluster =
        DevCluster.start(
            "missed-moves-" + seed,
            new DevCluster.Options(4, DATA_GROUPS.size(), settings, false).forBusyMachine());
    this.gateway = new JudgedGateway(cluster.url(), cluster.password(), judge);
  }

  /** Returns the tenants that were damaged. */
  Set<String> run() throws IOException, InterruptedException {
    gateway.insist("POST", "autopilot:disable", "{}");
    chooseSurvivors();
    for (String tenant : TENANTS) {
      fill(tenant);
    }
    String backup = backUp();
    RecoveryCluster.awaitReplicated(gateway, List.of("n1", "n2", "n3", "n4"));
    cluster.node("n1").kill();
    moveAndRemove();
    recover();

    Set<String> damaged = new TreeSet<>();
    for (String tenant : TENANTS) {
      if (!lostKeys(tenant).isEmpty()) {
        damaged.add(tenant);
      }
    }
    say("damaged tenants: " + damaged);
    String laterBackup = backUp();
    for (String tenant : damaged) {
      requireNamed(tenant);
      if (hasIntactShards(tenant)) {
        assertThat(restoreStatus(tenant, backup)).as("a restore without an undo").isEqualTo(409);
      } else {
        assertThat(restore(tenant, laterBackup)).as("a restore of lost shards").isEmpty();
      }
      repair(tenant, backup);
    }
    assertThat(judge.violations()).isEmpty();
    cluster.discard();
    return damaged;
  }

  private void chooseSurvivors() throws InterruptedException {
    for (JsonNode group : gateway.insist("GET", "groups", "").required("items")) {
      String groupId = group.required("group_id").asText();
      String survivor = random.nextBoolean() ? "n1" : "n2";
      survivors.put(groupId, survivor);
      String unwanted = survivor.equals("n1") ? "n2" : "n1";
      if (group.required("members").findValuesAsText("node_id").contains(unwanted)) {
        runJob("groups/%s/members/%s:replace".formatted(groupId, unwanted), "{}");
      }
    }
    say("survivors: " + survivors);
  }

  private void fill(String tenant) throws InterruptedException {
    if (!tenant.equals("default")) {
      ObjectNode create = Json.object().put("name", tenant);
      create.putObject("owner").put("username", "admin").put("password", cluster.password());
      gateway.insist("POST", "tenants", create.toString());
    }
    Session owner = cluster.signIn(tenant);
    for (int key = 0; key < KEYS; key++) {
      String target = "/v1/kv/k" + key;
      Await.until(
          "a put succeeds",
          () -> gateway.send(owner, "PUT", target, tenant).status(),
          status -> status < 300);
    }
  }

  private void moveAndRemove() throws InterruptedException {
    for (int i = 0; i < 4; i++) {
      int first = 4 * random.nextInt(4);
      String shards = random.nextBoolean() ? "0-15" : first + "-" + (first + 3);
      runJob(
          "tenants/" + pick(TENANTS, random) + ":move",
          Json.object().put("to", pick(DATA_GROUPS, random)).put("shards", shards).toString());
    }
    runJob("groups/" + pick(DATA_GROUPS, random) + ":remove", "{}");
  }

  private void runJob(String path, String body) throws InterruptedException {
    say(path + " " + body);
    JsonNode plan = gateway.insist("POST", path, body);
    if (plan.hasNonNull("job")) {
      assertThat(gateway.awaitOk(plan.get("job"))).as(path).isPresent();
    }
  }

  /** Follows the manual: first meta, and then each group that is listed without a quorum. */
  private void recover() throws IOException, InterruptedException {
    cluster.node("n3").kill();
    cluster.node("n4").kill();
    ServerProcess catalog = cluster.node(survivors.get("meta"));
    catalog.kill();
    RecoveryCluster.recoverMeta(cluster, catalog);
    catalog.restart();
    if (!cluster.node("n1").isAlive()) {
      cluster.node("n1").restart();
    }
    Await.until(
        "the survivors are up, and meta has a leader",
        () ->
            gateway.insist("GET", "nodes/n1", "").required("state").asText().equals("up")
                && gateway.insist("GET", "nodes/n2", "").required("state").asText().equals("up")
                && gateway
                    .insist("GET", "groups/meta", "")
                    .path("leader")
                    .asText("")
                    .equals(catalog.id()),
        isUp -> isUp);
    Await.until("all groups serve", JudgedGateway.PATIENCE, this::recoverGroups, List::isEmpty);
  }

  /** Returns the groups that had no quorum. One that was removed can't be recovered, and goes. */
  private List<String> recoverGroups() throws InterruptedException {
    List<String> stopped = new ArrayList<>();
    for (JsonNode group : gateway.insist("GET", "groups", "").required("items")) {
      if (!List.of("healthy", "degraded").contains(group.required("state").asText())) {
        stopped.add(group.required("group_id").asText());
      }
    }
    Collections.shuffle(stopped, random);
    for (String groupId : stopped) {
      Optional<JsonNode> plan = gateway.admin("POST", "groups/" + groupId + ":recover", "{}");
      if (plan.isPresent()) {
        say("recovering " + groupId + ": " + plan.get().findValues("warnings"));
        warnings.append(plan.get().findValues("warnings"));
        assertThat(gateway.awaitOk(plan.get().required("job"))).isPresent();
      }
    }
    return stopped;
  }

  /** Reads all keys of a tenant, each of which must have its value or be reported as lost. */
  private List<Integer> lostKeys(String tenant) throws InterruptedException {
    List<Integer> lost = new ArrayList<>();
    Session owner = cluster.signIn(tenant);
    for (int key = 0; key < KEYS; key++) {
      Response response = read(owner, key);
      if (response.text().contains("\"shard_lost\"")) {
        lost.add(key);
        assertThat(gateway.send(owner, "PUT", "/v1/kv/k" + key, "new").text())
            .contains("\"shard_lost\"");
      } else {
        assertThat(response.text()).as("key %s of %s", key, tenant).isEqualTo(tenant);
      }
    }
    return lost;
  }

  /** The first response that is not a temporary error. */
  private Response read(Session owner, int key) throws InterruptedException {
    return Await.until(
        "key " + key + " is served",
        JudgedGateway.PATIENCE,
        () -> gateway.send(owner, "GET", "/v1/kv/k" + key, ""),
        response -> response.status() < 500 || response.text().contains("\"shard_lost\""));
  }

  private void requireNamed(String tenant) throws InterruptedException {
    assertThat(warnings.toString()).contains("tenant " + tenant + " ");
    assertThat(state(tenant)).isEqualTo("damaged");
    Await.until(
        "the health report names " + tenant,
        JudgedGateway.PATIENCE,
        () -> gateway.insist("GET", "health", "").findValuesAsText("subject"),
        subjects -> subjects.contains("tenant/" + tenant));
  }

  private String state(String tenant) throws InterruptedException {
    return gateway.insist("GET", "tenants/" + tenant, "").required("state").asText();
  }

  /** Backs up the cluster, which fails only while the routes are being repaired. */
  private String backUp() throws InterruptedException {
    return Await.value(
        "the cluster is backed up",
        JudgedGateway.PATIENCE,
        () ->
            gateway
                .awaitOk(gateway.insist("POST", "backups?tenant=system", "{}"))
                .orElseThrow(() -> new IOException("the backup has failed"))
                .required("target")
                .asText()
                .substring("backup/".length()));
  }

  private boolean hasIntactShards(String tenant) throws InterruptedException {
    return !gateway
        .insist("GET", "tenants/" + tenant, "")
        .path("lost_shards")
        .asText()
        .equals("0-15");
  }

  private int restoreStatus(String tenant, String backup) throws IOException {
    String body = Json.object().put("target", tenant).toString();
    return cluster
        .admin()
        .send("POST", "/admin/v1/backups/" + backup + ":restore-in-place", body)
        .status();
  }

  private Optional<JsonNode> restore(String tenant, String backup) throws InterruptedException {
    String body = Json.object().put("target", tenant).toString();
    return gateway.awaitOk(gateway.insist("POST", "backups/" + backup + ":restore-in-place", body));
  }

  private void repair(String tenant, String backup) throws InterruptedException {
    List<Integer> lost = lostKeys(tenant);
    boolean restores = random.nextInt(3) > 0;
    if (!restores || hasIntactShards(tenant)) {
      gateway.insist("POST", "tenants/" + tenant + ":accept-loss", "{}");
    }
    if (restores) {
      assertThat(restore(tenant, backup)).isPresent();
    }
    assertThat(state(tenant)).isEqualTo("active");
    Session owner = cluster.signIn(tenant);
    for (int key = 0; key < KEYS; key++) {
      int next = key;
      Response response =
          Await.until("the shard serves", () -> read(owner, next), one -> one.status() < 500);
      assertThat(response.status()).isEqualTo(restores || !lost.contains(key) ? 200 : 404);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
