package io.quorate.gateway.grpc;

import com.google.protobuf.Message;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The request side of one call. It passes on one message at a time, and reads no further until that
 * is handled. A message's bytes are charged to a budget from their arrival until then, as far as
 * {@link Wire#chargeableBytes} says. On its event loop only.
 */
public final class CallRequests<Q extends Message> {
  private final HttpServerRequest request;
  private final Wire wire;
  private final CallResponse<?> response;
  private final BufferBudget.Share room;
  private final @Nullable LoopScheduler loop;
  private final Q prototype;
  private final Function<Q, Future<?>> handler;
  private final Runnable whenEnded;
  private long chargedBytes;
  private boolean isHandling;
  private boolean isPaused;
  private boolean hasTurn;
  private boolean hasEnded;

  /**
   * Creates the reader.
   *
   * @param loop decides when a large message is parsed; null if all messages are small
   * @param handler its failure fails the call
   * @param whenEnded runs when the client has sent its last message, and that is handled
   */
  public CallRequests(
      CallResponse<?> response,
      BufferBudget.Share room,
      @Nullable LoopScheduler loop,
      Q prototype,
      Function<Q, Future<?>> handler,
      Runnable whenEnded) {
    this.request = response.exchange.request();
    this.wire = response.wire;
    this.response = response;
    this.room = room;
    this.loop = loop;
    this.prototype = prototype;
    this.handler = handler;
    this.whenEnded = whenEnded;
  }

  public void start() {
    response.whenOver(() -> release(chargedBytes));
    request.exceptionHandler(failure -> response.abandon());
    request.handler(this::arrived);
    request.endHandler(end -> {
      hasEnded = true;
      handleNext();
    });
  }

  private void arrived(Buffer bytes) {
    if (response.isOver()) {
      return;
    }
    wire.append(bytes);
    if (!charge(isHandling ? bytes.length() : wire.chargeableBytes() - chargedBytes)) {
      return;
    }
    if (!isHandling) {
      handleNext();
    } else if (bytes.length() > 0 && GuardedConnection.of(request.connection()).hasBackpressure()) {
      isPaused = true;
      request.pause();
    }
  }

  private void handleNext() {
    try {
      while (!isHandling && !response.isOver()) {
        release(Math.max(0, chargedBytes - wire.pendingBytes()));
        if (!hasTurn && awaitsTurn()) {
          return;
        }
        hasTurn = false;
        Q message = wire.next(prototype, hasEnded);
        if (message == null) {
          awaitMore();
          return;
        }
        if (charge(wire.inflatedBytes())) {
          handle(message);
        }
      }
    } catch (RuntimeException e) {
      response.rejectMessage(e);
    }
  }

  /** Returns whether the next message must not be parsed now. */
  private boolean awaitsTurn() {
    long work = LoopScheduler.PARSED_BYTE * wire.nextBytes();
    if (loop == null || loop.admits(room.tenantId(), work)) {
      return false;
    }
    if (charge(wire.pendingBytes() - chargedBytes)) {
      isHandling = true;
      loop.turn(room.tenantId(), work)
          .onSuccess(turn -> {
            isHandling = false;
            hasTurn = true;
            handleNext();
          });
    }
    return true;
  }

  private void handle(Q message) {
    Future<?> handled = handler.apply(message);
    if (handled.succeeded()) {
      return;
    }
    isHandling = true;
    handled.onComplete(
        done -> {
          isHandling = false;
          handleNext();
        },
        response::stop);
  }

  private void awaitMore() {
    if (hasEnded) {
      whenEnded.run();
    } else if (isPaused) {
      isPaused = false;
      request.resume();
    }
  }

  /** Returns false if the call has failed because the budget is full. */
  private boolean charge(long bytes) {
    if (bytes <= 0) {
      return true;
    }
    if (!room.reserve(bytes)) {
      response.rejectForFullBudget();
      return false;
    }
    chargedBytes += bytes;
    return true;
  }

  private void release(long bytes) {
    chargedBytes -= bytes;
    room.release(bytes);
  }
}
