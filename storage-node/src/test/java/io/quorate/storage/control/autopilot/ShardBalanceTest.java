package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tenants of 16 shards begin in g1, on six nodes. Their data and load differ from shard to shard.
 */
final class ShardBalanceTest {
  private static final int SHARDS = 16;

  private final ModelCluster nodes = new ModelCluster();
  private final List<Tenant> tenants = new ArrayList<>();
  private final Random random = new Random(1);

  private long nowMs;
  private long heldAtMs;
  private int spanningPercent;

  /** The load of one operation; 0 for leaders that report none. */
  private int cost;

  private CatalogView lastView = CatalogView.getDefaultInstance();

  private record Tenant(
      int id, long bytes, long operations, double[] parts, List<ShardRangeRecord> routes) {
    double partIn(String groupId) {
      return routes.stream()
              .filter(route -> route.getGroupId().equals(groupId))
              .flatMapToDouble(
                  route -> Arrays.stream(parts, route.getFirstShard(), route.getLastShard() + 1))
              .sum()
          / Arrays.stream(parts).sum();
    }

    List<String> groups() {
      return routes.stream().map(ShardRangeRecord::getGroupId).distinct().toList();
    }
  }

  @BeforeEach
  void start() {
    IntStream.range(0, 6).forEach(i -> nodes.addNode(""));
    nodes.addGroup(0, List.of("n1", "n2", "n3"));
  }

  private Tenant add(long mebibytes, long operations, int skew) {
    int id = tenants.size() + 1;
    tenants.add(
        new Tenant(
            id,
            mebibytes << 20,
            operations,
            random.doubles(SHARDS).map(part -> Math.pow(part, skew)).toArray(),
            new ArrayList<>(
                List.of(
                    ShardRangeRecord.newBuilder()
                        .setTenantId(id)
                        .setLastShard(SHARDS - 1)
                        .setGroupId("g1")
                        .build()))));
    return tenants.get(id - 1);
  }

  private ObservedCluster observe() {
    ObservedCluster.Builder seen = nodes.observe().toBuilder().setAtMs(nowMs);
    for (String id : nodes.groups.keySet()) {
      ObservedGroup.Builder group = seen.getGroupsOrThrow(id).toBuilder();
      for (Tenant tenant : tenants) {
        long bytes = (long) (tenant.partIn(id) * tenant.bytes());
        long operations =
            (long) (tenant.partIn(id) * tenant.operations() * random.nextDouble(0.95, 1.05));
        group
            .setDataBytes(group.getDataBytes() + bytes)
            .setOperationsPerSecond(group.getOperationsPerSecond() + operations)
            .setLoad(group.getLoad() + cost * operations)
            .addTenantsBuilder()
            .setTenantId(tenant.id())
            .setDataBytes(bytes)
            .setLoad(cost * operations)
            .setOperationsPerSecond(operations)
            .setSpanningPercent(spanningPercent);
      }
      seen.putGroups(id, group.build());
    }
    return seen.build();
  }

  /** Decides every ten minutes for a day, and returns the number of moves of shards. */
  private int day() {
    return decide(144);
  }

  private int decide(int times) {
    int moves = 0;
    for (int i = 0; i < times; i++) {
      nowMs += 10 * ModelCluster.MINUTE_MS;
      CatalogView.Builder view = nodes.view().toBuilder();
      view.getClusterBuilder().setFormatLevel(FormatLevel.MOVES.number());
      tenants.forEach(tenant ->
          view.addAllRoutes(tenant.routes())
              .addTenantsBuilder()
              .setTenantId(tenant.id())
              .setName("" + tenant.id())
              .setHeldAtMs(heldAtMs)
              .setShards(SHARDS));
      ObservedCluster seen = observe();
      lastView = view.build();
      CatalogChange change =
          ShardBalance.next(
                  view.build(),
                  seen,
                  new ReplicaLayout(view.build(), seen),
                  ModelCluster.CAPACITY,
                  60 * ModelCluster.MINUTE_MS)
              .flatMap(Autopilot.Verdict::change)
              .orElse(CatalogChange.getDefaultInstance());
      if (change.hasCreateGroup()) {
        nodes.addGroup(0, change.getCreateGroup().getVotersList());
      } else if (change.hasMoveTenant()) {
        apply(change.getMoveTenant());
        moves++;
      }
    }
    return moves;
  }

  private void apply(MoveTenantRequest move) {
    Tenant tenant = tenants.get(Integer.parseInt(move.getTenant()) - 1);
    String source =
        tenant.routes().stream()
            .filter(route -> route.getLastShard() >= move.getFirstShard())
            .findFirst()
            .orElseThrow()
            .getGroupId();
    List<ShardRangeRecord> after =
        MoveWorks.rerouted(
            tenant.routes(),
            move.getFirstShard(),
            move.getLastShard(),
            Handover.newBuilder()
                .setEpoch(nowMs)
                .setAtMs(nowMs)
                .setSource(source)
                .setTarget(move.getTarget())
                .build());
    tenant.routes().clear();
    tenant.routes().addAll(after);
    if (move.getIsolates()) {
      nodes.groups.get(move.getTarget()).setHotTenantId(tenant.id());
    }
  }

