package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** One of two tenants that get the same requests. For one thread. */
final class Twin implements AutoCloseable {
  private static final String PASSWORD = "a long enough password";

  /** Members that name revisions, groups or times, and texts that may quote them. */
  private static final Set<String> INCOMPARABLE =
      Set.of(
          "revision",
          "revisions",
          "mod_revision",
          "create_revision",
          "current_revision",
          "fencing_token",
          "since",
          "modified_at",
          "position",
          "undo_position",
          "next_page_token",
          "group",
          "compact_revision",
          "time",
          "as_of",
          "remaining_ms",
          "expires_in_ms",
          "detail",
          "request_id");

  private static final List<String> HEADERS =
      List.of("Quorate-Version", "Quorate-Lease", "Quorate-Modified-By");

  /** An HTTP request; headers are name, value, name, value. */
  record Call(String method, String target, byte[] body, List<String> headers) {
    static Call of(String method, String target) {
      return text(method, target, "");
    }

    static Call text(String method, String target, String body) {
      return new Call(method, target, body.getBytes(UTF_8), List.of());
    }

    /** A POST of JSON, which is written with single quotes. */
    static Call json(String target, String body) {
      return text("POST", target, body.replace('\'', '"')).with("Content-Type", "application/json");
    }

    Call with(String name, String value) {
      List<String> more = new ArrayList<>(headers);
      more.addAll(List.of(name, value));
      return new Call(method, target, body, more);
    }

    @Override
    public String toString() {
      return method + " " + target + " " + new String(body, UTF_8) + " " + headers;
    }
  }

  final String name;
  final QuorateClient client;
  final TwinWatch watch;
  private final KvApi http;

  /** The ids that the server has chosen for this tenant's leases, by the test's names for them. */
  private final Map<String, String> leaseIds = new TreeMap<>();

  Twin(DevCluster cluster, String name) throws IOException {
    this.name = name;
    ObjectNode tenant = Json.object().put("name", name);
    tenant.putObject("owner").put("username", "ann").put("password", PASSWORD);
    cluster.admin().send("POST", "/admin/v1/tenants", tenant.toString()).expect(201);
    this.http = new KvApi(cluster.url(), new Session(cluster.url(), name, "ann", PASSWORD));
    this.client = QuorateClient.builder(cluster.url()).build();
    this.watch = new TwinWatch(client);
  }

  void signIn() {
    var _ = client.auth().login(name, "ann", PASSWORD);
  }

  Response send(Call call) throws IOException {
    return http.send(
        call.method(), call.target(), call.body(), call.headers().toArray(String[]::new));
  }

  void nameLease(String lease, String id) {
    leaseIds.put(lease, id);
  }

  /** The id of a lease that was named, or else the id that the test has chosen. */
  String leaseId(String lease) {
    return leaseIds.getOrDefault(lease, lease);
  }

  /** The part of a response that both twins must have in common. */
  String comparable(Response response) {
    boolean isJson = response.header("Content-Type").orElse("").contains("json");
    return response.status()
        + " "
        + HEADERS.stream()
            .flatMap(header -> response.header(header).stream())
            .map(this::named)
            .toList()
        + " "
        + (isJson ? comparable(response.json()) : response.text());
  }

  String comparable(JsonNode json) {
    return named(stripped(json).toString());
  }

  private String named(String text) {
    String named = text;
    for (Map.Entry<String, String> lease : leaseIds.entrySet()) {
      named = named.replace(lease.getValue(), lease.getKey());
    }
    return named;
  }

  private static JsonNode stripped(JsonNode json) {
    if (json instanceof ObjectNode object) {
      object.remove(INCOMPARABLE);
      // Each twin runs its own jobs, so the authors agree on naming a job, but not on its id.
      if (object.path("modified_by") instanceof ObjectNode author && author.has("job")) {
        author.put("job", "a job");
      }
    }
    json.forEach(Twin::stripped);
    return json;
  }

  @Override
  public void close() {
    watch.close();
    client.close();
    http.close();
  }
}
