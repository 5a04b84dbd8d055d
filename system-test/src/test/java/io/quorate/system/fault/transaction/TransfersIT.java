package io.quorate.system.fault.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.system.fault.transaction.BankCopies.Backup;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Bank;
import io.quorate.system.workload.transaction.BankAudit;
import io.quorate.system.workload.transaction.TransferLoad;
import io.quorate.testreport.LongTest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Without faults, every scan, backup and restore succeeds under a steady load of transfers. The
 * test takes {@code -Dtransfers.backups} (2) backups, and applies {@code -Dtransfers.count} (200)
 * transfers after each.
 */
@LongTest
final class TransfersIT {
  private static final int BACKUPS = Integer.getInteger("transfers.backups", 2);
  private static final int TRANSFERS = Integer.getInteger("transfers.count", 200);
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());

  @AutoClose private DevCluster cluster;
  @AutoClose private Moves moves;
  @AutoClose private QuorateClient owner;

  @Test
  void readsAndCopiesSucceedAndKeepTheTotal() throws Exception {
    cluster =
        DevCluster.start(
            "transfers",
            new DevCluster.Options(3, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "2000"))
                .forBusyMachine());
    cluster.admin().disableAutopilot();
    cluster.admin().makeLeaderOfAllGroups("n1");
    moves = new Moves(cluster.client("system"));
    owner = cluster.client("default");
    assertThat(moves.owners("default")).containsAll(ShardMoves.GROUPS);
    List<SignedInGateway> endpoints =
        List.of(new SignedInGateway(cluster.url(), cluster.session()));
    BankCopies copies = new BankCopies(cluster.url(), cluster.admin(), moves, owner);
    TransactionCalls.transact(endpoints, Bank.opening());

    List<Backup> backups = new ArrayList<>();
    List<Instant> times = new ArrayList<>();
    BankAudit audit =
        new BankAudit(endpoints, List.of(cluster.address("n1")), System.currentTimeMillis(), SEED);
    try (audit;
        TransferLoad transfers = new TransferLoad(endpoints, SEED)) {
      transfers.awaitMore(TRANSFERS);
      for (int i = 0; i < BACKUPS; i++) {
        Backup backup = copies.backUp(i % 2 == 1);
        backups.add(backup);
        transfers.awaitMore(TRANSFERS);
        Instant time = Instant.now();
        times.add(time);
        copies.restore(backup);
        // The archive reaches a time this closely only if its cuts succeed.
        assertThat(copies.restoreAt(backup, time)).isBetween(time.minusSeconds(1), time);
      }
      audit.awaitMore(3);
      System.out.printf("%s transfers, reads %s%n", transfers.applied(), audit.successes());
    }
    assertThat(audit.failures()).isEmpty();

    for (Instant time : times) {
      Map<String, String> before = copies.current();
      copies.revert(time);
      assertThat(copies.current()).isNotEqualTo(before);
    }
    Map<String, String> before = copies.current();
    copies.restoreInPlace(backups.get(0), times.get(0).minusMillis(500));
    assertThat(copies.current()).isNotEqualTo(before);
  }
}
