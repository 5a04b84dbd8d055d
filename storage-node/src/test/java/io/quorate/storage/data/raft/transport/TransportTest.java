package io.quorate.storage.data.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.quorate.internal.v1.DuplicateProcess;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streams between two nodes a and b: who may speak, and how calls end. */
class TransportTest {
  private static final BytesValue PING = BytesValue.of(ByteString.copyFromUtf8("ping"));

  private final Map<String, SocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();
  private final Map<String, RaftTransport> transports = new HashMap<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private final AtomicInteger hellos = new AtomicInteger();
  private Vertx vertx;

  @BeforeEach
  void begin() {
    vertx = Vertx.vertx();
  }

  @AfterEach
  void end() {
    transports.values().forEach(RaftTransport::close);
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private RaftTransport node(String id, String key) {
    return process(id, id, key);
  }

  /** A process of a node; its address is known under the process's name. */
  private RaftTransport process(String id, String name, String key) {
    RaftTransport transport =
        new RaftTransport(
            new RaftTransportOptions(
                vertx,
                () ->
                    Hellos.of(id).toBuilder()
                        .setProcessId(name)
                        .setAddress("127.0.0.1:" + addresses.get(name).port())
                        .build(),
                new ClusterKey(key),
                peer -> Optional.ofNullable(refusals.get(id + "<" + peer.getNodeId())),
                peer -> Stream.ofNullable(addresses.get(peer)).toList(),
                RaftTransportOptions.httpClientOptions(),
                UnaryOperator.identity()),
            new EchoListener());
    transports.put(name, transport);
    GrpcServer grpc = server();
    transport.bind(grpc);
    listen(name, grpc);
    return transport;
  }

  /** Replies to each request with its own message. */
  private static final class EchoListener implements PeerListener {
    @Override
    public RequestHandler accepted(ServerStream stream) {
      return new RequestHandler() {
        @Override
        public void request(long call, int kind, FramePayload request) throws IOException {
          stream.reply(call, kind, request.parse(BytesValue.parser()));
        }

        @Override
        public void closed() {}
      };
    }

    @Override
    public void connected(String nodeId) {}

    @Override
    public void gone(String nodeId) {}
  }

  private GrpcServer server() {
    return GrpcServer.server(
        vertx, new GrpcServerOptions().setMaxMessageSize(RaftTransportOptions.MAX_MESSAGE_BYTES));
  }

  private HttpServer listen(String id, GrpcServer grpc) {
    HttpServer server =
        vertx
            .createHttpServer(RaftTransportOptions.tuneServer(new HttpServerOptions()))
            .requestHandler(grpc)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    servers.add(server);
    addresses.put(id, SocketAddress.inetSocketAddress(server.actualPort(), "127.0.0.1"));
    return server;
  }

  private static CompletableFuture<BytesValue> call(
      RaftTransport from, String to, BytesValue message, long timeoutMs) {
    return call(from, to, message, false, timeoutMs, new CompletableFuture<>());
  }

  private static CompletableFuture<BytesValue> call(
      RaftTransport from,
      String to,
      BytesValue message,
      boolean urgent,
      long timeoutMs,
      CompletableFuture<BytesValue> result) {
    ReplyHandler handler =
        new ReplyHandler() {
          @Override
          public void replied(int kind, FramePayload reply) throws IOException {
            result.complete(reply.parse(BytesValue.parser()));
          }

          @Override
          public void failed(Exception error) {
            result.completeExceptionally(error);
          }
        };
    try {
      from.call(to, 1, message, urgent, handler, timeoutMs);
    } catch (IOException e) {
      result.completeExceptionally(e);
    }
    return result;
  }

  private static void connected(RaftTransport from, String to) {
    from.connect(to);
    Await.until(() -> from.isConnected(to));
  }

  @Test
  void callsAreAnswered() throws Exception {
    RaftTransport a = node("a", "key");
    node("b", "key");
    connected(a, "b");
    List<CompletableFuture<BytesValue>> calls = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      calls.add(call(a, "b", PING, 5_000));
    }
    for (CompletableFuture<BytesValue> call : calls) {
      assertThat(call.get(10, TimeUnit.SECONDS)).isEqualTo(PING);
    }
  }

  @Test
  void anUrgentCallOvertakesLargeOnes() throws Exception {
    RaftTransport a = node("a", "key");
    node("b", "key");
    connected(a, "b");
    BytesValue large = BytesValue.of(ByteString.copyFrom(new byte[1 << 20]));
    // A reply completes it on the stream's event loop, which sends nothing until both are queued.
    CompletableFuture<BytesValue> onEventLoop = new CompletableFuture<>();
    CompletableFuture<BytesValue> firstReply =
        onEventLoop.thenCompose(_ ->
            call(a, "b", large, 20_000)
                .applyToEither(
                    call(a, "b", PING, true, 20_000, new CompletableFuture<>()), reply -> reply));

    // Not awaited: a thread that waits for a future may run its dependents itself.
    var _ = call(a, "b", PING, false, 20_000, onEventLoop);

    assertThat(firstReply.get(20, TimeUnit.SECONDS).getValue().size())
        .isEqualTo(PING.getValue().size());
  }

