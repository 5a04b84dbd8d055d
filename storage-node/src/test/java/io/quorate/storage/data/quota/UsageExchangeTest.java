package io.quorate.storage.data.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.VerifiedCopy;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import io.quorate.storage.data.apply.state.UsageShares;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes' ledgers and the sums of whoever leads {@code meta}, without the network between them. */
class UsageExchangeTest {
  private static final CatalogView CATALOG =
      CatalogView.newBuilder()
          .addGroups(GroupRecord.newBuilder().setGroupId("meta"))
          .addGroups(GroupRecord.newBuilder().setGroupId("g1"))
          .addGroups(GroupRecord.newBuilder().setGroupId("g2"))
          .addTenants(
              TenantRecord.newBuilder()
                  .setTenantId(7)
                  .setStorageQuota(StorageQuota.newBuilder().setMaxBytes(100)))
          .build();

  private final ClusterUsage cluster = new ClusterUsage();
  private final UsageLedger one = new UsageLedger();
  private final UsageLedger two = new UsageLedger();

  private static Map<String, UsageShares> usage(String groupId, long bytes) {
    return usage(groupId, new UsageShare(new Usage(1, bytes), 0));
  }

  private static Map<String, UsageShares> usage(String groupId, UsageShare share) {
    return Map.of(
        groupId,
        new UsageShares(new TreeMap<>(Map.of(7, share.usage())), Map.of(7, share.handoverEpoch())));
  }

  private UsageTotals tell(
      UsageLedger ledger, String nodeId, Map<String, UsageShares> usage, long term) {
    UsageTotals totals = cluster.report(term, ledger.report(nodeId, "leader", usage), CATALOG, 0);
    ledger.answered(usage, totals);
    return totals;
  }

  @Test
  void aGroupsLeaderKnowsWhatIsElsewhere() {
    assertThat(tell(one, "n1", usage("g1", 40), 1).getSettled()).isFalse();
    assertThat(tell(two, "n2", usage("g2", 50), 1).getSettled()).isTrue();
    assertThat(two.total("g2", 7, new UsageShare(new Usage(2, 55), 0))).isEqualTo(new Usage(3, 95));
    assertThat(tell(one, "n1", usage("g1", 40), 1).getSettled()).isTrue();
    assertThat(one.total("g1", 7, new UsageShare(new Usage(1, 40), 0))).isEqualTo(new Usage(2, 90));
  }

  @Test
  void aNewLeaderOfMetaIsToldAllAndUntilThenTheOldSumsCount() {
    tell(one, "n1", usage("g1", 40), 1);
    tell(two, "n2", usage("g2", 50), 1);
    tell(one, "n1", usage("g1", 40), 1);
    UsageTotals first = tell(one, "n1", usage("g1", 41), 2);
    assertThat(first.getUnknownGroupsList()).containsExactly("g1");
    assertThat(one.total("g1", 7, new UsageShare(new Usage(1, 41), 0))).isEqualTo(new Usage(2, 91));
    assertThat(tell(one, "n1", usage("g1", 41), 2).getUnknownGroupsList()).isEmpty();
    tell(two, "n2", usage("g2", 50), 2);
    assertThat(tell(two, "n2", usage("g2", 10), 2).getTenantsList().get(0).getBytes())
        .isEqualTo(51);
  }

