package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.config.HostPort;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SlowTest
@Tag(Suite.ACCESS)
final class ExpiredCatalogTest {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void aGatewayServesNoClientWhileItsCatalogIsExpired() throws Exception {
    try (EdgeFixture edge = EdgeFixture.startWithMaxCatalogAge(3_000)) {
      edge.cluster().raiseTo(FormatLevel.LONG_RUNNING);
      var watch = http.send(get(edge, "/v1/watch?prefix=k"), HttpResponse.BodyHandlers.ofLines());
      assertThat(watch.statusCode()).isEqualTo(200);

      edge.cluster().nodes().forEach(node -> node.catalogAgeMs = 60_000);

      Eventually.until(() -> !edge.gateway().ready());
      var rejected = http.send(get(edge, "/v1/kv/k"), HttpResponse.BodyHandlers.ofString());
      assertThat(rejected.statusCode()).isEqualTo(503);
      assertThat(rejected.body()).contains("unavailable", "stale catalog");
      assertThat(watch.body().collect(Collectors.joining())).contains("resync", "unavailable");
      assertThat(edge.meters().get("quorate_catalog_age_seconds").gauge().value()).isGreaterThan(3);

      edge.cluster().node("n2").catalogAgeMs = 0;

      Eventually.until(edge.gateway()::ready);
      assertThat(
              http.send(get(edge, "/v1/kv/k"), HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(404);
    }
  }

  @Test
  void theEtcdPortHasNoLeaderWhileTheCatalogIsExpired() throws Exception {
    int port = ReservedPort.next();
    EtcdConfig etcd =
        new EtcdConfig(new HostPort("127.0.0.1", port), List.of(), Optional.empty(), 5_000, 60_000);
    Vertx vertx = Vertx.vertx();
    try {
      FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 1);
      cluster.raiseTo(FormatLevel.LONG_RUNNING);
      List<HostPort> seeds = List.of(new HostPort("127.0.0.1", cluster.node("n1").port()));
      Gateway gateway =
          RealGateway.of(
              vertx, FakeCluster.SECRET, seeds, 3_000, AuthConfig.DEFAULTS, Optional.of(etcd));
      gateway.start().await();
      Eventually.until(gateway::ready);

      cluster.node("n1").catalogAgeMs = 60_000;
      Eventually.until(() -> !gateway.ready());
      assertThat(etcdRange(port)).contains("etcdserver: no leader");

      cluster.node("n1").catalogAgeMs = 0;
      Eventually.until(gateway::ready);
      assertThat(etcdRange(port)).contains("etcdserver: user name is empty");
      gateway.shutdown().await();
    } finally {
      vertx.close().await();
    }
  }

  private String etcdRange(int port) throws Exception {
    HttpRequest range =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"))
            .build();
    return http.send(range, HttpResponse.BodyHandlers.ofString()).body();
  }

  private static HttpRequest get(EdgeFixture edge, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + edge.port() + path))
        .header("Authorization", EdgeFixture.OWNER)
        .build();
  }
}
