package io.quorate.system.fault.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Damages files that can be rebuilt from the log or from other replicas: stores, their checkpoints,
 * and snapshots. A stopped node gets one damaged file in each group. It must detect that at its
 * start, by a read or by a scrub, rebuild the replicas, and serve only the right data as their
 * leader.
 *
 * <p>{@code -Ddamage.rounds=20} runs the full form (five cases a round for stores, as many for
 * snapshots), {@code -Ddamage.seed=N} replays the choices.
 */
@LongTest
@Order(80)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(SharedCluster.class)
final class StoreDamageIT {
  private static final int ROUNDS = Integer.getInteger("damage.rounds", 1);
  private static final long SEED = Long.getLong("damage.seed", System.nanoTime());

  private final DevCluster cluster;
  private final Random random = new Random(SEED);
  private final Rows rows;

  StoreDamageIT(DevCluster cluster) {
    this.cluster = cluster;
    this.rows = new Rows(cluster, "damage-" + SEED + "/", random);
  }

  @Test
  @Order(1)
  void damagedStoresAreRebuilt() throws Exception {
    rows.write(1);
    for (int round = 0; round < 2 * ROUNDS; round++) {
      DamagedNode victim = anyNode();
      rows.write(0.2);
      if (round % 2 == 0) {
        victim.terminate();
      } else {
        victim.kill();
      }
      List<String> done = new ArrayList<>();
      for (AdminApi.Group group : cluster.admin().groups()) {
        done.add(damageOne(victim.files().store(group.groupId())));
      }
      checkRebuilt(victim, done);
    }
  }

  @Test
  @Order(2)
  void damagedSnapshotsAreReplaced() throws Exception {
    rows.write(1);
    for (int round = 0; round < ROUNDS; round++) {
      DamagedNode victim = anyNode();
      for (AdminApi.Group group : cluster.admin().groups()) {
        cluster.admin().snapshot(group.groupId(), victim.nodeId());
      }
      rows.write(0.2);
      victim.killAndLoseStores();
      List<String> done = new ArrayList<>();
      for (AdminApi.Group group : cluster.admin().groups()) {
        done.add(damageOne(victim.files().snapshot(group.groupId())));
      }
      checkRebuilt(victim, done);
    }
  }

  private DamagedNode anyNode() {
    List<String> nodes = cluster.nodeIds();
    return new DamagedNode(cluster, nodes.get(random.nextInt(nodes.size())));
  }

  private String damageOne(List<Path> files) throws IOException {
    assertThat(files).isNotEmpty();
    List<Path> used = new ArrayList<>();
    for (Path file : files) {
      if (FileDamage.usedBytes(file) > 0) {
        used.add(file);
      }
    }
    Path file = used.get(random.nextInt(used.size()));
    FileDamage.Kind[] kinds = FileDamage.Kind.values();
    return FileDamage.apply(kinds[random.nextInt(kinds.length)], file, random);
  }

  private void checkRebuilt(DamagedNode victim, List<String> done) throws Exception {
    String what = "seed " + SEED + ", " + victim.nodeId() + ": " + done;
    System.out.println("damage: " + what);
    // The others serve on while it is away.
    rows.write(0.1);
    victim.start();
    victim.awaitWhole();
    victim.leadEverything();
    rows.verify(what);
    victim.scrubUntilIntact();
    victim.leadEverything();
    rows.verify(what);
    victim.awaitWhole();
    assertThat(cluster.admin().findings())
        .as(what)
        .noneMatch(finding -> finding.severity().equals("error"));
  }
}
