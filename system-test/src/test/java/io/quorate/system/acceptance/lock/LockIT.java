package io.quorate.system.acceptance.lock;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Leadership;
import io.quorate.client.Lock;
import io.quorate.client.Locks.LockHolder;
import io.quorate.client.Observation;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Locks and elections on a real cluster, by all of their interfaces. */
@Order(17)
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.CLIENTS)
final class LockIT {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final int ROUNDS = 4;

  private final DevCluster cluster;
  private final QuorateClient client;
  private final String lock = "it-" + UUID.randomUUID();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  LockIT(DevCluster cluster) {
    this.cluster = cluster;
    client = cluster.client("default");
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  private void awaitQueue(int places) throws InterruptedException {
    Await.until(
        "a queue of " + places, () -> client.locks().queue(lock), queue -> queue.size() == places);
  }

  private static <T> T result(Future<T> future) throws Exception {
    return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /**
   * Contenders of all kinds take turns, some let their lease end instead of releasing, and groups
   * change their leaders meanwhile.
   */
  @Test
  @LongTest
  void tokensRiseAndNoStaleHolderWrites() throws Exception {
    long seed = Long.getLong("lock.seed", System.nanoTime());
    System.out.println("lock.seed=" + seed);
    List<LockClient> contenders = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      contenders.add(new HttpLockClient(cluster));
      contenders.add(new GrpcLockClient(cluster));
      contenders.add(new JavaLockClient(client));
    }
    CountDownLatch isOver = new CountDownLatch(1);
    Future<Integer> transfers = threads.submit(() -> transferLeaders(isOver));
    List<Future<List<Long>>> turns = new ArrayList<>();
    for (int i = 0; i < contenders.size(); i++) {
      LockClient contender = contenders.get(i);
      Random random = new Random(seed + i);
      turns.add(threads.submit(() -> contend(contender, random)));
    }
    List<Long> appended = new ArrayList<>();
    try {
      for (Future<List<Long>> turn : turns) {
        appended.addAll(turn.get(10, TimeUnit.MINUTES));
      }
    } finally {
      isOver.countDown();
      for (LockClient contender : contenders) {
        contender.close();
      }
    }
    Collections.sort(appended);
    try (KvApi http = new KvApi(cluster)) {
      assertThat(new FencedLog(http, lock).tokens()).isEqualTo(appended);
    }
    assertThat(appended.stream().distinct().count())
        .isGreaterThanOrEqualTo((long) contenders.size() * ROUNDS);
    assertThat(result(transfers)).isPositive();
  }

  /** Takes the lock some times; returns a token for each append that was done. */
  private List<Long> contend(LockClient contender, Random random) throws Exception {
    List<Long> appended = new ArrayList<>();
    try (KvApi http = new KvApi(cluster)) {
      FencedLog journal = new FencedLog(http, lock);
      int held = 0;
      while (held < ROUNDS) {
        Optional<HeldLock> taken = contender.take(lock);
        if (taken.isEmpty()) {
          continue;
        }
        HeldLock holding = taken.get();
        boolean isAlive = true;
        for (int i = 0; isAlive && i <= random.nextInt(3); i++) {
          isAlive = journal.append(holding);
          if (isAlive) {
            appended.add(holding.fencingToken());
          }
        }
        held += appended.contains(holding.fencingToken()) ? 1 : 0;
        if (random.nextInt(4) == 0) {
          holding.abandon().run();
          while (journal.append(holding)) {
            appended.add(holding.fencingToken());
          }
        } else {
          release(holding);
        }
        // A holder that does not know yet that it is none.
        assertThat(journal.append(holding)).as("a stale append").isFalse();
      }
    }
    return appended;
  }

  /** Until it is so: an answer may be lost when a leader changes. */
  private void release(HeldLock holding) throws InterruptedException {
    Await.until(
        "a release",
        PATIENCE,
        () -> {
          holding.release().run();
          return client.locks().queue(lock).stream()
              .filter(place -> place.fencingToken() == holding.fencingToken())
              .map(LockHolder::toString)
              .findAny();
        });
  }

  /**
   * One group a second. After a change of its leader a group's time stands still for an election
   * timeout: if each group had one every second, no lease would end.
   */
  private int transferLeaders(CountDownLatch isOver) throws Exception {
    int done = 0;
    AdminApi admin = cluster.admin();
    List<String> groups = admin.dataGroups().stream().map(AdminApi.Group::groupId).toList();
    for (int i = 0; !isOver.await(1, TimeUnit.SECONDS); i++) {
      String target = cluster.nodeIds().get(done % cluster.nodeIds().size());
      done += admin.transferLeader(groups.get(i % groups.size()), target) ? 1 : 0;
    }
    return done;
  }

  @Test
  void theEndOfTheHoldersLeaseIsTheNextOnesTurn() throws Exception {
    Lock holder = client.locks().lock(lock, Duration.ofSeconds(1));
    Future<Lock> next = threads.submit(() -> client.locks().lock(lock, LONG));
    awaitQueue(2);
    holder.lease().abandon();
    try (Lock held = result(next)) {
      assertThat(held.fencingToken()).isGreaterThan(holder.fencingToken());
    }
  }

  @Test
  void theGatewayKeepsAliveWhatItGrantedWhileTheCallWaits() throws Exception {
    try (Lock holder = client.locks().lock(lock, LONG);
        KvApi http = new KvApi(cluster)) {
      Response refused = http.send("POST", "/v1/locks/" + lock + "?ttl=3s&wait=9s", new byte[0]);
      // Without it the lease would have ended: lease_not_found.
      assertThat(refused.status()).as("%s", refused).isEqualTo(409);
      assertThat(refused.text()).contains("\"lock_held\"");
      assertThat(client.locks().queue(lock))
          .extracting(LockHolder::fencingToken)
          .containsExactly(holder.fencingToken());
    }
  }

  @Test
  void whoWaitsKeepsItsPlaceWhileGatewaysComeAndGo() throws Exception {
    Lock holder = client.locks().lock(lock, LONG);
    Future<Lock> next = threads.submit(() -> client.locks().lock(lock, LONG));
    awaitQueue(2);
    long place = client.locks().queue(lock).get(1).fencingToken();
    cluster.gateway().kill();
    cluster.startAgain();
    Await.until(
        "the release",
        PATIENCE,
        () -> {
          holder.close();
          return Optional.empty();
        });
    try (Lock held = result(next)) {
      assertThat(held.fencingToken()).isEqualTo(place);
    }
  }

  @Test
  void aProcessThatIsKilledHoldsUntilItsLeaseEnds() throws Exception {
    // On a busy machine the holder would lose a shorter lease before anybody sees it.
    Process holder = quorate("lock", lock, "--ttl", "10s");
    awaitQueue(1);
    Future<Lock> next = threads.submit(() -> client.locks().lock(lock, LONG));
    awaitQueue(2);
    kill(holder);
    result(next).close();
    assertThat(client.locks().queue(lock)).isEmpty();
  }

  @Test
  void aProcessThatIsToldToEndReleasesFirst() throws Exception {
    Process holder = quorate("lock", lock, "--ttl", "1h", "--", "sleep", "1000");
    awaitQueue(1);
    Process waiting = quorate("lock", lock, "--ttl", "1h");
    awaitQueue(2);
    terminate(waiting);
    assertThat(client.locks().queue(lock)).hasSize(1);
    terminate(holder);
    assertThat(client.locks().queue(lock)).isEmpty();
  }

  private Process quorate(String... arguments) throws IOException {
    Cli cli = new Cli(cluster, cluster.session());
    ProcessBuilder builder =
        new ProcessBuilder(cli.command(arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(cli.environment());
    return builder.start();
  }

  private static void terminate(Process process) throws InterruptedException {
    process.destroy();
    assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  private static void kill(Process process) throws InterruptedException {
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    all.forEach(ProcessHandle::destroyForcibly);
    process.waitFor();
  }

  @Test
  void leadersFollowEachOtherAndObserversHear() throws Exception {
    try (Observation observed = client.elections().observe(lock)) {
      assertThat(observed.next()).isEmpty();
      Leadership one = campaign("one");
      assertThat(heard(observed)).isEqualTo(one.fencingToken() + " one");
      Future<Leadership> next = threads.submit(() -> campaign("two"));
      byte[] candidates = ("elections/{" + lock + "}/").getBytes(StandardCharsets.UTF_8);
      Await.untilTrue(
          "a second candidate",
          () -> client.kv().scan(ScanRequest.prefix(candidates)).stream().count() == 2);

      one.proclaim("uno".getBytes(StandardCharsets.UTF_8));
      assertThat(heard(observed)).isEqualTo(one.fencingToken() + " uno");
      one.close();
      Leadership two = result(next);
      assertThat(heard(observed)).isEqualTo(two.fencingToken() + " two");
      assertThat(client.elections().leader(lock).orElseThrow().fencingToken())
          .isEqualTo(two.fencingToken())
          .isGreaterThan(one.fencingToken());
      two.close();
      assertThat(heard(observed)).isEqualTo("nobody");
    }
  }

  private Leadership campaign(String value) {
    return client.elections().campaign(lock, value.getBytes(StandardCharsets.UTF_8), LONG);
  }

  private String heard(Observation observed) throws Exception {
    Callable<String> next =
        () ->
            observed
                .next()
                .map(leader ->
                    leader.fencingToken()
                        + " "
                        + new String(leader.value(), StandardCharsets.UTF_8))
                .orElse("nobody");
    return result(threads.submit(next));
  }
}
