package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A gateway takes traffic once people can sign in through it. */
final class ReadinessTest {

  @Test
  void readyOnceTheCatalogsLeaderReplies() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (FakeCluster cluster = FakeCluster.start(vertx, 3, 1, 8)) {
      cluster.lead("meta", "");
      Gateway gateway = EdgeFixture.gateway(vertx, cluster, EdgeFixture.limits(2_000), false);
      await(gateway.start());
      Eventually.until(() -> readyz(gateway).text().contains("[+] catalog ok"));
      assertThat(readyz(gateway).status()).isEqualTo(503);
      assertThat(readyz(gateway).text()).contains("[-] sign_in failed");
      cluster.lead("meta", "n3");
      Eventually.until(() -> readyz(gateway).status() == 200);
      assertThat(readyz(gateway).text()).contains("[+] sign_in ok");
      // Taking every gateway out of service would hide what is wrong with the nodes.
      cluster.lead("meta", "");
      Eventually.until(() -> readyz(gateway).text().contains("[-] sign_in failed"));
      assertThat(gateway.ready()).isTrue();
      await(gateway.shutdown());
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void grpcHealthFollowsReadinessWithoutAToken() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (FakeCluster cluster = FakeCluster.start(vertx, 3, 1, 8)) {
      cluster.lead("meta", "");
      Gateway gateway = EdgeFixture.gateway(vertx, cluster, EdgeFixture.limits(2_000), false);
      await(gateway.start());
      GrpcClient client = GrpcClient.client(vertx);
      BlockingQueue<String> watch = health(client, gateway, Methods.HEALTH_WATCH, "");
      assertThat(next(watch)).isEqualTo("NOT_SERVING");
      assertThat(next(health(client, gateway, Methods.HEALTH_CHECK, ""))).isEqualTo("NOT_SERVING");

      cluster.lead("meta", "n3");
      assertThat(next(watch)).isEqualTo("SERVING");
      assertThat(next(health(client, gateway, Methods.HEALTH_CHECK, "quorate.v1.Lock")))
          .isEqualTo("SERVING");
      assertThat(next(health(client, gateway, Methods.HEALTH_CHECK, "other")))
          .isEqualTo("NOT_FOUND");
      assertThat(next(health(client, gateway, Methods.HEALTH_WATCH, "other")))
          .isEqualTo("SERVICE_UNKNOWN");

      await(gateway.shutdown());
      assertThat(next(watch)).isEqualTo("NOT_SERVING");
      assertThat(next(watch)).isEqualTo("UNAVAILABLE");
      await(client.close());
    } finally {
      await(vertx.close());
    }
  }

  /** Returns the reported states as they arrive, and then the call's status. */
  private static BlockingQueue<String> health(
      GrpcClient client,
      Gateway gateway,
      Method<HealthCheckRequest, HealthCheckResponse> method,
      String service) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    client
        .request(SocketAddress.inetSocketAddress(gateway.port(), "127.0.0.1"), method.client())
        .compose(call ->
            call.send(HealthCheckRequest.newBuilder().setService(service).build())
                .onSuccess(response -> {
                  response.handler(message -> events.add(message.getStatus().name()));
                  response.end().onComplete(ended -> events.add(response.status().name()));
                }))
        .onFailure(failure -> events.add(failure.toString()));
    return events;
  }

  private static String next(BlockingQueue<String> events) throws InterruptedException {
    return events.poll(20, TimeUnit.SECONDS);
  }

  private static Answer readyz(Gateway gateway) {
    return RawHttp.once(gateway.port(), "GET", "/readyz?verbose", null, null);
  }

  private static void await(Future<?> future) throws Exception {
    future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
