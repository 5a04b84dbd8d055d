package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Kv;
import io.quorate.client.LiveMap;
import io.quorate.client.LiveMapOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Atomic watches and live maps of a tenant in several groups. */
@Order(16)
@ExtendWith(SharedCluster.class)
final class LiveMapIT {
  @AutoClose private final QuorateClient client;
  private final Kv kv;

  LiveMapIT(DevCluster cluster) {
    client = cluster.client("default");
    kv = client.kv();
  }

  @Test
  void everyStateAndEveryEventHasWholeTransfers() throws Exception {
    try (LiveBalances balances = new LiveBalances(kv, kv)) {
      WatchRequest request = WatchRequest.prefix(balances.prefix.getBytes(UTF_8)).withAtomic();
      List<WatchEvent> events;
      try (Watch watch = kv.watch(request)) {
        CompletableFuture<?> others =
            CompletableFuture.runAsync(
                () -> balances.transfer(100), Thread.ofPlatform().daemon()::start);
        for (int i = 0; i < 5; i++) {
          try (Watch late = kv.watch(request);
              LiveMap map = kv.liveMap(balances.prefix)) {
            assertThat(LiveBalances.total(map.snapshot())).isZero();
            balances.transfer(20);
            assertThat(read(late, 1).get(0).changes()).hasSize(2);
          }
        }
        others.get();
        events = read(watch, 200);
      }
      balances.assertCaughtUp();
      assertThat(events)
          .allMatch(event -> event.changes().size() == 2)
          .anyMatch(event -> event.parts() == 2);
      try (Watch resumed = kv.watch(request.after(events.get(99).resumeToken()))) {
        assertThat(ids(read(resumed, 100)))
            .containsExactlyInAnyOrderElementsOf(ids(events.subList(100, 200)));
      }
    }
  }

  private static List<WatchEvent> read(Watch watch, int count) {
    return Stream.generate(() -> watch.next(Duration.ofMinutes(1)).orElseThrow())
        .limit(count)
        .toList();
  }

  private static List<String> ids(List<WatchEvent> events) {
    return events.stream()
        .map(event -> event.group() + ":" + event.revision() + "/" + event.changes().size())
        .toList();
  }

  @Test
  void aMapAboveItsBoundKeepsItsStateAndRecovers() throws Exception {
    String prefix = "live/" + UUID.randomUUID() + "/";
    kv.put(prefix + "a", new byte[1]);
    try (LiveMap map = kv.liveMap(prefix, LiveMapOptions.DEFAULT.withMaxKeys(1))) {
      CompletableFuture<LiveMap.Update> update = new CompletableFuture<>();
      map.addListener(any -> {
        throw new IllegalStateException("a broken listener");
      });
      map.addListener(update::complete);
      kv.put(prefix + "b", new byte[1]);
      Await.untilTrue(
          "the bound is reported",
          () -> map.failure().orElseThrow().code() == ErrorCode.RANGE_TOO_LARGE);
      assertThat(map.snapshot()).containsOnlyKeys("a");
      kv.delete(prefix + "a");
      assertThat(update.get(2, TimeUnit.MINUTES).differences())
          .map(LiveMap.Difference::name)
          .containsExactly("a", "b");
      assertThat(map.snapshot()).containsOnlyKeys("b");
    }
  }
}
