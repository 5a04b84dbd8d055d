package io.quorate.storage.service.status;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.ObservedTenant;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.commit.TxnCluster;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.service.metrics.GroupMetrics;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of a transaction that its home group can't finish. */
final class StuckLocksTest {
  @TempDir Path directory;
  private TxnCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void anOldIntentIsAFindingThatNamesItsTenantAndBothGroups() {
    CompletableFuture<Outcome> transfer =
        cluster.commitWithoutResolve(txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1)));
    long stampMs = cluster.open("g2").intentsOf(TxnCluster.SPREAD).get(0).stampMs();
    assertThat(findings(stampMs + StuckLocks.STUCK_MS)).isEmpty();
    assertThat(findings(stampMs + StuckLocks.STUCK_MS + 1))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.getCode()).isEqualTo("locks_stuck");
          assertThat(finding.toString())
              .contains("tenant t1 in g2", "home group g1", "Give g1 a leader");
        });
    assertThat(cluster.open("g2").oldestIntentMs(stampMs + 12_000)).isEqualTo(12_000);
    cluster.heal();
    var _ = await(transfer);
    assertThat(findings(stampMs + 60_000)).isEmpty();
    assertThat(cluster.open("g2").oldestIntentMs(stampMs + 60_000)).isZero();
  }

  @Test
  void aStageWithoutKeysIsStuckButAReceiptIsNot() {
    List<Intent> keyless =
        List.of(new Intent(1, 1, "g1", 1, KeyLocks.of(List.<KeyLocks>of()), List.of(), 0, 0));

    assertThat(StuckLocks.stuckHomes(keyless, "g1", 60_000)).containsExactly("g1");
    assertThat(StuckLocks.stuckHomes(keyless, "g2", 60_000)).isEmpty();
  }

  @Test
  void aDroppedPartIsCountedAndReportedForAWhile() {
    Group group = cluster.group("g2");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    GroupMetrics metrics = new GroupMetrics(registry, group);
    CompletableFuture<Outcome> transfer =
        cluster.commitWithoutResolve(txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1)));
    await(group.propose(new Command.AssignShards(TxnCluster.SPREAD, 1, 1, 2, false)));

    cluster.heal();

    assertThat(await(transfer)).isEqualTo(new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(registry.get("quorate_group_txn_dropped_parts").functionCounter().count()).isOne();
    TenantDirectory tenants = TenantDirectory.of(cluster.view());
    assertThat(DroppedPartFinding.of(group, group.nowMs(), tenants).orElseThrow().getMessage())
        .contains("g2", "tenant t1", "no longer has its shards");
    assertThat(
            DroppedPartFinding.of(group, group.nowMs() + DroppedPartFinding.REPORTED_MS, tenants))
        .isEmpty();
    metrics.close();
  }

  private List<Finding> findings(long nowMs) {
    return StuckLocks.of(cluster.group("g2"), nowMs, TenantDirectory.of(cluster.view()));
  }

  @Test
  void metricsShowLocksWaitsAndResults() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    List<GroupMetrics> metrics =
        List.of(
            new GroupMetrics(registry, cluster.group("g1")),
            new GroupMetrics(registry, cluster.group("g2")));
    CompletableFuture<Outcome> transfer =
        cluster.commitWithoutResolve(txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1)));
    CompletableFuture<String> read = cluster.get(KEYS.get(1), 0, false, 30_000);
    Await.until(() -> gauge(registry, "lock_waits", "g2") == 1);
    assertThat(gauge(registry, "intents", "g2")).isOne();
    assertThat(gauge(registry, "commit_records", "g1")).isOne();
    Await.until(() -> gauge(registry, "oldest_intent_seconds", "g2") > 0);

    cluster.heal();
    var _ = await(transfer);
    assertThat(await(read)).isEqualTo("1");
    var _ = await(cluster.run(txn(add(KEYS.get(0), 1), add(KEYS.get(1), Long.MAX_VALUE))));
    cluster.awaitIdle();
    assertThat(
            gauge(registry, "intents", "g2")
                + gauge(registry, "lock_waits", "g2")
                + gauge(registry, "commit_records", "g1"))
        .isZero();
    assertThat(List.of("committed", "aborted", "unknown"))
        .map(result ->
            registry
                .get("quorate_group_txn_attempts")
                .tags("group", "g1", "result", result)
                .functionCounter()
                .count())
        .containsExactly(1.0, 1.0, 0.0);
    metrics.forEach(GroupMetrics::close);
  }

  private static double gauge(SimpleMeterRegistry registry, String name, String groupId) {
    return registry.get("quorate_group_txn_" + name).tag("group", groupId).gauge().value();
  }

  @Test
  void theStatusHasTheShareOfWritesThatSpanShards() {
    for (int i = 0; i < 30; i++) {
      var _ =
          await(
              cluster.run(
                  i % 3 == 0
                      ? txn(add(KEYS.get(1), 1), add(KEYS.get(2), 1))
                      : txn(add(KEYS.get(1), 1))));
      assertThat(await(cluster.get(KEYS.get(1), 0, false, 1_000)))
          .isEqualTo(Integer.toString(i + 1));
    }
    ReplicaStatus.Builder status = ReplicaStatus.newBuilder();
    ReplicaStatuses.serving(cluster.group("g2"), status);
    assertThat(status.getTenantsList())
        .filteredOn(tenant -> tenant.getTenantId() == TxnCluster.SPREAD)
        .extracting(ObservedTenant::getSpanningPercent)
        .containsExactly(33);
  }
}
