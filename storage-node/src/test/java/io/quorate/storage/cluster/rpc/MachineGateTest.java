package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MachineProof;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.ProofExtension;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineProofs;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.ClusterCertificate.Kind;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.admission.MachineList;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections over TLS from the gateway of h2 to the node of h1. */
@SlowTest
@Tag(Suite.ACCESS)
final class MachineGateTest {
  private final Vertx vertx = Vertx.vertx();
  private final MachineAuthority authority =
      new MachineAuthority(Signer.authority(Duration.ofDays(1)));
  private final KeyPair h1 = Signer.newKeys();
  private final KeyPair h2 = Signer.newKeys();
  private final PeerAdmission atNode = new PeerAdmission(MachineList.EMPTY, false);
  private final PeerAdmission atGateway = new PeerAdmission(MachineList.EMPTY, false);
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final AtomicInteger served = new AtomicInteger();

  @TempDir Path directory;
  private int port;

  @BeforeEach
  void serve() throws IOException {
    listen(credentials(CertificateKind.NODE, "h1", key -> proof(Kind.NODE, "h1", key, h1)));
  }

  private void listen(LiveCredentials node) {
    port =
        vertx
            .createHttpServer(node.server(new HttpServerOptions()))
            .requestHandler(new MachineGate(atNode, this::respond))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  /** The stream never ends. */
  private void respond(HttpServerRequest request) {
    served.incrementAndGet();
    request.response().putHeader(PeerAdmission.HEADER, "served").write("open");
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aNodeClosesTheStreamsOfARemovedCallerAndTellsItWhy() throws Exception {
    HttpClient gateway = gateway(key -> proof(Kind.GATEWAY, "h2", key, h2));
    CompletableFuture<?> closed = closure(open(gateway));

    atNode.follow(remove("h2", h2));

    closed.get(5, TimeUnit.SECONDS);
    assertThat(verdict(gateway)).isEqualTo("REMOVED");
    assertThat(served).hasValue(1);
  }

  @Test
  void aCallerClosesItsStreamsToARemovedNodeAndSendsNothingMore() throws Exception {
    HttpClient gateway = gateway(key -> proof(Kind.GATEWAY, "h2", key, h2));
    CompletableFuture<?> closed = closure(open(gateway));

    atGateway.follow(remove("h1", h1));

    closed.get(5, TimeUnit.SECONDS);
    assertThatThrownBy(() -> open(gateway)).hasMessageContaining("its machine was removed");
    assertThat(served).hasValue(1);
  }

  @Test
  void theAuthorityCannotCopyAProofToAnotherKey() throws Exception {
    atNode.follow(admit("h2", h2));
    MachineProof seen = proof(Kind.GATEWAY, "h2", Signer.newKeys().getPublic(), h2);

    assertThat(verdict(gateway(key -> seen))).isEqualTo("WITHOUT_KEY");
    assertThat(verdict(gateway(key -> proof(Kind.NODE, "h2", key, h2)))).isEqualTo("WITHOUT_KEY");
    assertThat(verdict(gateway(key -> proof(Kind.GATEWAY, "h2", key, h1))))
        .isEqualTo("UNKNOWN_KEY");
    assertThat(verdict(gateway(key -> proof(Kind.GATEWAY, "h2", key, h2)))).isEqualTo("served");
  }

  @Test
  void aConnectionFromBeforeTheFirstRenewalIsDrained() throws Exception {
    HttpClient gateway = gateway(key -> MachineProof.getDefaultInstance());
    HttpClientResponse stream = open(gateway);
    CompletableFuture<?> closed = closure(stream);
    CompletableFuture<Long> announced = new CompletableFuture<>();
    stream.request().connection().goAwayHandler(frame -> announced.complete(frame.getErrorCode()));

    atNode.follow(admit("h2", h2));

    assertThat(announced.get(5, TimeUnit.SECONDS)).isZero();
    closed.get(5, TimeUnit.SECONDS);
    assertThat(verdict(gateway)).isEqualTo("WITHOUT_KEY");
  }

  @Test
  void aRenewedCallerResumesNoSessionOfItsOldCertificate() throws Exception {
    Path files = Files.createDirectory(directory.resolve("renewed"));
    LiveCredentials own =
        LiveCredentials.ofSection(
            vertx,
            "tls",
            issue(files, CertificateKind.GATEWAY, "h2", key -> MachineProof.getDefaultInstance()));
    HttpClient gateway = client(own);
    CompletableFuture<?> closed = closure(open(gateway));
    var _ = issue(files, CertificateKind.GATEWAY, "h2", key -> proof(Kind.GATEWAY, "h2", key, h2));
    CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    vertx.setPeriodic(
        20,
        timer -> {
          if (MachineProofs.isIn(own.certificate())) {
            loaded.complete(true);
          }
        });
    loaded.get(30, TimeUnit.SECONDS);

    atNode.follow(admit("h2", h2));

    closed.get(5, TimeUnit.SECONDS);
    assertThat(verdict(gateway)).isEqualTo("served");
  }

  @Test
  void aCalledNodeCannotAvoidTheCheckWithAnotherSubject() throws Exception {
    listen(unnamedServer());
    HttpClient gateway = gateway(key -> proof(Kind.GATEWAY, "h2", key, h2));
    CompletableFuture<?> closed = closure(open(gateway));

    view.getClusterBuilder().setRequiresMachineKeys(true);
    atGateway.follow(admit("h2", h2));

    closed.get(5, TimeUnit.SECONDS);
    assertThatThrownBy(() -> open(gateway)).hasMessageContaining("has no machine key");
    assertThat(served).hasValue(1);
  }

  @Test
  void aDirectClientNeedsNoMachine() throws Exception {
    view.getClusterBuilder().setRequiresMachineKeys(true);
    atNode.follow(admit("h2", h2));

    assertThat(
            verdict(
                client(
                    credentials(
                        CertificateKind.CLIENT, "h2", key -> MachineProof.getDefaultInstance()))))
        .isEqualTo("served");
  }

  private CatalogView remove(String name, KeyPair machine) {
    view.addRemovedMachinesBuilder()
        .setName(name)
        .setKeyDigest(MachineTokens.digest(bytes(machine)));
    return view.build();
  }

  private CatalogView admit(String name, KeyPair machine) {
    view.addAdmittedMachinesBuilder()
        .setName(name)
        .setKeyDigest(MachineTokens.digest(bytes(machine)))
        .setGateway(true);
    return view.build();
  }

  private String verdict(HttpClient client) {
    return String.valueOf(open(client).getHeader(PeerAdmission.HEADER));
  }

  private HttpClientResponse open(HttpClient client) {
    return client
        .request(
            new RequestOptions()
                .setServer(SocketAddress.inetSocketAddress(port, "127.0.0.1"))
                .setURI("/"))
        .compose(HttpClientRequest::send)
        .await();
  }

  private static CompletableFuture<?> closure(HttpClientResponse stream) {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    stream.request().connection().closeHandler(_ -> closed.complete(true));
    return closed;
  }

  private HttpClient gateway(Function<PublicKey, MachineProof> proof) throws IOException {
    return client(credentials(CertificateKind.GATEWAY, "h2", proof));
  }

  private HttpClient client(LiveCredentials credentials) {
    return atGateway.guard(
        new ProbedClient(
            vertx,
            credentials.client(RaftTransportOptions.httpClientOptions().setConnectTimeout(30_000)),
            30_000));
  }

  private LiveCredentials credentials(
      CertificateKind kind, String name, Function<PublicKey, MachineProof> proof)
      throws IOException {
    return LiveCredentials.ofSection(
        vertx, "tls", issue(Files.createTempDirectory(directory, name), kind, name, proof));
  }

  private TlsFiles issue(
      Path files, CertificateKind kind, String name, Function<PublicKey, MachineProof> proof)
      throws IOException {
    KeyPair keys = Signer.newKeys();
    String chain =
        authority.issue(
            kind,
            name,
            List.of("127.0.0.1"),
            keys.getPublic(),
            Signer.Validity.of(Instant.now(), Duration.ofHours(1)),
            ProofExtension.of(proof.apply(keys.getPublic())));
    return save(files, chain, keys);
  }

  /**
   * What a stolen authority can sign: a certificate for the node's host, of no server's subject.
   */
  private LiveCredentials unnamedServer() throws Exception {
    KeyPair keys = Signer.newKeys();
    X509Certificate issuer = authority.signer().certificate();
    X509CertificateHolder signed =
        new JcaX509v3CertificateBuilder(
                issuer,
                BigInteger.ONE,
                issuer.getNotBefore(),
                issuer.getNotAfter(),
                new X500Principal("CN=other"),
                keys.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(authority.signer().key()));
    String chain = Pem.of(List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    return LiveCredentials.ofSection(
        vertx, "tls", save(Files.createTempDirectory(directory, "other"), chain, keys));
  }

  private TlsFiles save(Path files, String chain, KeyPair keys) throws IOException {
    return new TlsFiles(
        Files.writeString(files.resolve("own.pem"), chain),
        Files.writeString(files.resolve("own.key"), Pem.of(keys.getPrivate())),
        Optional.of(
            Files.writeString(
                files.resolve("ca.pem"), Pem.of(List.of(authority.signer().certificate())))));
  }

  private static MachineProof proof(Kind kind, String name, PublicKey key, KeyPair machine) {
    return MachineProofs.of(
        new ClusterCertificate(kind, name),
        key,
        bytes(machine),
        statement -> MachineSignatures.sign(statement, machine.getPrivate()));
  }

  private static ByteString bytes(KeyPair machine) {
    return ByteString.copyFrom(machine.getPublic().getEncoded());
  }
}
