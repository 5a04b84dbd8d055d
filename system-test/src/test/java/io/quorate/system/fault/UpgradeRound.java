package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.expiry.ExpiryLoad;
import io.quorate.system.workload.transaction.BankAudit;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.transaction.TransferLoad;
import io.quorate.system.workload.watch.WatchLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Runs some steps of an upgrade under all workloads, and then checks their histories. The load
 * stops for that check, because checksums can be compared only at equal applied indexes. For one
 * thread.
 */
record UpgradeRound(
    NetworkedCluster cluster, List<SignedInGateway> endpoints, LoadKeys keys, long seed) {
  private static final Duration CLIENT_PAUSE = Duration.ofMillis(50);
  private static final int OPERATIONS = 300;
  private static final int TRANSFERS = 20;

  /** What happens under a load. */
  interface Steps<T> {
    void run(T load) throws Exception;
  }

  /** The running workloads. */
  record Load(RegisterLoad registers, TransferLoad transfers, BankAudit audit) {
    void awaitProgress() throws InterruptedException {
      transfers.awaitMore(TRANSFERS);
      UpgradeRound.awaitProgress(registers);
    }
  }

  static void awaitProgress(RegisterLoad registers) throws InterruptedException {
    long wanted = registers.recorder().known() + OPERATIONS;
    Await.until("operations succeed", registers.recorder()::known, known -> known >= wanted);
  }

  /** The bank must have been opened. */
  void run(Steps<Load> steps) throws Exception {
    runWithinShards(registers -> {
      try (TransferLoad transfers = new TransferLoad(endpoints, seed);
          BankAudit audit =
              new BankAudit(endpoints, cluster.nodeAddresses(), System.currentTimeMillis(), seed)) {
        Load load = new Load(registers, transfers, audit);
        load.awaitProgress();
        steps.run(load);
      }
    });
  }

  /** Leaves out the bank, whose transactions over several shards the oldest releases reject. */
  void runWithinShards(Steps<RegisterLoad> steps) throws Exception {
    try (WatchLoad watchers = new WatchLoad(endpoints, keys, seed)) {
      WatchJudge.Histories histories = underLoad(steps);
      Tally tally = new Tally(seed);
      // Nothing is compacted, so a watcher may have no gap.
      String summary =
          new StretchJudge(cluster, endpoints.get(0), keys, tally)
              .judge(histories, watchers, Map.of());
      System.out.println(Instant.now() + " " + keys.run() + ": " + summary);
      assertThat(tally.outcome().problems()).as(keys.run()).isEmpty();
    }
    assertThat(cluster.replicaFailures()).isEmpty();
  }

  private WatchJudge.Histories underLoad(Steps<RegisterLoad> steps) throws Exception {
    RegisterLoad registers = new RegisterLoad(endpoints, keys, seed, RegisterLoad.Mix.ALL);
    registers.pace(CLIENT_PAUSE);
    TransactionLoad transactions = new TransactionLoad(endpoints, keys, seed);
    ExpiryLoad expiries = new ExpiryLoad(endpoints, keys, seed);
    try (registers;
        transactions;
        expiries) {
      awaitProgress(registers);
      steps.run(registers);
    }
    expiries.awaitEnds(endpoints.get(0));
    return new WatchJudge.Histories(
        registers.recorder(), transactions.recorder(), expiries.recorder());
  }
}
