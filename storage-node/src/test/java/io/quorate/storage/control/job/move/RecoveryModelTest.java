package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.proto.op.Lifetime;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks moves and their repair against recoveries, with the real catalog rules, driver and state
 * machines. After some moves and writes, the catalog and each group go back to a point of their
 * own. Then the following must hold:
 *
 * <ul>
 *   <li>The running job and the repair end.
 *   <li>Each shard has one owner, and has its key or is marked as lost.
 *   <li>A shard that had an owner is not lost.
 *   <li>From the repair's first round on, no shard serves an older value than that of an owner
 *       which was not recovered.
 * </ul>
 *
 * <p>{@code -Drecoveries=N} sets the number of random cases.
 */
final class RecoveryModelTest {
  private static final int SHARDS = 4;
  private static final String META = "meta";
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");
  private static final long FLOOR = 1_000_000;

  /** What the catalog or a group has stored. */
  private record Entry(String groupId, Consumer<MoveFixture> replay) {}

  @TempDir Path directory;

  /** The entries of all groups, in the order in which they were stored. */
  private final List<Entry> history = new ArrayList<>();

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void everyRecoveryDuringAMoveWithTwoAttemptsKeepsTheInvariants() throws IOException {
    finish(filled(), Optional.of(MovePhase.MOVE_PHASE_SEALED));
    for (int meta : ends(META)) {
      for (int source : ends("g1")) {
        for (int target : ends("g2")) {
          Map<String, Integer> ends = Map.of(META, meta, "g1", source, "g2", target, "g3", 0);
          var _ = recover(ends, () -> false, () -> true, new TreeMap<>(ends).toString());
        }
      }
    }
  }

  @Test
  void randomRecoveriesAfterSeveralMovesKeepTheInvariants() throws IOException {
    int damaged = 0;
    int seeds = Integer.getInteger("recoveries", 100);
    for (int seed = 0; seed < seeds; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      moveAtRandom(random);
      Map<String, Integer> ends = new TreeMap<>();
      int crash = random.nextBoolean() ? history.size() : random.nextInt(history.size());
      for (String id : List.of(META, "g1", "g2", "g3")) {
        ends.put(id, random.nextInt(3) == 0 ? crash : random.nextInt(crash + 1));
      }
      damaged += recover(ends, random::nextBoolean, random::nextBoolean, "seed " + seed) ? 1 : 0;
    }
    assertThat(damaged).isBetween(1, seeds - 1);
  }

  private MoveFixture filled() throws IOException {
    MoveFixture cluster = new MoveFixture(directory);
    cluster.pageRows = SHARDS;
    IntStream.range(0, SHARDS)
        .forEach(key -> cluster.put("g1", key, new byte[1], Lifetime.FOREVER));
    return cluster;
  }

  private void moveAtRandom(SplittableRandom random) throws IOException {
    history.clear();
    MoveFixture whole = filled();
    for (int job = 0; job < 4; job++) {
      if (job > 0) {
        String target = GROUPS.get(random.nextInt(GROUPS.size()));
        int first = random.nextInt(SHARDS);
        int last = random.nextInt(first, SHARDS);
        store(whole, META, cluster -> cluster.job = cluster.catalog.begin(target, first, last));
      }
      MovePhase phase =
          random.nextBoolean() ? MovePhase.MOVE_PHASE_IMPORTING : MovePhase.MOVE_PHASE_SEALED;
      finish(whole, random.nextBoolean() ? Optional.of(phase) : Optional.empty());
    }
  }

  /** Runs a job, and aborts its first attempt if the target reaches a phase. */
  private void finish(MoveFixture whole, Optional<MovePhase> abortedIn) {
    if (abortedIn.isPresent() && whole.job.getEndedAtMs() == 0) {
      run(whole, () -> whole.isIn(whole.job.getMove().getTarget(), abortedIn.get()));
      store(
          whole, META, cluster -> cluster.record(MoveEvent.newBuilder().setAbort("test").build()));
      run(whole, () -> !whole.job.getMove().hasDecision());
      write(whole);
    }
    run(whole, () -> whole.job.getEndedAtMs() > 0);
    write(whole);
  }

  private void run(MoveFixture whole, BooleanSupplier reached) {
    Map<String, Long> revisions = new HashMap<>();
    whole.commands.clear();
    whole.events.clear();
    whole.runUntil(() -> {
      for (String id : GROUPS) {
        long revision = whole.groups.get(id).machine().position().revision();
        // Repeated commands change nothing, and would only multiply the cases.
        if (revision != revisions.getOrDefault(id, revision)) {
          whole.commands.stream()
              .filter(call -> call.getGroupId().equals(id))
              .forEach(call -> history.add(new Entry(id, cluster -> cluster.serve(call))));
        }
        revisions.put(id, revision);
      }
      whole.events.forEach(event -> history.add(new Entry(META, cluster -> cluster.record(event))));
      whole.commands.clear();
      whole.events.clear();
      return reached.getAsBoolean();
    });
  }

  /** Raises the value of each shard's key. */
  private void write(MoveFixture whole) {
    long epoch = whole.catalog.view().getEpoch();
    for (String id : GROUPS) {
      Map<Integer, Integer> values = new TreeMap<>();
      IntStream.range(0, SHARDS)
          .filter(shard -> owners(whole, shard).contains(id))
          .forEach(shard -> values.put(shard, value(whole, id, shard) + 1));
      if (!values.isEmpty()) {
        store(
            whole,
            id,
            cluster ->
                values.forEach((key, value) ->
                    cluster.put(id, key, new byte[] {value.byteValue()}, Lifetime.FOREVER, epoch)));
      }
    }
  }

