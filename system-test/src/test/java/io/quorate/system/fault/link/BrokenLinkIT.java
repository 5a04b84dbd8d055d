package io.quorate.system.fault.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Cuts each link among three nodes and two gateways, in each direction and in both, and then all
 * links for two minutes. It prints a table of the clients' longest waits.
 *
 * <p>{@code -Dlinks.cuts=REGEX} selects cuts by their names: {@code n1-n2} is both directions,
 * {@code gw1>n2} is one, and {@code partition} is the last.
 */
@LongTest
final class BrokenLinkIT {
  private static final Pattern CUTS = Pattern.compile(System.getProperty("links.cuts", ".*"));
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration PARTITION = Duration.ofMinutes(2);
  private static final long SERVES_AROUND_MS = 10_000;
  private static final long SERVES_AFTER_MS = 5_000;
  private static final long REVOKED_MS = 5_000;
  private static final String PASSWORD = "a long enough password";
  private static final String REVOCATION = "Revocation";

  @AutoClose private NetworkedCluster cluster;
  @AutoClose private LinkLoad load;
  private final SoftAssertions limits = new SoftAssertions();

  /** By row and column, the longest time in milliseconds. */
  private final Map<String, Map<String, Long>> longest = new LinkedHashMap<>();

  private AdminApi owner;
  private int users;

  @BeforeEach
  void start() throws Exception {
    FaultTools.require();
    NetworkedCluster.Options options =
        new NetworkedCluster.Options(3, 2, 2, Map.of(), Map.of(), "").withFastStart();
    Map<String, String> gateway = new HashMap<>(options.gatewayEnvironment());
    gateway.put("QUORATE_GATEWAY_DIRECT_ACCESS", "true");
    cluster =
        NetworkedCluster.start(
            "broken-link", options.withEnvironments(options.nodeEnvironment(), gateway));
    Session session = cluster.session("gw1");
    owner = new AdminApi(cluster.url("gw1"), session);
    try (KvApi kv = new KvApi(cluster.url("gw1"), session)) {
      load =
          new LinkLoad(
              cluster,
              kv.tagsOfGroups(2, 1).keySet().stream().map(tag -> "{" + tag + "}").toList());
    }
    Await.untilTrue("direct clients reach the nodes", () -> load.directAnswers() > 0);
  }

  @Test
  void theClusterServesAroundEachLink() throws Exception {
    for (String node : cluster.nodeIds()) {
      for (String other : servers()) {
        if (other.compareTo(node) < 0) {
          cut(other + "-" + node, other, node, Network.between(List.of(other), List.of(node)));
          cut(other + ">" + node, other, node, Set.of(new Link(other, node)));
          cut(node + ">" + other, other, node, Set.of(new Link(node, other)));
        }
      }
    }
    if (CUTS.matcher("partition").matches()) {
      partition();
    }
    assertThat(longest).as("cuts that match " + CUTS).isNotEmpty();
    printTable();
    for (String server : servers()) {
      limits
          .assertThat(Files.readAllLines(cluster.data().resolve(server + "/log/process.log")))
          .filteredOn(
              line -> line.contains("NullPointerException") || line.contains("Unhandled exception"))
          .as("the log of " + server)
          .isEmpty();
    }
    limits.assertAll();
  }

  private List<String> servers() {
    return Stream.concat(cluster.gatewayIds().stream(), cluster.nodeIds().stream()).toList();
  }

  /**
   * A gateway loses the leader of all groups. Two nodes lead one group each, and one also leads
   * meta.
   */
  private void cut(String name, String other, String node, Set<Link> links) throws Exception {
    if (!CUTS.matcher(name).matches()) {
      return;
    }
    boolean isGateway = cluster.gatewayIds().contains(other);
    String user = "user" + users++;
    String token = signInNew(user);
    placeLeaders(node, node, isGateway ? node : other);
    List<String> terms = terms();
    long cutAt = System.nanoTime();
    cluster.network().drop(links, 100);

    var _ = load.awaitServed(cutAt);
    long revokedMs = revoke(user, token);
    for (String gateway : cluster.gatewayIds()) {
      awaitFindings(
          gateway,
          isGateway && !gateway.equals(other)
              ? List.of()
              : List.of("link_broken " + (isGateway ? node : other + ", " + node)));
    }
    Map<String, Long> times = load.awaitServed(cutAt);
    times.put(REVOCATION, revokedMs);
    record(
        name,
        (isGateway ? "Gateway and leader" : "Two leaders")
            + (links.size() == 1 ? ", one direction" : ", both directions"),
        times,
        SERVES_AROUND_MS);

    long healedAt = System.nanoTime();
    cluster.network().pass(links);
    awaitHealthy();
    limits
        .assertThat(Collections.max(load.awaitServed(healedAt).values()))
        .as("gap after " + name)
        .isLessThan(SERVES_AFTER_MS);
    limits.assertThat(terms()).as("leaders and terms after " + name).isEqualTo(terms);
  }

