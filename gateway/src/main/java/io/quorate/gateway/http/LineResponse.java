package io.quorate.gateway.http;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A streamed NDJSON response with backpressure: the next piece is read only when the write queue is
 * not full, so a slow client holds one piece. A failure after the first piece can't change the
 * status; the stream is aborted, so that the client does not mistake it for complete.
 *
 * <p>For one request, on its event loop.
 */
public final class LineResponse {
  private static final Logger log = LoggerFactory.getLogger(LineResponse.class);

  private final Exchange exchange;
  private final String cacheControl;
  private final Supplier<Future<Piece>> pieces;
  private boolean begun;

  /** Zero or more complete lines. */
  public record Piece(Buffer lines, boolean isLast) {}

  /**
   * Creates a response without sending anything.
   *
   * @param pieces reads the next piece; an exception from it counts as a failure
   */
  public LineResponse(Exchange exchange, String cacheControl, Supplier<Future<Piece>> pieces) {
    this.exchange = exchange;
    this.cacheControl = cacheControl;
    this.pieces = pieces;
  }

  /** Streams all remaining pieces. */
  public void send() {
    Future.succeededFuture().compose(now -> pieces.get()).onComplete(this::write, this::failed);
  }

  private void write(Piece piece) {
    if (!exchange.open()) {
      return;
    }
    HttpServerResponse response = exchange.response();
    if (!begun) {
      begun = true;
      response.putHeader(HttpHeaders.CONTENT_TYPE, MediaTypes.NDJSON);
      response.putHeader(HttpHeaders.CACHE_CONTROL, cacheControl);
      response.setChunked(true);
    }
    if (piece.isLast()) {
      response.end(piece.lines());
      return;
    }
    response.write(piece.lines());
    if (response.writeQueueFull()) {
      Exchange.whenDrained(response, this::send);
    } else {
      send();
    }
  }

  private void failed(Throwable failure) {
    if (!begun) {
      exchange.fail(failure);
      return;
    }
    log.warn(
        "NDJSON response aborted request={} error={}", exchange.requestId(), failure.toString());
    if (exchange.open()) {
      Exchange.abort(exchange.response());
    }
  }
}
