package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.Health;
import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who can't sign in, since the catalog has no quorum, sees why. */
final class OperatorHealthTest {

  @Test
  void healthIsShownWithoutAToken() throws Exception {
    Vertx vertx = Vertx.vertx();
    TestCluster cluster = new TestCluster(3).silence("n1", "n3");
    OperatorHealth health = new OperatorHealth(vertx, new ClusterProbe(vertx, Clock.systemUTC()));
    HttpServer server = RoutedServer.start(vertx, health);
    try {
      assertThat(get(server).statusCode()).isEqualTo(503);
      health.connect(new TestCatalogs(cluster.catalog()), new FakeNodes(cluster));
      JsonObject shown = new JsonObject(get(server).body());
      assertThat(shown.getString("state")).isEqualTo("no_quorum");
      assertThat(shown.encode()).contains("No quorum in meta");
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  @Test
  void aFindingThatIsNotKnownToBeAboutServersShowsOnlyItsCode() {
    Finding lost = new Finding("error", "a_later_code", "tenant/acme", "of acme", "restore acme");

    Health shown = PublicHealth.of(new Health("degraded", "", List.of(lost), List.of(lost)));

    assertThat(shown.findings()).extracting(Finding::code).containsExactly("a_later_code");
    assertThat(shown.toString()).doesNotContain("acme");
  }

  private static HttpResponse<String> get(HttpServer server) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + server.actualPort() + "/health");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }
}
