package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A kube-apiserver on loopback that stores its objects in a tenant of its own. */
final class ApiServer implements AutoCloseable {
  private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";

  private final String token = UUID.randomUUID().toString();
  private final Path ca;
  private final int port;
  private final Process process;

  /** Creates the tenant, and starts the server without waiting for it. */
  ApiServer(EtcdCluster etcd, String tenant, List<URI> endpoints) throws IOException {
    this(etcd, tenant, endpoints, List.of());
  }

  /** The same with further flags. */
  ApiServer(EtcdCluster etcd, String tenant, List<URI> endpoints, List<String> flags)
      throws IOException {
    this(
        etcd.cluster().data().resolve("kube-" + tenant),
        etcd.ca(),
        Stream.concat(createTenant(etcd, tenant, endpoints), flags.stream()).toList());
  }

  /**
   * Starts a server for an existing tenant, which the flags name. The gateway's certificate and key
   * must be beside {@code ca}.
   */
  ApiServer(Path directory, Path ca, List<String> flags) throws IOException {
    this.ca = ca;
    this.port = ReservedPort.next();
    // The gateway's certificate names the loopback address, so this server uses it too.
    Path certificate = ca.resolveSibling("gateway.pem");
    Path key = ca.resolveSibling("gateway.key");
    ProcessBuilder builder =
        new ProcessBuilder(
                "kube-apiserver",
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--tls-cert-file=" + certificate,
                "--tls-private-key-file=" + key,
                "--token-auth-file="
                    + Files.writeString(
                        directory.resolve("tokens.csv"), token + ",test,test,system:masters\n"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=" + certificate,
                "--service-account-signing-key-file=" + key,
                "--service-cluster-ip-range=192.0.2.0/24")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("apiserver.txt").toFile());
    builder.command().addAll(flags);
    this.process = builder.start();
  }

  /** Returns the flags with which a server connects to the new tenant. */
  private static Stream<String> createTenant(EtcdCluster etcd, String tenant, List<URI> endpoints)
      throws IOException {
    Path directory = etcd.cluster().data().resolve("kube-" + tenant);
    etcd.createTenant(tenant);
    etcd.staff("etcd client kube --tenant " + tenant + " --dir " + directory).orFail();
    return Stream.of(
        "--etcd-servers=" + endpoints.stream().map(URI::toString).collect(Collectors.joining(",")),
        "--etcd-cafile=" + etcd.ca(),
        "--etcd-certfile=" + directory.resolve("kube.pem"),
        "--etcd-keyfile=" + directory.resolve("kube.key"));
  }

  void awaitReady() throws InterruptedException {
    var _ =
        Await.until(
            "the API server is ready",
            Duration.ofMinutes(4),
            () -> curl("/readyz").out(),
            "ok"::equals);
  }

  /** Writes the file with which other programs of Kubernetes reach this server. */
  Path writeKubeconfig(Path file) throws IOException {
    return Files.writeString(
        file,
        """
        {"apiVersion": "v1", "kind": "Config", "current-context": "test",
         "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
         "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:%s", "certificate-authority": "%s"}}],
         "users": [{"name": "test", "user": {"token": "%s"}}]}
        """
            .formatted(port, ca.toAbsolutePath(), token));
  }

  /** Creates a config map; false if the server reports an error other than that it exists. */
  boolean create(String name) throws IOException, InterruptedException {
    String response =
        curl(
                CONFIG_MAPS,
                "-H",
                "Content-Type: application/json",
                "-d",
                "{\"metadata\":{\"name\":\"" + name + "\"}}")
            .out();
    return response.contains("\"uid\"") || response.contains("AlreadyExists");
  }

  void delete(String name) throws IOException, InterruptedException {
    assertThat(curl(CONFIG_MAPS + "/" + name, "-X", "DELETE").out()).contains("Success");
  }

  /**
   * The names of the config maps in the server's watch cache, which only events and reloads fill.
   */
  List<String> cachedNames() throws IOException, InterruptedException {
    List<String> names = new ArrayList<>();
    for (JsonNode item :
        Json.parse(curl(CONFIG_MAPS + "?resourceVersion=0").orFail().out()).path("items")) {
      names.add(item.at("/metadata/name").asText());
    }
    return names;
  }

  /** How often the watch cache of each resource was filled by a list. */
  List<String> cacheLoads() throws IOException, InterruptedException {
    return curl("/metrics")
        .orFail()
        .out()
        .lines()
        .filter(line -> line.startsWith("apiserver_watch_cache_initializations_total"))
        .toList();
  }

  /** Returns the body of any response. A PATCH is a merge patch. */
  String send(String method, String path, String json) throws IOException, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    return curl(path, "-X", method, "-H", "Content-Type: " + type, "-d", json).out();
  }

  private Command.Ended curl(String path, String... options)
      throws IOException, InterruptedException {
    Stream<String> fixed =
        Stream.of(
            "curl",
            "-s",
            "--noproxy",
            "*",
            "--max-time",
            "50",
            "--cacert",
            ca.toString(),
            "-H",
            "Authorization: Bearer " + token,
            "https://127.0.0.1:" + port + path);
    return Command.run(Stream.concat(fixed, Stream.of(options)).toList(), Map.of(), Await.PATIENCE);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
