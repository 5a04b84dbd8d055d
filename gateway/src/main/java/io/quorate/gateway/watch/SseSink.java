package io.quorate.gateway.watch;

import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.v1.WatchStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/** A watch as a stream of server-sent events; a full write queue is its backpressure. */
final class SseSink implements StatusSink {
  /** Bytes queued on a connection before backpressure applies. */
  private static final int WRITE_QUEUE_BYTES = 64 << 10;

  private final Exchange exchange;
  private final HttpServerResponse response;
  private final BufferBudget.Share queued;
  private Future<Void> end = Future.succeededFuture();
  private @Nullable WatchStatus status;

  /** Creates the sink without starting the response. */
  SseSink(Exchange exchange, BufferBudget.Share queued) {
    this.exchange = exchange;
    this.response = exchange.response();
    this.queued = queued;
  }

  @Override
  public void begin(Positions at, Runnable whenGone) {
    if (!exchange.open()) {
      whenGone.run();
      return;
    }
    response.setWriteQueueMaxSize(WRITE_QUEUE_BYTES);
    response.setChunked(true);
    response.putHeader(HttpHeaders.CONTENT_TYPE, MediaTypes.EVENT_STREAM);
    response.putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    response.putHeader("X-Accel-Buffering", "no");
    if (HttpMethod.HEAD.equals(exchange.request().method())) {
      response.end();
      whenGone.run();
      return;
    }
    response.closeHandler(closed -> whenGone.run());
    response.exceptionHandler(broken -> whenGone.run());
    // Sends the start position, so that the client can resume from it.
    write(ChangeEvents.progress(at, status));
  }

  @Override
  public void setStatus(WatchStatus next) {
    status = next;
  }

  @Override
  public void changes(WatchPage page) {
    write(page.events(ChangeEvents::changes));
  }

  @Override
  public void progress(Positions at) {
    write(ChangeEvents.progress(at, status));
  }

  @Override
  public void end(QuorateException why, Positions at) {
    if (exchange.open()) {
      end = response.end(ChangeEvents.end(isOfRights(why.code()) ? "ended" : "resync", why, at));
    }
  }

  /** Whether the error is about authorization, so that a retry with the same token fails too. */
  private static boolean isOfRights(ErrorCode code) {
    return switch (code) {
      case TOKEN_EXPIRED, UNAUTHENTICATED, PERMISSION_DENIED, TENANT_SUSPENDED -> true;
      default -> false;
    };
  }

  @Override
  public void cut() {
    // A client that has received the end may be reusing the connection for another request.
    if (!end.isComplete()) {
      exchange.breakOff();
    }
  }

  @Override
  public boolean isFull() {
    return response.writeQueueFull();
  }

  @Override
  public void whenDrained(Runnable task) {
    Exchange.whenDrained(response, task);
  }

  private void write(Buffer events) {
    if (!exchange.open()) {
      return;
    }
    queued.sending(events.length(), response.write(events));
  }

  @Override
  public HttpConnection connection() {
    return exchange.request().connection();
  }
}
