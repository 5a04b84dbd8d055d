package io.quorate.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.discovery.FixedAddress;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class CatalogWatcherTest {
  private static final int DELAY_MS = 1_500;

  /** After these, the next pause is some tenths of a second. */
  private static final int FAILURES = 4;

  @Test
  void loadsTheCatalogOfANodeThatNeedsLongerThanTheFirstTimeout() throws Exception {
    Vertx vertx = Vertx.vertx();
    AtomicInteger streams = new AtomicInteger();
    try (FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 8)) {
      GrpcServer slow = GrpcServer.server(vertx);
      slow.callHandler(
          Methods.CATALOG_WATCH.server(),
          request -> {
            streams.incrementAndGet();
            long timer = vertx.setTimer(DELAY_MS, _ -> request.response().write(cluster.view()));
            request.errorHandler(cancelled -> vertx.cancelTimer(timer));
          });
      CatalogWatcher watcher = watcher(vertx, slow, "127.0.0.1");
      watcher.start();
      Eventually.until(watcher::loaded);
      assertThat(streams.get()).isGreaterThan(1);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  /**
   * A pause between two attempts ends when somebody suspects the catalog: no stream is left over.
   */
  @Test
  void onlyOneStreamIsOpenAtATime() throws Exception {
    Vertx vertx = Vertx.vertx();
    AtomicInteger streams = new AtomicInteger();
    Set<Object> open = ConcurrentHashMap.newKeySet();
    try (FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 8)) {
      GrpcServer failing = GrpcServer.server(vertx);
      failing.callHandler(
          Methods.CATALOG_WATCH.server(),
          request -> {
            if (streams.incrementAndGet() <= FAILURES) {
              request.response().status(GrpcStatus.UNAVAILABLE).end();
            } else {
              open.add(request);
              request.errorHandler(cancelled -> open.remove(request));
              request.response().write(cluster.view().toBuilder().clearNodes().build());
              request.response().write(confirmation(0));
            }
          });
      CatalogWatcher watcher = watcher(vertx, failing, "127.0.0.1");
      watcher.start();
      Eventually.until(() -> streams.get() == FAILURES);
      watcher.suspectStale();
      Eventually.until(watcher::loaded);
      TimeUnit.MILLISECONDS.sleep(DELAY_MS);
      assertThat(open).hasSize(1);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void loadsTheCatalogByIpv6() throws Exception {
    InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
    assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null, "this machine has no IPv6");
    Vertx vertx = Vertx.vertx();
    try (FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 8)) {
      GrpcServer node = GrpcServer.server(vertx);
      node.callHandler(
          Methods.CATALOG_WATCH.server(), request -> request.response().write(cluster.view()));
      CatalogWatcher watcher = watcher(vertx, node, "::1");

      watcher.start();

      Eventually.until(watcher::loaded);
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void leavesANodeThatRepliesButIsCutOffFromMeta() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 8)) {
      CatalogView old = cluster.view();
      cluster.raiseTo(FormatLevel.LONG_RUNNING);
      assertThat(cluster.view().getRevision()).isGreaterThan(old.getRevision());
      GrpcServer cutOff = GrpcServer.server(vertx);
      cutOff.callHandler(
          Methods.CATALOG_WATCH.server(),
          request -> {
            request.response().write(old);
            request.response().write(confirmation(60_000));
          });
      CatalogWatcher watcher = watcher(vertx, cutOff, "127.0.0.1");

      watcher.start();

      Eventually.until(() -> !watcher.stale());
      assertThat(watcher.current()).isEqualTo(cluster.view());
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void noticesAnotherClusterWhoseNodesDoNotCheckTheId() throws Exception {
    Vertx vertx = Vertx.vertx();
    AtomicInteger streams = new AtomicInteger();
    try (FakeCluster cluster = FakeCluster.start(vertx, 1, 1, 8)) {
      CatalogView own = cluster.view().toBuilder().clearNodes().build();
      CatalogView.Builder other = own.toBuilder().setRevision(99);
      other.getClusterBuilder().setClusterId("c-2");
      GrpcServer node = GrpcServer.server(vertx);
      node.callHandler(
          Methods.CATALOG_WATCH.server(),
          request -> request.response().end(streams.incrementAndGet() == 1 ? own : other.build()));
      CatalogWatcher watcher = watcher(vertx, node, "127.0.0.1");

      watcher.start();

      Eventually.until(() -> watcher.orphaned().isPresent());
      assertThat(watcher.current()).isEqualTo(own);
      assertThatThrownBy(watcher::requireUnexpired).hasMessageContaining("another cluster");
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  private static CatalogView confirmation(long ageMs) {
    CatalogAge age = new CatalogAge();
    age.confirm(System.nanoTime() - ageMs * 1_000_000);
    return age.message(System.nanoTime());
  }

  /** Starts the node, and returns a watcher that knows its address. */
  private static CatalogWatcher watcher(Vertx vertx, GrpcServer node, String host)
      throws Exception {
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(node)
            .listen(0, host)
            .toCompletionStage()
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
    return new CatalogWatcher(
        vertx,
        new UpstreamOptions(FakeCluster.SECRET, Optional.empty(), 10_000, 10_000),
        List.of(new FixedAddress(new HostPort(host, server.actualPort()))),
        new CatalogAge());
  }
}
