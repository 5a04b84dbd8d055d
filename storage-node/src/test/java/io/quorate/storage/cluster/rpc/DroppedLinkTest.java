package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.link.Relays;
import io.quorate.storage.node.TestCertificates;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failures of a link make a monitor choose a relay. */
final class DroppedLinkTest {
  private static final String HOST = "127.0.0.1";

  /** The first TLS handshakes of a JVM can take ten seconds on a busy machine. */
  private static final int PATIENCE_SECONDS = 60;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionsThatAProxyDropsAreRelayed(boolean tls) throws InterruptedException {
    LinkMonitor links =
        monitor(
            tls,
            Map.of(
                "relay", relay(tls, "n2"),
                "closed", proxy(-1, NetSocket::close),
                "closed-later", proxy(-1, socket -> socket.handler(sent -> socket.close())),
                "reset", proxy(0, socket -> socket.handler(sent -> socket.close()))));

    awaitBroken(links, 3);

    assertThat(links.brokenLinks()).containsOnlyKeys("closed", "closed-later", "reset");
  }

  @Test
  void aRejectedCertificateIsNotBypassed() throws InterruptedException {
    HostPort impostor = relay(true, "stranger");
    LinkMonitor links =
        monitor(
            true,
            Map.of(
                "relay", relay(true, "n2"),
                "impostor", impostor,
                "closed", proxy(-1, NetSocket::close)));

    awaitBroken(links, 1);

    assertThat(links.brokenLinks()).containsOnlyKeys("closed");
    assertThat(links.relayTo(impostor.socketAddress())).isNull();
  }

  private LinkMonitor monitor(boolean tls, Map<String, HostPort> nodes) {
    HttpClientOptions options = NodeConnections.options(5_000);
    LinkMonitor links =
        new LinkMonitor(
            vertx,
            tls ? credentials("gateway").client(options) : options,
            5_000,
            "secret",
            () -> nodes,
            UnaryOperator.identity());
    links.start();
    return links;
  }

  /** Returns silently after a timeout, because the caller then asserts the count. */
  private void awaitBroken(LinkMonitor links, int count) throws InterruptedException {
    CountDownLatch found = new CountDownLatch(1);
    vertx.setPeriodic(
        10,
        timer -> {
          if (links.brokenLinks().size() >= count) {
            found.countDown();
          }
        });
    var _ = found.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /** A node that says that it reaches every other node. */
  private HostPort relay(boolean tls, String certificate) {
    HttpServerOptions options = new HttpServerOptions();
    return new HostPort(
        HOST,
        vertx
            .createHttpServer(tls ? credentials(certificate).server(options) : options)
            .requestHandler(request -> request.response().putHeader(Relays.HEADER, "any").end())
            .listen(0, HOST)
            .await()
            .actualPort());
  }

  /** With a linger time of 0, closing a connection resets it. */
  private HostPort proxy(int lingerSeconds, Handler<NetSocket> accepted) {
    return new HostPort(
        HOST,
        vertx
            .createNetServer(new NetServerOptions().setSoLinger(lingerSeconds))
            .connectHandler(accepted)
            .listen(0, HOST)
            .await()
            .actualPort());
  }

  private LiveCredentials credentials(String name) {
    return LiveCredentials.open(vertx, new TestCertificates(name).files());
  }
}
