package io.quorate.gateway.etcd.rpc;

import com.google.protobuf.Message;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.grpc.CallResponse;
import io.quorate.gateway.grpc.GrpcWire;
import io.quorate.gateway.grpc.Wire;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.vertx.NettyBuffers;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The response side of one call of etcd's API, over gRPC or JSON. On its event loop only. */
public final class Responses extends CallResponse<Message> {
  private static final Logger log = LoggerFactory.getLogger(Responses.class);

  /** A stream whose client has not read its end by then is reset. */
  private static final long UNREAD_END_MS = 30_000;

  private final LoopTimer timer;
  private final List<Runnable> whenDrained = new ArrayList<>(0);
  private ObjIntConsumer<Future<Void>> meter = (written, bytes) -> {};
  private UnaryOperator<EtcdException> errors = error -> error;
  private boolean isInMessage;
  private int errorStatus;

  Responses(Exchange exchange, Wire wire, LoopTimer timer) {
    super(exchange, wire);
    this.timer = timer;
  }

  /** Sets the listener that gets the future and the size of each write. */
  public void meter(ObjIntConsumer<Future<Void>> newMeter) {
    meter = newMeter;
  }

  /** Sets how the error that ends the call is changed before it is sent. */
  public void mapErrors(UnaryOperator<EtcdException> mapping) {
    errors = mapping;
  }

  /** The HTTP status that stands for the outcome; 0 if the client left before any response. */
  public int status() {
    if (errorStatus != 0) {
      return errorStatus;
    }
    return hasBegun() ? 200 : 0;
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
          List<Runnable> tasks = isOver() ? List.of() : List.copyOf(whenDrained);
          whenDrained.clear();
          tasks.forEach(Runnable::run);
        });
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
    return write(NettyBuffers.wrap(fields.toByteArray()));
  }

  @Override
  protected Future<Void> write(Buffer bytes) {
    // A write fails only if the call is over, or its client has disconnected.
    return super.write(bytes).recover(gone -> EtcdError.STOPPED.failure());
  }

  @Override
  protected void wrote(Future<Void> written, int bytes) {
    meter.accept(written, bytes);
  }

  @Override
  protected void rejectForFullBudget() {
    fail(EtcdError.TOO_MANY_REQUESTS.exception());
  }

  @Override
  public void fail(Throwable failure) {
    if (!(failure instanceof EtcdException || failure instanceof QuorateException)) {
      log.error("request {} failed", exchange.requestId(), failure);
    }
    super.fail(failure);
  }

  @Override
  protected void sendError(Throwable failure) {
    EtcdException error = errors.apply(EtcdError.of(failure));
    errorStatus = error.httpStatus();
    if (isInMessage) {
      Exchange.abort(response);
    } else {
      boolean isUnread = response.writeQueueFull();
      Future<Void> written = wire.fail(response, error);
      if (isUnread) {
        timer.schedule(UNREAD_END_MS, () -> breakOffUnless(written));
      }
    }
    exchange.dropBody();
  }

  private void breakOffUnless(Future<Void> written) {
    if (!written.isComplete()) {
      GuardedConnection.of(exchange.request().connection()).breakOff(exchange.request());
    }
  }
}
