package io.quorate.proto.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificates of two authorities that don't know each other, each for node n1 on this machine. */
class LiveCredentialsTest {
  @TempDir Path directory;
  private final Vertx vertx = Vertx.vertx();

  @BeforeEach
  void beginWithOne() throws IOException {
    install("one-n1", "one-ca");
  }

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @Test
  void bothSidesShowWhoTheyAre() throws Exception {
    LiveCredentials credentials = open();
    int port = serve(credentials);
    assertThat(get(client(credentials, new HttpClientOptions()), port))
        .isEqualTo("HTTP_2 TLSv1.3 " + Optional.of(n1()));
  }

  /**
   * The leaf outlasts the intermediate. The short-lived root has the name and the key of the other
   * one.
   */
  @ParameterizedTest
  @CsvSource({
    "chain-ca, CN=middle",
    "chain-short-ca, CN=root",
    "chain-short-ca chain-ca, CN=middle",
    "one-ca chain-short-ca, CN=root"
  })
  void aChainEndsWithItsEarliestExpiry(String authorities, String first) throws Exception {
    install("chain-leaf", "chain-ca");
    Files.writeString(file("ca"), "");
    for (String name : authorities.split(" ", -1)) {
      Files.write(file("ca"), resource(name + ".pem").readAllBytes(), StandardOpenOption.APPEND);
    }
    assertThat(open().state().expiry())
        .startsWith(first.equals("CN=root") ? "2054-" : "2081-")
        .contains(first);
  }

  @Test
  void filesMayHaveAByteOrderMarkOrBeUtf16() throws Exception {
    for (String name : List.of("certificate", "key", "ca")) {
      Path file = directory.resolve(name);
      Charset charset =
          name.equals("certificate") ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16LE;
      Files.writeString(file, "\ufeff" + Files.readString(file), charset);
    }
    LiveCredentials credentials = open();
    int port = serve(credentials);
    assertThat(get(client(credentials, new HttpClientOptions()), port)).startsWith("HTTP_2");
  }

  @Test
  void whoShowsNothingOrSpeaksAnOldVersionIsSentAway() throws Exception {
    LiveCredentials credentials = open();
    int port = serve(credentials);
    HttpClientAgent anonymous =
        vertx.createHttpClient(new HttpClientOptions().setSsl(true).setTrustAll(true));
    assertThatThrownBy(() -> get(anonymous, port)).isInstanceOf(ExecutionException.class);
    HttpClientOptions old = new HttpClientOptions();
    credentials.client(old).setEnabledSecureTransportProtocols(java.util.Set.of("TLSv1.1"));
    assertThatThrownBy(() -> get(vertx.createHttpClient(old), port))
        .isInstanceOf(ExecutionException.class);
  }

  @Test
  void aServerMustBeWhereItsCertificateSays() throws Exception {
    LiveCredentials credentials = open();
    int port = serve(credentials);
    HttpClientAgent client = client(credentials, new HttpClientOptions());
    assertThatThrownBy(() -> get(client, "127.0.0.2", port))
        .hasCauseInstanceOf(SSLHandshakeException.class);
    assertThat(credentials.rejectedServers())
        .singleElement()
        .extracting(RejectedServers.Rejection::detail)
        .asString()
        .contains("is for [localhost, 127.0.0.1], not for 127.0.0.2");
  }

  @Test
  void anUntrustedServerIsReportedUntilItIsTrusted() throws Exception {
    int port = serve(credentialsOf("two-n1", "two-ca"));
    install("one-n1", "one-ca");
    LiveCredentials credentials = open();
    HttpClientAgent client = client(credentials, new HttpClientOptions());
    assertThatThrownBy(() -> get(client, port)).hasCauseInstanceOf(SSLHandshakeException.class);
    assertThat(credentials.rejectedServers())
        .singleElement()
        .extracting(RejectedServers.Rejection::detail)
        .asString()
        .contains("authority two", "is not trusted");

    install("two-n1", "two-ca");
    credentials.look(Instant.now());
    credentials.look(Instant.now());
    assertThat(get(client, port)).startsWith("HTTP_2");
    assertThat(credentials.rejectedServers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "one-n1, two-ca, would reject this server's own certificate",
    "two-n1, one-ca, would reject this server's own certificate",
    "chain-leaf, chain-ca, is not a certificate of this server"
  })
  void aServerKeepsItsFilesIfNewOnesWouldLockItOut(String leaf, String ca, String reason)
      throws Exception {
    LiveCredentials credentials = LiveCredentials.readAsServer(vertx, files());
    LiveCredentials edge =
        LiveCredentials.readAsServer(
            vertx, new TlsFiles(file("certificate"), file("key"), Optional.empty()));
    edge.rejectWith(credentials);
    HttpClientAgent peer = client(credentialsOf("one-n1", "one-ca"), new HttpClientOptions());
    int port = serve(credentials);

    install(leaf, ca);

    assertThatThrownBy(() -> credentials.requireLoadable("tls")).hasMessageContaining(reason);
    for (LiveCredentials each : List.of(credentials, credentials, edge, edge)) {
      assertThat(each.look(Instant.now())).isFalse();
    }
    assertThat(credentials.state().refusal()).contains(reason);
    assertThat(get(peer, port)).startsWith("HTTP_2");
  }

  @Test
  void aServerWhoseOwnAuthorityOnlyItsPeersTrustLoadsNewFiles() throws Exception {
    install("one-n1", "two-ca");
    LiveCredentials credentials = LiveCredentials.readAsServer(vertx, files());

    install("two-n1", "one-ca");
    credentials.look(Instant.now());

    assertThat(credentials.look(Instant.now())).isTrue();
  }

