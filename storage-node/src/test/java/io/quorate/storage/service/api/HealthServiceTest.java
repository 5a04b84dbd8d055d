package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.health.Readiness;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.server.GrpcServer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The health service, which callers reach without a token. */
final class HealthServiceTest {
  private final Vertx vertx = Vertx.vertx();
  private final GrpcClient client = GrpcClient.client(vertx);

  @AfterEach
  void close() {
    vertx.close();
  }

  @Test
  void aCancelledWatchLeavesNoTimerHoweverManyRequestsItSent() throws Exception {
    AtomicInteger checks = new AtomicInteger();
    GrpcServer grpc = GrpcServer.server(vertx);
    new HealthService(
            () -> {
              checks.incrementAndGet();
              return new Readiness(List.of(), List.of());
            },
            groupId -> false)
        .bind(grpc);
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(grpc)
            .listen(0, "127.0.0.1")
            .await(10, TimeUnit.SECONDS);
    SocketAddress address = SocketAddress.inetSocketAddress(server.actualPort(), "127.0.0.1");
    var watch = client.request(address, Methods.HEALTH_WATCH.client()).await(10, TimeUnit.SECONDS);
    for (int i = 0; i < 3; i++) {
      watch.write(HealthCheckRequest.getDefaultInstance()).await(10, TimeUnit.SECONDS);
    }
    watch.response().await(10, TimeUnit.SECONDS);

    watch.cancel();
    TimeUnit.MILLISECONDS.sleep(1_200);
    int afterCancel = checks.get();
    TimeUnit.MILLISECONDS.sleep(1_200);

    assertThat(afterCancel).isPositive();
    assertThat(checks).hasValue(afterCancel);
  }
}
