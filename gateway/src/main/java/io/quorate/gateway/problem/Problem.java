package io.quorate.gateway.problem;

import io.quorate.proto.error.ErrorCode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;

/**
 * An error as RFC 9457 problem+json, with the headers that its status calls for.
 *
 * @param extra further members, such as {@code current_revision}
 */
public record Problem(ErrorCode code, String detail, JsonObject extra) {

  public static final String CHALLENGE_HEADER = "WWW-Authenticate";
  public static final String BEARER_CHALLENGE = "Bearer realm=\"quorate\"";

  private static final String TYPE_PREFIX = "https://quorate.dev/problems/";

  /** Sends the problem, unless the response has already started or its connection is closed. */
  public void send(HttpServerResponse response, String requestId) {
    if (response.ended() || response.closed() || response.headWritten()) {
      return;
    }
    response.setStatusCode(code.httpStatus());
    response.putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json");
    response.putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    if (code.httpStatus() == 401 && !response.headers().contains(CHALLENGE_HEADER)) {
      response.putHeader(CHALLENGE_HEADER, BEARER_CHALLENGE);
    }
    boolean mayComeAgain = code.httpStatus() == 429 || code.httpStatus() == 503;
    if (mayComeAgain && !response.headers().contains(HttpHeaders.RETRY_AFTER)) {
      response.putHeader(HttpHeaders.RETRY_AFTER, "1");
    }
    response.end(toJson(requestId).toBuffer());
  }

  JsonObject toJson(String requestId) {
    return new JsonObject()
        .put("type", TYPE_PREFIX + code.code())
        .put("title", code.title())
        .put("status", code.httpStatus())
        .put("detail", detail)
        .put("code", code.code())
        .put("request_id", requestId)
        .mergeIn(extra);
  }
}
