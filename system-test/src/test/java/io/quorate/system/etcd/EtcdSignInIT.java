package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static io.quorate.system.etcd.EtcdCluster.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.etcd.v3.AuthenticateResponse;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tokens of the etcd port, with lifetimes of seconds. */
@SlowTest
@Tag(Suite.ETCD)
final class EtcdSignInIT {
  private static final String INVALID = "UNAUTHENTICATED: etcdserver: invalid auth token";
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.start(
            "etcd-sign-in",
            new DevCluster.Options(
                    1,
                    1,
                    Map.of(
                        "QUORATE_AUTH_ACCESS_TOKEN_MS",
                        "10000",
                        "QUORATE_ETCD_TOKEN_IDLE_MS",
                        "8000"),
                    false)
                .forBusyMachine());
    etcd.createTenant("acme");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static JsonNode staff(String line) throws IOException {
    return Json.parse(etcd.staff(line + " -o json").orFail().out());
  }

  /** Creates a writer, and returns its API key. */
  private static JsonNode service(String user) throws IOException {
    staff("user create " + user + " --service-account --role writer --tenant acme");
    return staff("api-key create test --tenant acme --user " + user);
  }

  private static EtcdClient signIn(String user, JsonNode key) {
    return etcd.client().signIn("acme/" + user, key.required("api_key").asText());
  }

  private static WatchResponse watch(EtcdClient.Messages<WatchResponse> stream, String key) {
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key))));
    return stream.next();
  }

  private static String tryPut(EtcdClient client) {
    try {
      client.put("k", "v");
      return "ok";
    } catch (EtcdClient.Failure e) {
      return e.getMessage();
    }
  }

  @Test
  void aTokenLivesWhileItIsUsedAndEndsWhenItIsIdle() throws Exception {
    try (EtcdClient busy = etcd.client().signIn("acme/ann", PASSWORD);
        EtcdClient watcher = signIn("watcher", service("watcher"));
        var stream = watcher.watches();
        EtcdClient holder = signIn("holder", service("holder"));
        var renewals =
            holder.open("etcdserverpb.Lease/LeaseKeepAlive", LeaseResponse.getDefaultInstance());
        EtcdClient idle = signIn("idle", service("idle"))) {
      assertThat(watch(stream, "quiet").getCanceled()).isFalse();
      renewals.send(LeaseRequest.newBuilder().setID(1));
      assertThat(renewals.next().getID()).isEqualTo(1);
      for (int second = 0; second < 18; second++) {
        busy.put("busy", "v");
        assertThat(stream.poll(Duration.ofSeconds(1))).isEmpty();
      }

      long written = watcher.put("quiet", "v");
      assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(written);
      renewals.send(LeaseRequest.newBuilder().setID(2));
      assertThat(renewals.next().getID()).isEqualTo(2);
      assertThat(tryPut(idle)).isEqualTo(INVALID);
    }
  }

  @Test
  void concurrentSignInsAreNotThrottledAndShareASession() throws Exception {
    etcd.createTenant("crowd");
    String key =
        staff("api-key create test --tenant crowd --user ann").required("api_key").asText();
    try (EtcdClient client = etcd.client()) {
      for (String secret : List.of(PASSWORD, key, PASSWORD, key)) {
        var calls =
            Stream.generate(() ->
                    client.open(
                        "etcdserverpb.Auth/Authenticate",
                        AuthenticateResponse.getDefaultInstance()))
                .limit(150)
                .toList();
        calls.forEach(call ->
            call.sendLast(
                AuthenticateRequest.newBuilder().setName("crowd/ann").setPassword(secret).build()));
        calls.forEach(call -> assertThat(call.next().getToken()).isNotEmpty());
      }
      assertThat(staff("session list --tenant crowd").required("items")).hasSize(2);
    }
  }

  @Test
  void aTokenFollowsTheRolesOfItsUser() throws Exception {
    try (EtcdClient client = signIn("demoted", service("demoted"));
        var stream = client.watches()) {
      assertThat(watch(stream, "roles").getCanceled()).isFalse();
      staff("user update demoted --role reader --tenant acme");
      var _ =
          Await.until(
              "writes are denied",
              () -> tryPut(client),
              "PERMISSION_DENIED: etcdserver: permission denied"::equals);
      staff("user update demoted --role writer --tenant acme");
      var _ = Await.until("writes are allowed", () -> tryPut(client), "ok"::equals);

      client.put("roles", "v");
      assertThat(stream.next().getEventsList()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a, user disable a --tenant acme",
    "b, api-key revoke ID --tenant acme",
    "c, signing-key rotate --revoke-old --publish-for 1s --yes"
  })
  void aRevocationEndsStreamsAndNewWatchesGetEtcdsError(String user, String revocation)
      throws Exception {
    JsonNode key = service(user);
    try (EtcdClient client = signIn(user, key);
        var open = client.watches()) {
      assertThat(watch(open, "revoked").getCanceled()).isFalse();
      etcd.staff(revocation.replace("ID", key.required("id").asText())).orFail();

      assertThatThrownBy(open::next).hasMessageStartingWith("UNAVAILABLE");
      assertThat(tryPut(client)).isEqualTo(INVALID);
      try (var resumed = client.watches()) {
        assertThat(watch(resumed, "revoked"))
            .returns(true, WatchResponse::getCreated)
            .returns(true, WatchResponse::getCanceled)
            .returns(
                "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token",
                WatchResponse::getCancelReason);
      }
    }
  }
}
