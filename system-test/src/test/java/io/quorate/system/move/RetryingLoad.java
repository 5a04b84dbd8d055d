package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.Lease;
import io.quorate.client.Lock;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.ClientThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Java clients with the default retries, through the gateway and directly. Any error of theirs
 * fails the load, and so does a lost or repeated write or event, a changed ETag, a lost lease, or a
 * lock with two holders.
 */
final class RetryingLoad implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;
  private static final int KEYS = 48;
  private static final Duration TTL = Duration.ofSeconds(30);

  private final QuorateClient client;
  private final QuorateClient direct;
  private final Lease lease;
  private final ClientThreads writers = new ClientThreads("writer");
  private final ClientThreads watchers = new ClientThreads("watcher");
  private final Map<String, Long> counters = new ConcurrentHashMap<>();
  private final List<Map<String, Long>> watched = new ArrayList<>();
  private final Map<String, Long> etags = new HashMap<>();
  private final AtomicInteger holders = new AtomicInteger();
  private final AtomicLong lastToken = new AtomicLong();
  private final AtomicLong locks = new AtomicLong();

  RetryingLoad(DevCluster cluster) {
    client = cluster.client("default");
    direct =
        QuorateClient.builder(cluster.url())
            .timeout(Duration.ofMillis(TIMEOUT_MS))
            .direct()
            .build();
    var _ = direct.auth().login("default", "admin", cluster.password());
    lease = client.leases().hold(TTL);
    for (int i = 0; i < KEYS; i++) {
      etags.put(
          "leased/" + i,
          client
              .kv()
              .put("leased/" + i, new byte[1], PutOptions.DEFAULT.endsWith(lease))
              .modRevision());
    }
    watch(Integer.MAX_VALUE);
    watch(200);
    repeat(i -> increment(client, "count/gateway-" + i));
    repeat(i -> increment(direct, "count/direct-" + i));
    repeat(i -> replace("leased/" + i));
    repeat(i ->
        assertThat(
                client
                    .kv()
                    .scan(ScanRequest.prefix("leased/".getBytes(UTF_8)).withPageSize(5))
                    .stream())
            .hasSize(KEYS));
    repeat(this::grantAndRevoke);
    repeat(i -> {
      byte[] key = ("batch/" + i).getBytes(UTF_8);
      assertThat(
              direct
                  .kv()
                  .batch(new Batch().put(key, key).get(("{batch/" + i + "}").getBytes(UTF_8))))
          .extracting(BatchResult::error)
          .containsExactly(null, ErrorCode.NOT_FOUND);
    });
    repeat(i -> lock());
    repeat(i -> lock());
  }

  private void repeat(IntConsumer step) {
    writers.start(
        TIMEOUT_MS,
        AtomicInteger::new,
        steps -> {
          step.accept(steps.getAndIncrement() % KEYS);
          // Unpaced clients would leave a restarting node no CPU time.
          LockSupport.parkNanos(40_000_000);
          return false;
        },
        ended -> {});
  }

  private void increment(QuorateClient through, String key) {
    assertThat(through.kv().increment(key, 1).count())
        .as(key)
        .isEqualTo(counters.merge(key, 1L, Long::sum));
  }

  private void replace(String key) {
    long before = etags.get(key);
    etags.put(
        key,
        client
            .kv()
            .put(
                key,
                new byte[1],
                PutOptions.DEFAULT
                    .endsWith(lease)
                    .when(new Condition.Revisions(new long[] {before})))
            .modRevision());
    assertThat(etags.get(key)).isGreaterThan(before);
  }

  private void grantAndRevoke(int number) {
    long id = client.leases().grant(TTL);
    client.kv().put("brief/" + number, new byte[1], PutOptions.DEFAULT.endsWith(id));
    assertThat(client.leases().keepAlive(id)).isEqualTo(TTL.toMillis());
    assertThat(client.leases().infoWithKeys(id).keys()).hasSize(1);
    client.leases().revoke(id);
    assertThat(client.kv().get("brief/" + number)).isEmpty();
  }

  private void lock() {
    try (Lock lock = client.locks().lock("one", TTL)) {
      assertThat(holders.incrementAndGet()).as("holders of the lock").isOne();
      assertThat(lock.fencingToken()).isGreaterThan(lastToken.getAndSet(lock.fencingToken()));
      assertThat(client.kv().get(lock.key())).isPresent();
      locks.incrementAndGet();
      holders.decrementAndGet();
    }
  }

  /** Watches the counters, and resumes by its token after every so many events. */
  private void watch(int eventsPerStream) {
    Map<String, Long> seen = new ConcurrentHashMap<>();
    watched.add(seen);
    WatchRequest request = WatchRequest.prefix("count/".getBytes(UTF_8));
    AtomicReference<Watch> stream = new AtomicReference<>(client.kv().watch(request));
    watchers.start(
        TIMEOUT_MS,
        AtomicInteger::new,
        events -> {
          stream
              .get()
              .next(Duration.ofMillis(200))
              .ifPresent(event -> {
                for (WatchEvent.Change change : event.changes()) {
                  assertThat(change.put().version())
                      .as("%s", event)
                      .isEqualTo(seen.merge(change.put().keyText(), 1L, Long::sum));
                }
                if (events.incrementAndGet() % eventsPerStream == 0) {
                  stream.getAndSet(client.kv().watch(request.after(event.resumeToken()))).close();
                }
              });
          return true;
        },
        ended -> stream.get().close());
  }

  /** Ends the writers, and checks that the watchers have seen everything. */
  void finish() throws InterruptedException {
    writers.close();
    Await.untilTrue(
        "the watchers have all events", () -> watched.stream().allMatch(counters::equals));
    assertThat(lease.isLost()).isFalse();
    assertThat(direct.directAnswers()).isPositive();
    System.out.printf(
        "%d increments and events, %d direct responses, %d locks%n",
        counters.values().stream().mapToLong(Long::longValue).sum(),
        direct.directAnswers(),
        locks.get());
  }

  @Override
  public void close() {
    try (client;
        direct;
        lease;
        watchers) {
      writers.close();
    }
  }
}
