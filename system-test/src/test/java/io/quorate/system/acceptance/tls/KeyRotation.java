package io.quorate.system.acceptance.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.secret.MasterKeys;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;

/**
 * Rotates the token signing key and the master key that encrypts it, while clients write, read and
 * sign in. No request may fail.
 */
final class KeyRotation {
  private final DevCluster cluster;
  private final Session staff;

  KeyRotation(DevCluster cluster) {
    this.cluster = cluster;
    this.staff = cluster.signIn("system");
  }

  void run() throws Exception {
    RequestLoad load = new RequestLoad(cluster).withConnections().withSignIns();
    try (load) {
      replaceSigningKey();
      replaceMasterKey();
    }
    assertThat(load.failures()).isEmpty();
    assertThat(load.requests()).isGreaterThan(100);

    // A gateway that has only ever seen the new master key signs too.
    cluster.gateway().terminate();
    cluster.gateway().restart();
    assertThat(cluster.awaitServing()).isNotNegative();
    assertThat(keyOf(newToken())).isEqualTo(keys().get(0).required("key_id").asText());
  }

  private void replaceSigningKey() throws Exception {
    int before = keys().size();
    String next =
        admin("POST", "/admin/v1/signing-keys:rotate", "{\"publish_for\":\"3s\"}", 201)
            .required("key_id")
            .asText();
    Await.untilTrue("the new key signs", () -> keyOf(newToken()).equals(next));
    assertThat(keys()).hasSize(before + 1);
  }

  /** As docs/operating/ROTATION.md describes it; here all processes share one file. */
  private void replaceMasterKey() throws Exception {
    Path file = cluster.data().resolve("master.key");
    String old = Files.readString(file).strip();
    String next = MasterKeys.newKey();
    String idBefore = keys().get(0).required("master_key").asText();
    replace(file, old + "\n" + next);
    replace(file, next + "\n" + old);
    Await.untilTrue(
        "the signing key is encrypted anew",
        () -> !keys().get(0).required("master_key").asText().equals(idBefore));
    replace(file, next);
  }

  private static void replace(Path file, String content) throws IOException {
    Path whole = file.resolveSibling("master.key.new");
    Files.writeString(whole, content);
    Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private String newToken() throws IOException {
    return cluster.signIn("default").authorization();
  }

  private static String keyOf(String authorization) {
    String header = authorization.substring("Bearer ".length()).split("\\.", -1)[0];
    String json = new String(Base64.getUrlDecoder().decode(header), StandardCharsets.UTF_8);
    return Json.parse(json).required("kid").asText();
  }

  private JsonNode keys() throws IOException {
    return admin("GET", "/admin/v1/signing-keys", "", 200).required("items");
  }

  private JsonNode admin(String method, String path, String body, int status) throws IOException {
    try (HttpConnection connection = HttpConnection.judged(cluster.url(), 10_000)) {
      Response answer =
          connection.send(
              method,
              path,
              body.getBytes(StandardCharsets.UTF_8),
              "Authorization",
              staff.authorization(),
              "Content-Type",
              "application/json");
      assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
      return answer.json();
    }
  }
}
