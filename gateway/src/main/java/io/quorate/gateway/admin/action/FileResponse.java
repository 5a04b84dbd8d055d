package io.quorate.gateway.admin.action;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Streams a node's file as a response body, with backpressure: the next piece is read only after
 * the previous one is written. For one request, on its event loop.
 */
public final class FileResponse {
  /** Pings keep an HTTP/2 connection open, also if its client has stopped reading. */
  private static final long STALLED_MINUTES = 10;

  private final HttpServerRequest request;
  private final long sizeBytes;
  private final LongFunction<Future<ByteString>> pieces;
  private final Promise<byte[]> done = Promise.promise();
  private long offset;

  /**
   * Prepares a response.
   *
   * @param pieces reads the piece at an offset, which must not be empty
   */
  public FileResponse(
      HttpServerRequest request, long sizeBytes, LongFunction<Future<ByteString>> pieces) {
    this.request = request;
    this.sizeBytes = sizeBytes;
    this.pieces = pieces;
  }

  /** Completes when the client has the whole file. */
  public Future<byte[]> start() {
    next();
    return done.future();
  }

  private void next() {
    pieces
        .apply(offset)
        .compose(piece -> write(piece).timeout(STALLED_MINUTES, TimeUnit.MINUTES))
        .onComplete(
            written -> {
              if (request.response().ended()) {
                done.complete(new byte[0]);
              } else {
                next();
              }
            },
            done::fail);
  }

  private Future<Void> write(ByteString piece) {
    HttpServerResponse response = request.response();
    if (offset == 0) {
      response
          .putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream")
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(sizeBytes));
    }
    if (request.method().equals(HttpMethod.HEAD)) {
      return response.end();
    }
    offset += piece.size();
    Buffer content = Buffer.buffer(piece.toByteArray());
    return offset < sizeBytes ? response.write(content) : response.end(content);
  }
}
