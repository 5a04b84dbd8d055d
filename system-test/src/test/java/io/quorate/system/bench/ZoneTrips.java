package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.proto.key.Shards;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.http.HttpConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Counts the round trips of each kind of request, as its latency over a slow link. Requests are
 * sequential, and writes use new keys, so that none waits for a lock. For one thread.
 */
final class ZoneTrips implements AutoCloseable {
  private static final int TRIP_MS = 80;
  private static final int WARM_UP_REQUESTS = 30;
  private static final int REQUESTS = 11;
  private static final int TIMEOUT_MS = 30_000;
  private static final String TENANT = "trips";

  private interface Request {
    void send() throws IOException;
  }

  private final ZonedCluster cluster;
  private final QuorateClient client;
  private final HttpConnection http;
  private final List<String> groupsOfShards;

  /** The group of the first shard comes first. */
  private final List<String> groups;

  private int keys;

  ZoneTrips(ZonedCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.signIn(cluster.createTenant(TENANT, ZonedCluster.GROUPS.size()));
    this.http = new HttpConnection(cluster.url(), TIMEOUT_MS);
    this.groupsOfShards = cluster.groupsOfShards(TENANT);
    this.groups = groupsOfShards.stream().distinct().toList();
  }

  ResultTable measure() throws IOException, InterruptedException {
    cluster.setRoundTrip(0);
    Map<String, Request> requests = requests();
    for (Request request : requests.values()) {
      for (int i = 0; i < WARM_UP_REQUESTS; i++) {
        request.send();
      }
    }
    cluster.gatherLeaders();
    cluster.setRoundTrip(TRIP_MS);
    Map<String, String> together = count(requests);
    cluster.spreadLeaders(groups);
    Map<String, String> apart = count(requests);
    ResultTable table = new ResultTable("Request", "Leaders together", "Leaders apart");
    together.forEach((title, trips) -> table.add(title, trips, apart.get(title)));
    table.note(
        cell(
            "A figure is the median of %d latencies, divided by the round trip of %d ms. The least is in parentheses.",
            REQUESTS, TRIP_MS));
    return table;
  }

  private Map<String, Request> requests() throws IOException {
    String near = groups.get(0);
    String stored = "/v1/kv/" + newKey(near);
    send("PUT", stored, "1");
    String scan = "/v1/kv?prefix=k/&limit=10";
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("Put", () -> send("PUT", "/v1/kv/" + newKey(near), "1"));
    requests.put("Get", () -> send("GET", stored, ""));
    requests.put("Stale get", () -> send("GET", stored + "?consistency=stale", ""));
    requests.put("Transaction in one group", () -> putInto(List.of(near, near, near)));
    requests.put("Transaction over three groups", () -> putInto(groups));
    requests.put("Scan", () -> send("GET", scan, ""));
    requests.put("Snapshot scan", () -> send("GET", scan + "&consistency=snapshot", ""));
    return requests;
  }

  private static Map<String, String> count(Map<String, Request> requests) throws IOException {
    Map<String, String> cells = new LinkedHashMap<>();
    for (Map.Entry<String, Request> request : requests.entrySet()) {
      List<Double> trips = new ArrayList<>();
      for (int i = 0; i < REQUESTS; i++) {
        long startNanos = System.nanoTime();
        request.getValue().send();
        trips.add((System.nanoTime() - startNanos) / 1e6 / TRIP_MS);
      }
      double median = Figures.median(trips, Double::doubleValue);
      cells.put(request.getKey(), cell("%.1f (%.1f)", median, Collections.min(trips)));
    }
    return cells;
  }

  private void putInto(List<String> targets) throws IOException {
    String body =
        targets.stream()
            .map(group -> "{\"put\":{\"key\":\"" + newKey(group) + "\",\"value\":\"1\"}}")
            .collect(Collectors.joining(",", "{\"success\":[", "]}"));
    send("POST", "/v1/txn", body);
  }

  private String newKey(String group) {
    while (true) {
      String key = "k/" + keys++;
      int shard = Shards.shardOf(key.getBytes(UTF_8), ZonedCluster.SHARDS);
      if (groupsOfShards.get(shard).equals(group)) {
        return key;
      }
    }
  }

  private void send(String method, String target, String body) throws IOException {
    String[] headers = {
      "Authorization", "Bearer " + client.auth().accessToken(), "Content-Type", "application/json"
    };
    var response = http.send(method, target, body.getBytes(UTF_8), headers);
    if (response.status() >= 300) {
      throw new IOException(method + " " + target + " has failed: " + response.text());
    }
  }

  @Override
  public void close() {
    http.close();
    client.close();
  }
}
