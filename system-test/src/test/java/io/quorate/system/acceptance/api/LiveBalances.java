package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.LiveMap;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.system.harness.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Balances with a total of zero, and a live map that records the total of each of its states. */
final class LiveBalances implements AutoCloseable {
  final String prefix = "live/" + UUID.randomUUID() + "/";
  final LiveMap map;
  private final Kv kv;
  private final Random random = new Random(1);
  private final Set<Long> totals = ConcurrentHashMap.newKeySet();

  LiveBalances(Kv writer, Kv reader) {
    kv = writer;
    map = reader.liveMap(prefix);
    map.addListener(update -> totals.add(total(update.snapshot())));
  }

  static long total(Map<String, KeyValue> state) {
    return state.values().stream().mapToLong(balance -> Long.parseLong(balance.valueText())).sum();
  }

  void transfer(int times) {
    for (int i = 0; i < times; i++) {
      int amount = 1 + random.nextInt(1_000);
      Transaction transfer =
          Transaction.when()
              .then()
              .increment(prefix + "from" + random.nextInt(20), -amount)
              .increment(prefix + "to" + random.nextInt(20), amount)
              .build();
      assertThat(kv.commit(transfer).succeeded()).isTrue();
    }
  }

  /** Waits until the map has the stored keys, and checks all its states so far. */
  void assertCaughtUp() throws InterruptedException {
    List<String> stored =
        kv.scan(ScanRequest.prefix(prefix.getBytes(UTF_8))).stream()
            .map(LiveBalances::text)
            .toList();
    Await.until(
        "the map is current",
        Duration.ofMinutes(1),
        () ->
            map.failure()
                .map(Throwable::toString)
                .or(() ->
                    !totals.isEmpty()
                            && map.snapshot().values().stream()
                                .map(LiveBalances::text)
                                .toList()
                                .equals(stored)
                        ? Optional.empty()
                        : Optional.of("it differs from a scan")));
    assertThat(totals).containsExactly(0L);
  }

  private static String text(KeyValue record) {
    return record.keyText() + "=" + record.valueText();
  }

  @Override
  public void close() {
    map.close();
  }
}
