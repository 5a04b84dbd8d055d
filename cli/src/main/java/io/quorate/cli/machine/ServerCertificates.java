package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.certs.CertificateRow;
import io.quorate.cli.certs.PemFiles;
import io.quorate.internal.v1.MachineProof;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.ProofExtension;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineProofs;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.ClusterCertificate.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and keys of a machine's servers. Two files can't be replaced at once, so both
 * are staged first, the certificate last, and the next command completes an interrupted
 * replacement.
 */
record ServerCertificates(MachineFiles files, Machine machine) {
  private static final String STAGED = ".new";

  /** Generates keys, and adds their public halves to a request. */
  Map<ServerKind, KeyPair> newKeys(MachineRequest.Builder request) throws IOException {
    KeyPair node = Signer.newKeys();
    KeyPair gateway = Signer.newKeys();
    request
        .setNodeKey(ByteString.copyFrom(node.getPublic().getEncoded()))
        .setGatewayKey(ByteString.copyFrom(gateway.getPublic().getEncoded()));
    proof(ServerKind.NODE, node).ifPresent(request::setNodeProof);
    proof(ServerKind.GATEWAY, gateway).ifPresent(request::setGatewayProof);
    return Map.of(ServerKind.NODE, node, ServerKind.GATEWAY, gateway);
  }

  /** Signs a server's key with the saved machine key, which only a trial's files lack. */
  private Optional<MachineProof> proof(ServerKind server, KeyPair keys) throws IOException {
    ClusterCertificate subject =
        new ClusterCertificate(
            server == ServerKind.NODE ? Kind.NODE : Kind.GATEWAY, machine.name());
    return MachineState.read(files)
        .map(MachineState::key)
        .map(key -> MachineProofs.of(subject, keys.getPublic(), key.publicBytes(), key::sign));
  }

  void install(Map<ServerKind, KeyPair> keys, MachineReply reply) throws IOException {
    for (ServerKind server : machine.servers().keySet()) {
      install(
          server,
          Objects.requireNonNull(keys.get(server)),
          server == ServerKind.NODE ? reply.getNodeCertificate() : reply.getGatewayCertificate());
    }
  }

  private void requireOwnHost(ServerKind server, X509Certificate issued) {
    List<String> hosts = CertificateRow.hosts(issued);
    if (!Hosts.contains(hosts, machine.host(server))) {
      throw CliException.conflict(
          "the %s's new certificate was not installed, because the cluster knows %s at %s, and not at %s; run: quorate machine move"
              .formatted(server, machine.name(), String.join(", ", hosts), machine.host(server)));
    }
  }

  /** Gets new certificates from the cluster; see {@link MachineClient#call} for the authority. */
  MachineReply fetch(
      MachineClient client, MachineRequest.Builder request, @Nullable MachineAuthority authority)
      throws IOException, InterruptedException {
    Map<ServerKind, KeyPair> keys = newKeys(request);
    MachineReply reply = client.call(request, authority);
    install(keys, reply);
    return reply;
  }

  /** Fails if clients would reject the certificate that {@link #issue} makes. */
  void check(ServerKind server, MachineAuthority authority, List<String> furtherHosts) {
    var _ = authority.check(server.kind, machine.name(), hosts(server, furtherHosts));
  }

  private List<String> hosts(ServerKind server, List<String> furtherHosts) {
    return Stream.of(
            List.of(HostPort.parse(machine.at(server).advertised()).host()),
            machine.hosts(),
            furtherHosts)
        .flatMap(List::stream)
        .toList();
  }

  /** Issues a certificate without the cluster. */
  void issue(
      ServerKind server, MachineAuthority authority, List<String> furtherHosts, Duration lifetime)
      throws IOException {
    List<String> hosts = hosts(server, furtherHosts);
    KeyPair keys = Signer.newKeys();
    install(
        server,
        keys,
        authority.issue(
            server.kind,
            machine.name(),
            hosts,
            keys.getPublic(),
            Signer.Validity.of(Instant.now(), lifetime),
            ProofExtension.of(proof(server, keys).orElse(MachineProof.getDefaultInstance()))));
  }

  private void install(ServerKind server, KeyPair keys, String chain) throws IOException {
    try {
      X509Certificate[] issued =
          Pem.certificates(chain.getBytes(UTF_8)).toArray(X509Certificate[]::new);
      ClusterTrust.asServers(files.authorities()).checkServerTrusted(issued, "UNKNOWN");
      requireOwnHost(server, issued[0]);
    } catch (CertificateException e) {
      throw new CliException(
          ExitCode.ERROR,
          "the %s's new certificate was not installed, because this machine would reject it; check the clock and %s: %s"
              .formatted(server, files.authorities(), e.getMessage()),
          e);
    }
    complete(server);
    files.write(server.key() + STAGED, Pem.of(keys.getPrivate()));
    files.write(server.certificate() + STAGED, chain);
    complete(server);
  }

  void completeReplacements() throws IOException {
    for (ServerKind server : machine.servers().keySet()) {
      complete(server);
    }
  }

  private void complete(ServerKind server) throws IOException {
    if (files.exists(server.certificate() + STAGED)) {
      if (files.exists(server.key() + STAGED)) {
        files.rename(server.key() + STAGED, server.key());
      }
      files.rename(server.certificate() + STAGED, server.certificate());
    }
  }

  /**
   * Whether a certificate is missing, damaged or not valid yet, lacks the machine's key, or has
   * used a third of its lifetime.
   */
  boolean areDue(Instant now) throws IOException {
    Optional<ByteString> machineKey =
        MachineState.read(files).map(state -> state.key().publicBytes());
    for (ServerKind server : machine.servers().keySet()) {
      Optional<X509Certificate> current =
          files.exists(server.key()) ? find(server) : Optional.empty();
      if (current.isEmpty() || !MachineProofs.machineKey(current.get()).equals(machineKey)) {
        return true;
      }
      Instant from = current.get().getNotBefore().toInstant();
      if (now.isBefore(from) || now.isAfter(from.plus(lifetime(current.get()).dividedBy(3)))) {
        return true;
      }
    }
    return false;
  }

  /** A server's certificate; empty if its file is missing or damaged. */
  Optional<X509Certificate> find(ServerKind server) throws IOException {
    try {
      return Pem.certificates(Files.readAllBytes(files.path(server.certificate()))).stream()
          .findFirst();
    } catch (NoSuchFileException | CertificateException unusable) {
      return Optional.empty();
    }
  }

  Instant expiry() throws IOException {
    return first().getNotAfter().toInstant();
  }

  Duration lifetime() throws IOException {
    return lifetime(first());
  }

  private static Duration lifetime(X509Certificate certificate) {
    return Duration.between(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  private X509Certificate first() throws IOException {
    return PemFiles.certificates(
            files.path(machine.servers().keySet().iterator().next().certificate()))
        .get(0);
  }
}
