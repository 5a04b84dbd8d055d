package io.quorate.gateway.http;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;

/** Media types, and case-insensitive checks of a request's Content-Type and Accept headers. */
public final class MediaTypes {
  public static final String NDJSON = "application/x-ndjson";

  /** Events are always UTF-8, but some clients read any text without a charset as Latin-1. */
  public static final String EVENT_STREAM = "text/event-stream; charset=utf-8";

  private MediaTypes() {}

  /** Whether a request's Accept header names a media type. */
  public static boolean accepts(HttpServerRequest request, String type) {
    String accept = request.headers().get(HttpHeaders.ACCEPT);
    return accept != null && accept.toLowerCase(Locale.ROOT).contains(type);
  }

  /** Whether a request's Content-Type is a media type, which is given in lower case. */
  public static boolean is(HttpServerRequest request, String type) {
    String header = request.headers().get(HttpHeaders.CONTENT_TYPE);
    return header != null && header.split(";", 2)[0].strip().toLowerCase(Locale.ROOT).equals(type);
  }

  /**
   * Rejects a request that has another Content-Type.
   *
   * @param wanted the media type, in lower case
   * @param what names the body in errors, such as "a batch"
   * @throws QuorateException UNSUPPORTED_MEDIA_TYPE
   */
  public static void require(HttpServerRequest request, String wanted, String what) {
    if (!is(request, wanted)) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.error(
          "unsupported Content-Type: " + what + " must be sent as " + wanted);
    }
  }
}
