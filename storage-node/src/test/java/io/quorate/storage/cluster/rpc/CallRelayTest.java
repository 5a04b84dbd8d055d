package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.link.RelayingClient;
import io.quorate.runtime.link.Relays;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.platform.identity.ClusterKey;
import io.quorate.testreport.ReservedPort;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.StreamResetException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * A caller, a relay and a node. The caller knows the node by an address where nothing listens,
 * unless a test opens it.
 */
final class CallRelayTest {
  private static final String HOST = "127.0.0.1";
  private static final String WRITE = "/quorate.internal.v1.Data/Write";

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = vertx.getOrCreateContext();
  private final HttpClient direct = new ProbedClient(vertx, NodeConnections.options(5_000), 5_000);
  private final AtomicInteger served = new AtomicInteger();
  private volatile Handler<HttpServerRequest> script =
      request ->
          request
              .body()
              .onSuccess(body -> request.response().putTrailer("grpc-status", "0").end(body));
  private HostPort listed;
  private HostPort relay;
  private HttpServer node;

  @BeforeEach
  void start() throws IOException {
    node =
        serve(
            0,
            request -> {
              served.incrementAndGet();
              script.handle(request);
            });
    HttpClient toNode = new RelayingClient(direct, any -> addressOf(node).socketAddress());
    relay =
        addressOf(
            serve(
                0,
                new CallRelay(
                    "n2",
                    toNode,
                    address -> address.equals(listed.socketAddress()),
                    request -> request.response().end())));
    listed = new HostPort(HOST, ReservedPort.next());
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void largeMessagesAndTrailersPassUnchanged() {
    Buffer large = Buffer.buffer("0123456789".repeat(600_000));
    String status =
        onLoop(() ->
            open(listed, WRITE)
                .compose(call -> call.send(large))
                .compose(response ->
                    response
                        .body()
                        .expecting(large::equals)
                        .map(body -> response.getTrailer("grpc-status"))));

    assertThat(status).isEqualTo("0");
  }

  @Test
  void onlyAuthenticatedCallsToListedNodesAreForwardedAndNoRaft() {
    assertThat(
            code(() -> open(listed, WRITE).map(call -> call.putHeader(ClusterKey.HEADER, "other"))))
        .isEqualTo("unauthenticated");
    assertThat(code(() -> open(addressOf(node), WRITE))).isEqualTo("unavailable");
    assertThat(code(() -> open(listed, "/quorate.internal.v1.Raft/Exchange")))
        .isEqualTo("invalid_argument");
    assertThat(code(() -> open(listed, WRITE).map(call -> call.putHeader(Relays.HEADER, "x"))))
        .isEqualTo("invalid_argument");
    assertThat(served).hasValue(0);
  }

  @Test
  void aCallToADeadNodeWasCertainlyNotSent() {
    await(node.close());

    assertThat(code(() -> open(listed, WRITE))).isEqualTo("unavailable");
  }

  @Test
  void aCallThatIsLostAtTheNodeIsResetAndNotResent() {
    script = request -> request.connection().close();

    assertThatThrownBy(() -> code(() -> open(listed, WRITE)))
        .cause()
        .isInstanceOfSatisfying(
            StreamResetException.class,
            reset -> assertThat(reset.getCode()).isEqualTo(Http2Error.CANCEL.code()));
    assertThat(served).hasValue(1);
  }

  @Test
  void callsAreBoundedAndEndWithTheirCaller() {
    AtomicInteger ended = new AtomicInteger();
    script = request -> request.response().closeHandler(closed -> ended.incrementAndGet());
    HttpConnection connection =
        onLoop(() -> open(listed, WRITE).onSuccess(HttpClientRequest::end)).connection();
    loop.runOnContext(now -> {
      for (int i = 1; i < CallRelay.MAX_CALLS; i++) {
        open(listed, WRITE).onSuccess(HttpClientRequest::end);
      }
    });
    until(() -> served.get() == CallRelay.MAX_CALLS);
    assertThat(code(() -> open(listed, WRITE))).isEqualTo("unavailable");

    await(connection.close());

    until(() -> ended.get() == CallRelay.MAX_CALLS);
    script = request -> request.response().end();
    assertThat(code(() -> open(listed, WRITE))).isNull();
  }

  @Test
  void aMonitorUsesTheRelayUntilTheLinkWorks() {
    HostPort older = addressOf(serve(0, request -> request.response().end()));
    LinkMonitor links = monitor(Map.of("n1", listed, "n2", relay, "n3", older));
    until(() -> !links.brokenLinks().isEmpty());
    assertThat(links.brokenLinks()).isEqualTo(Map.of("n1", "n2"));

    var _ = serve(listed.port(), request -> request.response().end());

    until(() -> links.relayTo(listed.socketAddress()) == null && links.problems().isEmpty());
  }

  @Test
  void aNodeThatDiesLosesItsRelay() {
    LinkMonitor links = monitor(Map.of("n1", listed, "n2", relay));
    until(() -> links.relayTo(listed.socketAddress()) != null);

    await(node.close());

    until(() -> links.unreachable().equals(List.of("n1")));
    assertThat(links.brokenLinks()).isEmpty();
  }

  @Test
  void aStreamThatClosesBeforeItsTrailersAreSentLogsNoError() {
    Logger netty = (Logger) LoggerFactory.getLogger(DefaultHttp2Connection.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    netty.addAppender(logged);
    Promise<Void> closed = Promise.promise();
    script =
        request ->
            request
                .response()
                .closeHandler(now -> vertx.runOnContext(closed::complete))
                .putTrailer("grpc-status", "0")
                .end(Buffer.buffer(new byte[8 << 20]));
    relay = addressOf(node);

    var _ =
        onLoop(() ->
            open(listed, WRITE)
                .compose(HttpClientRequest::send)
                .compose(response ->
                    response
                        .pause()
                        .exceptionHandler(reset -> {})
                        .request()
                        .reset(Http2Error.CANCEL.code())));
    await(closed.future());

    netty.detachAppender(logged);
    assertThat(logged.list).isEmpty();
  }

  private LinkMonitor monitor(Map<String, HostPort> nodes) {
    LinkMonitor links =
        new LinkMonitor(
            vertx,
            NodeConnections.options(5_000),
            5_000,
            "secret",
            () -> nodes,
            UnaryOperator.identity());
    links.start();
    return links;
  }

  private HttpServer serve(int port, Handler<HttpServerRequest> internal) {
    HttpServerOptions options =
        RaftTransportOptions.tuneServer(
            new HttpServerOptions()
                .setHost(HOST)
                .setPort(port)
                .setHttp2RstFloodMaxRstFramePerWindow(20_000));
    return await(
        new PortGuard(PortGuard.Bounds.OPERATORS)
            .listen(
                vertx.createHttpServer(options),
                connection -> {},
                new RpcAuthenticator(
                    new ClusterKey("secret"), internal, request -> request.response().end())));
  }

  private static HostPort addressOf(HttpServer server) {
    return new HostPort(HOST, server.actualPort());
  }

  private Future<HttpClientRequest> open(HostPort target, String path) {
    return new RelayingClient(direct, any -> relay.socketAddress())
        .request(
            new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setServer(target.socketAddress())
                .setURI(path))
        .map(call ->
            call.putHeader("content-type", "application/grpc")
                .putHeader(ClusterKey.HEADER, "secret"));
  }

  private String code(Supplier<Future<HttpClientRequest>> call) {
    return onLoop(() -> call.get().compose(HttpClientRequest::send)).getHeader("quorate-code");
  }

  private void until(BooleanSupplier condition) {
    Promise<Void> holds = Promise.promise();
    vertx.setPeriodic(
        10,
        timer -> {
          if (condition.getAsBoolean() && vertx.cancelTimer(timer)) {
            holds.complete();
          }
        });
    await(holds.future());
  }

  private <T> T onLoop(Supplier<Future<T>> work) {
    return await(
        Future.<T>future(result -> loop.runOnContext(now -> work.get().onComplete(result))));
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }
}
