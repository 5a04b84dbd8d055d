package io.quorate.gateway.data;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.http.Exchange;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.RequestId;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Idempotency key of a request, for the deduplication of its retries: the header {@code
 * Idempotency-Key}, or {@code request_id} over gRPC.
 *
 * @param author of the request's writes; null if the gateway makes the request for itself
 */
public record RequestKey(int tenantId, @Nullable Author author, @Nullable String key) {
  private static final CharSequence HEADER = HttpHeaders.createOptimized("Idempotency-Key");

  /**
   * Reads the key from an HTTP request.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static RequestKey of(Principal caller, Exchange exchange) {

    MultiMap headers = exchange.request().headers();
    if (!headers.contains(HEADER)) {
      return of(caller, "");
    }
    List<String> values = headers.getAll(HEADER);
    if (values.size() > 1) {
      throw invalid("duplicate Idempotency-Key header; send it once");
    }
    return checked(caller, values.get(0), "Idempotency-Key");
  }

  /**
   * Reads the key from a gRPC field, which is empty if the client sent no key.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static RequestKey of(Principal caller, String field) {
    return field.isEmpty()
        ? new RequestKey(caller.tenantId(), caller.author(), null)
        : checked(caller, field, "request_id");
  }

  private static RequestKey checked(Principal caller, String key, String name) {
    RequestId.requireKey(key, name);
    return new RequestKey(caller.tenantId(), caller.author(), key);
  }

  /** Returns the origin for a request that consists of one write. */
  public WriteOrigin only() {
    return part(0);
  }

  /** Returns the origin for one of several writes; its part number must be the same on a retry. */
  public WriteOrigin part(long part) {
    String named = key;
    return new WriteOrigin(
        tenantId, author, named == null ? null : RequestId.of(tenantId, named, part));
  }
}
