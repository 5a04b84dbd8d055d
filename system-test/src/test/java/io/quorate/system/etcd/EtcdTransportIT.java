package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.etcd.v3.AuthenticateResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What unusual clients and load balancers send to the etcd port, with a body timeout of one second.
 */
@SlowTest
@Tag(Suite.ETCD)
final class EtcdTransportIT {
  private static final String GRPC = "application/grpc";
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.start(
            "etcd-transport",
            new DevCluster.Options(1, 1, Map.of("QUORATE_LIMITS_BODY_TIMEOUT_MS", "1000"), false)
                .forBusyMachine());
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static byte[] call(Http2Headers headers, byte[] framed) throws Exception {
    try (RawHttp2 connection = new RawHttp2(etcd.url())) {
      connection.open(RawHttp2.block(headers));
      connection.send(framed, true);
      RawHttp2.Frame response = connection.next();
      assertThat(response.type()).isEqualTo(RawHttp2.DATA);
      return Arrays.copyOfRange(response.payload(), 5, response.payload().length);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"#initially=[http://a:1]", "a:1,b:2", "a:1%2Cb:2", "a%", "ä"})
  void anyAuthorityIsServed(String authority) throws Exception {
    byte[] members =
        call(
            RawHttp2.post("/etcdserverpb.Cluster/MemberList", GRPC).authority(authority),
            new byte[5]);
    assertThat(new String(members, UTF_8)).contains(etcd.url().toString());
  }

  @Test
  void aRequestMayBeCompressed() throws Exception {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    ByteString value = bytes("v".repeat(1_000_000));
    try (var gzip = new GZIPOutputStream(compressed)) {
      PutRequest.newBuilder().setKey(bytes("gzip")).setValue(value).build().writeTo(gzip);
    }
    var _ =
        call(
            RawHttp2.post("/etcdserverpb.KV/Put", GRPC).add("grpc-encoding", "gzip"),
            RawHttp2.grpc(true, compressed.toByteArray()));

    try (EtcdClient client = etcd.client()) {
      assertThat(client.range(RangeRequest.newBuilder().setKey(bytes("gzip"))).getKvs(0).getValue())
          .isEqualTo(value);
    }
  }

  @Test
  void theProbesOfLoadBalancersAreServed() throws Exception {
    assertThat(
            HealthCheckResponse.parseFrom(
                    call(RawHttp2.post("/grpc.health.v1.Health/Check", GRPC), new byte[5]))
                .getStatus())
        .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
    for (String path : List.of("/livez", "/readyz")) {
      try (var body = etcd.url().resolve(path).toURL().openStream()) {
        assertThat(body).hasContent("ok");
      }
    }
  }

  @Test
  void unfinishedRequestsEndWhileAnIdleWatchStreamStays() throws Exception {
    try (RawHttp2 etcdPort = new RawHttp2(etcd.url());
        RawHttp2 nativePort = new RawHttp2(etcd.cluster().url());
        Socket http1 = new Socket(etcd.cluster().url().getHost(), etcd.cluster().url().getPort())) {
      for (String method : List.of("Auth/Authenticate", "KV/Put", "Watch/Watch")) {
        etcdPort.open(RawHttp2.block(RawHttp2.post("/etcdserverpb." + method, GRPC)));
      }
      nativePort.open(RawHttp2.block(RawHttp2.post("/v1/auth/login", "application/json")));
      http1.setSoTimeout(60_000);
      http1
          .getOutputStream()
          .write(
              "POST /v1/auth/login HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{"
                  .getBytes(UTF_8));

      assertThat(List.of(etcdPort.next(), etcdPort.next(), nativePort.next()))
          .allMatch(frame -> frame.type() == RawHttp2.RESET);
      assertThat(http1.getInputStream().read()).isEqualTo(-1);
      etcdPort.send(RawHttp2.grpc(false, watch("k").build().toByteArray()), false);
      assertThat(etcdPort.next().type()).isEqualTo(RawHttp2.DATA);
    }
  }

  private static WatchRequest.Builder watch(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)));
  }

  @Test
  void aConnectionHasThousandsOfStreams() {
    try (EtcdClient client = etcd.client()) {
      var streams = Stream.generate(client::watches).limit(2_500).toList();
      streams.forEach(stream -> stream.send(watch("many")));
      streams.forEach(stream -> assertThat(stream.next().getCanceled()).isFalse());

      long written = client.put("many", "v");

      streams.forEach(
          stream -> assertThat(stream.next().getHeader().getRevision()).isEqualTo(written));
    }
  }

  @Test
  void aQuietWatchLearnsItsProgressBeforeAShutdown() throws Exception {
    try (EtcdClient client = etcd.client();
        var stream = client.watches()) {
      stream.send(watch("quiet"));
      assertThat(stream.next().getCreated()).isTrue();
      long written = client.put("other", "v");

      etcd.cluster().gateway().terminate();

      assertThat(stream.next().getHeader().getRevision()).isEqualTo(written);
      assertThatThrownBy(stream::next).hasMessageStartingWith("UNAVAILABLE");
    } finally {
      etcd.cluster().gateway().restart();
      etcd.cluster().awaitServing();
    }
  }

  @Test
  void thePortStaysClosedUntilTheGatewayHasTheCatalog() throws Exception {
    DevCluster cluster = etcd.cluster();
    cluster.killAll();
    try {
      // The sockets of a killed process outlive its main thread by a moment.
      var _ =
          Await.until(
              "the old ports are closed",
              () -> isOpen(cluster.url()) || isOpen(etcd.url()),
              open -> !open);
      cluster.gateway().restart();
      var _ = Await.until("the gateway listens", () -> isOpen(cluster.url()), open -> open);
      assertThat(isOpen(etcd.url())).isFalse();
    } finally {
      cluster.node("n1").restart();
      cluster.awaitServing();
    }
    assertThat(isOpen(etcd.url())).isTrue();
  }

  @Test
  void aProbeFailsIfItsCallerCanNotBeLookedUp() throws Exception {
    DevCluster cluster = etcd.cluster();
    byte[] signIn =
        AuthenticateRequest.newBuilder()
            .setName("etcd/admin")
            .setPassword(cluster.password())
            .build()
            .toByteArray();
    String token =
        AuthenticateResponse.parseFrom(
                call(
                    RawHttp2.post("/etcdserverpb.Auth/Authenticate", GRPC),
                    RawHttp2.grpc(false, signIn)))
            .getToken();
    cluster.node("n1").kill();
    try {
      var probe = (HttpURLConnection) etcd.url().resolve("/health").toURL().openConnection();
      probe.setRequestProperty("token", token);
      assertThat(probe.getResponseCode()).isEqualTo(503);
    } finally {
      cluster.node("n1").restart();
      cluster.awaitServing();
    }
  }

  private static boolean isOpen(URI port) throws IOException {
    try (Socket socket = new Socket(port.getHost(), port.getPort())) {
      return socket.isConnected();
    } catch (SocketException refused) {
      return false;
    }
  }
}
