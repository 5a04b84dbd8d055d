package io.quorate.system.fault.damage;

import static io.quorate.system.harness.Await.PATIENCE;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.LostStores;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The node whose files a test damages. */
final class DamagedNode {
  private static final Pattern DAMAGE_FOUND =
      Pattern.compile("quorate_damage_found_total\\{[^}]*file=\"(\\w+)\"[^}]*} (\\d+)");

  private final DevCluster cluster;
  private final String nodeId;
  private final ServerProcess process;
  private long logStart;

  DamagedNode(DevCluster cluster, String nodeId) {
    this.cluster = cluster;
    this.nodeId = nodeId;
    this.process = cluster.node(nodeId);
  }

  String nodeId() {
    return nodeId;
  }

  NodeFiles files() {
    return new NodeFiles(cluster.data().resolve(nodeId).resolve("data"));
  }

  void terminate() throws InterruptedException {
    process.terminate();
    cluster.awaitServingWithout(nodeId);
  }

  void kill() throws InterruptedException {
    process.kill();
    cluster.awaitServingWithout(nodeId);
  }

  /** Kills it, so that it must rebuild its stores at its next start. */
  void killAndLoseStores() throws IOException, InterruptedException {
    kill();
    LostStores.simulate(files().data());
  }

  void start() throws IOException {
    logStart = Files.size(process.log());
    process.restart();
  }

  /** Starts it so that its damaged replicas stay out of their groups. */
  void startWithoutRepairs() throws IOException {
    logStart = Files.size(process.log());
    process.restart(Map.of("QUORATE_REPAIR_MAX_PER_DAY", "0"));
  }

  /** How often it has found damage since its start, by the kind of file. */
  Map<String, Long> damageFound() throws IOException {
    String address = cluster.admin().node(nodeId).required("metrics_address").asText();
    try (HttpConnection metrics = new HttpConnection(URI.create("http://" + address), 10_000)) {
      return DAMAGE_FOUND
          .matcher(metrics.send("GET", "/metrics", new byte[0]).expect(200).text())
          .results()
          .collect(Collectors.toMap(line -> line.group(1), line -> Long.parseLong(line.group(2))));
    }
  }

  /** Scrubs all its replicas, and waits for their repair, until a scrub finds no damage. */
  void scrubUntilIntact() throws InterruptedException {
    Await.untilTrue(nodeId + " has no damage", this::isIntact);
  }

  private boolean isIntact() throws IOException, InterruptedException {
    awaitHealthy();
    Map<String, String> earlier = new HashMap<>();
    for (AdminApi.Group group : cluster.admin().groups()) {
      String scrubs = "/admin/v1/groups/" + group.groupId() + "/scrubs";
      String body = Json.object().put("node", nodeId).toString();
      JsonNode started = cluster.admin().send("POST", scrubs, body).expect(202).json();
      earlier.put(scrubs, started.required("items").required(0).path("ended_at").asText());
    }
    boolean isIntact = true;
    for (Map.Entry<String, String> scrubs : earlier.entrySet()) {
      JsonNode ended =
          Await.until(
              "the scrub ends",
              () -> ownItem(cluster.admin().get(scrubs.getKey())),
              scrub -> scrub.path("state").asText().equals("idle"));
      isIntact &=
          !ended.path("found_damage").asBoolean()
              && !ended.path("ended_at").asText().equals(scrubs.getValue())
              && !ended.path("ended_at").isNull();
    }
    awaitHealthy();
    return isIntact;
  }

  private JsonNode ownItem(JsonNode list) throws IOException {
    for (JsonNode item : list.required("items")) {
      if (item.required("node_id").asText().equals(nodeId)) {
        return item;
      }
    }
    throw new IOException(nodeId + " is missing in " + list);
  }

  /** Waits until it is a member of every group, and all members are up. */
  void awaitHealthy() throws InterruptedException {
    Await.until(
        "every group is healthy",
        () -> cluster.admin().groups(),
        groups ->
            groups.stream()
                .allMatch(group ->
                    group.state().equals("healthy")
                        && group.members().size() == cluster.nodeIds().size()));
    Await.untilTrue(
        "no job is running",
        () ->
            cluster.admin().get("/admin/v1/jobs").findValuesAsText("state").stream()
                .noneMatch("running"::equals));
  }

  /** What it logged since it was started last. */
  String logged() throws IOException {
    byte[] log = Files.readAllBytes(process.log());
    int from = (int) Math.min(logStart, log.length);
    return new String(Arrays.copyOfRange(log, from, log.length), StandardCharsets.UTF_8);
  }

  /** Waits until its replicas, and all others, hold the same; nobody may be writing. */
  void awaitWhole() throws InterruptedException {
    cluster.awaitServing();
    cluster.awaitAgreement();
  }

  /** Makes it answer for every group, so that what is read comes from its files. */
  void leadEverything() throws InterruptedException, IOException {
    cluster.admin().makeLeaderOfAllGroups(nodeId);
  }

  /**
   * What health says about this node and its own log says too: what was found, and what to do about
   * it. Waits for it, since a node that has just started is short of other things as well.
   */
  List<AdminApi.Finding> awaitFindings(String what) throws InterruptedException {
    return awaitFindings(what, (finding, logged) -> logged.contains(finding.remedy()));
  }

  /** The same for a node whose data directory is another one; its log says so too. */
  List<AdminApi.Finding> awaitReplaced(String what) throws InterruptedException {
    return awaitFindings(
        what,
        (finding, logged) ->
            finding.code().equals("data_directory_replaced")
                && logged.contains("another data directory")
                && logged.contains("bring that directory back"));
  }

  private List<AdminApi.Finding> awaitFindings(
      String what, BiPredicate<AdminApi.Finding, String> isMeant) throws InterruptedException {
    return Await.value(
        what + ": health and log show a finding about " + nodeId,
        PATIENCE,
        () -> {
          String logged = logged();
          List<AdminApi.Finding> all = cluster.admin().findings();
          List<AdminApi.Finding> ours =
              all.stream()
                  .filter(finding -> (finding.subject() + finding.message()).contains(nodeId))
                  .filter(finding -> !finding.remedy().isBlank())
                  .filter(finding -> isMeant.test(finding, logged))
                  .toList();
          if (ours.isEmpty()) {
            throw new IllegalStateException("findings: " + all + "\nlog ends: " + tail(logged));
          }
          return ours;
        });
  }

  private static String tail(String text) {
    return text.substring(Math.max(0, text.length() - 4_000));
  }

  Path copyTo(String name) throws IOException {
    Path copy = cluster.data().resolve(nodeId).resolve(name);
    Distribution.deleteTree(copy);
    NodeFiles.copy(files().data(), copy);
    return copy;
  }

  /**
   * Gives back the data of a copy. This takes back what the node has promised since, which is only
   * safe here: nobody writes, no leader is missing, and both others hold everything that was
   * committed, so neither its votes nor its acknowledgements of that time are needed.
   */
  void restore(Path copy) throws IOException {
    Distribution.deleteTree(files().data());
    Files.move(copy, files().data());
  }
}
