package io.quorate.gateway.server;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.problem.Problem;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;

/** Rejects malformed or oversized HTTP with a problem, and closes the connection. */
final class InvalidRequests {
  private InvalidRequests() {}

  /**
   * Rejects a request with a transfer coding other than {@code chunked}: where its body ends is
   * unknown, so the rest of the connection can't be read (RFC 9112 §6.3).
   *
   * @return whether the request was rejected
   */
  static boolean rejectsFraming(HttpServerRequest request) {
    String coding = request.headers().get(HttpHeaders.TRANSFER_ENCODING);
    if (coding == null
        || (coding.equalsIgnoreCase("chunked")
            && request.headers().getAll(HttpHeaders.TRANSFER_ENCODING).size() == 1)) {
      return false;
    }
    close(request, ErrorCode.INVALID_ARGUMENT, "the only Transfer-Encoding supported is chunked");
    return true;
  }

  static void handle(HttpServerRequest request) {
    Throwable cause = request.decoderResult().cause();
    ErrorCode code = ErrorCode.INVALID_ARGUMENT;
    String detail = "the request is not valid HTTP";
    if (cause instanceof TooLongHttpLineException) {
      code = ErrorCode.KEY_TOO_LONG;
      detail = "the URL is longer than " + HttpOptions.MAX_REQUEST_LINE_BYTES + " bytes";
    } else if (cause instanceof TooLongHttpHeaderException) {
      detail = "the headers are longer than " + HttpOptions.MAX_HEADER_BYTES + " bytes";
    }
    close(request, code, detail);
  }

  private static void close(HttpServerRequest request, ErrorCode code, String detail) {
    HttpServerResponse response = request.response();
    response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    new Problem(code, detail, new JsonObject()).send(response, CorrelationId.of(response));
    request.connection().close();
  }
}
