package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.RejectedServers;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections between two servers, with keys that BoringSSL does and does not support. */
final class TlsProvidersTest {
  @TempDir Path directory;
  private final Vertx vertx = Vertx.vertx();
  private final Semaphore failuresAtServer = new Semaphore(0);

  @BeforeEach
  void requireBoringSsl() {
    assumeTrue(System.getProperty("os.name").equals("Linux"));
    assertThat(OpenSsl.unavailabilityCause()).isNull();
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @ParameterizedTest
  @CsvSource({"secp256r1, BoringSSL", "secp384r1, BoringSSL", "RSA, BoringSSL", "secp521r1, JDK"})
  @SlowTest
  @Tag(Suite.ACCESS)
  void theKeysDecideOnTheProvider(String kind, String provider) throws Exception {
    KeyPair authority = keys(kind);
    int port = serve(credentials(authority, kind));

    assertThat(get(credentials(authority, kind), "127.0.0.1", port)).isEqualTo(provider);
  }

  @ParameterizedTest
  @CsvSource({"secp256r1, secp521r1", "secp521r1, secp256r1"})
  void aPeerWithAnUnexpectedKeyIsServedAtItsSecondAttempt(String serverKind, String clientKind)
      throws Exception {
    KeyPair authority = keys("secp256r1");
    int port = serve(credentials(authority, serverKind));
    LiveCredentials client = credentials(authority, clientKind);
    assertThatThrownBy(() -> get(client, "127.0.0.1", port)).isInstanceOf(Exception.class);
    // A client that can't sign fails first, and the server learns of it only from its alert.
    assertThat(failuresAtServer.tryAcquire(30, TimeUnit.SECONDS)).isTrue();

    assertThat(get(client, "127.0.0.1", port)).isEqualTo("JDK");
  }

  @Test
  void aRejectedServerIsReportedWithTheReason() throws Exception {
    KeyPair authority = keys("secp256r1");
    int port = serve(credentials(authority, "secp256r1"));
    LiveCredentials trusting = credentials(authority, "secp256r1");
    LiveCredentials stranger = credentials(keys("secp256r1"), "secp256r1");

    assertThatThrownBy(() -> get(trusting, "localhost", port))
        .isInstanceOf(SSLHandshakeException.class);
    assertThatThrownBy(() -> get(stranger, "127.0.0.1", port))
        .isInstanceOf(SSLHandshakeException.class);

    assertThat(trusting.rejectedServers())
        .map(RejectedServers.Rejection::detail)
        .singleElement()
        .asString()
        .contains("is for [127.0.0.1], not for localhost");
    assertThat(stranger.rejectedServers())
        .map(RejectedServers.Rejection::detail)
        .singleElement()
        .asString()
        .contains("is not trusted");
    assertThat(get(trusting, "127.0.0.1", port)).isEqualTo("BoringSSL");
  }

  private int serve(LiveCredentials credentials) {
    return vertx
        .createHttpServer(credentials.server(new HttpServerOptions()))
        .requestHandler(request -> request.response().end(provider(request)))
        .exceptionHandler(failure -> failuresAtServer.release())
        .listen(0, "127.0.0.1")
        .await()
        .actualPort();
  }

  private static String provider(HttpServerRequest request) {
    SslHandler tls = NettyChannels.of(request.connection()).pipeline().get(SslHandler.class);
    return tls.engine() instanceof OpenSslEngine ? "BoringSSL" : "JDK";
  }

  /** Returns the server's provider, for a new connection. */
  private String get(LiveCredentials credentials, String host, int port) {
    HttpClientAgent client =
        vertx.createHttpClient(
            credentials.client(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)));
    try {
      return client
          .request(HttpMethod.GET, port, host, "/")
          .compose(request -> request.send().compose(HttpClientResponse::body))
          .await()
          .toString();
    } finally {
      client.close().await();
    }
  }

  private LiveCredentials credentials(KeyPair authority, String kind) throws Exception {
    Path files = Files.createTempDirectory(directory, kind);
    KeyPair own = keys(kind);
    return LiveCredentials.ofSection(
        vertx,
        "tls",
        new TlsFiles(
            pem(files.resolve("own.pem"), "CERTIFICATE", certificate(authority, own)),
            pem(files.resolve("own.key"), "PRIVATE KEY", own.getPrivate().getEncoded()),
            Optional.of(
                pem(files.resolve("ca.pem"), "CERTIFICATE", certificate(authority, authority)))));
  }

  private static KeyPair keys(String kind) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(kind.startsWith("sec") ? "EC" : kind);
    if (kind.startsWith("sec")) {
      generator.initialize(new ECGenParameterSpec(kind));
    } else {
      generator.initialize(2048);
    }
    return generator.generateKeyPair();
  }

  private static byte[] certificate(KeyPair authority, KeyPair subject)
      throws IOException, OperatorCreationException {
    boolean isAuthority = subject.equals(authority);
    String signature =
        authority.getPublic().getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    return new JcaX509v3CertificateBuilder(
            new X500Name("CN=authority"),
            BigInteger.ONE,
            Date.from(Instant.now().minusSeconds(3_600)),
            Date.from(Instant.now().plusSeconds(3_600)),
            new X500Name(isAuthority ? "CN=authority" : "CN=server"),
            subject.getPublic())
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
        .addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
        .build(new JcaContentSignerBuilder(signature).build(authority.getPrivate()))
        .getEncoded();
  }

  private static Path pem(Path file, String type, byte[] der) throws IOException {
    return Files.writeString(
        file,
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(type, Base64.getMimeEncoder().encodeToString(der), type));
  }
}