  /** Six of g1's nine keys move to g2, which has one. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandoverNeverChangesTheTotal(boolean targetReportsFirst) {
    Usage total = new Usage(10, 100);
    UsageShare source = new UsageShare(new Usage(3, 30), 5);
    UsageShare target = new UsageShare(new Usage(7, 70), 5);
    for (int i = 0; i < 2; i++) {
      tell(one, "n1", usage("g1", new UsageShare(new Usage(9, 90), 0)), 1);
      tell(two, "n2", usage("g2", new UsageShare(new Usage(1, 10), 0)), 1);
    }
    cluster.decided(
        ShardMove.newBuilder().setMoveId(4).setTenantId(7).setSource("g1").setTarget("g2").build(),
        new MoveOutcome.Committed(
            5, new VerifiedCopy(MoveCodec.point(8, 0), MoveCodec.point(9, 0), 6, 60, 0)),
        0);
    for (int reports = 0; reports < 4; reports++) {
      assertThat(one.total("g1", 7, source)).isEqualTo(total);
      assertThat(two.total("g2", 7, target)).isEqualTo(total);
      assertThat(cluster.of(1, 7, CATALOG, 0).getTenants(0))
          .isEqualTo(UsageLedger.message(7, total));
      if (targetReportsFirst == (reports % 2 == 0)) {
        tell(two, "n2", usage("g2", target), 1);
      } else {
        tell(one, "n1", usage("g1", source), 1);
      }
    }
  }

  @Test
  void aGroupThatNobodyLeadsHoldsNothingUp() {
    var report = one.report("n1", "leader", usage("g1", 40));
    assertThat(cluster.report(1, report, CATALOG, 0).getSettled()).isFalse();
    assertThat(cluster.of(1, 7, CATALOG, ClusterUsage.PATIENCE_MS).getSettled()).isTrue();
    assertThat(cluster.of(1, 7, CATALOG, ClusterUsage.PATIENCE_MS).getUnknownGroupsList())
        .containsExactly("g2");
  }

  @Test
  void aHandoverCountsForAsLongAsItsTargetIsDown() {
    tell(one, "n1", usage("g1", new UsageShare(new Usage(6, 60), 0)), 1);
    tell(two, "n2", usage("g2", UsageShare.NONE), 1);
    cluster.decided(
        ShardMove.newBuilder().setMoveId(4).setTenantId(7).setSource("g1").setTarget("g2").build(),
        new MoveOutcome.Committed(
            5, new VerifiedCopy(MoveCodec.point(8, 0), MoveCodec.point(9, 0), 6, 60, 0)),
        0);
    long later = 2 * ClusterUsage.HANDOVER_MS;

    var released = one.report("n1", "leader", usage("g1", new UsageShare(Usage.NONE, 5)));
    assertThat(cluster.report(1, released, CATALOG, later).getUnknownGroupsList()).isEmpty();

    assertThat(cluster.of(1, 7, CATALOG, later).getTenants(0).getKeys()).isEqualTo(6);
  }

  @Test
  void shardsAreNotCountedTwiceWhileTheirSourceIsDown() {
    tell(one, "n1", usage("g1", new UsageShare(new Usage(6, 60), 0)), 1);
    tell(two, "n2", usage("g2", UsageShare.NONE), 1);
    cluster.decided(
        ShardMove.newBuilder().setMoveId(4).setTenantId(7).setSource("g1").setTarget("g2").build(),
        new MoveOutcome.Committed(
            5, new VerifiedCopy(MoveCodec.point(8, 0), MoveCodec.point(9, 0), 6, 60, 0)),
        0);
    long later = 2 * ClusterUsage.HANDOVER_MS;

    var arrived = two.report("n2", "leader", usage("g2", new UsageShare(new Usage(6, 60), 5)));

    assertThat(cluster.report(1, arrived, CATALOG, later).getTenantsList())
        .containsExactly(UsageLedger.message(7, new Usage(6, 60)));
  }

  /** Leaders of groups and of meta change, reports and answers get lost; the end is the truth. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  void sumsAreRightAfterWhateverHappened(long seed) {
    Random random = new Random(seed);
    Map<String, SortedMap<Integer, Usage>> truth = new HashMap<>();
    truth.put("g1", new TreeMap<>());
    truth.put("g2", new TreeMap<>());
    Map<String, UsageLedger> leaders = new HashMap<>(Map.of("g1", one, "g2", two));
    long term = 1;
    for (int i = 0; i < 300; i++) {
      String groupId = random.nextBoolean() ? "g1" : "g2";
      int tenantId = 7 + random.nextInt(3);
      if (random.nextInt(3) == 0) {
        truth.get(groupId).remove(tenantId);
      } else {
        truth.get(groupId).put(tenantId, new Usage(1 + random.nextInt(3), random.nextInt(99)));
      }
      if (random.nextInt(10) == 0) {
        leaders.put(groupId, random.nextBoolean() ? one : two);
      }
      term += random.nextInt(20) == 0 ? 1 : 0;
      exchange(random.nextBoolean() ? one : two, leaders, truth, term, random.nextInt(8));
    }
    for (int i = 0; i < 3; i++) {
      exchange(one, leaders, truth, term, 2);
      exchange(two, leaders, truth, term, 2);
    }
    for (int tenantId = 7; tenantId < 10; tenantId++) {
      Usage sum = Usage.NONE;
      for (SortedMap<Integer, Usage> group : truth.values()) {
        sum = sum.plus(group.getOrDefault(tenantId, Usage.NONE));
      }
      assertThat(cluster.of(term, tenantId, CATALOG, 0).getTenants(0))
          .isEqualTo(UsageLedger.message(tenantId, sum));
    }
  }

  /**
   * A report of a node.
   *
   * @param fate 0: it is lost; 1: its answer is
   */
  private void exchange(
      UsageLedger ledger,
      Map<String, UsageLedger> leaders,
      Map<String, SortedMap<Integer, Usage>> truth,
      long term,
      int fate) {
    Map<String, UsageShares> present = new HashMap<>();
    truth.forEach((groupId, usage) -> {
      if (leaders.get(groupId) == ledger) {
        present.put(groupId, new UsageShares(new TreeMap<>(usage), Map.of()));
      }
    });
    var report = ledger.report(ledger == one ? "n1" : "n2", "leader", present);
    if (fate == 0) {
      ledger.unanswered();
      return;
    }
    UsageTotals totals = cluster.report(term, report, CATALOG, 0);
    if (fate == 1) {
      ledger.unanswered();
    } else {
      ledger.answered(present, totals);
    }
  }
}
