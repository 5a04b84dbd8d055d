package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.testreport.SlowTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@SlowTest(seconds = 10)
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

  private static HttpRequest get(EdgeFixture edge, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + edge.port() + path))
        .header("Authorization", EdgeFixture.OWNER)
        .build();
  }
}
