package io.quorate.system.workload.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.v1.ScanRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads all keys of the {@link Bank}, in each way that must never show half of a transaction. For
 * one thread.
 */
public final class BankReader implements AutoCloseable {
  private static final int TIMEOUT_MS = 30_000;
  private static final String SCAN = "/v1/kv?prefix=" + Bank.PREFIX;
  private static final Set<Integer> UNAVAILABLE = Set.of(401, 410, 429, 503, 504);

  /** The ways to read. */
  public enum Way {
    SCAN,
    PAGED_SCAN,
    STREAMED_SCAN,
    SNAPSHOT_SCAN,
    SCAN_BEFORE_TIME,
    SCAN_BEFORE_POSITION,
    GRPC_SCAN,
    GRPC_SNAPSHOT_SCAN,
    /** Succeeds only if one node leads all groups of the tenant, and so does the next. */
    DIRECT_SCAN,
    DIRECT_SNAPSHOT_SCAN,
    RANGE_IN_TRANSACTION;

    boolean readsOneInstant() {
      return this == SNAPSHOT_SCAN
          || this == GRPC_SNAPSHOT_SCAN
          || this == DIRECT_SNAPSHOT_SCAN
          || this == RANGE_IN_TRANSACTION;
    }
  }

  private final SignedInGateway endpoint;
  private final List<String> nodes;
  private final NodeCalls grpc;
  private final long sinceMs;
  private final Random random;
  private final HttpConnection connection;

  /**
   * Connects nowhere yet.
   *
   * @param nodes the nodes' addresses
   * @param sinceMs the earliest time to read
   */
  BankReader(
      SignedInGateway endpoint, List<String> nodes, NodeCalls grpc, long sinceMs, Random random) {
    this.endpoint = endpoint;
    this.nodes = nodes;
    this.grpc = grpc;
    this.sinceMs = sinceMs;
    this.random = random;
    this.connection = new HttpConnection(endpoint.gateway(), TIMEOUT_MS);
  }

  /**
   * Returns the keys and their values.
   *
   * @throws IOException for a failure that a fault can explain
   */
  Map<String, String> read(Way way) throws IOException {
    List<String> gateway = List.of(endpoint.gateway().getAuthority());
    return switch (way) {
      case SCAN -> pages("&limit=1000");
      case PAGED_SCAN -> pages("&limit=7&reverse=" + random.nextBoolean());
      case STREAMED_SCAN -> streamed();
      case SNAPSHOT_SCAN -> pages("&limit=20&consistency=snapshot");
      case SCAN_BEFORE_TIME -> pages("&limit=20&before=" + pastTime());
      case SCAN_BEFORE_POSITION -> pages("&limit=20&before=" + mixedPosition());
      case GRPC_SCAN -> grpcScan(gateway, false);
      case GRPC_SNAPSHOT_SCAN -> grpcScan(gateway, true);
      case DIRECT_SCAN -> grpcScan(nodes, false);
      case DIRECT_SNAPSHOT_SCAN -> grpcScan(nodes, true);
      case RANGE_IN_TRANSACTION ->
          Bank.state(
              send(
                      "POST",
                      "/v1/txn",
                      Bank.statement().toString(),
                      "Content-Type",
                      "application/json")
                  .json()
                  .requiredAt("/results/0/range/items"));
    };
  }

  /** At least a millisecond ago, because a gateway rejects its present time. */
  private Instant pastTime() {
    long nowMs = System.currentTimeMillis();
    return Instant.ofEpochMilli(Math.max(sinceMs, nowMs - 1 - random.nextInt(5_000)));
  }

  /**
   * Takes each group's revision from one of two scans, so that transactions are in only some
   * groups.
   */
  private String mixedPosition() throws IOException {
    Map<String, Long> revisions = new TreeMap<>();
    for (int scan = 0; scan < 2; scan++) {
      for (Map.Entry<String, JsonNode> group :
          send("GET", SCAN + "&limit=1", "").json().required("revisions").properties()) {
        revisions.merge(
            group.getKey(),
            group.getValue().asLong(),
            (first, second) -> random.nextBoolean() ? first : second);
      }
    }
    return revisions.entrySet().stream()
        .map(group -> group.getKey() + ":" + group.getValue())
        .collect(Collectors.joining(","));
  }

  private Map<String, String> pages(String options) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    String next = "";
    do {
      JsonNode page = send("GET", SCAN + options + next, "").json();
      page.required("items").forEach(items::add);
      next = continuation(page);
    } while (!next.isEmpty());
    return Bank.state(items);
  }

  private Map<String, String> streamed() throws IOException {
    List<JsonNode> items = new ArrayList<>();
    String next = "";
    do {
      List<JsonNode> lines =
          send("GET", SCAN + "&limit=1000" + next, "", "Accept", "application/x-ndjson")
              .text()
              .lines()
              .map(Json::parse)
              .toList();
      lines.stream().filter(line -> line.has("key")).forEach(items::add);
      next = lines.isEmpty() ? "" : continuation(lines.get(lines.size() - 1));
    } while (!next.isEmpty());
    return Bank.state(items);
  }

  private static String continuation(JsonNode page) {
    String token = page.path("next_page_token").asText("");
    return token.isEmpty() ? "" : "&page_token=" + Targets.percentEncode(token);
  }

  private Response send(String method, String target, String body, String... headers)
      throws IOException {
    Response response =
        endpoint.session().send(connection, method, target, body.getBytes(UTF_8), headers);
    if (UNAVAILABLE.contains(response.status())) {
      throw new IOException(response.text());
    }
    return response.expect(200);
  }

  /** Scans at the first of the servers that can. */
  private Map<String, String> grpcScan(List<String> addresses, boolean isSnapshot)
      throws IOException {
    ScanRequest request =
        ScanRequest.newBuilder()
            .setPrefix(ByteString.copyFromUtf8(Bank.PREFIX))
            .setSnapshot(isSnapshot)
            .build();
    Map<String, String> headers = Map.of("authorization", endpoint.session().authorization());
    List<String> failures = new ArrayList<>();
    for (String address : addresses) {
      try {
        return grpc.all(address, PublicMethods.KV_SCAN, request, headers).stream()
            .flatMap(chunk -> chunk.getKvsList().stream())
            .collect(
                Collectors.toMap(
                    row -> row.getKey().toStringUtf8(), row -> row.getValue().toStringUtf8()));
      } catch (NodeCalls.Refused refused) {
        if (refused.code().equals("internal")) {
          throw refused;
        }
        failures.add(refused.toString());
      } catch (IllegalStateException unreachable) {
        failures.add(unreachable.toString());
      }
    }
    throw new IOException(failures.toString());
  }

  @Override
  public void close() {
    connection.close();
  }
}
