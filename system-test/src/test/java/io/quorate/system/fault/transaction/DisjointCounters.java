package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.IdempotentClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Clients that each increment keys of their own in one transaction. They never meet a lock, so
 * their transactions commit in parallel, which those of a contended tenant seldom do.
 */
final class DisjointCounters implements AutoCloseable {
  private static final String PREFIX = "disjoint/";
  private static final int CLIENTS = 8;
  private static final int KEYS = 4;
  private static final int PATIENCE_MS = 60_000;

  private final List<SignedInGateway> endpoints;
  private final AtomicLongArray acknowledged = new AtomicLongArray(CLIENTS);
  private final ClientThreads clients = new ClientThreads("disjoint counters");

  DisjointCounters(List<SignedInGateway> endpoints) {
    this.endpoints = endpoints;
    for (int id = 0; id < CLIENTS; id++) {
      int number = id;
      clients.start(
          PATIENCE_MS,
          () -> new IdempotentClient(number, endpoints, new Random(number)),
          client -> increment(number, client),
          IdempotentClient::close);
    }
  }

  private static List<String> keysOf(int number) {
    return IntStream.range(0, KEYS).mapToObj(i -> PREFIX + number + "/" + i).toList();
  }

  private boolean increment(int number, IdempotentClient client) {
    ObjectNode request = Json.object();
    ArrayNode steps = request.putArray("success");
    keysOf(number)
        .forEach(key -> steps.addObject().putObject("increment").put("key", key).put("by", 1));
    var _ = client.transact(request);
    acknowledged.incrementAndGet(number);
    return true;
  }

  /** Waits until every client has committed again. */
  void awaitProgress() throws InterruptedException {
    for (int id = 0; id < CLIENTS; id++) {
      int number = id;
      long before = acknowledged.get(number);
      Await.untilTrue(
          "client " + number + " commits",
          () -> clients.hasFailed() || acknowledged.get(number) > before);
    }
  }

  /** Requires that each transaction was applied once to all its keys. To be called after close. */
  void judge() throws InterruptedException {
    Map<String, String> expected = new HashMap<>();
    for (int id = 0; id < CLIENTS; id++) {
      String count = Long.toString(acknowledged.get(id));
      keysOf(id).forEach(key -> expected.put(key, count));
    }
    try (KvApi kv = new KvApi(endpoints.get(0).gateway(), endpoints.get(0).session())) {
      assertThat(Await.value("the counters are read", Await.PATIENCE, () -> kv.scan(PREFIX)))
          .isEqualTo(expected);
    }
    TransactionCalls.deleteUnlocked(endpoints, PREFIX);
  }

  @Override
  public void close() {
    clients.close();
  }
}
