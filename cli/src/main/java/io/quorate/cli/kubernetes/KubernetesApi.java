package io.quorate.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.proto.tls.CaFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A client of the Kubernetes API server, for a process in a pod. An {@link IOException} is a
 * failure that a retry may resolve; a {@link CliException} is final.
 */
final class KubernetesApi {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String server;
  private final Path serviceAccount;
  private final HttpClient http;

  /**
   * @param serviceAccount the directory with the pod's {@code token} and {@code ca.crt}
   */
  KubernetesApi(Shell shell, Path serviceAccount) {
    String host = variable(shell, "KUBERNETES_SERVICE_HOST");
    String port = variable(shell, "KUBERNETES_SERVICE_PORT");
    this.server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    this.serviceAccount = serviceAccount;
    this.http =
        HttpClient.newBuilder()
            .sslContext(CaFile.sslContext(serviceAccount.resolve("ca.crt")))
            .connectTimeout(TIMEOUT)
            .build();
  }

  private static String variable(Shell shell, String name) {
    return shell
        .variable(name)
        .orElseThrow(
            () -> CliException.usage(name + " is not set: this command runs in a Kubernetes pod"));
  }

  /** Returns an object; empty if it does not exist. */
  Optional<JsonNode> get(String path) throws IOException, InterruptedException {
    HttpResponse<String> response = send("GET", path, "application/json", "");
    return response.statusCode() == 404 ? Optional.empty() : Optional.of(result(response));
  }

  void create(String path, Object object) throws IOException, InterruptedException {
    result(send("POST", path, "application/json", JSON.writeValueAsString(object)));
  }

  void patch(String path, String mergePatch) throws IOException, InterruptedException {
    result(send("PATCH", path, "application/merge-patch+json", mergePatch));
  }

  private HttpResponse<String> send(String method, String path, String type, String body)
      throws IOException, InterruptedException {
    // The kubelet rotates the token.
    String token = Files.readString(serviceAccount.resolve("token")).strip();
    return http.send(
        HttpRequest.newBuilder(URI.create(server + path))
            .timeout(TIMEOUT)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", type)
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private static JsonNode result(HttpResponse<String> response) throws IOException {
    int status = response.statusCode();
    JsonNode body = JSON.readTree(response.body());
    if (status < 300) {
      return body;
    }
    String failure =
        "the Kubernetes API server rejected "
            + response.uri().getPath()
            + " with "
            + status
            + ": "
            + body.path("message").asText();
    // 404 and 409: the pod was replaced meanwhile. 429: its disruption budget is used up.
    if (status == 404 || status == 409 || status == 429 || status >= 500) {
      throw new IOException(failure);
    }
    throw CliException.error(failure);
  }
}
