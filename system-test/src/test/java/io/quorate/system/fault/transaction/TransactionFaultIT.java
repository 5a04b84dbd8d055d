package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.client.QuorateClient;
import io.quorate.system.fault.inject.Fault;
import io.quorate.system.fault.inject.FaultContext;
import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.fault.transaction.BankCopies.Backup;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Part;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.system.workload.transaction.BankAudit;
import io.quorate.system.workload.transaction.Transaction;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.transaction.TransferLoad;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Transactions over several groups are strictly serializable, and nothing shows half of one. Each
 * round injects a fault during a move and a backup, under list-append transactions and transfers.
 *
 * <p>The test ends after {@code -Dtransactions.rounds} (4) rounds, once {@code
 * -Dtransactions.count} (500) list-append transactions have committed in several groups. After each
 * fault, {@code -Dtransactions.calm} (100) transfers are applied. {@code -Dtransactions.loads} (1)
 * sets of clients append to lists of their own. {@code -Dfault.seed=N} replays the choices. Each
 * {@link Part} has its share of the rounds and of the count.
 *
 * <p>Those loads are contended, so their faults seldom meet a parallel commit. At the end, leaders
 * therefore crash under {@link DisjointCounters} until a new leader has recovered one.
 */
@LongTest
final class TransactionFaultIT {
  private static final long SEED = Long.getLong("fault.seed", new Random().nextInt(1_000_000));
  private static final int ROUNDS = Integer.getInteger("transactions.rounds", 4);
  private static final int COUNT = Integer.getInteger("transactions.count", 500);
  private static final int LOADS = Integer.getInteger("transactions.loads", 1);
  private static final int CALM_TRANSFERS = Integer.getInteger("transactions.calm", 100);

  private static final int MAX_CRASHES = 30;

  /**
   * Their number and those of the moves and the copies have no common divisor, so all get combined.
   */
  private static final List<FaultKind> FAULTS =
      List.of(
          FaultKind.KILL_LEADER,
          FaultKind.PARTITION,
          FaultKind.KILL_GATEWAY,
          FaultKind.ISOLATED_LEADER,
          FaultKind.PAUSE_LEADER,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.KILL_MAJORITY);

  /** What is made of a round's backup and history. */
  private enum Copy {
    TENANT_BACKUP,
    REVERT,
    RESTORE_TO_A_TIME,
    CLUSTER_BACKUP,
    RESTORE_IN_PLACE
  }

  private final Random random = new Random(SEED);
  @AutoClose private NetworkedCluster cluster;
  @AutoClose private Moves moves;
  @AutoClose private QuorateClient owner;
  private AdminApi admin;
  private List<SignedInGateway> endpoints;
  private BankCopies copies;

