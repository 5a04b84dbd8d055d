package io.quorate.system.acceptance.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.proto.tls.CaFile;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A Kubernetes control plane on loopback, without kubelets: etcd, kube-apiserver with RBAC, and
 * kube-controller-manager. These programs and Helm 4 are in the directory that the property {@code
 * kubernetes.bin} names.
 */
final class ControlPlane {
  static final String PROGRAMS = "kubernetes.bin";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path directory;
  private final Deque<Process> processes = new ArrayDeque<>();
  private final String token = UUID.randomUUID().toString();
  private final int port = ReservedPort.next();
  private HttpClient http;

  ControlPlane(Path directory) {
    this.directory = directory;
  }

  void start() throws Exception {
    startControllers("");
  }

  /** Also creates the pods of deployments, binds claims to volumes, and schedules pods. */
  void startWithScheduler() throws Exception {
    startControllers(",deployment,replicaset,persistentvolume-binder,pvc-protection");
    run("kube-scheduler", "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false");
  }

  /** Starts no controllers. The URLs are those of the discovery document for service accounts. */
  void startApiServer(String issuer, String jwksUri) throws Exception {
    Distribution.deleteTree(directory);
    Files.createDirectories(directory);
    String etcd = "http://127.0.0.1:" + ReservedPort.next();
    run(
        "etcd",
        "--data-dir=etcd --unsafe-no-fsync --listen-peer-urls=http://127.0.0.1:0"
            + (" --listen-client-urls=" + etcd + " --advertise-client-urls=" + etcd));
    writeCredentials();
    run(
        "kube-apiserver",
        "--bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
            + " --cert-dir=. --token-auth-file=tokens --authorization-mode=RBAC"
            + " --service-account-key-file=accounts.key"
            + (" --service-account-issuer=" + issuer + " --service-account-jwks-uri=" + jwksUri)
            + " --service-account-signing-key-file=accounts.key"
            + " --service-cluster-ip-range=10.96.0.0/16"
            + (" --etcd-servers=" + etcd + " --secure-port=" + port));
    Await.value(
        "the API server",
        Await.PATIENCE,
        () -> {
          http = HttpClient.newBuilder().sslContext(CaFile.sslContext(certificate())).build();
          // The controller manager exits if the server is not healthy within ten seconds.
          return send("GET", "/readyz", "");
        });
  }

  private void startControllers(String further) throws Exception {
    startApiServer(url(), url() + "/openid/v1/jwks");
    run(
        "kube-controller-manager",
        "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false"
            + " --controllers=statefulset,disruption,job,serviceaccount,garbagecollector"
            + further);
  }

  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  String url() {
    return "https://127.0.0.1:" + port;
  }

  int port() {
    return port;
  }

  Path directory() {
    return directory;
  }

  Path certificate() {
    return directory.resolve("apiserver.crt");
  }

  /** Calls the API as an administrator; a PATCH is a merge patch. */
  JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
    return JSON.readTree(send(method, path, body));
  }

  private String send(String method, String path, String body)
      throws IOException, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create(url() + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", type)
                .method(method, BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(method + " " + path + ": " + response.body());
    }
    return response.body();
  }

  /** Runs Helm with arguments that are separated by spaces. */
  Command.Ended helm(String arguments) throws IOException, InterruptedException {
    return Command.run(
        command("helm", arguments),
        Map.of("KUBECONFIG", directory.resolve("kubeconfig").toString()),
        Await.PATIENCE);
  }

  private void writeCredentials() throws Exception {
    Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n");
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        directory.resolve("accounts.key"),
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(key)
            + "\n-----END PRIVATE KEY-----\n");
    Files.writeString(
        directory.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: admin}}]
        clusters:
          - {name: test, cluster: {server: "https://127.0.0.1:%s", certificate-authority: "%s"}}
        users: [{name: admin, user: {token: "%s"}}]
        """
            .formatted(port, certificate(), token));
  }

  private void run(String program, String arguments) throws IOException {
    processes.push(
        new ProcessBuilder(command(program, arguments))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(program + ".log").toFile())
            .start());
  }

  private static List<String> command(String program, String arguments) {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
    command.add(0, Path.of(System.getProperty(PROGRAMS), program).toString());
    return command;
  }
}