  private void partition() throws Exception {
    placeLeaders("n3", "n1", "n2");
    Set<Link> links = Network.between(servers(), servers());
    cluster.network().drop(links, 100);
    Thread.sleep(PARTITION.toMillis());
    cluster.network().pass(links);
    record(
        "partition",
        "All links for two minutes, from their repair",
        load.awaitServed(System.nanoTime()),
        SERVES_AFTER_MS);
    awaitHealthy();
  }

  private void placeLeaders(String meta, String g1, String g2) throws InterruptedException {
    AdminApi admin = cluster.admin("gw1");
    admin.makeLeader("meta", meta);
    admin.makeLeader("g1", g1);
    admin.makeLeader("g2", g2);
    awaitHealthy();
    var _ = load.awaitServed(System.nanoTime());
  }

  private List<String> terms() throws IOException {
    List<String> terms = new ArrayList<>();
    cluster
        .admin("gw1")
        .get("/admin/v1/groups")
        .required("items")
        .forEach(group -> terms.add(group.path("leader").asText() + " " + group.required("term")));
    return terms;
  }

  private String signInNew(String user) throws Exception {
    owner
        .send(
            "POST",
            "/admin/v1/users",
            "{\"username\":\"%s\",\"roles\":[\"reader\"],\"password\":\"%s\"}"
                .formatted(user, PASSWORD))
        .expect(201);
    String token = new Session(cluster.url("gw1"), "default", user, PASSWORD).authorization();
    awaitStatus(token, 404);
    return token;
  }

  /** Deletes a user, and returns the milliseconds until both gateways reject the user's token. */
  private long revoke(String user, String token) throws Exception {
    long start = System.nanoTime();
    owner.send("DELETE", "/admin/v1/users/" + user, "").expect(204);
    awaitStatus(token, 401);
    return (System.nanoTime() - start) / 1_000_000;
  }

  private void awaitStatus(String token, int expected) throws Exception {
    for (String gateway : cluster.gatewayIds()) {
      try (HttpConnection connection = new HttpConnection(cluster.url(gateway), 10_000)) {
        Await.until(
            gateway + " responds with " + expected,
            PATIENCE,
            () -> connection.send("GET", "/v1/kv/absent", new byte[0], "Authorization", token),
            response -> response.status() == expected);
      }
    }
  }

  private void awaitHealthy() throws InterruptedException {
    for (String gateway : cluster.gatewayIds()) {
      awaitFindings(gateway, List.of());
    }
  }

  private void awaitFindings(String gateway, List<String> expected) throws InterruptedException {
    Await.until(
        gateway + " reports " + expected,
        PATIENCE,
        cluster.admin(gateway)::findings,
        findings ->
            findings.stream()
                .map(found -> found.code() + " " + found.subject())
                .toList()
                .equals(expected));
  }

  private void record(String name, String row, Map<String, Long> times, long limitMs) {
    System.out.println("cut " + name + ": " + times);
    times.forEach((column, ms) -> {
      limits
          .assertThat(ms)
          .as(column + " at " + name)
          .isLessThan(column.equals(REVOCATION) ? REVOKED_MS : limitMs);
      longest.computeIfAbsent(row, first -> new HashMap<>()).merge(column, ms, Math::max);
    });
  }

  private void printTable() {
    List<String> columns = Stream.concat(LinkLoad.KINDS.stream(), Stream.of(REVOCATION)).toList();
    ResultTable table =
        new ResultTable(Stream.concat(Stream.of("Cut"), columns.stream()).toArray(String[]::new));
    longest.forEach((row, times) -> {
      Stream<String> cells =
          columns.stream()
              .map(times::get)
              .map(ms -> ms == null ? "" : ResultTable.cell("%.1f s", ms / 1e3));
      table.add(Stream.concat(Stream.of(row), cells).toArray(String[]::new));
    });
    System.out.println(table.text());
  }
}
