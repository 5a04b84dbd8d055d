package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster is installed again with the same addresses and secrets, beside its old gateway. */
@SlowTest
@Tag(Suite.MIGRATION)
final class ReinstalledClusterIT {
  private DevCluster cluster;

  @Test
  void neitherTheOldGatewayNorOldCredentialsReachTheNewCluster() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.start("reinstalled", 1, false);
        EtcdClient old = etcd.client()) {
      cluster = etcd.cluster();
      etcd.createTenant("acme");
      old.signIn("acme/ann", EtcdCluster.PASSWORD).put("k", "old");
      JsonNode session = login("acme", "ann", EtcdCluster.PASSWORD).expect(200).json();
      String apiKey =
          Json.parse(
                  etcd.staff("api-key create test --tenant acme --user ann -o json").orFail().out())
              .required("api_key")
              .asText();
      List<String> bearers = List.of(session.required("access_token").asText(), apiKey);
      for (String bearer : bearers) {
        put(bearer).expect(200);
      }

      cluster.node("n1").kill();
      Distribution.deleteTree(cluster.data().resolve("n1/data"));
      Distribution.deleteTree(cluster.data().resolve("n1/founded"));
      cluster.node("n1").restart();

      Await.untilTrue("the gateway is not ready", () -> readyz().status() == 503);
      assertThat(readyz().text()).contains("another cluster", "restart the gateway");
      for (String bearer : bearers) {
        put(bearer).expect(503);
      }
      login("default", "admin", cluster.password()).expect(503);
      assertThatThrownBy(() -> old.put("k", "v")).hasMessageStartingWith("UNAVAILABLE");

      cluster.gateway().kill();
      cluster.gateway().restart();
      Await.untilTrue("the gateway is ready", () -> readyz().status() == 200);
      // It has the id, the name and the user of the old cluster's tenant.
      etcd.createTenant("acme");

      for (String bearer : bearers) {
        put(bearer).expect(401);
      }
      post(
              "/v1/auth/token",
              Json.object()
                  .put("grant_type", "refresh_token")
                  .set("refresh_token", session.required("refresh_token")))
          .expect(401);
      assertThatThrownBy(() -> old.put("k", "v")).hasMessageStartingWith("UNAUTHENTICATED");
    }
  }

  private Response login(String tenant, String user, String password) throws IOException {
    return post(
        "/v1/auth/login",
        Json.object().put("tenant", tenant).put("username", user).put("password", password));
  }

  private Response post(String path, JsonNode body) throws IOException {
    return send("POST", path, body.toString(), "Content-Type", "application/json");
  }

  private Response put(String bearer) throws IOException {
    return send("PUT", "/v1/kv/k", "v", "Authorization", "Bearer " + bearer);
  }

  private Response readyz() throws IOException {
    return send("GET", "/readyz", "");
  }

  private Response send(String method, String path, String body, String... headers)
      throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.url(), 60_000)) {
      return connection.send(method, path, body.getBytes(UTF_8), headers);
    }
  }
}