  @Test
  void changedFilesAreUsedByServersAndClientsThatRun() throws Exception {
    LiveCredentials credentials = open();
    int port = serve(credentials);
    HttpClientAgent outdated = client(credentialsOf("one-n1", "one-ca"), new HttpClientOptions());
    HttpClientAgent client =
        client(credentials, new HttpClientOptions().setKeepAliveTimeout(1).setKeepAlive(false));
    assertThat(get(client, port)).startsWith("HTTP_2");

    install("two-n1", "two-ca");
    assertThat(credentials.look(Instant.now())).as("the files may still be changing").isFalse();
    assertThat(credentials.look(Instant.now())).isTrue();

    HttpClientAgent others = client(credentialsOf("two-n1", "two-ca"), new HttpClientOptions());
    assertThat(get(others, port)).isEqualTo("HTTP_2 TLSv1.3 " + Optional.of(n1()));
    assertThatThrownBy(() -> get(outdated, port)).isInstanceOf(ExecutionException.class);
    assertThat(get(client(credentials, new HttpClientOptions()), port)).startsWith("HTTP_2");
  }

  @Test
  void filesThatCantBeUsedChangeNothing() throws Exception {
    LiveCredentials credentials = open();
    int port = serve(credentials);

    install("expired", "one-ca");
    lookTwice(credentials);
    assertThat(credentials.state().refusal()).contains("has expired at 2020-02-01");

    Files.write(file("key"), resource("two-n1.key").readAllBytes());
    lookTwice(credentials);
    assertThat(credentials.state().refusal()).contains("is not the key of the certificate");

    Files.delete(file("certificate"));
    lookTwice(credentials);
    assertThat(credentials.state().refusal()).contains("is empty or can't be read");

    Files.writeString(file("certificate"), "-----BEGIN CERTIFICATE-----\nMIIB");
    lookTwice(credentials);
    assertThat(credentials.state().refusal())
        .contains("can't be loaded as a certificate and its private key");
    assertThat(get(client(credentials, new HttpClientOptions()), port)).startsWith("HTTP_2");

    install("one-n1", "one-ca");
    lookTwice(credentials);
    assertThat(credentials.state().refusal()).isNull();
  }

  @Test
  void aCertificateThatIsNotValidYetIsLoadedWhenItIs() throws Exception {
    LiveCredentials credentials = open();
    Instant validFrom = credentialsOf("two-n1", "two-ca").state().issuedAt();
    Instant earlier = validFrom.minusSeconds(1);
    install("two-n1", "two-ca");

    assertThat(credentials.look(earlier)).isFalse();
    assertThat(credentials.look(earlier)).isFalse();
    assertThat(credentials.state().refusal()).contains("is not valid before " + validFrom);

    assertThat(credentials.look(validFrom)).isTrue();
    assertThat(credentials.state().refusal()).isNull();
  }

  @Test
  void nothingOfAKeyIsTold() throws Exception {
    PemContents contents = PemContents.read(files());
    assertThat(contents.toString()).doesNotContain("BEGIN");
    Files.writeString(
        file("key"), "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----");
    assertThatThrownBy(this::open).hasMessageNotContaining("c2VjcmV0").hasMessageContaining("key");
  }

  private static ClusterCertificate n1() {
    return new ClusterCertificate(ClusterCertificate.Kind.NODE, "n1");
  }

  private static void lookTwice(LiveCredentials credentials) {
    var _ = credentials.look(Instant.now());
    assertThat(credentials.look(Instant.now())).isFalse();
  }

  private LiveCredentials open() {
    return LiveCredentials.read(vertx, files());
  }

  private TlsFiles files() {
    return new TlsFiles(file("certificate"), file("key"), Optional.of(file("ca")));
  }

  /** Of other files, which do not change. */
  private LiveCredentials credentialsOf(String leaf, String ca) throws IOException {
    Path other = Files.createTempDirectory(directory, leaf);
    install(other, leaf, ca);
    return LiveCredentials.open(
        vertx,
        new TlsFiles(
            other.resolve("certificate"), other.resolve("key"), Optional.of(other.resolve("ca"))));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void install(String leaf, String ca) throws IOException {
    install(directory, leaf, ca);
  }

  private static void install(Path into, String leaf, String ca) throws IOException {
    Files.write(into.resolve("certificate"), resource(leaf + ".pem").readAllBytes());
    Files.write(into.resolve("key"), resource(leaf + ".key").readAllBytes());
    Files.write(into.resolve("ca"), resource(ca + ".pem").readAllBytes());
  }

  private static InputStream resource(String name) {
    return LiveCredentialsTest.class.getResourceAsStream(name);
  }

  private int serve(LiveCredentials credentials) throws Exception {
    HttpServerOptions options = credentials.server(new HttpServerOptions());
    HttpServer server =
        vertx
            .createHttpServer(options)
            .requestHandler(request ->
                request
                    .response()
                    .end(
                        request.version()
                            + " "
                            + request.sslSession().getProtocol()
                            + " "
                            + ClusterCertificate.ofPeer(request.sslSession())));
    int port = await(server.listen(0, "0.0.0.0")).actualPort();
    credentials.follow(server, options);
    return port;
  }

  private HttpClientAgent client(LiveCredentials credentials, HttpClientOptions options) {
    return vertx.createHttpClient(
        credentials.client(options.setProtocolVersion(HttpVersion.HTTP_2)));
  }

  private static String get(HttpClientAgent client, int port) throws Exception {
    return get(client, "127.0.0.1", port);
  }

  private static String get(HttpClientAgent client, String host, int port) throws Exception {
    return await(
        client
            .request(HttpMethod.GET, port, host, "/")
            .compose(HttpClientRequest::send)
            .compose(response -> response.body())
            .map(Object::toString));
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
