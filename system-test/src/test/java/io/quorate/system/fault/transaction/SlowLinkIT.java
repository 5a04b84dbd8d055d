package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.harness.net.Shape;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Backups, snapshot scans, moves and restore points with a delay between the nodes. Eight clients
 * run transactions over two groups, and one writes single keys. It prints a table of the results.
 * {@code -Dlinks.trips=80,150} selects the round trips, in milliseconds.
 */
@LongTest
final class SlowLinkIT {
  private static final String TRIPS = System.getProperty("links.trips", "2,80,150");
  private static final int CLIENTS = 8;
  private static final int CUTS = 20;
  private static final int MOVES = 5;
  private static final int RESTORES = 5;
  private static final long QUIET_MS = 2_300;

  @AutoClose private NetworkedCluster cluster;
  @AutoClose private Moves jobs;
  @AutoClose private QuorateClient owner;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final SoftAssertions failures = new SoftAssertions();
  private final ResultTable table =
      new ResultTable(
          "Round trip",
          "Cluster backups",
          "Snapshot scans",
          "Moves",
          "Restorable seconds of a quiet tenant",
          "Of the busy tenant",
          "Transactions");
  private Session session;
  private QuietCounter quiet;

  /** Returns why it has failed. */
  private interface Action {
    Optional<String> run(int number) throws Exception;
  }

  @BeforeEach
  void start() throws Exception {
    FaultTools.require();
    NetworkedCluster.Options fast =
        new NetworkedCluster.Options(3, 1, 2, Map.of(), Map.of(), "").withFastStart();
    Map<String, String> node = new HashMap<>(fast.nodeEnvironment());
    node.put("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "2000");
    cluster =
        NetworkedCluster.start("slow-link", fast.withEnvironments(node, fast.gatewayEnvironment()));
    cluster.admin("gw1").disableAutopilot();
    // Otherwise n1 hands meta to n3 after five minutes, which changes the distances of the cuts.
    cluster.admin("gw1").send("PATCH", "/admin/v1/nodes/n3", "{\"maintenance\":true}").expect(200);
    jobs = new Moves(TransactionCalls.signIn(cluster, "system"));
    jobs.move("default", "g1", "0-7");
    jobs.move("default", "g2", "8-15");
    session = cluster.session("gw1");
    try (KvApi kv = new KvApi(cluster.url("gw1"), session)) {
      kv.postJson("/v1/txn", Bank.opening().toString()).expect(200);
    }
    owner = TransactionCalls.signIn(cluster, "default");
    quiet = new QuietCounter(cluster, jobs);
  }

  @Test
  void cutsAndMovesSucceedBesideTransactions() throws Exception {
    for (String trip : TRIPS.split(",", -1)) {
      run(Integer.parseInt(trip));
    }
    System.out.println(table.text());
    failures.assertAll();
    assertThat(cluster.replicaFailures()).isEmpty();
  }

  /** The gateway is beside n1, which leads meta and g1. */
  private void run(int tripMs) throws Exception {
    AdminApi admin = cluster.admin("gw1");
    admin.makeLeader("meta", "n1");
    admin.makeLeader("g1", "n1");
    admin.makeLeader("g2", "n2");
    String backup = quiet.backUp();
    BankCopies bank = new BankCopies(cluster.url("gw1"), admin, jobs, owner);
    BankCopies.Backup ofBank = bank.backUp(false);
    Set<Link> links = new HashSet<>(Network.between(List.of("n1", "gw1"), List.of("n2", "n3")));
    links.addAll(Network.between(List.of("n2"), List.of("n3")));
    cluster.network().delay(links, new Shape(tripMs / 2, 0, 0));
    AtomicBoolean stop = new AtomicBoolean();
    List<Future<Long>> load = startLoad(stop);
    Instant from = Instant.now();

    String backups = count(tripMs + " ms: backup", CUTS, number -> backUp());
    String scans = count(tripMs + " ms: scan", CUTS, number -> scan());
    String moves = count(tripMs + " ms: move", MOVES, this::move);

    int seconds = (int) Duration.between(from, Instant.now()).toSeconds();
    stop.set(true);
    long transactions = 0;
    for (Future<Long> client : load) {
      transactions += client.get();
    }
    cluster.network().undelay(links);
    jobs.move("default", "g1", "0-7");
    jobs.move("default", "g2", "8-15");
    for (int i = RESTORES; i > 0; i--) {
      quiet.restoreAt(backup, from.plusSeconds((long) i * seconds / RESTORES));
    }
    String restorable =
        count(
            tripMs + " ms: second",
            seconds,
            i -> refusalAt(QuietCounter.NAME, backup, from.plusSeconds(i)));
    String busy = restoreBusyTenant(bank, ofBank, from, seconds);
    assertThat(transactions).isGreaterThan(CLIENTS);
    String rate = ResultTable.cell("%.1f a second", (double) transactions / seconds);
    table.add(tripMs + " ms", backups, scans, moves, restorable, busy, rate);
  }

  /**
   * The busy tenant may have gaps. Some of its restorable seconds are restored, and must be whole.
   */
  private String restoreBusyTenant(
      BankCopies bank, BankCopies.Backup backup, Instant from, int seconds) throws Exception {
    List<Instant> restorable = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      if (refusalAt("default", backup.id(), from.plusSeconds(i)).isEmpty()) {
        restorable.add(from.plusSeconds(i));
      }
    }
    assertThat(restorable).as("restore points of the busy tenant").hasSizeGreaterThan(RESTORES);
    for (int i = 1; i <= RESTORES; i++) {
      var _ = bank.restoreAt(backup, restorable.get(i * restorable.size() / RESTORES - 1));
    }
    return restorable.size() + " of " + seconds;
  }

