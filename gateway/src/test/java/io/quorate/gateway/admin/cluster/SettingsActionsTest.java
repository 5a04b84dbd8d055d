package io.quorate.gateway.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.proto.auth.Role;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reload while n3 is down. */
final class SettingsActionsTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close();
  }

  @ParameterizedTest
  @CsvSource({
    "raft.history_ms,200,2",
    "backup.directory,409,0",
    "backup.s3.prefix,409,0",
    "backup.key_file,409,0"
  })
  void onlyTheBackupStoreAndItsKeyNeedAllNodes(String key, int status, int reloaded)
      throws Exception {
    TestCluster cluster = new TestCluster(3).silence("n3");
    FakeNodes nodes = new FakeNodes(cluster);
    List<SettingsRequest.Action> actions = new CopyOnWriteArrayList<>();
    nodes.on(
        Methods.SETTINGS_OF_NODE,
        (node, request) -> {
          actions.add(request.getAction());
          return SettingsReport.newBuilder()
              .addApplied(SettingsReport.Change.newBuilder().setKey(key))
              .build();
        });
    HttpServer server =
        nodes.startGateway(
            vertx,
            new TestCatalogs(cluster.catalog()),
            any -> TestCatalogs.principal(1, "t", Set.of(Role.OPERATOR)));
    URI route = URI.create("http://127.0.0.1:" + server.actualPort() + "/admin/v1/settings:reload");

    HttpResponse<String> response =
        new ContractClient()
            .send(
                HttpRequest.newBuilder(route)
                    .header("Authorization", "Bearer any")
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build(),
                HttpResponse.BodyHandlers.ofString());

    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body()).contains("n3", "connection refused");
    assertThat(actions).filteredOn(SettingsRequest.Action.RELOAD::equals).hasSize(reloaded);
  }
}
