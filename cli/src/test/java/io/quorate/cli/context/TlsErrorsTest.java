package io.quorate.cli.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import io.quorate.model.certs.CertificateKind;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands say about a gateway's certificate that they reject. */
final class TlsErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "none, 127.0.0.1, PT1H, is not trusted, Add --ca ca.pem",
    "other, 127.0.0.1, PT1H, is not trusted, Add --ca ca.pem",
    "issuer, 127.0.0.2, PT1H, is for another host name, Use a host name that is in the certificate",
    "issuer, 127.0.0.1, -PT1M, has expired, certificate renewed"
  })
  void theErrorNamesTheFaultAndItsRemedy(
      String trusted,
      String address,
      Duration lifetime,
      String fault,
      String remedy,
      @TempDir Path home)
      throws IOException {
    new CertificateAuthority(home.resolve("other")).create();
    CertificateAuthority issuer = new CertificateAuthority(home.resolve("issuer"));
    issuer.create();

    Path records =
        Files.writeString(home.resolve("keys.jsonl"), "{\"key\":\"a\",\"value\":\"b\"}\n");
    try (FakeGateway gateway = FakeGateway.withTls(tls(issuer, "g", address, lifetime))) {
      Cli cli = Cli.signedIn(home, gateway);
      if (!trusted.equals("none")) {
        cli.with("QUORATE_CA", home.resolve(trusted).resolve("ca.pem").toString());
      }
      for (Cli.Result result :
          List.of(
              cli.runWith("secret".getBytes(StandardCharsets.UTF_8), "login", "--password-stdin"),
              cli.run("kv", "put", "a", "b"),
              cli.run("kv", "import", records.toString(), "--retry-for", "3"))) {
        assertThat(result.err())
            .contains("the certificate of " + gateway.url() + " " + fault, remedy)
            .doesNotContain("PKIX", "Is the cluster running");
        assertThat(result.code()).isEqualTo(ExitCode.UNAVAILABLE);
      }
      assertThat(gateway.handshakes()).as("one for each command").isEqualTo(3);
    }
  }

  @Test
  void aClientGivesUpOnlyWhenItHasRejectedEveryGateway(@TempDir Path home) throws IOException {
    CertificateAuthority issuer = new CertificateAuthority(home);
    issuer.create();
    SSLContext expired = tls(issuer, "old", "127.0.0.1", Duration.ofMinutes(-1));
    try (FakeGateway first = FakeGateway.withTls(expired);
        FakeGateway second = FakeGateway.withTls(expired);
        FakeGateway valid =
            FakeGateway.withTls(tls(issuer, "new", "127.0.0.1", Duration.ofHours(1)))) {
      assertThatThrownBy(() -> put(issuer, first, second)).hasMessageContaining("has expired");
      assertThat(List.of(first.handshakes(), second.handshakes())).containsExactly(1, 1);

      put(issuer, first, valid);
      assertThat(valid.requests()).containsExactly("PUT /v1/kv/a");
    }
  }

  private static void put(CertificateAuthority issuer, FakeGateway first, FakeGateway second)
      throws IOException {
    try (QuorateClient client =
        QuorateClient.builder(List.of(URI.create(first.url()), URI.create(second.url())))
            .ca(issuer.certificateFile())
            .tokens(TokenStore.of(Tokens.of("token-default")))
            .build()) {
      var _ = client.kv().put("a", new byte[1]);
    }
  }

  private static SSLContext tls(
      CertificateAuthority issuer, String name, String address, Duration lifetime)
      throws IOException {
    Path certificate =
        issuer.issue(CertificateKind.GATEWAY, name, List.of(), List.of(address), lifetime);
    SslContext tls =
        SslContextBuilder.forServer(certificate.toFile(), issuer.privateKey(name).toFile())
            .sslProvider(SslProvider.JDK)
            .build();
    return ((JdkSslContext) tls).context();
  }
}