  @Test
  void largeMessagesPass() throws Exception {
    RaftTransport a = node("a", "key");
    node("b", "key");
    connected(a, "b");
    BytesValue large = BytesValue.of(ByteString.copyFrom(new byte[8 << 20]));
    List<CompletableFuture<BytesValue>> calls = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      calls.add(call(a, "b", large, 20_000));
    }
    for (CompletableFuture<BytesValue> call : calls) {
      assertThat(call.get(20, TimeUnit.SECONDS)).isEqualTo(large);
    }
  }

  @Test
  void aServerRefusesAPeerAndTakesItOnceItMay() {
    refusals.put("b<a", "incarnation of a is unknown");
    RaftTransport a = node("a", "key");
    node("b", "key");
    a.connect("b");
    assertNeverConnected(a, "b");
    refusals.clear();
    connected(a, "b");
  }

  @Test
  void aSecondProcessOfANodeIsRejectedAlsoAfterTheFirstHasEnded() {
    RaftTransport a = node("a", "key");
    RaftTransport b = node("b", "key");
    connected(a, "b");
    RaftTransport copy = process("b", "copy", "key");

    copy.connect("a");

    Await.until(() -> !a.duplicates().isEmpty());
    String address = "127.0.0.1:" + addresses.get("copy").port();
    assertThat(a.duplicates())
        .containsExactly(DuplicateProcess.newBuilder().setNodeId("b").setAddress(address).build());
    assertThat(copy.isConnected("a")).isFalse();
    b.close();
    Await.until(() -> !a.isConnected("b"));
    assertThat(a.refusalAsDuplicate("b", "copy", address)).isPresent();
  }

  @Test
  void theNextProcessOfANodeIsAcceptedAtAnotherAddress() {
    RaftTransport a = node("a", "key");
    RaftTransport b = node("b", "key");
    connected(a, "b");
    b.close();
    Await.until(() -> !a.isConnected("b"));

    connected(process("b", "moved", "key"), "a");

    assertThat(a.duplicates()).isEmpty();
  }

  @Test
  void ofTwoProcessesTheOneAtTheKnownAddressIsTheNode() {
    RaftTransport a = node("a", "key");
    RaftTransport first = node("b", "key");
    connected(a, "b");
    connected(first, "a");
    RaftTransport second = process("b", "second", "key");
    SocketAddress old = addresses.put("b", addresses.get("second"));

    connected(second, "a");
    // The second process can be accepted while the stream to the first is closed, and none is open.
    connected(a, "b");

    assertThat(a.refusalAsDuplicate("b", "b", "127.0.0.1:" + old.port())).isPresent();
  }

  @Test
  void aRemovedNodeIsNotCalledAgain() {
    RaftTransport a = node("a", "key");
    mute("b");
    connected(a, "b");

    a.retain(Set.of());

    assertNeverConnected(a, "b");
    assertThat(hellos).hasValue(1);
  }

  @Test
  void aClientRefusesAServer() {
    refusals.put("a<b", "incarnation of b is unknown");
    RaftTransport a = node("a", "key");
    node("b", "key");
    a.connect("b");
    assertNeverConnected(a, "b");
  }

  @Test
  void theClustersKeyIsNeeded() {
    RaftTransport a = node("a", "key");
    node("b", "another key");
    a.connect("b");
    assertNeverConnected(a, "b");
  }

  @Test
  void anotherNodeAtThePeersAddressIsRefused() {
    RaftTransport a = node("a", "key");
    node("c", "key");
    addresses.put("b", addresses.get("c"));
    a.connect("b");
    assertNeverConnected(a, "b");
  }

  private static void assertNeverConnected(RaftTransport from, String to) {
    long until = System.nanoTime() + 400_000_000L;
    while (System.nanoTime() < until) {
      assertThat(from.isConnected(to)).isFalse();
      Thread.onSpinWait();
    }
  }

  @Test
  void aCallWithoutAStreamFailsAtOnce() {
    RaftTransport a = node("a", "key");
    addresses.put("b", SocketAddress.inetSocketAddress(1, "127.0.0.1"));
    assertThatThrownBy(() -> call(a, "b", PING, 5_000).get(1, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IOException.class);
  }

  @Test
  void aCallTimesOutAndTheStreamLivesOn() {
    RaftTransport a = node("a", "key");
    mute("b");
    connected(a, "b");
    assertThatThrownBy(() -> call(a, "b", PING, 200).get(5, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(a.isConnected("b")).isTrue();
  }

  @Test
  void callsFailWhenThePeerGoesAndTheStreamIsMadeAgain() throws Exception {
    RaftTransport a = node("a", "key");
    HttpServer server = mute("b");
    connected(a, "b");
    CompletableFuture<BytesValue> waiting = call(a, "b", PING, 60_000);
    server.close().toCompletionStage().toCompletableFuture().join();
    assertThatThrownBy(() -> waiting.get(5, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IOException.class);
    node("b", "key");
    Await.until(() -> a.isConnected("b"));
    assertThat(call(a, "b", PING, 5_000).get(5, TimeUnit.SECONDS)).isNotNull();
  }

  @Test
  void aMalformedFrameEndsTheStream() {
    RaftTransport a = node("a", "key");
    GrpcServer grpc = server();
    Promise<GrpcServerResponse<Buffer, Buffer>> toA = Promise.promise();
    grpc.callHandler(
        Methods.RAFT_EXCHANGE.server(),
        request ->
            request.handler(hello -> {
              request.response().write(hello("b"));
              toA.tryComplete(request.response());
            }));
    listen("b", grpc);
    a.connect("b");
    Await.until(() -> a.isConnected("b"));
    toA.future().result().write(Buffer.buffer("not a frame"));
    Await.until(() -> !a.isConnected("b"));
  }

  /** A node that shakes hands and never answers. */
  private HttpServer mute(String id) {
    GrpcServer grpc = server();
    grpc.callHandler(
        Methods.RAFT_EXCHANGE.server(),
        request -> {
          boolean[] greeted = new boolean[1];
          request.handler(message -> {
            if (!greeted[0]) {
              greeted[0] = true;
              hellos.incrementAndGet();
              request.response().write(hello(id));
            }
          });
        });
    return listen(id, grpc);
  }

  private static Buffer hello(String id) {
    return Buffer.buffer(Hellos.of(id).toByteArray());
  }
}
