package io.quorate.gateway.etcd.rpc;

import com.google.protobuf.Message;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.grpc.CallRequests;
import io.quorate.gateway.grpc.Wire;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call's two directions over gRPC or JSON, before its caller is known. On its event loop only.
 */
public final class CallTransport {
  /** The name of Vert.x's idle timeout in a connection's pipeline. */
  private static final String IDLE_HANDLER = "idle";

  private static final int SMALL_BYTES = 16 << 10;

  private final Exchange exchange;
  private final Wire wire;
  private final Responses responses;

  /**
   * Chooses the framing by the request's media type.
   *
   * @param isStream whether the response can have several messages
   */
  public CallTransport(Exchange exchange, boolean isStream, LoopTimer timer) {
    this.exchange = exchange;
    this.wire =
        GrpcRequests.isCall(exchange.request())
            ? new EtcdWire(exchange.request().getHeader("grpc-encoding"))
            : new JsonWire(isStream);
    this.responses = new Responses(exchange, wire, timer);
  }

  public HttpServerRequest request() {
    return exchange.request();
  }

  public RequestOrigin origin() {
    return RequestOrigin.of(request(), exchange.requestId());
  }

  public Responses responses() {
    return responses;
  }

  /** Reads the messages; see {@link CallRequests}. */
  public <Q extends Message> void receive(
      BufferBudget.Share room,
      @Nullable LoopScheduler loop,
      Q prototype,
      Function<Q, Future<?>> handler,
      Runnable whenEnded) {
    new CallRequests<>(responses, room, loop, prototype, handler, whenEnded).start();
    if ("100-continue".equalsIgnoreCase(request().getHeader(HttpHeaders.EXPECT))) {
      exchange.response().writeContinue();
    }
  }

  /** Reads the messages of a caller that has not signed in, each of which must be small. */
  public <Q extends Message> void receiveSmall(
      Q prototype, Function<Q, Future<?>> handler, Runnable whenEnded) {
    if (wire instanceof EtcdWire grpc) {
      grpc.limitInflation(SMALL_BYTES);
    }
    // A share of a budget is half of it.
    receive(new BufferBudget(2L * SMALL_BYTES).of(0), null, prototype, handler, whenEnded);
  }

  /** Lifts the deadline for the end of the request. */
  public void allowStreaming() {
    GuardedConnection.of(request().connection()).allowStreaming(request());
  }

  /** Whether the client wants its stream to fail while there is no leader. */
  public boolean needsLeader() {
    return "true".equals(request().getHeader("hasleader"));
  }

  /**
   * Lets the response be silent for any time. HTTP/2 has pings for that. An HTTP/1 connection loses
   * its idle timeout instead, and so is closed after this response.
   */
  public void allowSilence() {
    HttpConnection connection = request().connection();
    if (request().version() != HttpVersion.HTTP_2
        && NettyChannels.of(connection).pipeline().get(IDLE_HANDLER) != null) {
      NettyChannels.of(connection).pipeline().remove(IDLE_HANDLER);
      exchange.response().putHeader(HttpHeaders.CONNECTION, "close");
      responses.whenOver(connection::close);
    }
  }
}
