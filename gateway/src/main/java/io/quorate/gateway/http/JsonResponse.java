package io.quorate.gateway.http;

import io.quorate.proto.bytes.Sha256;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.HexFormat;

/** Sends JSON responses from the routes of a Vert.x router. */
public final class JsonResponse {
  private static final int ETAG_BYTES = 16;

  private JsonResponse() {}

  /** Sends a response that must not be cached, if the client is still connected. */
  public static void send(RoutingContext context, int status, Buffer json) {
    if (!context.response().closed()) {
      context
          .response()
          .setStatusCode(status)
          .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .end(json);
    }
  }

  /** Returns a body's entity tag: its hash, quoted. */
  public static String etag(Buffer body) {
    return '"' + HexFormat.of().formatHex(Sha256.of(body.getBytes()), 0, ETAG_BYTES) + '"';
  }

  /** Sends a cacheable response, or 304 if the client's copy is current. */
  public static void send(RoutingContext context, String cacheControl, String etag, Buffer json) {
    HttpServerResponse response = context.response();
    if (response.closed()) {
      return;
    }
    response.putHeader(HttpHeaders.ETAG, etag).putHeader(HttpHeaders.CACHE_CONTROL, cacheControl);
    if (context.isFresh()) {
      response.setStatusCode(304).end();
    } else {
      response.putHeader(HttpHeaders.CONTENT_TYPE, "application/json").end(json);
    }
  }
}
