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
record QueueCalls(Transport transport, QueueName.Kind kind) {
  /** Below the usual idle timeouts of gateways and proxies. */
  private static final long MAX_WAIT_MS = 20_000;

  /** Accepted by a gateway with the shortest idle timeout. */
  private static final long SAFE_WAIT_MS = 800;

  private static final Duration ANSWER = Duration.ofSeconds(10);

  /** Stands for an unlimited wait. */
  static final Duration FOREVER = Duration.ofDays(3_650);

  QueueName name(String name) {
    return new QueueName(kind, name.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Waits until the lease is first in the queue, and returns its fencing token. On a timeout, it
   * leaves the queue and returns empty.
   *
   * @param value the value to proclaim; null for a lock
   */
  Optional<Long> await(QueueName name, Lease lease, byte @Nullable [] value, Duration wait) {
    long deadline = System.nanoTime() + wait.toNanos();
    int failures = 0;
    long pollMs = MAX_WAIT_MS;
    while (true) {
      long leftMs = Math.max(0, (deadline - System.nanoTime()) / 1_000_000);
      try {
        return Optional.of(attempt(name, lease, value, leftMs, pollMs));
      } catch (QuorateException e) {
        boolean isHeld = e.code() == ErrorCode.LOCK_HELD || e.code() == ErrorCode.NOT_ELECTED;
        failures = isHeld ? 0 : failures + 1;
        if (isHeld && leftMs <= pollMs) {
          return Optional.empty();
        } else if (isWaitTooLong(e) && pollMs > SAFE_WAIT_MS) {
          pollMs /= 2;
          failures = 0;
        } else if (!isHeld && !(isPassing(e) && leftMs > 0 && pause(failures, lease))) {
          release(() -> leave(name, lease), e);
          throw e;
        }
      }
    }
  }

  /** Waits in the queue, and revokes the lease if the wait times out or fails. */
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

  /** Sends one long poll. If the last one of a wait times out, the server dequeues the lease. */
  private long attempt(
      QueueName name, Lease lease, byte @Nullable [] value, long leftMs, long pollMs) {
    long waitMs = Math.min(leftMs, pollMs);
    String query =
        "?lease=" + lease.id() + "&wait=" + waitMs + "ms" + (leftMs > waitMs ? "&keep=true" : "");
    HttpCall call = new HttpCall("POST", path(name) + query, HttpCall.Effect.REPEATABLE);
    JsonNode answer = send(value == null ? call : call.bytes(value), Duration.ofMillis(waitMs));
    return answer.path("fencing_token").asLong();
  }

  /** A gateway rejects a long poll that its idle timeout would cut off. */
  private static boolean isWaitTooLong(QuorateException e) {
    return e.code() == ErrorCode.INVALID_ARGUMENT && e.field().equals(Optional.of("wait"));
  }

  /**
   * Whether to retry: the error is transient, or the poll has outlived its access token, which the
   * next one renews. Retries stop when the lease is lost.
   */
  private static boolean isPassing(QuorateException e) {
    return (e.code().isTransient() || e.code() == ErrorCode.TOKEN_EXPIRED)
        && !Thread.currentThread().isInterrupted();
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

  /** Leaves the queue, and fails if the lease is not in it. */
  void leave(QueueName name, Lease lease) {
    var _ = send(HttpCall.delete(path(name) + "?lease=" + lease.id()).once(), Duration.ZERO);
  }

  /** Cleans up after a failure; an error of the cleanup is added to it as suppressed. */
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
    return send(HttpCall.get(target), Duration.ZERO);
  }

  JsonNode put(String target, byte[] body) {
    return send(
        new HttpCall("PUT", target, HttpCall.Effect.NOT_IDEMPOTENT).bytes(body).once(),
        Duration.ZERO);
  }

  private JsonNode send(HttpCall call, Duration wait) {
    ResponseDecoder<JsonNode> json =
        ResponseDecoder.ofBody(
            body -> body.length == 0 ? Json.MAPPER.nullNode() : Json.object(body));
    return transport.withTimeout(ANSWER, wait).await(call, json);
  }

  String path(QueueName name) {
    String root = kind == QueueName.Kind.LOCK ? "/v1/locks/" : "/v1/elections/";
    return root + PercentEncoding.path(name.name());
  }
}
