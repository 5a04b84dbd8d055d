package io.quorate.system.fault.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.damage.BitFlips.Target;
import io.quorate.system.fault.planted.ArmedAgent;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Flips bits in all kinds of files of a running node, beside a load that checks every read. The
 * cluster must serve nothing wrong, and must become healthy again without an operator.
 *
 * <p>A round flips a few bits in different files, lets the load meet them, and then scrubs the node
 * until it finds nothing. A flip counts as detected if the node counts damage of its kind in that
 * round. The others hit bytes that were unused, or that were overwritten before they were read.
 *
 * <p>{@code -Dflips=N} sets the number of flips, and {@code -Ddamage.seed=N} repeats the choices.
 * With {@code -Dflips.unchecked=true}, the node's tree ignores its checksums, and the test fails.
 */
@LongTest
final class BitFlipIT {
  private static final int FLIPS = Integer.getInteger("flips", 200);
  private static final long SEED = Long.getLong("damage.seed", System.nanoTime());
  private static final String VICTIM = "n2";
  private static final int FLIPS_PER_ROUND = 5;
  private static final int READS_PER_ROUND = 10_000;

  private static final List<Target> MIX =
      List.of(
          Target.TREE,
          Target.TREE,
          Target.TREE,
          Target.TREE,
          Target.HISTORY,
          Target.HISTORY,
          Target.SNAPSHOT,
          Target.SNAPSHOT,
          Target.LOG,
          Target.LOG,
          Target.WATERMARK,
          Target.IDENTITY);

  private final Random random = new Random(SEED);
  private final Map<String, Integer> flipped = new TreeMap<>();
  private final Map<String, Integer> detected = new TreeMap<>();

  private static DevCluster.Options options() throws IOException {
    Map<String, String> settings = new HashMap<>();
    // A small limit makes the node write snapshots and increments all the time.
    settings.put("QUORATE_RAFT_SNAPSHOT_LOG_BYTES", Integer.toString(2 << 20));
    settings.put("QUORATE_REPAIR_MAX_PER_DAY", "1000");
    settings.put("QUORATE_SCRUB_BYTES_PER_SECOND", "0");
    if (Boolean.getBoolean("flips.unchecked")) {
      settings.putAll(ArmedAgent.environment("flips", List.of(VICTIM), Plant.CHECKSUM_IGNORED));
    }
    return new DevCluster.Options(2, settings).forBusyMachine();
  }

  @Test
  void nothingWrongIsServedAndTheClusterHeals() throws Exception {
    try (DevCluster cluster = DevCluster.start("flips", options())) {
      DamagedNode victim = new DamagedNode(cluster, VICTIM);
      CheckedLoad load = new CheckedLoad(cluster, "flips/", new Random(random.nextLong()));
      cluster.awaitAgreement();
      for (AdminApi.Group group : cluster.admin().groups()) {
        cluster.admin().snapshot(group.groupId(), VICTIM);
      }
      Thread thread = new Thread(load, "checked-load");
      thread.start();
      try {
        while (total(flipped) < FLIPS) {
          round(cluster, victim, load);
          assertThat(load.violations).as("seed %s", SEED).isEmpty();
        }
      } finally {
        load.stop();
        thread.join();
        report(load);
      }
      requireIntactFiles(cluster, victim);
      victim.leadEverything();
      load.readAll();
      assertThat(load.violations).as("seed %s", SEED).isEmpty();
      assertThat(2 * total(detected)).as("most flips must matter").isGreaterThan(FLIPS);
    }
  }

  private void round(DevCluster cluster, DamagedNode victim, CheckedLoad load) throws Exception {
    List<String> groups = cluster.admin().groups().stream().map(AdminApi.Group::groupId).toList();
    if (random.nextInt(3) > 0) {
      victim.leadEverything(); // In the other rounds, it mostly serves stale reads.
    }
    Map<String, Long> before = victim.damageFound();
    List<Target> targets = flip(new BitFlips(victim.files(), random), groups);
    long reads = load.checkedReads.get() + READS_PER_ROUND;
    Await.untilTrue(
        "the load is served", () -> load.checkedReads.get() >= reads || !load.violations.isEmpty());
    victim.scrubUntilIntact();
    Map<String, Long> after = victim.damageFound();
    for (Target target : targets) {
      flipped.merge(target.label, 1, Integer::sum);
      long counted = before.merge(target.label, 1L, Long::sum);
      detected.merge(target.label, counted <= after.get(target.label) ? 1 : 0, Integer::sum);
    }
  }

  /** Flips at most one bit in what the node repairs as a whole, so that each is counted. */
  private List<Target> flip(BitFlips flips, List<String> groups) throws IOException {
    List<Target> targets = new ArrayList<>();
    Set<String> hit = new HashSet<>();
    while (targets.size() < Math.min(FLIPS_PER_ROUND, FLIPS - total(flipped))) {
      Target target = MIX.get(random.nextInt(MIX.size()));
      String groupId = groups.get(random.nextInt(groups.size()));
      String unit = target.label + (target.isPerGroup() ? groupId : "");
      Optional<String> flip = hit.contains(unit) ? Optional.empty() : flips.flip(target, groupId);
      if (flip.isPresent()) {
        System.out.println("flipped " + flip.get());
        hit.add(unit);
        targets.add(target);
      }
    }
    return targets;
  }

  /** After a reboot, the node needs its log, watermarks, snapshots and identity. */
  private static void requireIntactFiles(DevCluster cluster, DamagedNode victim) throws Exception {
    victim.awaitHealthy();
    victim.killAndLoseStores();
    victim.startWithoutRepairs();
    victim.awaitWhole();
    victim.awaitHealthy();
    assertThat(victim.damageFound().values()).as("damage found at the start").containsOnly(0L);
    assertThat(cluster.processes()).allMatch(process -> process.isAlive());
  }

  private void report(CheckedLoad load) {
    System.out.printf(
        Locale.ROOT,
        "seed %s: %s of %s flips detected (flipped %s, detected %s); %s values checked, %s wrong;"
            + " %s requests failed with a retryable error%n",
        SEED,
        total(detected),
        total(flipped),
        flipped,
        detected,
        load.checkedReads,
        load.violations.size(),
        load.failedRequests);
  }

  private static int total(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
