package io.quorate.system.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A simple client of the data API, for preparing and inspecting data. For one thread. */
public final class KvApi implements AutoCloseable {
  private static final int TIMEOUT_MS = 15_000;
  private static final byte[] NONE = {};

  private final HttpConnection connection;
  private final Session session;

  /** For use: nothing is judged. Programs that measure have no judge. */
  public KvApi(URI gateway, Session session) {
    this(new HttpConnection(gateway, TIMEOUT_MS), session);
  }

  /** For tests: every call is held to the OpenAPI document. */
  public KvApi(DevCluster cluster) {
    this(HttpConnection.judged(cluster.url(), TIMEOUT_MS), cluster.session());
  }

  private KvApi(HttpConnection connection, Session session) {
    this.connection = connection;
    this.session = session;
  }

  /** Sends any request with the session's token. */
  public Response send(String method, String target, byte[] body, String... headers)
      throws IOException {
    return session.send(connection, method, target, body, headers);
  }

  public Response postJson(String target, String body, String... headers) throws IOException {
    List<String> all = new ArrayList<>(List.of("Content-Type", "application/json"));
    all.addAll(List.of(headers));
    return send("POST", target, body.getBytes(StandardCharsets.UTF_8), all.toArray(String[]::new));
  }

  /** Writes; returns the revision. */
  public long put(String key, String value) throws IOException {
    Response answer = send("PUT", Targets.kv(key), value.getBytes(StandardCharsets.UTF_8));
    if (answer.status() != 200 && answer.status() != 201) {
      throw new IOException("PUT " + key + " answered " + answer);
    }
    return answer.etagRevision();
  }

  /** Writes many keys, a thousand a request; fails unless all were written. */
  public void putAll(Map<String, String> rows) throws IOException {
    List<Map.Entry<String, String>> entries = new ArrayList<>(rows.entrySet());
    for (int from = 0; from < entries.size(); from += 1000) {
      var operations = Json.object();
      var list = operations.putArray("operations");
      for (var row : entries.subList(from, Math.min(from + 1000, entries.size()))) {
        list.addObject().putObject("put").put("key", row.getKey()).put("value", row.getValue());
      }
      Response answer = postJson("/v1/batch", operations.toString());
      if (answer.status() != 200) {
        throw new IOException("batch answered " + answer);
      }
      for (JsonNode result : answer.json().required("results")) {
        int status = result.required("status").asInt();
        if (status != 200 && status != 201) {
          throw new IOException("a put in a batch answered " + result);
        }
      }
    }
  }

  /** All rows under a prefix; every value must be text. */
  public Map<String, String> scan(String prefix) throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    for (JsonNode item : items("/v1/kv?limit=1000&prefix=" + Targets.percentEncode(prefix))) {
      if (rows.put(item.required("key").textValue(), item.required("value").textValue()) != null) {
        throw new AssertionError("a scan shows a key twice: " + item);
      }
    }
    return rows;
  }

  /** The items of all pages of a listing. The target must have a query. */
  public List<JsonNode> items(String target) throws IOException {
    List<JsonNode> items = new ArrayList<>();
    String next = "";
    do {
      JsonNode page = page(target + next);
      page.required("items").forEach(items::add);
      String token = page.path("next_page_token").asText("");
      next = token.isEmpty() ? "" : "&page_token=" + Targets.percentEncode(token);
    } while (!next.isEmpty());
    return items;
  }

  public JsonNode page(String target) throws IOException {
    Response answer = send("GET", target, NONE);
    if (answer.status() != 200) {
      throw new IOException(target + " answered " + answer);
    }
    return answer.json();
  }

  /**
   * For each group some routing tags: a key with {@code {tag}} in it belongs to that group. Found
   * out by writing and looking whose revision moved, so no other client may be writing.
   */
  public Map<String, String> tagsOfGroups(int groups, int perGroup) throws IOException {
    Map<String, String> groupByTag = new HashMap<>();
    Map<String, Integer> found = new HashMap<>();
    for (int i = 0; found.size() < groups || !isFull(found, perGroup); i++) {
      if (i > 400) {
        throw new AssertionError("after 400 tags only these groups hold keys: " + found);
      }
      String tag = "t" + i;
      String group = groupOf(tag);
      if (found.merge(group, 1, Integer::sum) <= perGroup) {
        groupByTag.put(tag, group);
      }
    }
    return groupByTag;
  }

  private static boolean isFull(Map<String, Integer> found, int perGroup) {
    return found.values().stream().allMatch(count -> count >= perGroup);
  }

  public String groupOf(String tag) throws IOException {
    JsonNode before = page("/v1/kv?prefix=tags/&limit=1").required("revisions");
    long revision = put("tags/{" + tag + "}", tag);
    JsonNode after = page("/v1/kv?prefix=tags/&limit=1").required("revisions");
    List<String> moved = new ArrayList<>();
    after
        .fieldNames()
        .forEachRemaining(group -> {
          boolean isItsWrite = after.get(group).asLong() == revision;
          if (isItsWrite && before.path(group).asLong(-1) != revision) {
            moved.add(group);
          }
        });
    if (moved.size() != 1) {
      throw new AssertionError(
          "writing " + tag + " at " + revision + " moved " + moved + ": " + before + after);
    }
    return moved.get(0);
  }

  @Override
  public void close() {
    connection.close();
  }
}
