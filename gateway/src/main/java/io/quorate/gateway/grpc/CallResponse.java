package io.quorate.gateway.grpc;

import com.google.protobuf.Message;
import io.quorate.gateway.http.Exchange;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The response side of one call. Writing to a call that is over does nothing. On its event loop
 * only.
 *
 * @param <R> the type of its messages
 */
public abstract class CallResponse<R extends Message> {
  protected final Exchange exchange;
  protected final HttpServerResponse response;
  protected final Wire wire;
  private final List<Runnable> whenOver = new ArrayList<>(2);
  private @Nullable Supplier<Future<?>> beforeStop;
  private @Nullable Future<?> stopped;
  private boolean hasBegun;

  /** Set before the end is written, because that write may already close the stream. */
  private boolean isEnding;

  private boolean isOver;

  protected CallResponse(Exchange exchange, Wire wire) {
    this.exchange = exchange;
    this.response = exchange.response();
    this.wire = wire;
    response.closeHandler(closed -> abandon());
    response.exceptionHandler(failure -> abandon());
  }

  /** Observes a write of so many bytes. */
  protected abstract void wrote(Future<Void> written, int bytes);

  /** Ends the HTTP response of a call that has failed. */
  protected abstract void sendError(Throwable failure);

  /** Ends the call because a request message could not be read or handled. */
  protected void rejectMessage(RuntimeException why) {
    fail(why);
  }

  /** Ends the call because the budget has no room for its request. */
  protected abstract void rejectForFullBudget();

  /** Runs when the call is over without a response. */
  protected void abandoned() {}

  public HttpConnection connection() {
    return exchange.request().connection();
  }

  /** Whether the response has ended, or the client has disconnected. */
  public boolean isOver() {
    return isOver;
  }

  /** Runs a task when the call is over; at once if it is. */
  public void whenOver(Runnable task) {
    if (isOver) {
      task.run();
    } else {
      whenOver.add(task);
    }
  }

  /** Takes back a task that was passed to {@link #whenOver}. */
  public void cancel(Runnable task) {
    whenOver.remove(task);
  }

  /** Whether the client must read before more is sent. */
  public boolean isFull() {
    return !isOver && response.writeQueueFull();
  }

  /** Sends a message of a stream; completes when it is written to the connection. */
  public Future<Void> send(R message) {
    return write(wire.encode(message));
  }

  /** Sends a message whose further fields are already serialized. */
  public Future<Void> send(R head, Buffer rest) {
    return write(wire.encode(head, rest));
  }

  /** Writes bytes; fails if the call is over, or the client disconnects first. */
  protected Future<Void> write(Buffer bytes) {
    if (isOver) {
      return Future.failedFuture("the call is over");
    }
    begin();
    int length = bytes.length();
    Future<Void> written = response.write(bytes);
    wrote(written, length);
    return written;
  }

  protected boolean hasBegun() {
    return hasBegun;
  }

  private void begin() {
    if (!hasBegun) {
      hasBegun = true;
      wire.begin(response);
    }
  }

  /** Ends with a last message; completes when that is written or the client has disconnected. */
  public Future<Void> end(R message) {
    return isOver ? Future.succeededFuture() : endWith(wire.encode(message));
  }

  /** Ends with a last message whose further fields are already serialized. */
  public void end(R head, Buffer rest) {
    if (!isOver) {
      endWith(wire.encode(head, rest));
    }
  }

  /** Ends a stream whose messages were sent. */
  public void end() {
    if (!isOver) {
      endWith(Buffer.buffer(0));
    }
  }

  private Future<Void> endWith(Buffer last) {
    isEnding = true;
    begin();
    int length = last.length();
    Future<Void> written = wire.end(response, last);
    wrote(written, length);
    over();
    return written;
  }

  /**
   * Sets the task that sends the last messages of a stream that is stopped. It must end within
   * seconds.
   */
  public void beforeStop(Supplier<Future<?>> task) {
    beforeStop = task;
  }

  /** Fails the call, after its last messages. Idempotent. */
  public Future<?> stop(Throwable why) {
    Supplier<Future<?>> last = beforeStop;
    if (last == null || isOver) {
      fail(why);
      return Future.succeededFuture();
    }
    if (stopped == null) {
      stopped =
          Future.succeededFuture()
              .compose(now -> last.get())
              .otherwiseEmpty()
              .andThen(sent -> fail(why));
    }
    return stopped;
  }

  public void fail(Throwable failure) {
    if (!isOver) {
      isEnding = true;
      sendError(failure);
      over();
    }
  }

  /** Ends the call without a response, because its client is gone or its stream was reset. */
  protected void abandon() {
    boolean isUnanswered = !isOver && !isEnding;
    over();
    if (isUnanswered) {
      abandoned();
    }
  }

  private void over() {
    if (!isOver) {
      isOver = true;
      List.copyOf(whenOver).forEach(Runnable::run);
      whenOver.clear();
    }
  }
}
