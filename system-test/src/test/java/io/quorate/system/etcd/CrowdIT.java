package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Connections with client certificates, as API servers make them, on a gateway with a small heap.
 */
@SlowTest
@Tag(Suite.ETCD)
class CrowdIT {
  private static final int MAX_CONNECTIONS = 60;

  @TempDir static Path directory;
  private static EtcdCluster etcd;
  private static Vertx vertx;
  private final List<RawHttp2> links = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    // With --etcd, the port would also serve clients without a certificate.
    String address = "127.0.0.1:" + ReservedPort.next();
    Map<String, String> settings =
        Map.of(
            "QUORATE_GATEWAY_OPTS", "-Xmx96m -Xmn16m -XX:TieredStopAtLevel=1",
            "QUORATE_ETCD_LISTEN", address,
            "QUORATE_LIMITS_BUFFERED_BYTES", "16MiB",
            "QUORATE_LIMITS_MAX_CONNECTIONS", Integer.toString(MAX_CONNECTIONS),
            "QUORATE_LIMITS_IDLE_TIMEOUT_MS", "8000");
    etcd =
        new EtcdCluster(
            DevCluster.start(
                "crowd", new DevCluster.Options(1, 1, settings, true).forBusyMachine()),
            URI.create("https://" + address));
    vertx = Vertx.vertx();
    for (String tenant : List.of("one", "two")) {
      etcd.staff("tenant create %s --shards 1".formatted(tenant)).orFail();
      etcd.staff(
              "etcd client app --tenant %s --dir %s".formatted(tenant, directory.resolve(tenant)))
          .orFail();
    }
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
      vertx.close().await();
    }
  }

  @AfterEach
  void disconnect() throws Exception {
    for (RawHttp2 link : links) {
      link.close();
    }
    Await.value("the gateway has room", Await.PATIENCE, () -> etcd.staff("tenant list").orFail());
  }

  @Test
  void atTenTimesTheLimitTheRestIsRejectedAndOpenConnectionsGoOn() throws Exception {
    List<SSLContext> tenants = List.of(context("one"), context("two"));
    int rejected = 0;
    for (int i = 0; i < 10 * MAX_CONNECTIONS; i++) {
      try {
        assertThat(createWatch(openStream(connect(tenants.get(i % 2)))).getCanceled()).isFalse();
      } catch (IOException closed) {
        rejected++;
        // This keeps the open connections from missing their pings.
        for (RawHttp2 link : i % 10 == 0 ? links : List.<RawHttp2>of()) {
          assertThat(createWatch(link).getCanceled()).isFalse();
        }
      }
    }

    assertThat(rejected).isBetween(9 * MAX_CONNECTIONS, 9 * MAX_CONNECTIONS + 10);
    assertThat(Files.readString(etcd.cluster().gateway().log()))
        .contains("the limit is reached; add gateways, or raise limits.max_connections");
  }

  @Test
  void watchesBeyondTheHeapAreRejectedWithTheRemedy() throws Exception {
    RawHttp2 link = openStream(connect(context("one")));
    WatchResponse response;
    int created = -1;
    do {
      response = createWatch(link);
      created++;
    } while (!response.getCanceled() && created < 10_000);

    assertThat(response.getCancelReason()).contains("too many watches", "-Xmx");
    assertThat(created).isGreaterThan(1_500);
    assertThat(createWatch(openStream(connect(context("two")))).getCanceled()).isFalse();
  }

  @Test
  void onlyAConnectionWithAValidCertificateOutlastsTheIdleTimeout() throws Exception {
    RawHttp2 known = new RawHttp2(connect(context("one")));
    RawHttp2 stranger = new RawHttp2(connect(context(new KeyManager[0])));
    links.addAll(List.of(known, stranger));

    // The gateway pings four times in an idle timeout.
    for (int i = 0; i < 5; i++) {
      known.next(RawHttp2.PING, RawHttp2.PING);
    }

    assertThatThrownBy(stranger::next).isInstanceOf(EOFException.class);
    known.open(RawHttp2.block(RawHttp2.post("/etcdserverpb.Watch/Watch", "application/grpc")));
    assertThat(createWatch(known).getCanceled()).isFalse();
  }

  @Test
  void aResumedSessionSignsInWithItsCertificate() throws Exception {
    SSLContext client = context("one");
    SSLSocket first = connect(client);
    createWatch(openStream(first));

    SSLSocket second = connect(client);

    assertThat(second.getSession().getCreationTime())
        .isEqualTo(first.getSession().getCreationTime());
    assertThat(createWatch(openStream(second)).getCanceled()).isFalse();
  }

  private static SSLContext context(String tenant) throws Exception {
    return context(
        new PemKeyCertOptions()
            .addCertPath(directory.resolve(tenant + "/app.pem").toString())
            .addKeyPath(directory.resolve(tenant + "/app.key").toString())
            .getKeyManagerFactory(vertx)
            .getKeyManagers());
  }

  private static SSLContext context(KeyManager[] keys) throws Exception {
    PemTrustOptions trust = new PemTrustOptions().addCertPath(etcd.ca().toString());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, trust.getTrustManagerFactory(vertx).getTrustManagers(), null);
    return context;
  }

  private static SSLSocket connect(SSLContext context) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(etcd.url().getHost(), etcd.url().getPort());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    socket.setTcpNoDelay(true);
    socket.startHandshake();
    return socket;
  }

  private RawHttp2 openStream(SSLSocket socket) throws Exception {
    RawHttp2 link = new RawHttp2(socket);
    links.add(link);
    link.open(RawHttp2.block(RawHttp2.post("/etcdserverpb.Watch/Watch", "application/grpc")));
    return link;
  }

  private static WatchResponse createWatch(RawHttp2 link) throws IOException {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdClient.bytes("k")))
            .build();
    link.send(RawHttp2.grpc(false, request.toByteArray()), false);
    byte[] message = link.next().payload();
    link.grant(message.length);
    WatchResponse response =
        WatchResponse.parseFrom(Arrays.copyOfRange(message, 5, message.length));
    assertThat(response.getCreated() || response.getCanceled()).isTrue();
    return response;
  }
}
