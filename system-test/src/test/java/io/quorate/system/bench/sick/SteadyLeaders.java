package io.quorate.system.bench.sick;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.fault.inject.DelayedSyncs;
import io.quorate.system.fault.inject.Injection;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that no group changes its term or its leader under full load, first without faults and
 * then with all disks slow. Each node leads one group, so the balancer has nothing to move. For one
 * thread.
 */
public final class SteadyLeaders {
  private static final int DATA_GROUPS = 2;
  private static final LoadSpec LOAD = LoadSpec.http(Mix.PUTS, 256);
  private static final int SLICE_SECONDS = 30;

  private final int seconds;
  private final ResultTable table =
      new ResultTable("Disks", "Duration", "Puts/s", "Failed puts", "New terms");
  private final List<String> problems = new ArrayList<>();

  /** Each of the two phases takes so long. */
  public SteadyLeaders(int seconds) {
    this.seconds = seconds;
  }

  public void measure() throws IOException, InterruptedException {
    QuorateSide side = QuorateSide.start("steady", DATA_GROUPS);
    // Closing the side would also delete the logs, which explain an election.
    try (DevCluster cluster = side.cluster()) {
      Map<String, Leadership> settled = leaderships(cluster);
      Map<String, Leadership> afterLoad = load("Healthy", side, settled);
      List<Injection> disks = new ArrayList<>();
      try {
        for (String node : cluster.nodeIds()) {
          disks.add(DelayedSyncs.slow(cluster.node(node).pid()));
        }
        var _ = load("All with syncs of 1.5 seconds", side, afterLoad);
        for (Injection disk : disks) {
          disk.effect()
              .ifPresentOrElse(
                  effect -> System.out.println("  " + effect),
                  () -> problems.add("a slow disk has delayed no sync"));
        }
      } finally {
        for (Injection disk : disks) {
          disk.heal();
        }
      }
    } finally {
      side.signOut();
    }
  }

  /** Runs one phase, and returns the leaders at its end. */
  private Map<String, Leadership> load(
      String disks, QuorateSide side, Map<String, Leadership> before)
      throws IOException, InterruptedException {
    System.out.println("Disks: " + disks + "; " + before);
    Map<String, Leadership> current = before;
    long puts = 0;
    long failed = 0;
    for (int done = 0; done < seconds; done += SLICE_SECONDS) {
      Duration length = Duration.ofSeconds(Math.min(SLICE_SECONDS, seconds - done));
      LoadResult slice = LoadGenerator.run(LOAD.plan(length), side.protocol(LOAD));
      puts += slice.operations();
      failed += slice.failed();
      System.out.println(cell("  %,.0f puts/s, errors: %s", slice.perSecond(), slice.errors()));
      Map<String, Leadership> next = leaderships(side.cluster());
      if (!next.equals(current)) {
        String change = current + " became " + next;
        System.out.println("  " + change);
        problems.add(disks + ": " + change);
      }
      current = next;
    }
    if (puts == 0) {
      problems.add(disks + ": no put succeeded");
    }
    table.add(
        disks,
        cell("%,d s", seconds),
        cell("%,.0f", puts / (double) seconds),
        cell("%,d", failed),
        cell("%,d", terms(current) - terms(before)));
    return current;
  }

  private static long terms(Map<String, Leadership> groups) {
    return groups.values().stream().mapToLong(Leadership::term).sum();
  }

  /** A term never falls, so a later report still shows every election. */
  private static Map<String, Leadership> leaderships(DevCluster cluster)
      throws InterruptedException {
    return Await.until(
        "every group has a leader",
        () -> Leadership.ofGroups(cluster.admin()),
        groups -> groups.values().stream().noneMatch(group -> group.leader().isEmpty()));
  }

  public ResultTable table() {
    return table;
  }

  public List<String> problems() {
    return List.copyOf(problems);
  }
}
