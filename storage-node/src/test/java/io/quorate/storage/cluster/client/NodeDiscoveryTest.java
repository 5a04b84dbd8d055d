package io.quorate.storage.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.storage.Await;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NodeDiscoveryTest {
  private static final HostPort SILENT = new HostPort("127.0.0.1", 1);

  private final Vertx vertx = Vertx.vertx();
  private final AtomicInteger lookups = new AtomicInteger();
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aSilentAddressOutlastsTheAnswersThatLackItForABoundedTime() {
    NodeSource listsItOnce =
        _ -> Future.succeededFuture(lookups.getAndIncrement() == 0 ? List.of(SILENT) : List.of());
    NodeDiscovery discovery =
        new NodeDiscovery(
            vertx,
            "dev",
            List.of(listsItOnce),
            address -> Future.failedFuture("no reply to call " + calls.incrementAndGet()),
            () -> true);
    AtomicInteger callsWhileListed = new AtomicInteger();

    Await.until(() -> {
      discovery.tick();
      DiscoveredNodes found = discovery.current();
      if (found.problems().isEmpty()) {
        callsWhileListed.set(calls.get());
      }
      return !found.problems().isEmpty() && found.silent().findAny().isEmpty();
    });

    assertThat(calls.get() - callsWhileListed.get()).isGreaterThan(NodeDiscovery.SILENT_ROUNDS / 2);
  }
}
