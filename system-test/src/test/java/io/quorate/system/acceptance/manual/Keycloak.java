package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.testreport.ReservedPort;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A real Keycloak on loopback, from Maven's repositories, with the realm {@code corp} of {@code
 * keycloak-realm.json}.
 */
final class Keycloak implements AutoCloseable {
  private static final String VERSION = "26.7.0";

  /** Of all users and clients. */
  static final String SECRET = "a-test-secret";

  final Path certificate = TestIssuer.file("issuer.pem");
  private final int port;
  private final Path log;
  private final Process process;
  private final HttpClient http = newBrowser();

  Keycloak(Path directory) throws Exception {
    unpack(directory);
    log = directory.resolve("keycloak.log");
    port = ReservedPort.next();
    int plainPort = ReservedPort.next();
    ProcessBuilder builder =
        new ProcessBuilder(
            directory.resolve("keycloak-" + VERSION + "/bin/kc.sh").toString(),
            "start-dev",
            "--http-host=127.0.0.1",
            "--http-port=" + plainPort,
            "--https-port=" + port,
            "--https-certificate-file=" + certificate,
            "--https-certificate-key-file=" + TestIssuer.file("issuer-key.pem"));
    builder
        .environment()
        .putAll(
            Map.of(
                "KC_BOOTSTRAP_ADMIN_USERNAME",
                "admin",
                "KC_BOOTSTRAP_ADMIN_PASSWORD",
                SECRET,
                "JAVA_OPTS",
                "-Xmx768m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
    // Keycloak would look for SSSD on the machine's D-Bus.
    builder.environment().put("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=/nonexistent");
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private static void unpack(Path directory) throws Exception {
    Command.run(
            List.of(
                "env",
                "-C",
                directory.toString(),
                "mvn",
                "-B",
                "-q",
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy",
                "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":tar.gz",
                "-DoutputDirectory=" + directory),
            Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"),
            Await.PATIENCE)
        .orFail();
    Command.run(
            List.of(
                "tar",
                "-xzf",
                directory.resolve("keycloak-quarkus-dist-" + VERSION + ".tar.gz").toString(),
                "-C",
                directory.toString()),
            Map.of(),
            Await.PATIENCE)
        .orFail();
  }

  /** Waits for the server, and creates the realm. */
  void createRealm() throws Exception {
    String output =
        Await.until(
            "Keycloak's start",
            Await.PATIENCE.multipliedBy(3),
            () -> Files.readString(log),
            text -> text.contains("Listening on") || !process.isAlive());
    assertThat(process.isAlive()).as(output).isTrue();
    // Keycloak listens before it has set up its database.
    Await.value("Keycloak's administrator", Await.PATIENCE, this::adminToken);
    try (InputStream realm = Keycloak.class.getResourceAsStream("keycloak-realm.json")) {
      admin("POST", "", new String(realm.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  String host() {
    return "localhost:" + port;
  }

  /** A client with its own cookies, which follows no redirects. */
  HttpClient newBrowser() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream pem = Files.newInputStream(certificate)) {
      store.setCertificateEntry(
          "keycloak", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    // The JDK would send cookies in the format of RFC 2965, which browsers don't.
    CookieManager cookies =
        new CookieManager(
            null,
            (uri, cookie) -> {
              cookie.setVersion(0);
              return true;
            });
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .sslContext(tls)
        .cookieHandler(cookies)
        .build();
  }

  static HttpRequest form(String url, String form) {
    return HttpRequest.newBuilder(URI.create(url))
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(form))
        .build();
  }

  String personToken(String client, String user) throws Exception {
    return token(
        "corp",
        "grant_type=password&scope=openid&client_id=%s&client_secret=%s&username=%s&password=%s"
            .formatted(client, SECRET, user, SECRET));
  }

  String serviceToken(String client) throws Exception {
    return token(
        "corp", "grant_type=client_credentials&client_id=" + client + "&client_secret=" + SECRET);
  }

  private String adminToken() throws Exception {
    return token(
        "master", "grant_type=password&client_id=admin-cli&username=admin&password=" + SECRET);
  }

  private String token(String realm, String form) throws Exception {
    return new JsonObject(send(form(endpoint(realm, "token"), form))).getString("access_token");
  }

  String userInfo(String token) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create(endpoint("corp", "userinfo")))
            .header("Authorization", "Bearer " + token)
            .build());
  }

  private String endpoint(String realm, String name) {
    return "https://" + host() + "/realms/" + realm + "/protocol/openid-connect/" + name;
  }

  /** Calls the admin API below {@code /admin/realms}. */
  String admin(String method, String path, String body) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create("https://" + host() + "/admin/realms" + path))
            .header("Authorization", "Bearer " + adminToken())
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  /** Returns the item with this name from a list of the admin API. */
  JsonObject find(String path, String name) throws Exception {
    return new JsonArray(admin("GET", path, ""))
        .stream()
            .map(JsonObject.class::cast)
            .filter(item -> name.equals(item.getString("name")))
            .findFirst()
            .orElseThrow();
  }

  private String send(HttpRequest request) throws Exception {
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(response + " " + response.body());
    }
    return response.body();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