  @BeforeEach
  void start() throws Exception {
    FaultTools.require();
    System.out.println("seed " + SEED);
    NetworkedCluster.Options fast =
        new NetworkedCluster.Options(3, 2, ShardMoves.GROUPS.size(), Map.of(), Map.of(), "")
            .withFastStart();
    Map<String, String> node = new HashMap<>(fast.nodeEnvironment());
    node.put("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "2000");
    cluster =
        NetworkedCluster.start(
            "transaction-faults", fast.withEnvironments(node, fast.gatewayEnvironment()));
    admin = cluster.admin("gw1");
    admin.disableAutopilot();
    endpoints = TransactionCalls.endpoints(cluster);
    moves = new Moves(TransactionCalls.signIn(cluster, "system"));
    owner = TransactionCalls.signIn(cluster, "default");
    copies = new BankCopies(cluster.url("gw1"), admin, moves, owner);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void historiesHaveNoAnomalyAndTransfersKeepTheirTotal() throws Exception {
    Part part = Part.selected();
    // The seeds are consecutive, because their remainders choose the fault, the move and the copy.
    long firstSeed = SEED + (part.number() - 1) * 1_000L;
    long spanning = 0;
    for (int round = 0; round * part.count() < ROUNDS || spanning * part.count() < COUNT; round++) {
      long inRound = run(firstSeed + round);
      assertThat(inRound).as("transactions over several groups in a round").isPositive();
      spanning += inRound;
      System.out.printf("round %s: %s transactions over several groups so far%n", round, spanning);
    }
    interruptParallelCommits();

    TransactionCalls.deleteUnlocked(endpoints, Bank.PREFIX);
    cluster.health().awaitAgreement();
    assertThat(cluster.replicaFailures()).isEmpty();
  }

  /** Returns the number of list-append transactions that have committed in several groups. */
  private long run(long seed) throws Exception {
    FaultKind kind = FAULTS.get(Math.floorMod(seed, FAULTS.size()));
    ShardMoves.Kind moveKind =
        List.of(ShardMoves.Kind.values()).get(Math.floorMod(seed, ShardMoves.Kind.values().length));
    Copy copy = Copy.values()[Math.floorMod(seed, Copy.values().length)];
    ShardMoves shards = new ShardMoves(moves, random);
    TransactionCalls.transact(endpoints, Bank.opening());
    long startMs = System.currentTimeMillis();
    List<TransactionLoad> loads =
        LongStream.range(seed * LOADS, (seed + 1) * LOADS)
            .mapToObj(id ->
                new TransactionLoad(
                    endpoints, TransactionCalls.keys("r" + id), TransactionLoad.Reach.ANY_KEYS, id))
            .toList();
    Backup backup;
    Instant calm;
    AutoCloseable allLoads = () -> assertAll(loads.stream().map(load -> load::close));
    try (allLoads;
        TransferLoad transfers = new TransferLoad(endpoints, seed);
        BankAudit audit = new BankAudit(endpoints, cluster.nodeAddresses(), startMs, seed)) {
      transfers.awaitMore(CALM_TRANSFERS / 2);
      backup = copies.startBackup(copy == Copy.CLUSTER_BACKUP);
      ShardMoves.Started move = shards.start(moveKind);
      System.out.println(Instant.now() + " " + move.job().description());
      inject(kind);
      shards.finish(move);
      moves.awaitOk(backup.job());

      lead(false);
      transfers.awaitMore(CALM_TRANSFERS / 2);
      calm = Instant.now();
      Await.Condition hasRead = audit.more(1);
      Await.until(
          "each way of reading succeeds",
          Await.PATIENCE,
          () -> {
            // Direct scans need one leader, and a node hands over a group that it has led for
            // minutes.
            lead(false);
            return hasRead.problem();
          });
      // The next fault meets one leader, or several, by chance.
      lead(random.nextInt(4) > 0);
      transfers.awaitMore(CALM_TRANSFERS / 2);
      System.out.printf(
          "%s %s transfers, reads %s, last failures %s%n",
          Instant.now(), transfers.applied(), audit.successes(), audit.failures());
    }
    for (TransactionLoad load : loads) {
      ListJudge.judge(load.recorder(), endpoints);
    }
    Bank.requireConsistent("the last state", copies.current());
    System.out.println(Instant.now() + " " + copy + ", shards in " + shards.owners());
    switch (copy) {
      case TENANT_BACKUP, CLUSTER_BACKUP -> copies.restore(backup);
      case RESTORE_TO_A_TIME -> copies.restoreAt(backup, calm);
      case RESTORE_IN_PLACE -> copies.restoreInPlace(backup, calm);
      case REVERT -> copies.revert(calm);
    }
    return loads.stream()
        .flatMap(load -> load.recorder().transactions().stream())
        .filter(Transaction::isCommitted)
        .filter(transaction -> transaction.steps().size() <= TransactionLoad.MOST_STEPS)
        .filter(shards::spansGroups)
        .count();
  }

  private void interruptParallelCommits() throws Exception {
    long recovered = 0;
    DisjointCounters counters = new DisjointCounters(endpoints);
    try (counters) {
      for (int crash = 0; crash < MAX_CRASHES && recovered == 0; crash++) {
        // One node leads all groups, so the crash hits the tenant's home group.
        lead(false);
        counters.awaitProgress();
        Map<String, Long> before = recoveriesByNode();
        inject(FaultKind.KILL_LEADER);
        counters.awaitProgress();
        for (Map.Entry<String, Long> after : recoveriesByNode().entrySet()) {
          // The counters of a restarted node begin again.
          recovered += Math.max(0, after.getValue() - before.getOrDefault(after.getKey(), 0L));
        }
        System.out.println(recovered + " parallel commits were recovered");
      }
    }
    counters.judge();
    assertThat(recovered).as("parallel commits that a fault has met in flight").isPositive();
  }

  /** The parallel commits that each node has ended for an earlier leader. */
  private Map<String, Long> recoveriesByNode() throws IOException, InterruptedException {
    Map<String, Long> counts = new HashMap<>();
    for (String node : cluster.nodeIds()) {
      counts.put(
          node,
          cluster
              .metrics(node)
              .lines()
              .filter(line -> line.startsWith("quorate_group_txn_recovered_"))
              .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum());
    }
    return counts;
  }

  private void inject(FaultKind kind) throws Exception {
    Fault fault = kind.in(new FaultContext(cluster, random));
    // The fault hits the jobs at a random point, or after their end.
    Thread.sleep(random.nextInt(1_500));
    String target = fault.inject();
    System.out.println(Instant.now() + " " + kind.label() + ": " + target);
    Thread.sleep(kind.duration(random).toMillis());
    fault.heal();
    cluster.health().awaitServing();
  }

  private void lead(boolean isSpread) throws IOException, InterruptedException {
    int first = cluster.nodeIds().indexOf(admin.group("g1").leader());
    for (int i = 0; i < ShardMoves.GROUPS.size(); i++) {
      admin.makeLeader(
          ShardMoves.GROUPS.get(i),
          cluster
              .nodeIds()
              .get(Math.floorMod(first + (isSpread ? i : 0), cluster.nodeIds().size())));
    }
  }
}
