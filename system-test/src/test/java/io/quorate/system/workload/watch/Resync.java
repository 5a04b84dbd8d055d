package io.quorate.system.workload.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.watch.KeyChange.Put;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys that a watcher reads after a compaction has caused a gap. They are from one revision of
 * each group, at which the watch resumes.
 */
record Resync(Map<String, Long> revisions, Map<String, Put> rows) {
  private static final byte[] NONE = {};

  /**
   * Reads all keys under a prefix that the scope covers.
   *
   * @throws IOException when a page can't be had; what was read so far is of no use then, since
   *     other pages would be of other revisions
   */
  static Resync of(SignedInGateway endpoint, int timeoutMs, String prefix, WatchScope scope)
      throws IOException {
    Map<String, Long> revisions = new HashMap<>();
    Map<String, Put> rows = new HashMap<>();
    String first = "/v1/kv?limit=10000&prefix=" + Targets.percentEncode(prefix);
    String token = "";
    try (HttpConnection connection = new HttpConnection(endpoint.gateway(), timeoutMs)) {
      do {
        String target = first + (token.isEmpty() ? "" : "&page_token=" + token);
        Response answer = endpoint.session().send(connection, "GET", target, NONE);
        if (answer.status() != 200) {
          throw new IOException(target + " answered " + answer);
        }
        JsonNode page = answer.json();
        page.required("revisions")
            .properties()
            .forEach(group -> revisions.put(group.getKey(), group.getValue().asLong()));
        for (JsonNode item : page.required("items")) {
          String key = item.required("key").textValue();
          if (scope.covers(key)) {
            rows.put(key, WatchEvent.put(item));
          }
        }
        token = page.path("next_page_token").asText("");
      } while (!token.isEmpty());
    }
    return new Resync(revisions, rows);
  }
}
