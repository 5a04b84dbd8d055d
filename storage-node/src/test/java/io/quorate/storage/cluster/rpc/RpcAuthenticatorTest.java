package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.guard.PortGuard;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RpcAuthenticatorTest {
  private static final String PUBLIC = "/quorate.v1.Kv/Get";
  private static final String INTERNAL = "/quorate.internal.v1.Data/Exchange";

  private final Vertx vertx = Vertx.vertx();
  private final RpcAuthenticator gate =
      new RpcAuthenticator(
          new ClusterKey("secret"),
          request -> request.response().putHeader("served", "internal").end(),
          request ->
              request
                  .response()
                  .putHeader("served", "public, " + request.getHeader("grpc-encoding"))
                  .end());

  /** Vert.x closes a client that nobody holds any more. */
  private final HttpClient client = vertx.createHttpClient();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private HttpClientResponse call(String path, Map<String, String> headers) {
    int port =
        await(
                new PortGuard(PortGuard.Bounds.OPERATORS)
                    .listen(
                        vertx.createHttpServer(
                            new HttpServerOptions().setHost("127.0.0.1").setPort(0)),
                        connection -> {},
                        gate))
            .actualPort();
    return await(
        client
            .request(HttpMethod.POST, port, "127.0.0.1", path)
            .compose(request -> {
              request.putHeader("content-type", "application/grpc");
              headers.forEach(request::putHeader);
              return request.send();
            }));
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void internalServicesAreForTheCluster() {
    assertThat(call(INTERNAL, Map.of()).getHeader("quorate-code")).isEqualTo("unauthenticated");
    assertThat(call(INTERNAL, Map.of(ClusterKey.HEADER, "other")).getHeader("served")).isNull();
    assertThat(call(INTERNAL, Map.of(ClusterKey.HEADER, "secret")).getHeader("served"))
        .isEqualTo("internal");
  }

  @Test
  void theLetterCaseOfMediaTypesDoesNotMatter() {
    assertThat(call(PUBLIC, Map.of("content-type", "Application/gRPC")).getHeader("served"))
        .isEqualTo("public, identity");
    assertThat(call(PUBLIC, Map.of("content-type", "application/grpc-web")).statusCode())
        .isEqualTo(415);
  }

  /** What they unpack to has no bound. */
  @Test
  void noCompressedMessageComesIn() {
    HttpClientResponse compressed = call(PUBLIC, Map.of("grpc-encoding", "gzip"));
    assertThat(compressed.getHeader("grpc-status")).isEqualTo("12");
    assertThat(compressed.getHeader("grpc-accept-encoding")).isEqualTo("identity");
    assertThat(compressed.getHeader("quorate-code")).isEqualTo("invalid_argument");
    assertThat(call(PUBLIC, Map.of()).getHeader("served")).isEqualTo("public, identity");
  }
}