  private void store(MoveFixture whole, String groupId, Consumer<MoveFixture> change) {
    change.accept(whole);
    history.add(new Entry(groupId, change));
  }

  /** The lengths of the history at which a group has had different states. */
  private int[] ends(String groupId) {
    return IntStream.rangeClosed(0, history.size())
        .filter(end -> end == 0 || history.get(end - 1).groupId().equals(groupId))
        .toArray();
  }

  /**
   * Sets each group back to a length of the history, and checks the result of the repair.
   *
   * @param isRecoveredAnyway whether a group that has lost nothing is recovered too
   * @param isRepairNext whether a round of the repair comes before the next step of a running job
   * @return whether shards were lost
   */
  private boolean recover(
      Map<String, Integer> ends,
      BooleanSupplier isRecoveredAnyway,
      BooleanSupplier isRepairNext,
      String name)
      throws IOException {
    MoveFixture cluster = filled();
    Set<String> recovered = new TreeSet<>();
    int crash = ends.values().stream().mapToInt(end -> end).max().orElseThrow();
    for (int i = 0; i < crash; i++) {
      Entry entry = history.get(i);
      if (i < ends.get(entry.groupId())) {
        entry.replay().accept(cluster);
      } else {
        recovered.add(entry.groupId());
      }
    }
    if (recovered.contains(META) || isRecoveredAnyway.getAsBoolean()) {
      cluster.catalog.recover();
    }
    Map<Integer, Integer> kept = new TreeMap<>();
    for (String id : GROUPS) {
      boolean isRecovered = recovered.contains(id) || isRecoveredAnyway.getAsBoolean();
      if (isRecovered) {
        cluster.groups.get(id).apply(new Command.RaiseRevision(FLOOR));
        cluster.catalog.setFloor(id, FLOOR);
        cluster.catalog.recover(id);
      }
      IntStream.range(0, SHARDS)
          .filter(shard -> owners(cluster, shard).contains(id))
          .forEach(
              shard -> kept.merge(shard, isRecovered ? 0 : value(cluster, id, shard), Math::max));
    }

    try {
      settle(cluster, isRepairNext, kept);
      IntStream.range(0, SHARDS).forEach(shard -> check(cluster, shard));
    } catch (AssertionError e) {
      throw new AssertionError(name + ", recovered " + recovered, e);
    }
    return LostShards.isDamaged(cluster.tenant());
  }

  /** Runs the job, if the catalog still has it, beside the repair. */
  private static void settle(
      MoveFixture cluster, BooleanSupplier isRepairNext, Map<Integer, Integer> kept) {
    cluster.runUntil(() -> {
      cluster.nowMs += 30_000;
      if (isRepairNext.getAsBoolean()) {
        var _ = cluster.repairOnce(Map.of());
        checkKept(cluster, kept);
      }
      Optional<JobRecord> running =
          cluster.catalog.view().getJobsList().stream().filter(JobRecord::hasMove).findFirst();
      running.ifPresent(job -> cluster.job = job);
      return running.isEmpty();
    });
    cluster.repairAll(Map.of());
    checkKept(cluster, kept);
  }

  /** Checks the shards that had an owner against the lowest values that they may serve. */
  private static void checkKept(MoveFixture cluster, Map<Integer, Integer> kept) {
    kept.forEach((shard, lowest) -> {
      assertThat(LostShards.contains(cluster.tenant(), shard))
          .as("shard %s is lost", shard)
          .isFalse();
      String routed = routed(cluster, shard);
      if (owners(cluster, shard).contains(routed)) {
        assertThat(value(cluster, routed, shard))
            .as("value of shard %s", shard)
            .isGreaterThanOrEqualTo(lowest);
      }
    });
  }

  private static List<String> owners(MoveFixture cluster, int shard) {
    return GROUPS.stream().filter(id -> cluster.ownership(id).since(TENANT, shard) > 0).toList();
  }

  private static String routed(MoveFixture cluster, int shard) {
    return cluster.catalog.view().getRoutesList().stream()
        .filter(route -> shard <= route.getLastShard())
        .findFirst()
        .orElseThrow()
        .getGroupId();
  }

  private static List<MvccStore.KeyVersion> rows(MoveFixture cluster, String groupId, int shard) {
    return cluster.rows(groupId, new byte[] {0, 0, 0, TENANT, 0, (byte) shard});
  }

  private static int value(MoveFixture cluster, String groupId, int shard) {
    List<MvccStore.KeyVersion> rows = rows(cluster, groupId, shard);
    assertThat(rows).as("shard %s in %s", shard, groupId).hasSize(1);
    return rows.get(0).version().value()[0];
  }

  private static void check(MoveFixture cluster, int shard) {
    long epoch =
        cluster.catalog.view().getRoutesList().stream()
            .mapToLong(ShardRangeRecord::getEpoch)
            .max()
            .orElseThrow();
    String routed = routed(cluster, shard);
    assertThat(owners(cluster, shard)).as("owners of shard %s", shard).containsExactly(routed);
    assertThat(cluster.ownership(routed).owns(TENANT, shard, epoch))
        .as("shard %s serves", shard)
        .isTrue();
    for (String id : GROUPS) {
      assertThat(cluster.ownership(id).inventory().getMovesList()).as("moves of %s", id).isEmpty();
      if (!id.equals(routed) || !LostShards.contains(cluster.tenant(), shard)) {
        assertThat(rows(cluster, id, shard))
            .as("shard %s in %s", shard, id)
            .hasSize(id.equals(routed) ? 1 : 0);
      }
    }
  }
}
