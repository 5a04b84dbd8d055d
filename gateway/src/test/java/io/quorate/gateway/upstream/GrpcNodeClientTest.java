package io.quorate.gateway.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which failures are certainly "not sent", and which are not known. */
final class GrpcNodeClientTest {
  private final Vertx vertx = Vertx.vertx();
  private String host = "127.0.0.1";

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @Test
  void anEcho() throws Exception {
    int port = serve(request -> request.bodyHandler(body -> answer(request, body, "0", null)));
    assertThat(call(port, 5_000)).isEqualTo("OK hello");
  }

  @Test
  void aNodeIsReachedByIpv6() throws Exception {
    InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
    assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null, "this machine has no IPv6");
    host = "::1";
    int port = serve(request -> request.bodyHandler(body -> answer(request, body, "0", null)));
    assertThat(call(port, 5_000)).isEqualTo("OK hello");
  }

  @Test
  void aRefusedConnectionIsNotSent() throws Exception {
    assertThat(call(1, 5_000)).isEqualTo("UNAVAILABLE");
  }

  @Test
  void anUnknownNodeIsNotSent() throws Exception {
    assertThat(call(0, 5_000)).isEqualTo("UNAVAILABLE");
  }

  @Test
  void aRefusedStreamWasNotProcessed() throws Exception {
    int port = serve(request -> request.response().reset(7));
    assertThat(call(port, 5_000)).isEqualTo("UNAVAILABLE");
  }

  @Test
  void aResetStreamIsNotKnown() throws Exception {
    int port = serve(request -> request.response().reset(8));
    assertThat(call(port, 5_000)).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void aLostConnectionIsNotKnown() throws Exception {
    int port = serve(request -> request.connection().close());
    assertThat(call(port, 5_000)).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void silenceIsNotKnown() throws Exception {
    int port = serve(request -> {});
    assertThat(call(port, 300)).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void ourOwnCodesComeThrough() throws Exception {
    int port = serve(request -> answer(request, null, "14", "not_leader"));
    assertThat(call(port, 5_000)).isEqualTo("NOT_LEADER");
  }

  @Test
  void theFieldOfAnErrorComesThrough() throws Exception {
    String field = "definition.users[\u00e4+\n]";
    int port =
        serve(request -> {
          GrpcTrailers.put(request.response().trailers(), QuorateException.invalid(field, "no"));
          answer(request, null, "3", "invalid_argument");
        });
    assertThat(call(port, 5_000)).isEqualTo("INVALID_ARGUMENT " + field);
  }

  /** gRPC percent-encodes what is no printable ASCII, and the percent sign. */
  @Test
  void messagesAreDecoded() {
    assertThat(message("there%20is no role %C3%A4 (100%25)"))
        .isEqualTo("there is no role \u00e4 (100%)");
    assertThat(message("100% sure")).isEqualTo("100% sure");
    assertThat(detail("unavailable", "disk full")).isEqualTo("node n3: disk full");
  }

  private static String message(String sent) {
    return detail("conflict", sent);
  }

  private static String detail(String code, String message) {
    MultiMap trailers =
        MultiMap.caseInsensitiveMultiMap().set("quorate-code", code).set("grpc-message", message);
    return NodeErrors.of("n3", new GrpcTrailers(MultiMap.caseInsensitiveMultiMap(), trailers))
        .detail();
  }

  @Test
  void aBareStatusIsNotKnownUnlessNobodyWasCalled() throws Exception {
    int failing = serve(request -> answer(request, null, "13", null));
    assertThat(call(failing, 5_000)).isEqualTo("OUTCOME_UNKNOWN");
    int older = serve(request -> answer(request, null, "12", null));
    assertThat(call(older, 5_000)).isEqualTo("UNAVAILABLE");
  }

  @Test
  void aNodeThatAcceptsAndIsStoppedIsNotSentTo() throws Exception {
    NetServer stopped =
        vertx.createNetServer(new NetServerOptions().setPort(0)).connectHandler(socket -> {});
    await(stopped.listen());
    // Long before the call's deadline: await gives up earlier.
    assertThat(call(stopped.actualPort(), 60_000)).isEqualTo("UNAVAILABLE");
  }

  @Test
  void aNodeThatStopsIsFoundByPings() throws Exception {
    // A frame relay that swallows everything once it is told to: what SIGSTOP looks like.
    int behind = serve(request -> {});
    boolean[] swallow = new boolean[1];
    NetServer relay =
        vertx
            .createNetServer(new NetServerOptions().setPort(0))
            .connectHandler(front -> {
              front.pause();
              vertx
                  .createNetClient()
                  .connect(behind, "127.0.0.1")
                  .onSuccess(back -> {
                    front.handler(b -> forward(swallow, () -> back.write(b)));
                    back.handler(b -> forward(swallow, () -> front.write(b)));
                    front.resume();
                  });
            });
    await(relay.listen());
    vertx.setTimer(300, _ -> swallow[0] = true);
    assertThat(call(relay.actualPort(), 60_000)).isEqualTo("OUTCOME_UNKNOWN");
  }

  private static void forward(boolean[] swallow, Runnable action) {
    if (!swallow[0]) {
      action.run();
    }
  }

  private static void answer(HttpServerRequest request, Buffer body, String status, String code) {
    request.response().putHeader("content-type", "application/grpc");
    if (code != null) {
      request.response().putTrailer("quorate-code", code);
    }
    request.response().putTrailer("grpc-status", status);
    if (body == null) {
      request.response().end();
    } else {
      request.response().end(body);
    }
  }

  private int serve(Consumer<HttpServerRequest> handler) throws Exception {
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(request -> {
              request.exceptionHandler(_ -> {});
              handler.accept(request);
            });
    await(server.listen(0, host));
    return server.actualPort();
  }

  /**
   * The answer, or the code and field of the failure. Port 0 stands for a node that is not known.
   */
  private String call(int port, long timeoutMs) throws Exception {
    Promise<String> promise = Promise.promise();
    vertx.runOnContext(_ -> {
      UpstreamOptions options = new UpstreamOptions("key", Optional.empty(), 1_000, 300);
      GrpcNodeClient client =
          new GrpcNodeClient(vertx, options, id -> port == 0 ? null : new HostPort(host, port));
      client
          .call("n1", Methods.DATA_WRITE, Buffer.buffer("hello"), timeoutMs)
          .onComplete(
              answer -> promise.complete("OK " + answer),
              failure -> promise.complete(text((QuorateException) failure)));
    });
    return await(promise.future());
  }

  private static String text(QuorateException error) {
    return error.code().name() + error.field().map(field -> " " + field).orElse("");
  }

  private static <T> T await(Future<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
