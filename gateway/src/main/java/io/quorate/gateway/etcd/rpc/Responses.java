package io.quorate.gateway.etcd.rpc;

import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response side of one call, with backpressure. Writing to a call that is over does nothing. On
 * its event loop only.
 */
public final class Responses {
  private static final Logger log = LoggerFactory.getLogger(Responses.class);

  /** A stream whose client has not read its end by then is reset. */
  private static final long UNREAD_END_MS = 30_000;

  private final Exchange exchange;
  private final HttpServerResponse response;
  private final Wire wire;
  private final LoopTimer timer;
  private final List<Runnable> whenOver = new ArrayList<>(2);
  private final List<Runnable> whenDrained = new ArrayList<>(0);
  private ObjIntConsumer<Future<Void>> meter = (written, bytes) -> {};
  private UnaryOperator<EtcdException> errors = error -> error;
  private @Nullable Supplier<Future<?>> beforeStop;
  private @Nullable Future<?> stopped;
  private boolean hasBegun;
  private boolean isInMessage;
  private boolean isOver;
  private int status;

  Responses(Exchange exchange, Wire wire, LoopTimer timer) {
    this.exchange = exchange;
    this.response = exchange.response();
    this.wire = wire;
    this.timer = timer;
    response.closeHandler(closed -> over());
    response.exceptionHandler(failure -> over());
  }

  /** Sets the listener that gets the future and the size of each write. */
  void meter(ObjIntConsumer<Future<Void>> newMeter) {
    meter = newMeter;
  }

  /** Sets how the error that ends the call is changed before it is sent. */
  public void mapErrors(UnaryOperator<EtcdException> mapping) {
    errors = mapping;
  }

  /** Whether the response has ended, or the client has disconnected. */
  public boolean isOver() {
    return isOver;
  }

  /** The HTTP status that stands for the outcome; 0 if the client left before any response. */
  public int status() {
    return status;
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

  /** Runs a task once, when the client has read enough. It is dropped if the call ends first. */
  public void whenDrained(Runnable task) {
    if (!isFull()) {
      timer.soon(task);
      return;
    }
    whenDrained.add(task);
    Exchange.whenDrained(
        response,
        () -> {
          List<Runnable> tasks = List.copyOf(whenDrained);
          whenDrained.clear();
          tasks.forEach(Runnable::run);
        });
  }

  /** Sends a message of a stream; completes when it is written to the connection. */
  public Future<Void> send(Message message) {
    return write(wire.encode(message));
  }

  /** Sends a message whose further fields are already serialized. */
  public Future<Void> send(Message head, Buffer rest) {
    return write(wire.encode(head, rest));
  }

  /** Whether a message can be sent in parts. */
  public boolean takesParts() {
    return wire instanceof GrpcWire;
  }

  /** Begins the only message, after which so many bytes follow by {@link #sendPart}. */
  public Future<Void> beginParts(Message head, int restBytes) {
    isInMessage = true;
    return write(Buffer.buffer(GrpcWire.firstPart(head, restBytes)));
  }

  public Future<Void> sendPart(Message fields) {
    return write(BufferInternal.buffer(Unpooled.wrappedBuffer(fields.toByteArray())));
  }

  private Future<Void> write(Buffer bytes) {
    if (isOver) {
      return Future.failedFuture(EtcdError.STOPPED.exception());
    }
    begin();
    int length = bytes.length();
    Future<Void> written = response.write(bytes);
    meter.accept(written, length);
    // A write fails only if its client has disconnected.
    return written.recover(gone -> EtcdError.STOPPED.failure());
  }

  private void begin() {
    if (!hasBegun) {
      hasBegun = true;
      status = 200;
      wire.begin(response);
    }
  }

  /** Ends the response with a last message. */
  public void end(Message message) {
    if (!isOver) {
      end(wire.encode(message));
    }
  }

  /** Ends the response with a last message whose further fields are already serialized. */
  public void end(Message head, Buffer rest) {
    if (!isOver) {
      end(wire.encode(head, rest));
    }
  }

  /** Ends a stream whose messages were sent. */
  public void end() {
    if (!isOver) {
      end(Buffer.buffer(0));
    }
  }

  private void end(Buffer last) {
    begin();
    int length = last.length();
    Future<Void> written = wire.end(response, last);
    meter.accept(written, length);
    over();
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
    if (!(failure instanceof EtcdException || failure instanceof QuorateException)) {
      log.error("request {} failed", exchange.requestId(), failure);
    }
    if (isOver) {
      return;
    }
    EtcdException error = errors.apply(EtcdError.of(failure));
    status = error.httpStatus();
    if (isInMessage) {
      Exchange.abort(response);
    } else {
      boolean isUnread = response.writeQueueFull();
      Future<Void> written = wire.fail(response, error);
      if (isUnread) {
        timer.schedule(UNREAD_END_MS, () -> breakOffUnless(written));
      }
    }
    over();
    exchange.dropBody();
  }

  private void breakOffUnless(Future<Void> written) {
    if (!written.isComplete()) {
      GuardedConnection.of(exchange.request().connection()).breakOff(exchange.request());
    }
  }

  /** Ends the call without a response, because its client is gone. */
  void over() {
    if (!isOver) {
      isOver = true;
      whenDrained.clear();
      List.copyOf(whenOver).forEach(Runnable::run);
      whenOver.clear();
    }
  }
}
