package io.quorate.system.workload.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.NotSentException;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Retries a request under an idempotency key, at any gateway, until it gets a definite response.
 * Sometimes it abandons a request right after sending it, like a client that is killed and
 * restarted. For one thread.
 */
public final class IdempotentClient implements AutoCloseable {
  private static final byte[] NONE = {};
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int TIMEOUT_MS = 10_000;
  private static final int GIVEN_UP_MS = 3;
  private static final int GIVEN_UP_ONE_IN = 8;

  private final List<SignedInGateway> endpoints;
  private final Random random;
  private SignedInGateway endpoint;
  private HttpConnection connection;

  /** What one sending came to: an answer, or why it has to be sent again. */
  private record Attempt(@Nullable Response answer, String why) {}

  /**
   * Connects nowhere yet.
   *
   * @param first which endpoint it begins with
   */
  public IdempotentClient(int first, List<SignedInGateway> endpoints, Random random) {
    this.endpoints = endpoints;
    this.random = random;
    this.endpoint = endpoints.get(first % endpoints.size());
    this.connection = new HttpConnection(endpoint.gateway(), TIMEOUT_MS);
  }

  /**
   * Runs one increment; fails when nobody answers it for a minute.
   *
   * @param sendsAgain receives the reason before each retry
   * @return what the counter was after it
   */
  public long increment(String key, String idempotencyKey, Consumer<String> sendsAgain) {
    Response answer =
        send("POST", Targets.kv(key) + "?op=increment", NONE, idempotencyKey, sendsAgain);
    return Long.parseLong(answer.text());
  }

  /**
   * Sends a request; fails when nobody answers it for a minute.
   *
   * @param sendsAgain receives the reason before each retry
   * @return its final response: that it was done, or that what it is about is not there
   */
  public Response send(
      String method,
      String target,
      byte[] body,
      String idempotencyKey,
      Consumer<String> sendsAgain) {
    long called = System.nanoTime();
    while (true) {
      Attempt attempt = attempt(method, target, body, idempotencyKey);
      if (attempt.answer() != null) {
        return attempt.answer();
      }
      if (System.nanoTime() - called > PATIENCE_NANOS) {
        throw new AssertionError("nobody answered " + method + " " + target + ": " + attempt.why());
      }
      LockSupport.parkNanos(PAUSE_NANOS);
      startAgain(TIMEOUT_MS);
      sendsAgain.accept(attempt.why());
    }
  }

  /** Runs one transaction under a new idempotency key, and returns the body of its response. */
  public JsonNode transact(JsonNode request) {
    byte[] body = request.toString().getBytes(StandardCharsets.UTF_8);
    return send("POST", "/v1/txn", body, UUID.randomUUID().toString(), why -> {})
        .expect(200)
        .json();
  }

  private Attempt attempt(String method, String target, byte[] body, String idempotencyKey) {
    if (random.nextInt(GIVEN_UP_ONE_IN) == 0) {
      startAgain(GIVEN_UP_MS);
    }
    List<String> headers = new ArrayList<>(List.of("Idempotency-Key", idempotencyKey));
    if (body.length > 0) {
      headers.addAll(List.of("Content-Type", "application/json"));
    }
    try {
      Response answer =
          endpoint.session().send(connection, method, target, body, headers.toArray(String[]::new));
      return switch (answer.status()) {
        case 200, 201, 204, 404 -> new Attempt(answer, "");
        case 401, 429, 500, 503, 504 -> new Attempt(null, "answered " + answer.status());
        default -> throw new IllegalStateException("final response: " + answer);
      };
    } catch (NotSentException e) {
      return new Attempt(null, "not connected");
    } catch (SocketTimeoutException e) {
      return new Attempt(null, "given up");
    } catch (IOException e) {
      return new Attempt(null, "answer lost");
    }
  }

  private void startAgain(int timeoutMs) {
    connection.close();
    endpoint = endpoints.get(random.nextInt(endpoints.size()));
    connection = new HttpConnection(endpoint.gateway(), timeoutMs);
  }

  @Override
  public void close() {
    connection.close();
  }
}
