package io.quorate.system.acceptance.lock;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A key to which lock holders append their fencing tokens, each under the comparison that the
 * manual recommends. For one thread.
 */
final class FencedLog {
  private static final int ATTEMPTS = 20;

  private final KvApi http;
  private final String key;

  FencedLog(KvApi http, String lock) {
    this.http = http;
    this.key = "{" + lock + "}/journal";
  }

  /** Whether it was appended, which is known: what has no answer is asked again. */
  boolean append(HeldLock holding) throws IOException {
    ObjectNode txn = Json.object();
    txn.putArray("compare")
        .addObject()
        .put("key", holding.key())
        .put("create_revision", holding.fencingToken());
    txn.putArray("success")
        .addObject()
        .putObject("append")
        .put("key", key)
        .put("value", holding.fencingToken() + " ");
    String id = UUID.randomUUID().toString();
    Response answer = null;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      answer =
          http.send(
              "POST",
              "/v1/txn",
              txn.toString().getBytes(StandardCharsets.UTF_8),
              "Content-Type",
              "application/json",
              "Idempotency-Key",
              id);
      if (answer.status() == 200) {
        return answer.json().required("succeeded").asBoolean();
      }
    }
    throw new IOException("a transaction was answered " + answer);
  }

  /** The tokens, in the order of their appends. */
  List<Long> tokens() throws IOException {
    Response answer =
        http.send("GET", "/v1/kv/" + key.replace("{", "%7B").replace("}", "%7D"), new byte[0]);
    return Stream.of(answer.text().strip().split(" ")).map(Long::parseLong).toList();
  }
}
