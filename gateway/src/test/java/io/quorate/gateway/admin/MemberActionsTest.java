package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberActionsTest {
  @ParameterizedTest
  @CsvSource({"0, 200", "3, 400"})
  void aRejectedDryRunFailsUnlessNodesMayLackDryRuns(int formatLevel, int status) throws Exception {
    TestCluster cluster = new TestCluster(3);
    FakeNodes nodes = new FakeNodes(cluster);
    nodes.failures.put(Methods.CATALOG_CHANGE, ErrorCode.INVALID_ARGUMENT);
    CatalogView.Builder catalog = cluster.catalog().toBuilder();
    catalog.getClusterBuilder().setFormatLevel(formatLevel);
    Vertx vertx = Vertx.vertx();
    try {
      HttpServer server =
          nodes.startGateway(
              vertx,
              new TestCatalogs(catalog.build()),
              authorization ->
                  TestCatalogs.principal(1, "t", Set.of(Role.ofId("admin").orElseThrow())));
      URI member =
          URI.create(
              "http://127.0.0.1:%s/admin/v1/groups/g1/members/n3?dry_run=true"
                  .formatted(server.actualPort()));
      HttpRequest request =
          HttpRequest.newBuilder(member).header("Authorization", "Bearer admin").DELETE().build();
      assertThat(HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).statusCode())
          .isEqualTo(status);
    } finally {
      vertx.close().await();
    }
  }
}
