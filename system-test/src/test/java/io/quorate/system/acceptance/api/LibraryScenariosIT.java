package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Lock;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.move.Moves;
import io.quorate.testreport.LongTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * The Java client and both Python clients meet the same faults at the same time. Each scenario ends
 * with the check that every transfer was applied once, and that no live map had a wrong total.
 */
@LongTest
final class LibraryScenariosIT {
  private static final String TENANT = "default";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient owner;
  @AutoClose private static LibraryDriver javaDriver;
  @AutoClose private static LibraryDriver pythonDriver;
  @AutoClose private static LibraryDriver asyncioDriver;

  @AutoClose private final Relay relay;
  private final ApiKeyInfo key =
      owner.identities().createApiKey("key-" + System.nanoTime(), "admin", List.of(), null);
  private final List<LibraryLedger> ledgers =
      List.of(
          new LibraryLedger(javaDriver, owner.kv()),
          new LibraryLedger(pythonDriver, owner.kv()),
          new LibraryLedger(asyncioDriver, owner.kv()));

  private interface Step {
    void run(LibraryLedger ledger) throws Exception;
  }

  LibraryScenariosIT() throws Exception {
    relay = new Relay(cluster.url().getAuthority());
  }

  @BeforeAll
  static void start() throws Exception {
    Programs.assume("python3");
    cluster = DevCluster.start("libraries", new DevCluster.Options(2, Map.of()).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    owner = cluster.client(TENANT);
    javaDriver = LibraryDriver.java(cluster.data());
    pythonDriver = LibraryDriver.python(cluster.data(), "blocking");
    asyncioDriver = LibraryDriver.python(cluster.data(), "asyncio");
  }

  @AfterEach
  void checkAndClose() throws Exception {
    try {
      each(LibraryLedger::assertMapCatchesUp);
    } finally {
      each(ledger -> ledger.expect("close", "ok"));
    }
  }

  @Test
  void aResponseIsLost() throws Exception {
    open(relay.address());
    relay.swallow(true);
    var pending = sendToEach("transfer");
    each(ledger -> Await.untilTrue("the transfer is applied", () -> ledger.unacknowledged() == 1));
    assertThat(pending.values()).noneMatch(Future::isDone);
    relay.close();
    each(ledger -> ledger.assertAppliedOnce(pending.get(ledger)));
  }

  @Test
  void theGatewayIsKilled() throws Exception {
    DevCluster.AnotherGateway gateway = cluster.startGateway(Map.of());
    open(gateway.url().getAuthority());
    each(ledger -> assertThat(ledger.driver.call("lock 60")).containsOnlyDigits());
    // The pause shows that all libraries have a write in flight at this gateway when it dies.
    gateway.process().suspend();
    var pending = sendToEach("transfer");
    each(ledger ->
        assertThatThrownBy(() -> pending.get(ledger).get(1, TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class));
    gateway.process().kill();
    each(ledger -> ledger.assertAppliedOnce(pending.get(ledger)));
    each(ledger -> ledger.expect("guarded", "true"));
  }

  @Test
  void theLeaderIsKilled() throws Throwable {
    open(relay.address());
    // The group of the first shard coordinates the transfers.
    String group = moves.owners(TENANT).get(0);
    String leader = cluster.admin().group(group).leader();
    duringTransfers(() -> {
      cluster.node(leader).kill();
      cluster.awaitServingWithout(leader);
    });
    assertThat(cluster.admin().group(group).leader()).isIn(cluster.nodeIds()).isNotEqualTo(leader);
    cluster.node(leader).restart();
    cluster.awaitServing();
  }

  @Test
  void theShardsMove() throws Throwable {
    open(relay.address());
    duringTransfers(() -> {
      assertThat(moves.move(TENANT, "g2")).isNotNull();
      assertThat(moves.owners(TENANT)).containsOnly("g2");
      assertThat(moves.move(TENANT, "g1", "0-7")).isNotNull();
    });
    assertThat(moves.owners(TENANT)).containsOnly("g1", "g2");
  }

  @Test
  void theHistoryIsCompactedWhileTheMapsAreCutOff() throws Exception {
    each(ledger ->
        owner
            .kv()
            .commit(
                Transaction.always()
                    .increment(ledger.prefix + "old", 5)
                    .increment(ledger.prefix + "debt", -5)
                    .build()));
    open(relay.address());
    relay.swallow(true);
    String position = owner.kv().scan(ScanRequest.all()).position();
    each(ledger ->
        owner
            .kv()
            .commit(
                Transaction.always()
                    .delete(ledger.prefix + "old")
                    .increment(ledger.prefix + "new", 5)
                    .build()));
    each(ledger -> owner.kv().increment(ledger.prefix + "new", 0));
    owner.kv().compact(0);
    each(ledger -> assertCompacted(ledger.prefix, position));
    each(ledger -> assertThat(ledger.driver.call("state")).contains("old=5"));
    relay.close();
    each(ledger -> ledger.transfer(5));
  }

  private static void assertCompacted(String prefix, String position) {
    WatchRequest request = WatchRequest.prefix(prefix.getBytes(UTF_8)).withAtomic().after(position);
    assertThatThrownBy(
            () -> {
              try (Watch watch = owner.kv().watch(request)) {
                watch.next(Await.PATIENCE);
              }
            })
        .hasFieldOrPropertyWithValue("code", ErrorCode.REVISION_COMPACTED);
  }

  @Test
  void theApiKeyIsRevoked() throws Exception {
    open(relay.address());
    each(ledger -> assertThat(ledger.driver.call("lock 6")).containsOnlyDigits());
    owner.identities().deleteApiKey(key.id());
    each(ledger -> ledger.await("failure", "unauthenticated"));
    each(ledger -> ledger.expect("transfer", "unauthenticated"));
    each(ledger -> ledger.await("notified", "true"));
  }

  @Test
  void theLockHolderIsPaused() throws Exception {
    open(relay.address());
    each(LibraryScenariosIT::pauseHolder);
  }

  private static void pauseHolder(LibraryLedger ledger) throws Exception {
    long token = Long.parseLong(ledger.driver.call("lock 8"));
    ledger.expect("guarded", "true");
    ledger.expect("lost", "false");
    ledger.driver.signal("STOP");
    try (Lock next = owner.locks().lock(ledger.prefix, Duration.ofMinutes(1))) {
      // The holder reads this command as it wakes, without waiting for a renewal to fail.
      Future<String> lost = ledger.driver.send("lost");
      ledger.driver.signal("CONT");
      assertThat(lost.get()).as(ledger.prefix).isEqualTo("true");
      assertThat(next.fencingToken()).isGreaterThan(token);
      ledger.await("notified", "true");
      ledger.expect("guarded", "false");
    }
    assertThat(owner.kv().get("guarded/" + ledger.prefix).orElseThrow().valueText()).isEqualTo("1");
  }

  /** Connects all libraries to an address, with the cluster's gateway as their second choice. */
  private void open(String address) throws Exception {
    String command = "open http://%s,%s %s ".formatted(address, cluster.url(), key.apiKey());
    each(ledger -> ledger.expect(command + ledger.prefix, "ok"));
    each(ledger -> ledger.transfer(10));
    each(LibraryLedger::assertMapCatchesUp);
  }

  private void duringTransfers(Executable fault) throws Throwable {
    AtomicBoolean hasEnded = new AtomicBoolean();
    List<Future<?>> load =
        startEach(ledger -> {
          while (!hasEnded.get()) {
            ledger.transfer(1);
          }
          ledger.transfer(10);
        });
    try {
      fault.execute();
    } finally {
      hasEnded.set(true);
      join(load);
    }
  }

  private Map<LibraryLedger, Future<String>> sendToEach(String command) throws Exception {
    Map<LibraryLedger, Future<String>> replies = new HashMap<>();
    for (LibraryLedger ledger : ledgers) {
      replies.put(ledger, ledger.driver.send(command));
    }
    return replies;
  }

  private void each(Step step) throws Exception {
    join(startEach(step));
  }

  private List<Future<?>> startEach(Step step) {
    return ledgers.stream()
        .<Future<?>>map(ledger -> {
          FutureTask<?> task =
              new FutureTask<>(() -> {
                step.run(ledger);
                return ledger;
              });
          new Thread(task, ledger.driver.language).start();
          return task;
        })
        .toList();
  }

  private static void join(List<Future<?>> tasks) throws Exception {
    for (Future<?> task : tasks) {
      task.get();
    }
  }
}
