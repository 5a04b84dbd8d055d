package io.quorate.system.bench.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A tenant's HTTP connection, which never retries, and throws for an error status. For one thread.
 */
final class TenantConnection implements AutoCloseable {
  static final byte[] NO_BODY = {};
  private static final int TIMEOUT_MS = 60_000;
  private static final String JSON = "application/json";

  private final HttpConnection connection;
  private final Supplier<String> authorization;

  TenantConnection(URI url, Supplier<String> authorization) {
    this.connection = new HttpConnection(url, TIMEOUT_MS);
    this.authorization = authorization;
  }

  Response send(String method, String target, byte[] body) throws IOException {
    return checked(connection.send(method, target, body, headers()));
  }

  /** Sends one operation, discards the response, and returns 1. */
  long call(String method, String target, byte[] body) throws IOException {
    checked(connection.sendStreaming(method, target, body, part -> {}, headers()));
    return 1;
  }

  /** Returns how often the response has the marker. */
  long count(String method, String target, byte[] body, String marker) throws IOException {
    MarkerCounter counter = new MarkerCounter(marker);
    checked(connection.sendStreaming(method, target, body, counter, headers()));
    return counter.count();
  }

  /** Sends a batch of so many operations, all of which must succeed. */
  long batch(byte[] body, int size) throws IOException {
    return FailedRequest.requireAll(count("POST", "/v1/batch", body, "\"status\":2"), size);
  }

  /** Sends a transaction whose comparisons must hold. */
  long commit(byte[] body) throws IOException {
    return FailedRequest.require(count("POST", "/v1/txn", body, "\"succeeded\":true") == 1);
  }

  String grantLease(int seconds) throws IOException {
    byte[] body = ("{\"ttl\":\"" + seconds + "s\"}").getBytes(UTF_8);
    return send("POST", "/v1/leases", body).json().required("id").asText();
  }

  void watch(String query) throws IOException {
    checked(connection.openStream("/v1/watch?" + query, headers()));
  }

  /** Reads the watch until it has delivered the marker so often. */
  long awaitEvents(String marker, int count) throws IOException {
    MarkerCounter counter = new MarkerCounter(marker);
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    while (counter.count() < count) {
      byte[] chunk = connection.nextChunk();
      if (chunk.length == 0 || System.nanoTime() - deadline > 0) {
        throw new FailedRequest("missing events", counter.count());
      }
      counter.accept(chunk);
    }
    return counter.count();
  }

  private String[] headers() {
    return new String[] {"Authorization", authorization.get(), "Content-Type", JSON};
  }

  private static Response checked(Response response) throws FailedRequest {
    if (response.status() >= 300) {
      throw new FailedRequest(response);
    }
    return response;
  }

  /** A later request connects again. */
  @Override
  public void close() {
    connection.close();
  }
}
