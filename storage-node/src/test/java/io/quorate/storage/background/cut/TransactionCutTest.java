package io.quorate.storage.background.cut;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Txn;
import io.quorate.storage.Await;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.commit.TxnCluster;
import io.quorate.storage.data.group.Failures;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cut has a transaction in all of its groups or in none. */
class TransactionCutTest {
  private static final Txn TRANSFER = txn(add(KEYS.get(0), -1), add(KEYS.get(1), 1));

  private TxnCluster cluster;
  private CutParticipant participant;
  private CutCoordinator cuts;
  private PeriodicCuts periodic;
  private final AtomicInteger holds = new AtomicInteger();

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory);
    participant = new CutParticipant(cluster);
    CatalogFeed feed = new CatalogFeed();
    CatalogView.Builder view = cluster.view().toBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.SUPPORTED.number());
    feed.publish(view.build());
    cuts =
        new CutCoordinator(
            feed,
            new CutRounds() {
              @Override
              public CompletionStage<RoundReply> observe(
                  String nodeId, ObserveRequest request, long timeoutMs) {
                holds.addAndGet(request.getHoldMs() > 0 ? 1 : 0);
                return participant.observe(request);
              }

              @Override
              public CompletionStage<RoundReply> confirm(
                  String nodeId, ConfirmRequest request, long timeoutMs) {
                return participant.confirm(request);
              }
            },
            System::currentTimeMillis);
    periodic = cuts.periodic(() -> {});
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RoundReply confirmHome(int tenantId, long revision, List<String> cutGroups) {
    return await(
        participant.confirm(
            ConfirmRequest.newBuilder()
                .setTimeoutMs(60_000)
                .setTenantId(tenantId)
                .putRevisions("g1", revision)
                .addAllCutGroups(cutGroups)
                .build()));
  }

  private long homeRevision() {
    return cluster.group("g1").machine().position().revision();
  }

  @Test
  void aCommittedTransactionPreventsTheCutsThatItsTenantCouldUse() {
    var _ = cluster.commitWithoutResolve(TRANSFER);

    assertThat(confirmHome(SPREAD, homeRevision(), TxnCluster.GROUPS).getChangedList())
        .containsExactly("g1");
    assertThat(confirmHome(0, homeRevision(), TxnCluster.GROUPS).getHasTransactions()).isTrue();
    assertThat(confirmHome(2, homeRevision(), TxnCluster.GROUPS).getPointsMap())
        .as("another tenant")
        .containsKey("g1");
    assertThat(confirmHome(0, homeRevision(), List.of("g1", "g3")).getPointsMap())
        .as("without the participant")
        .containsKey("g1");
  }

  /** The first periodic cut that passes a test. */
  private CutRecord periodicCut(Predicate<CutRecord> isWanted) {
    AtomicReference<CutRecord> last = new AtomicReference<>();
    Await.until(() ->
        periodic
            .next(Set.copyOf(TxnCluster.GROUPS))
            .map(TxnCluster::await)
            .filter(cut -> !cut.isVoid())
            .map(cut -> last.updateAndGet(before -> cut.record(null).build()))
            .filter(isWanted)
            .isPresent());
    return Objects.requireNonNull(last.get());
  }

  private Cut periodicCut() {
    return periodicCut(record -> record.getBusyTenantsCount() == 0).getCut();
  }

  @Test
  void aPeriodicCutDoesNotWaitForACommitAndExcludesItsTenant() {
    var _ = cluster.commitWithoutResolve(TRANSFER);

    CutRecord record = periodicCut(any -> true);

    assertThat(record.getCut().getGroupsMap()).containsOnlyKeys(TxnCluster.GROUPS);
    assertThat(record.getBusyTenantsList()).containsExactly(SPREAD);
    assertThat(holds).hasValue(0);
  }

  @Test
  void aPauseJoinsARunningOneInsteadOfWaitingForTheCommitsBehindIt() {
    ObserveRequest.Builder pause =
        ObserveRequest.newBuilder().setPause(true).addGroups("g1").setDrainMs(60_000);
    await(participant.observe(pause.addAllCutGroups(TxnCluster.GROUPS).setHoldId(1).build()));
    var transfer = cluster.run(TRANSFER);
    Await.until(() -> cluster.group("g1").locks().waiting() == 1);

    assertThat(participant.observe(pause.setTenantId(SPREAD).setHoldId(2).build())).isCompleted();

    ConfirmRequest.Builder end = ConfirmRequest.newBuilder().putRevisions("g1", homeRevision());
    await(participant.confirm(end.setHoldId(1).build()));
    assertThat(cluster.group("g1").locks().waiting()).isOne();
    await(participant.confirm(end.setHoldId(2).build()));
    assertThat(cluster.group("g1").locks().waiting()).isZero();
    await(transfer);
  }

  @Test
  void periodicCutsExcludeOnlyAStuckTenantUntilItsCommitIsDelivered() throws Exception {
    var _ = cluster.commitWithoutResolve(TRANSFER);

    Cut cut = periodicCut();

    assertThat(cut.getGroupsMap()).containsOnlyKeys(TxnCluster.GROUPS);
    assertThat(cut.getExcludedTenantsList()).containsExactly(SPREAD);
    byte[] stored = CutRecords.encode(CutRecord.newBuilder().setCut(cut).build());
    assertThat(CutRecord.parseFrom(stored).getCut().getGroupsMap())
        .as("for an earlier version")
        .isEmpty();
    assertThat(confirmHome(0, homeRevision(), TxnCluster.GROUPS).getPointsMap())
        .as("for a backup")
        .isEmpty();
    cluster.heal();
    cluster.awaitIdle();
    assertThat(periodicCut().getExcludedTenantsList()).isEmpty();
  }

  @Test
  void onlyTheFirstPauseWaitsForAStuckCommit() {
    var _ = cluster.commitWithoutResolve(TRANSFER);
    periodicCut();
    periodicCut();
    holds.set(0);

    periodicCut();

    assertThat(holds).hasValue(0);
    ObserveRequest.Builder pause = ObserveRequest.newBuilder().setPause(true).addGroups("g1");
    assertThat(participant.observe(pause.addAllCutGroups(TxnCluster.GROUPS).build())).isCompleted();
  }

  @Test
  @SlowTest
  @Tag(Suite.BACKUP)
  void aCutThatNeedsAStuckTenantNamesItAndHoldsWritesOnlyOnce() {
    var _ = cluster.commitWithoutResolve(TRANSFER);

    assertThatThrownBy(() -> await(cuts.take(TxnCluster.GROUPS, 0)))
        .hasMessageContaining("transaction of tenant t1")
        .satisfies(error -> assertThat(Failures.of(error).code()).isEqualTo(ErrorCode.OVERLOADED));

    assertThat(holds).as("round one after the pause").hasValue(1);
  }

  @Test
  void aTransactionBetweenTheRoundsIsNoticedEvenIfTheHomeGroupWroteNoKey() {
    long before = homeRevision();
    await(cluster.run(txn(add(KEYS.get(1), -1), add(KEYS.get(3), 1))));
    cluster.awaitIdle();

    assertThat(confirmHome(SPREAD, before, TxnCluster.GROUPS).getChangedList())
        .containsExactly("g1");
  }

  @Test
  void cutsUnderOverlappingTransfersKeepTheTotal() {
    AtomicBoolean stop = new AtomicBoolean();
    List<CompletableFuture<Void>> writers =
        Stream.of(1, 2, 3)
            .map(shard ->
                CompletableFuture.runAsync(
                    () -> {
                      while (!stop.get()) {
                        await(cluster.run(txn(add(KEYS.get(0), -1), add(KEYS.get(shard), 1))));
                      }
                    },
                    task -> new Thread(task).start()))
            .toList();
    try {
      for (int i = 0; i < 20; i++) {
        long seen = homeRevision();
        Await.until(() -> homeRevision() > seen + 20);
        Cut cut =
            i % 3 == 2
                ? periodicCut(record -> record.getCut().getExcludedTenantsCount() == 0).getCut()
                : await(cuts.take(TxnCluster.GROUPS, i % 3));
        assertThat(IntStream.range(0, KEYS.size()).mapToLong(shard -> valueAt(cut, shard)).sum())
            .isZero();
      }
    } finally {
      stop.set(true);
      writers.forEach(TxnCluster::await);
    }
  }

  private long valueAt(Cut cut, int shard) {
    long revision =
        cut.getGroupsOrThrow(cluster.routing().tenant(SPREAD).groupOf(shard).groupId())
            .getRevision();
    String value = await(cluster.get(KEYS.get(shard), revision, false, 1));
    return value.equals("absent") ? 0 : Long.parseLong(value);
  }
}
