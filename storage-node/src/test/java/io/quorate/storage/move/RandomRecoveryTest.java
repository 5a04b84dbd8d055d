package io.quorate.storage.move;

import static io.quorate.storage.admin.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.LostShards;
import io.quorate.proto.op.Lifetime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After several moves, the catalog and each group go back to a random point of their own. Each
 * shard then has one owner and its key, or is marked as lost. {@code -Drecoveries=N} sets their
 * number.
 */
final class RandomRecoveryTest {
  private static final int SHARDS = 4;
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");

  @TempDir Path directory;

  private MoveFixture filled() throws IOException {
    MoveFixture cluster = new MoveFixture(directory);
    IntStream.range(0, SHARDS)
        .forEach(key -> cluster.put("g1", key, new byte[1], Lifetime.FOREVER));
    return cluster;
  }

  @Test
  void eachShardIsServedWholeOrMarkedAsLost() throws IOException {
    int damaged = 0;
    int seeds = Integer.getInteger("recoveries", 60);
    for (int seed = 0; seed < seeds; seed++) {
      damaged += LostShards.isDamaged(recover(new SplittableRandom(seed), "seed " + seed)) ? 1 : 0;
    }
    assertThat(damaged).isBetween(1, seeds - 1);
  }

  private TenantRecord recover(SplittableRandom random, String name) throws IOException {
    MoveFixture whole = filled();
    List<Consumer<MoveFixture>> catalogLog = new ArrayList<>();
    for (int job = 0; job < 4; job++) {
      whole.finish();
      List.copyOf(whole.events).forEach(event -> catalogLog.add(cluster -> cluster.record(event)));
      whole.events.clear();
      String target = GROUPS.get(random.nextInt(GROUPS.size()));
      int first = random.nextInt(SHARDS);
      int last = random.nextInt(first, SHARDS);
      Consumer<MoveFixture> begin =
          cluster -> cluster.job = cluster.catalog.begin(target, first, last);
      if (job < 3) {
        begin.accept(whole);
        catalogLog.add(begin);
      }
    }

    MoveFixture cluster = filled();
    prefix(catalogLog, random).forEach(step -> step.accept(cluster));
    cluster.catalog.recover();
    for (String id : GROUPS) {
      prefix(whole.commands.stream().filter(call -> call.getGroupId().equals(id)).toList(), random)
          .forEach(cluster::serve);
      cluster.catalog.recover(id);
    }
    List<Integer> owned =
        IntStream.range(0, SHARDS)
            .filter(shard -> !owners(cluster, shard).isEmpty())
            .boxed()
            .toList();
    cluster.repairAll(Map.of());

    assertThat(owned).as(name).noneMatch(shard -> LostShards.contains(cluster.tenant(), shard));
    IntStream.range(0, SHARDS).forEach(shard -> check(cluster, shard, name + ", shard " + shard));
    return cluster.tenant();
  }

  private static <T> List<T> prefix(List<T> log, SplittableRandom random) {
    return random.nextInt(4) == 0 ? log : log.subList(0, random.nextInt(log.size() + 1));
  }

  private static List<String> owners(MoveFixture cluster, int shard) {
    return GROUPS.stream().filter(id -> cluster.ownership(id).since(TENANT, shard) > 0).toList();
  }

  private static void check(MoveFixture cluster, int shard, String name) {
    List<ShardRangeRecord> routes = cluster.catalog.view().getRoutesList();
    long epoch = routes.stream().mapToLong(ShardRangeRecord::getEpoch).max().orElseThrow();
    String routed =
        routes.stream()
            .filter(route -> shard <= route.getLastShard())
            .findFirst()
            .orElseThrow()
            .getGroupId();
    assertThat(owners(cluster, shard)).as(name).containsExactly(routed);
    assertThat(cluster.ownership(routed).owns(TENANT, shard, epoch)).as(name).isTrue();
    for (String id : GROUPS) {
      assertThat(cluster.ownership(id).inventory().getMovesList()).as(name).isEmpty();
      if (!id.equals(routed) || !LostShards.contains(cluster.tenant(), shard)) {
        assertThat(cluster.rows(id, new byte[] {0, 0, 0, TENANT, 0, (byte) shard}))
            .as("%s in %s", name, id)
            .hasSize(id.equals(routed) ? 1 : 0);
      }
    }
  }
}
