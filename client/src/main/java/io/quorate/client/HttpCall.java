package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An immutable HTTP request that can be resent. Its {@link Effect} decides whether a retry is safe;
 * {@link #once} adds an idempotency key for deduplication.
 *
 * @param target path and query, encoded
 * @param headers alternating names and values
 */
record HttpCall(
    String method,
    String target,
    List<String> headers,
    @Nullable BodyPublisher body,
    Effect effect) {

  private static final String REQUEST_ID = "Idempotency-Key";
  private static final List<String> CONDITIONS = List.of("If-Match", "If-None-Match");

  /** What a second attempt would do. It alone decides whether a request is resent. */
  enum Effect {
    /** A read: always safe to retry. */
    NONE,
    /**
     * A write that is retried only if it was certainly not applied. That includes one that sets a
     * desired state, because a resend would overwrite what another client has written since.
     */
    NOT_IDEMPOTENT,
    /**
     * A write that is safe to retry after an unknown outcome. The server deduplicates it, or it
     * can't undo another client's change, as is the case for a keep-alive or a token request.
     */
    REPEATABLE;

    /** Whether a request may be sent again after that failure. */
    boolean allowsRetryAfter(FailedAttempt last) {
      ErrorCode code = last.error().code();
      return !last.isFinal()
          && switch (this) {
            case NONE -> code.retryable();
            case NOT_IDEMPOTENT -> code.retryable() && !last.applied();
            case REPEATABLE -> code.isTransient();
          };
    }
  }

  HttpCall {
    headers = List.copyOf(headers);
  }

  HttpCall(String method, String target, Effect effect) {
    this(method, target, List.of(), null, effect);
  }

  static HttpCall get(String target) {
    return new HttpCall("GET", target, Effect.NONE);
  }

  static HttpCall delete(String target) {
    return new HttpCall("DELETE", target, Effect.NOT_IDEMPOTENT);
  }

  static HttpCall post(String target) {
    return new HttpCall("POST", target, Effect.NOT_IDEMPOTENT);
  }

  HttpCall bytes(byte[] content) {
    return content("application/octet-stream", BodyPublishers.ofByteArray(content));
  }

  HttpCall json(BodyPublisher content) {
    return content("application/json", content);
  }

  HttpCall content(String type, BodyPublisher content) {
    return new HttpCall(method, target, headers, content, effect).with("Content-Type", type);
  }

  HttpCall with(String name, String value) {
    List<String> more = new ArrayList<>(headers);
    more.add(name);
    more.add(value);
    return new HttpCall(method, target, more, body, effect);
  }

  boolean isConditional() {
    return headers.stream().anyMatch(CONDITIONS::contains);
  }

  /** Replaces the conditions. */
  HttpCall ifMatchOnly(String tag) {
    HttpCall call = new HttpCall(method, target, List.of("If-Match", tag), body, effect);
    for (int i = 0; i < headers.size(); i += 2) {
      if (!CONDITIONS.contains(headers.get(i))) {
        call = call.with(headers.get(i), headers.get(i + 1));
      }
    }
    return call;
  }

  /** Adds an idempotency key to a write, so that the server deduplicates any retry. */
  HttpCall once() {
    return once(UUID.randomUUID().toString());
  }

  /** As {@link #once()}, with the caller's idempotency key. */
  HttpCall once(String idempotencyKey) {
    return effect == Effect.NONE
        ? this
        : new HttpCall(method, target, headers, body, Effect.REPEATABLE)
            .with(REQUEST_ID, idempotencyKey);
  }

  /** The idempotency key; empty for none. */
  String requestId() {
    int at = headers.indexOf(REQUEST_ID);
    return at < 0 ? "" : headers.get(at + 1);
  }

  void applyTo(HttpRequest.Builder request) {
    request.method(method, body == null ? BodyPublishers.noBody() : body);
    for (int i = 0; i < headers.size(); i += 2) {
      request.header(headers.get(i), headers.get(i + 1));
    }
  }
}
