package io.quorate.system.acceptance.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.client.NodeTls;
import io.quorate.client.QuorateClient;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Rotates a cluster's CA and all its certificates by the steps in {@code quorate certs ca --help},
 * while clients of all kinds write and read. No request may fail.
 */
final class CertificateRotation {
  private static final Duration LIFETIME = Duration.ofDays(30);

  private final DevCluster cluster;
  private final Path directory;

  /** The directory keeps certificates that have been replaced. */
  CertificateRotation(DevCluster cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
  }

  void run() throws Exception {
    CertificateAuthority authority = new CertificateAuthority(cluster.data().resolve("certs"));
    issue(authority, CertificateKind.CLIENT, "client");
    Map<String, Port> ports = ports(cluster);
    String oldIssuer = issuer(ports.get("gateway"), authority);

    NodeTls nodeTls =
        new NodeTls(
            authority.certificate("client"),
            authority.privateKey("client"),
            authority.certificateFile());
    QuorateClient.Builder throughGateway =
        QuorateClient.builder(cluster.url()).ca(authority.certificateFile());
    QuorateClient.Builder direct =
        QuorateClient.builder(cluster.url()).ca(authority.certificateFile()).direct(nodeTls);
    RequestLoad load = new RequestLoad(cluster).withConnections();
    try (load) {
      load.with(throughGateway).with(direct);
      replaceAll(cluster, authority, ports, oldIssuer);
    }
    assertThat(load.failures()).isEmpty();
    assertThat(load.requests()).isGreaterThan(100);

    // What was open stayed open so far. A node that starts again has to be let in by all.
    cluster.node("n1").terminate();
    cluster.node("n1").restart();
    assertThat(cluster.awaitServing()).isNotNegative();
  }

  private void replaceAll(
      DevCluster cluster, CertificateAuthority authority, Map<String, Port> ports, String oldIssuer)
      throws Exception {
    SSLContext oldClient = clientOf(authority, "old");

    authority.rotate();
    issue(authority, CertificateKind.CLIENT, "new-client");
    SSLContext newClient = client(authority, "new-client");
    for (String node : cluster.nodeIds()) {
      awaitAnswer(node + " lets in who the new authority signed", ports.get(node), newClient);
    }

    for (String service : ports.keySet()) {
      issue(
          authority,
          service.equals("gateway") ? CertificateKind.GATEWAY : CertificateKind.NODE,
          service);
    }
    issue(authority, CertificateKind.CLIENT, "client");
    for (Map.Entry<String, Port> port : ports.entrySet()) {
      Await.untilTrue(
          port.getKey() + " shows its new certificate",
          () -> !port.getValue().issuer(newClient).equals(oldIssuer));
    }

    authority.retire();
    for (String node : cluster.nodeIds()) {
      Await.untilTrue(
          node + " sends away who the old authority signed",
          () -> !isLetIn(ports.get(node), oldClient));
    }
  }

  private static void issue(CertificateAuthority authority, CertificateKind holder, String name)
      throws IOException {
    boolean isClient = holder == CertificateKind.CLIENT;
    var _ =
        authority.issue(
            holder,
            name,
            isClient ? List.of() : List.of("localhost"),
            isClient ? List.of() : List.of("127.0.0.1"),
            LIFETIME);
  }

  private static Map<String, Port> ports(DevCluster cluster) {
    Map<String, Port> ports = new LinkedHashMap<>();
    for (String node : cluster.nodeIds()) {
      ports.put(node, Port.of(cluster.address(node)));
    }
    ports.put("gateway", new Port(cluster.url().getPort()));
    return ports;
  }

  /** A client with a certificate that is kept aside before it is replaced. */
  private SSLContext clientOf(CertificateAuthority authority, String name) throws IOException {
    Path certificate = directory.resolve(name + ".pem");
    Path key = directory.resolve(name + ".key");
    Files.copy(authority.certificate("client"), certificate, StandardCopyOption.REPLACE_EXISTING);
    Files.copy(authority.privateKey("client"), key, StandardCopyOption.REPLACE_EXISTING);
    return Port.client(null, certificate, key);
  }

  private static SSLContext client(CertificateAuthority authority, String name) throws IOException {
    return Port.client(null, authority.certificate(name), authority.privateKey(name));
  }

  private static String issuer(Port port, CertificateAuthority authority) throws IOException {
    return port.issuer(Port.client(authority.certificateFile(), null, null));
  }

  private static void awaitAnswer(String what, Port port, SSLContext client)
      throws InterruptedException {
    Await.untilTrue(what, () -> isLetIn(port, client));
  }

  /** A node answers this request with a refusal, but it does answer. */
  private static boolean isLetIn(Port port, SSLContext client) {
    try {
      return port.statusLine(client).startsWith("HTTP/1.1 415");
    } catch (IOException sentAway) {
      return false;
    }
  }
}