  @Test
  void aLargeTenantIsSpreadOverNewGroupsAndASmallOneStaysWhole() {
    Tenant large = add(1_600, 0, 0);
    Tenant small = add(50, 0, 0);
    day();
    assertThat(large.groups()).hasSize(4);
    assertThat(small.groups()).hasSize(1);
    assertThat(observe().getGroupsMap().values()).noneMatch(ModelCluster.CAPACITY::isExceededBy);
  }

  @Test
  void aTenantWithFewButCostlyOperationsLeavesItsNeighbours() {
    Tenant costly = add(1, 120, 0);
    Tenant quiet = add(1, 2, 0);
    assertThat(day()).isZero();

    cost = 100;
    day();
    assertThat(quiet.groups()).containsExactly("g1").doesNotContainAnyElementsOf(costly.groups());
  }

  @Test
  void aHotTenantLeavesItsNeighbours() {
    Tenant hot = add(1, 12_000, 0);
    Tenant quiet = add(1, 100, 0);
    day();
    assertThat(quiet.groups()).containsExactly("g1").doesNotContainAnyElementsOf(hot.groups());
  }

  @Test
  void aTenantWhoseWritesSpanShardsIsNotSplitForLoad() {
    Tenant hot = add(1, 15_000, 0);
    spanningPercent = 10;
    assertThat(day()).isZero();
    ObservedCluster seen = observe();
    assertThat(Autopilot.of(seen).next(lastView, seen).reason())
        .contains(
            "g1 has too much data or load, but tenant 1 is not split for load, because 10% of its writes span shards");

    spanningPercent = 9;
    day();
    assertThat(hot.groups()).hasSizeGreaterThan(1);
  }

  @Test
  void aTenantWhoseWritesSpanShardsIsSplitForItsDataAndMovesAsAWhole() {
    spanningPercent = 100;
    Tenant large = add(800, 0, 0);
    Tenant hot = add(1, 15_000, 0);
    day();
    assertThat(large.groups()).hasSize(2);
    assertThat(hot.groups()).hasSize(1).doesNotContainAnyElementsOf(large.groups());
  }

  @Test
  void longRevisionsDoNotReachOtherTenants() {
    nodes.groups.get("g1").setRevisionFloor(RevisionLimits.SHORT);
    nodes.addGroup(0, List.of("n4", "n5", "n6"));
    add(1, 0, 0).routes().replaceAll(route -> route.toBuilder().setGroupId("g2").build());
    Tenant large = add(600, 0, 0);
    day();
    assertThat(large.groups()).containsExactlyInAnyOrder("g1", "g3");
  }

  @Test
  void aTenantThatAnOperatorHasMovedRestsForAnHour() {
    add(600, 0, 0);
    nowMs = heldAtMs = 1;
    assertThat(decide(5)).isZero();
    assertThat(decide(2)).isOne();
  }

  @Test
  void aWaitingMoveBlocksOnlyItsOwnGroups() {
    nodes.addGroup(0, List.of("n4", "n5", "n6"));
    nodes.addGroup(0, List.of("n4", "n5", "n6"));
    Tenant waiting = add(600, 0, 0);
    Tenant other = add(600, 0, 0);
    other.routes().replaceAll(route -> route.toBuilder().setGroupId("g3").build());
    JobRecord.Builder job = JobRecord.newBuilder();
    job.getMoveBuilder()
        .getCurrentBuilder()
        .setTenantId(waiting.id())
        .setSource("g1")
        .setTarget("g2");
    nodes.jobs.add(job.build());
    day();
    assertThat(waiting.groups()).containsExactly("g1");
    assertThat(other.groups()).containsExactlyInAnyOrder("g3", "g4");
  }

  @RepeatedTest(40)
  @SlowTest
  @Tag(Suite.CONTROL)
  void theMovesEndInManyRuns(RepetitionInfo run) {
    theMovesEndDespiteSkewAndNoise(run);
  }

  @RepeatedTest(8)
  void theMovesEndDespiteSkewAndNoise(RepetitionInfo run) {
    random.setSeed(run.getCurrentRepetition() * 7_919L);
    for (int count = 1 + random.nextInt(8); count > 0; count--) {
      add(random.nextInt(1_500), random.nextInt(15_000), random.nextInt(3) * random.nextInt(20));
    }
    day();
    day();
    assertThat(day()).isZero();
  }
}
