package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Waits in the queue of a lock or an election by long polling.
 *
 * <p>A wait may take days, so it is a series of bounded long poll requests. The place in the queue
 * belongs to the lease, and so survives the failure of a gateway. A wait ends at its deadline or
 * when the lease is lost. Thread-safe.
 */
final class QueueCalls {
  /** Below what gateways and proxies allow a connection on which nothing happens. */
  private static final long MAX_WAIT_MS = 20_000;

  private static final Duration ANSWER = Duration.ofSeconds(10);

  /** As long as a wait takes. */
  static final Duration FOREVER = Duration.ofDays(3_650);

  private final Transport transport;
  private final QueueName.Kind kind;

  QueueCalls(Transport transport, QueueName.Kind kind) {
    this.transport = transport;
    this.kind = kind;
  }

  QueueName name(String name) {
    return new QueueName(kind, name.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Waits for a lease's turn, and returns its fencing token; empty when the time is over, and then
   * the place is given up.
   *
   * @param value what the place proclaims; null for a lock
   */
  Optional<Long> await(QueueName name, Lease lease, byte @Nullable [] value, Duration wait) {
    long deadline = System.nanoTime() + wait.toNanos();
    int failures = 0;
    while (true) {
      long leftMs = Math.max(0, (deadline - System.nanoTime()) / 1_000_000);
      try {
        return Optional.of(attempt(name, lease, value, leftMs));
      } catch (QuorateException e) {
        boolean isHeld = e.code() == ErrorCode.LOCK_HELD || e.code() == ErrorCode.NOT_ELECTED;
        failures = isHeld ? 0 : failures + 1;
        if (isHeld && leftMs <= MAX_WAIT_MS) {
          return Optional.empty();
        } else if (!isHeld && !(isPassing(e) && leftMs > 0 && pause(failures, lease))) {
          release(() -> leave(name, lease), e);
          throw e;
        }
      }
    }
  }

  /** The same; the lease is revoked unless its turn came. */
  Optional<Long> awaitOrRevoke(
      QueueName name, Lease lease, byte @Nullable [] value, Duration wait) {
    Optional<Long> token;
    try {
      token = await(name, lease, value, wait);
    } catch (RuntimeException e) {
      release(lease::close, e);
      throw e;
    }
    if (token.isEmpty()) {
      lease.close();
    }
    return token;
  }

  /** The last request of a wait has the server give the place up at its end. */
  private long attempt(QueueName name, Lease lease, byte @Nullable [] value, long leftMs) {
    long waitMs = Math.min(leftMs, MAX_WAIT_MS);
    String query =
        "?lease=" + lease.id() + "&wait=" + waitMs + "ms" + (leftMs > waitMs ? "&keep=true" : "");
    HttpCall call = new HttpCall("POST", path(name) + query, HttpCall.Effect.REPEATABLE);
    JsonNode answer = send(value == null ? call : call.bytes(value), ANSWER.plusMillis(waitMs));
    return answer.path("fencing_token").asLong();
  }

  /** What the next request may not meet; the lease says for how long it is worth trying. */
  private static boolean isPassing(QuorateException e) {
    return ErrorCodes.isTransient(e.code()) && !Thread.currentThread().isInterrupted();
  }

  private boolean pause(int failures, Lease lease) {
    try {
      Thread.sleep(transport.retries().delayMs(failures, 0));
      return !lease.isLost();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Gives a place up; nothing when there is none. */
  void leave(QueueName name, Lease lease) {
    try {
      JsonNode unused = send(HttpCall.delete(path(name) + "?lease=" + lease.id()).once(), ANSWER);
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.LOCK_NOT_HELD && e.code() != ErrorCode.NOT_A_CANDIDATE) {
        throw e;
      }
    }
  }

  /** Releases something after a failure, which is reported to the caller. */
  private static void release(Runnable release, RuntimeException failure) {
    // An interrupted thread can't send anything.
    boolean wasInterrupted = Thread.interrupted();
    try {
      release.run();
    } catch (QuorateException e) {
      failure.addSuppressed(e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  JsonNode get(String target) {
    return send(HttpCall.get(target), ANSWER);
  }

  JsonNode put(String target, byte[] body) {
    return send(new HttpCall("PUT", target, HttpCall.Effect.ONCE).bytes(body).once(), ANSWER);
  }

  private JsonNode send(HttpCall call, Duration timeout) {
    ResponseDecoder<JsonNode> json =
        ResponseDecoder.ofBody(
            body -> body.length == 0 ? Json.MAPPER.nullNode() : Json.object(body));
    return transport.withTimeout(timeout).await(call, json);
  }

  String path(QueueName name) {
    String root = kind == QueueName.Kind.LOCK ? "/v1/locks/" : "/v1/elections/";
    return root + PercentEncoding.path(name.name());
  }
}
