package io.quorate.gateway.data;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.access.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.RequestId;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Idempotency key of a request, for the deduplication of its retries: the header {@code
 * Idempotency-Key}, or {@code request_id} over gRPC.
 */
public record RequestKey(int tenantId, @Nullable String key) {
  private static final CharSequence HEADER = HttpHeaders.createOptimized("Idempotency-Key");

  /**
   * Reads the key from an HTTP request.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static RequestKey of(Principal caller, Exchange exchange) {
    int tenantId = caller.tenantId();
    MultiMap headers = exchange.request().headers();
    if (!headers.contains(HEADER)) {
      return new RequestKey(tenantId, null);
    }
    List<String> values = headers.getAll(HEADER);
    if (values.size() > 1) {
      throw invalid("duplicate Idempotency-Key header; send it once");
    }
    return checked(tenantId, values.get(0), "Idempotency-Key");
  }

  /**
   * Reads the key from a gRPC field, which is empty if the client sent no key.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static RequestKey of(int tenantId, String field) {
    return field.isEmpty()
        ? new RequestKey(tenantId, null)
        : checked(tenantId, field, "request_id");
  }

  private static RequestKey checked(int tenantId, String key, String name) {
    RequestId.requireKey(key, name);
    return new RequestKey(tenantId, key);
  }

  /** Returns the origin for a request that consists of one write. */
  public WriteOrigin only() {
    return part(0);
  }

  /** Returns the origin for one of several writes; its part number must be the same on a retry. */
  public WriteOrigin part(long part) {
    String named = key;
    return named == null
        ? WriteOrigin.of(tenantId)
        : new WriteOrigin(tenantId, RequestId.of(tenantId, named, part));
  }
}
