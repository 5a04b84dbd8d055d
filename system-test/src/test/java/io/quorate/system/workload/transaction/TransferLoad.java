package io.quorate.system.workload.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that run the transactions of an opened {@link Bank} until the load is closed. Half of
 * them retry under idempotency keys, and the others send each request once.
 */
public final class TransferLoad implements AutoCloseable {
  private static final int CLIENTS_OF_EACH_KIND = 2;
  private static final int TIMEOUT_MS = 30_000;

  private final ClientThreads clients = new ClientThreads("transfers");
  private final AtomicLong applied = new AtomicLong();

  public TransferLoad(List<SignedInGateway> endpoints, long seed) {
    for (int id = 0; id < CLIENTS_OF_EACH_KIND; id++) {
      int client = id;
      SignedInGateway endpoint = endpoints.get(id % endpoints.size());
      Random retrying = new Random(seed * 43 + id);
      clients.start(
          TIMEOUT_MS,
          () -> new IdempotentClient(client, endpoints, retrying),
          http -> count(http.transact(Bank.next(retrying))),
          IdempotentClient::close);
      Random random = new Random(seed * 47 + id);
      clients.start(
          TIMEOUT_MS,
          () -> new HttpConnection(endpoint.gateway(), TIMEOUT_MS),
          connection -> sendOnce(endpoint, connection, Bank.next(random)),
          HttpConnection::close);
    }
  }

  private boolean sendOnce(SignedInGateway endpoint, HttpConnection connection, JsonNode request) {
    byte[] body = request.toString().getBytes(UTF_8);
    Response response =
        Sent.once(
                endpoint.session(),
                connection,
                "POST",
                "/v1/txn",
                body,
                "Content-Type",
                "application/json")
            .response();
    return response != null && count(response.json());
  }

  private boolean count(JsonNode response) {
    applied.addAndGet(response.required("succeeded").asBoolean() ? 1 : 0);
    return true;
  }

  /** The number of acknowledged transactions that have moved money. */
  public long applied() {
    return applied.get();
  }

  /** Waits for this many more of them. */
  public void awaitMore(int count) throws InterruptedException {
    long wanted = applied() + count;
    Await.until(
        "transfers are applied", this::applied, now -> now >= wanted || clients.hasFailed());
  }

  @Override
  public void close() {
    clients.close();
  }
}