  private String count(String what, int times, Action action) throws Exception {
    int succeeded = 0;
    long longestNanos = 0;
    for (int number = 0; number < times; number++) {
      long startNanos = System.nanoTime();
      Optional<String> failure = action.run(number);
      longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
      failures.assertThat(failure).as("%s %s", what, number).isEmpty();
      succeeded += failure.isEmpty() ? 1 : 0;
    }
    System.out.printf(
        "%s: %s of %s, the longest in %s ms%n", what, succeeded, times, longestNanos / 1_000_000);
    return succeeded + " of " + times;
  }

  /** Why a restore to a time would fail, by its dry run. */
  private Optional<String> refusalAt(String tenant, String backup, Instant time)
      throws InterruptedException {
    PlanRestore plan = new PlanRestore(backup, null, null, tenant, time.toString(), null);
    RestoreComparison comparison =
        Await.until(
            "the archive has " + time,
            Await.PATIENCE,
            () -> Objects.requireNonNull(jobs.staff().admin().call(plan).comparison()),
            found -> found.incomplete() == null);
    return Optional.ofNullable(comparison.failure());
  }

  /** The Java client would retry a refused backup. */
  private Optional<String> backUp() throws IOException, InterruptedException {
    Response started = cluster.admin("gw1").send("POST", "/admin/v1/backups?tenant=system", "{}");
    return started.status() >= 300
        ? Optional.of(started.text())
        : failureOf(
            jobs.staff().admin().call(new GetJob(started.json().required("job_id").asText())));
  }

  private Optional<String> scan() throws IOException {
    try (KvApi kv = new KvApi(cluster.url("gw1"), session)) {
      Response page = kv.send("GET", "/v1/kv?consistency=snapshot&prefix=", new byte[0]);
      if (page.status() != 200) {
        return Optional.of(page.text());
      }
      JsonNode items = page.json().required("items");
      Map<String, String> state = Bank.state(items);
      long first = Long.parseLong(state.getOrDefault(chainKey(0), "0"));
      long second = Long.parseLong(state.getOrDefault(chainKey(1), "0"));
      assertThat(first).as("the earlier write of the chain").isGreaterThanOrEqualTo(second);
      state.keySet().removeIf(key -> !key.startsWith(Bank.PREFIX));
      Bank.requireConsistent("a snapshot scan", state);
      return Optional.empty();
    }
  }

  /** Shards 0 to 3 and then 8 to 11 move away and back, so the tenant's home group changes too. */
  private Optional<String> move(int number) throws InterruptedException {
    int first = number / 2 % 2 * 8;
    String target = jobs.owners("default").get(first).equals("g1") ? "g2" : "g1";
    return failureOf(jobs.start("default", target, first + "-" + (first + 3)));
  }

  private Optional<String> failureOf(JobInfo job) throws InterruptedException {
    JobInfo ended = jobs.awaitEnd(job);
    return ended.state().equals("ok") ? Optional.empty() : Optional.of(ended.toString());
  }

  /** Each client returns the number of its committed transactions. */
  private List<Future<Long>> startLoad(AtomicBoolean stop) {
    List<Callable<Long>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      String there = Bank.transfer(account(0, i), account(1, i), 1).toString();
      String back = Bank.transfer(account(1, i), account(0, i), 1).toString();
      clients.add(() -> {
        long committed = 0;
        try (KvApi kv = new KvApi(cluster.url("gw1"), session)) {
          while (!stop.get()) {
            Response response = kv.postJson("/v1/txn", committed % 2 == 0 ? there : back);
            committed += response.status() == 200 ? 1 : 0;
          }
        }
        return committed;
      });
    }
    clients.add(() -> writeChain(stop));
    clients.add(() -> {
      while (!stop.get()) {
        quiet.write();
        TimeUnit.MILLISECONDS.sleep(QUIET_MS);
      }
      return 0L;
    });
    return clients.stream().map(threads::submit).toList();
  }

  /** Increments a key in one group, and after each success a key in the other. */
  private long writeChain(AtomicBoolean stop) throws IOException {
    String increment = "{\"success\":[{\"increment\":{\"key\":\"%s\",\"by\":1}}]}";
    try (KvApi kv = new KvApi(cluster.url("gw1"), session)) {
      while (!stop.get()) {
        if (kv.postJson("/v1/txn", increment.formatted(chainKey(0))).status() == 200) {
          var _ = kv.postJson("/v1/txn", increment.formatted(chainKey(1)));
        }
      }
    }
    return 0;
  }

  private static String chainKey(int half) {
    return keyIn(half, 0, i -> "chain/" + i);
  }

  private static String account(int half, int number) {
    return keyIn(half, number, Bank::account);
  }

  /** One of the keys in the lower or the upper half of the shards. */
  private static String keyIn(int half, int number, IntFunction<String> keys) {
    return IntStream.range(0, 32)
        .mapToObj(keys)
        .filter(key -> ShardMoves.shardOf(key) * 2 / ShardMoves.SHARDS == half)
        .skip(number)
        .findFirst()
        .orElseThrow();
  }
}
