package io.quorate.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.quota.RateLimits;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Costly requests on an event loop that another tenant uses too. */
final class SharedLoopTest {
  private static EdgeFixture edge;

  @BeforeAll
  static void start() {
    BatchLimits batches = new BatchLimits(8_192, 32 << 20, 400, 8 << 20);
    edge =
        EdgeFixture.start(
            new GatewayConfig.Limits(
                60_000, 5_000, 30_000, 60_000, 1_000, 64 << 20, 1, 1, batches, RateLimits.NONE));
  }

  @AfterAll
  static void stop() {
    edge.close();
  }

  private static RawHttp.Answer send(String method, String target, String body) {
    RawHttp.once(edge.port(), "GET", "/v1/kv/flag", EdgeFixture.STRANGER, null);
    return RawHttp.once(
        edge.port(),
        method,
        target,
        EdgeFixture.OWNER,
        body.isEmpty() ? null : body.getBytes(UTF_8),
        "Content-Type: application/json");
  }

  private static JsonObject put(String key, int bytes) {
    return JsonObject.of("put", JsonObject.of("key", key, "value", "v".repeat(bytes)));
  }

  @Test
  void batchesBeyondTheTenantsLimitWaitAndLoseNoOperation() throws Exception {
    edge.cluster().nodes().forEach(node -> node.delayMs = 50);
    List<Callable<RawHttp.Answer>> batches = new ArrayList<>();
    for (int batch = 0; batch < 4; batch++) {
      JsonArray puts = new JsonArray();
      for (int i = 0; i < 250; i++) {
        puts.add(put("b/" + batch + "/" + i, 150));
      }
      batches.add(() -> send("POST", "/v1/batch", JsonObject.of("operations", puts).encode()));
    }
    ExecutorService clients = Executors.newCachedThreadPool();
    try {
      for (Future<RawHttp.Answer> response : clients.invokeAll(batches)) {
        assertThat(response.get().status()).isEqualTo(200);
      }
    } finally {
      clients.shutdown();
    }

    JsonObject page = new JsonObject(send("GET", "/v1/kv?prefix=b/&limit=10000", "").text());
    assertThat(page.getJsonArray("items").size()).isEqualTo(1_000);
  }

  @Test
  void aLargeTransactionGetsItsResponse() {
    JsonArray steps =
        JsonArray.of(put("t", 300_000), JsonObject.of("get", JsonObject.of("key", "t")));
    assertThat(send("POST", "/v1/txn", JsonObject.of("success", steps).encode()).body().length)
        .isGreaterThan(300_000);
  }

  @Test
  void aLargeInvalidBodyGetsItsError() {
    assertThat(send("POST", "/v1/txn", " ".repeat(100_000) + "{").status()).isEqualTo(400);
    assertThat(send("POST", "/v1/batch", " ".repeat(100_000) + "{").status()).isEqualTo(400);
  }
}
