package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.LockRequest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway that trusts the test as its proxy. */
@SlowTest
@Tag(Suite.ACCESS)
final class TrustedProxyIT {
  @AutoClose private static EtcdCluster etcd;
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> settings =
        Map.of("QUORATE_AUTH_TRUSTED_PROXIES", "127.0.0.1/32", "QUORATE_AUTH_WRONG_PASSWORDS", "2");
    etcd =
        EtcdCluster.start(
            "trusted-proxy", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
  }

  private static HttpRequest.Builder from(String client, URI url, String method, String body) {
    return HttpRequest.newBuilder(url)
        .header("X-Forwarded-For", "203.0.113.9, " + client)
        .method(method, HttpRequest.BodyPublishers.ofString(body));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> login(String client, String password) throws Exception {
    String body =
        JsonObject.of("tenant", "default", "username", "admin", "password", password).encode();
    return send(
        from(client, etcd.cluster().url().resolve("/v1/auth/login"), "POST", body)
            .header("Content-Type", "application/json"));
  }

  private static HttpRequest.Builder signedIn(
      String client, String method, String path, String body) throws IOException {
    return from(client, etcd.cluster().url().resolve(path), method, body)
        .header("Authorization", etcd.cluster().signIn("default").authorization());
  }

  private static void awaitAudited(String client, String action) throws Exception {
    Cli staff = new Cli(etcd.cluster(), etcd.cluster().signIn("system"));
    Await.until(
        "the audit line",
        Duration.ofSeconds(30),
        () -> staff.runInProcess("audit", "list", "--action", action).orFail().out(),
        lines -> lines.contains(client));
  }

  @Test
  void wrongPasswordsThrottleOnlyTheirClient() throws Exception {
    assertThat(login("192.0.2.1", "wrong").statusCode()).isEqualTo(401);
    assertThat(login("192.0.2.1", "wrong").statusCode()).isEqualTo(401);
    assertThat(login("192.0.2.1", etcd.cluster().password()).statusCode()).isEqualTo(429);
    assertThat(login("192.0.2.2", etcd.cluster().password()).statusCode()).isEqualTo(200);
    assertThat(send(signedIn("192.0.2.3", "GET", "/admin/v1/sessions", "")).body())
        .contains("192.0.2.2");
    awaitAudited("192.0.2.2", "session.start");
  }

  @Test
  void locksShowTheClientOverHttpAndGrpc() throws Exception {
    assertThat(send(signedIn("2001:db8::4", "POST", "/v1/locks/http?ttl=5m", "")).statusCode())
        .isEqualTo(200);
    // That request has upgraded the connection to HTTP/2.
    byte[] message =
        LockRequest.newBuilder()
            .setName(ByteString.copyFromUtf8("grpc"))
            .setTtlMs(300_000)
            .build()
            .toByteArray();
    byte[] frame =
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    send(
        signedIn("192.0.2.5", "POST", "/quorate.v1.Lock/Lock", "")
            .header("Content-Type", "application/grpc")
            .POST(HttpRequest.BodyPublishers.ofByteArray(frame)));
    assertThat(send(signedIn("192.0.2.3", "GET", "/v1/locks", "")).body())
        .contains("2001:db8:0:0:0:0:0:4", "192.0.2.5");
  }

  @Test
  void theEtcdPortAuditsTheClient() throws Exception {
    String body = JsonObject.of("name", "etcd/nobody", "password", "wrong").encode();
    send(
        from("192.0.2.6", etcd.url().resolve("/v3/auth/authenticate"), "POST", body)
            .version(HttpClient.Version.HTTP_1_1));
    awaitAudited("192.0.2.6", "session.start");
  }

  @Test
  void aProxyMayNotCacheTheHistoryOfAKey() throws Exception {
    HttpResponse<String> history = send(signedIn("192.0.2.3", "GET", "/v1/history?key=k", ""));
    assertThat(history.statusCode()).isEqualTo(200);
    assertThat(history.headers().firstValue("Cache-Control")).contains("no-store");
  }
}
