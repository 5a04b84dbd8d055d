package io.quorate.storage.cluster.rpc;

import io.netty.handler.codec.http2.Http2Error;
import io.quorate.runtime.link.Relays;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.streams.Pipe;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One forwarded call, unary or streaming. It copies bytes in both directions with backpressure, and
 * decodes no message. When either side is lost, it resets the other, so the caller sees an unknown
 * outcome as on a direct connection. On its event loop only.
 */
final class RelayedCall {
  private static final Logger LOG = LoggerFactory.getLogger(RelayedCall.class);

  private final HttpServerRequest inbound;
  private final Pipe<Buffer> body;
  private @Nullable HttpClientRequest outbound;
  private boolean isOver;

  /** Pauses the request until {@link #send}. */
  RelayedCall(HttpServerRequest inbound) {
    this.inbound = inbound;
    this.body = inbound.pipe().endOnFailure(false);
  }

  void send(HttpClientRequest request) {
    outbound = request.exceptionHandler(this::fail);
    if (isOver) {
      cancel();
      return;
    }
    request.headers().addAll(inbound.headers()).remove(Relays.HEADER);
    request.setChunked(true).response().onComplete(this::respond, this::fail);
    body.to(request).onFailure(this::fail);
  }

  private void respond(HttpClientResponse from) {
    HttpServerResponse to = inbound.response().setStatusCode(from.statusCode());
    to.headers().addAll(from.headers()).set(Relays.HEADER, inbound.getHeader(Relays.HEADER));
    from.pipe()
        .endOnComplete(false)
        .to(to)
        .onComplete(
            copied -> {
              if (!isOver) {
                isOver = true;
                from.trailers()
                    .forEach(trailer -> to.trailers().add(trailer.getKey(), trailer.getValue()));
                to.end();
              }
            },
            this::fail);
  }

  /** Ends the call to the node, unless it is complete, and discards the rest of the request. */
  void cancel() {
    isOver = true;
    if (outbound != null) {
      outbound.reset(Http2Error.CANCEL.code());
    } else if (!inbound.isEnded()) {
      inbound.resume();
    }
  }

  private void fail(Throwable cause) {
    if (!isOver) {
      LOG.debug("relayed call failed method={}", inbound.path(), cause);
      cancel();
      // REFUSED_STREAM shows the caller that the node has not processed the call.
      boolean isRefused =
          cause instanceof StreamResetException reset
              && reset.getCode() == Http2Error.REFUSED_STREAM.code();
      inbound.response().reset((isRefused ? Http2Error.REFUSED_STREAM : Http2Error.CANCEL).code());
    }
  }
}
