package io.quorate.runtime.grpc;

import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.vertx.VertxGrpc;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcWriteStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * What Vert.x gRPC lacks: checks of a call's headers before its messages are read, a timeout for
 * opening a call, and notice of a caller that has disconnected.
 */
public final class GrpcRequests {
  /** The compression flag and the length that precede each message. */
  public static final int PREFIX_BYTES = 5;

  private static final String MEDIA_TYPE = "application/grpc";

  // Precomputed in the form that Netty hashes and validates without conversion.
  public static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized(MEDIA_TYPE);
  public static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
  private static final CharSequence ENCODING = HttpHeaders.createOptimized("grpc-encoding");
  private static final CharSequence IDENTITY = HttpHeaders.createOptimized("identity");

  private static final int UNIMPLEMENTED = 12;

  private static final long OPEN_TIMEOUT_MS = 5_000;

  private GrpcRequests() {}

  /**
   * Fails if a call to a node is not open after a few seconds: a paused process still accepts
   * connections, but never replies on them.
   */
  public static <T extends GrpcWriteStream<?>> Future<T> inTime(Future<T> opening) {
    return opening
        .timeout(OPEN_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .onFailure(late -> opening.onSuccess(GrpcWriteStream::cancel));
  }

  /** Whether a request is a gRPC call, or a variant such as gRPC-Web, which is rejected later. */
  public static boolean isCall(HttpServerRequest request) {
    String contentType = request.headers().get(HttpHeaders.CONTENT_TYPE);
    if (contentType == null
        || !contentType.regionMatches(true, 0, MEDIA_TYPE, 0, MEDIA_TYPE.length())) {
      return false;
    }
    if (!contentType.startsWith(MEDIA_TYPE)) {
      // Vert.x compares the content type case-sensitively.
      request.headers().set(HttpHeaders.CONTENT_TYPE, contentType.toLowerCase(Locale.ROOT));
    }
    return true;
  }

  /**
   * Rejects a call whose messages may be compressed. Vert.x limits a message's size on the wire,
   * not after decompression: a few megabytes of zeros would fill the heap. A call without an
   * encoding header may still send compressed messages, so its encoding is set to identity.
   *
   * @return whether the call was rejected
   */
  public static boolean rejectsCompressed(HttpServerRequest request) {
    String encoding = request.getHeader(ENCODING);
    if (encoding == null) {
      request.headers().set(ENCODING, IDENTITY);
      return false;
    }
    if (encoding.contentEquals(IDENTITY)) {
      return false;
    }
    request.response().putHeader("grpc-accept-encoding", IDENTITY);
    reject(request, UNIMPLEMENTED, "invalid_argument", "compressed messages are not supported");
    return true;
  }

  /**
   * Ends a call with a status and no message.
   *
   * @param code for the trailer {@code quorate-code}
   */
  public static void reject(HttpServerRequest request, int status, String code, String detail) {
    request
        .response()
        .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE)
        .putHeader(STATUS, Integer.toString(status))
        .putHeader(GrpcTrailers.MESSAGE, VertxGrpc.percentEncode(detail))
        .putHeader(GrpcTrailers.CODE, code)
        .end();
  }

  /** Whether a call of the public services may send messages for any time. */
  public static boolean streamsRequests(HttpServerRequest request) {
    return request.path() != null && request.path().endsWith("/KeepAlive");
  }
}
