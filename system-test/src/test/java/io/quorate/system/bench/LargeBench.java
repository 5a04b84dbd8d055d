package io.quorate.system.bench;

import io.quorate.system.bench.large.Dataset;
import io.quorate.system.bench.large.EtcdRound;
import io.quorate.system.bench.large.LargeResults;
import io.quorate.system.bench.large.Phase;
import io.quorate.system.bench.large.QuorateRound;
import io.quorate.system.bench.large.Round;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Loads millions of keys into new clusters of both systems, and restarts and restores them. Each
 * round covers all sizes, so that a change of the machine's speed does not look like growth.
 */
@CommandLine.Command(
    name = "large",
    description = {
      "Measure import, restart and restore of millions of keys, beside the first etcd on the PATH"
          + " (10 minutes; hours with several sizes and rounds).",
      "It needs root, because a control group limits the servers' memory.",
      "QUORATE_NODE_OPTS, QUORATE_GATEWAY_OPTS and QUORATE_CLI_OPTS reach the processes."
    })
final class LargeBench extends Benchmark {
  private static final long GB = 1_000_000_000;

  @Mixin final ResultPage page = new ResultPage(PAGE);
  @Mixin final LayerProfile profile = new LayerProfile();

  @Option(
      names = "--keys",
      split = ",",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "The sizes to measure (${DEFAULT-VALUE}).")
  List<Integer> sizes;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "The size of values (${DEFAULT-VALUE}).")
  int valueBytes = LoadSpec.VALUE_BYTES;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Quorate's storage nodes, and etcd's members (${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(names = "--rounds", paramLabel = "N", description = "Rounds (${DEFAULT-VALUE}).")
  int rounds = 1;

  @Option(
      names = "--phases",
      split = ",",
      paramLabel = "PHASE",
      description = {
        "Measure these of ${COMPLETION-CANDIDATES}. The keys are always loaded.",
        "The default is all but cold, which needs at least 2 GB of data."
      })
  Set<Phase> phases = EnumSet.complementOf(EnumSet.of(Phase.COLD));

  @Option(
      names = "--memory-gb",
      paramLabel = "N",
      description = "Limit the memory and page cache of all servers (${DEFAULT-VALUE}).")
  int memoryGb = 12;

  @Option(
      names = "--disk-gb",
      paramLabel = "N",
      description = "Fail when the servers have written so much (${DEFAULT-VALUE}).")
  int diskGb = 30;

  @Option(names = "--no-etcd", description = "Measure only Quorate.")
  boolean isWithoutEtcd;

  @Option(
      names = "--etcd-keys",
      split = ",",
      paramLabel = "N",
      description = "Measure etcd only at these of the sizes.")
  @Nullable List<Integer> etcdSizes;

  @Option(names = "--text", description = "Use values of random letters, not of random bytes.")
  boolean isText;

  @Override
  Requirements requirements() {
    // Each node has its store, snapshots and log; a backup and a restored copy come on top.
    long bytes = new Dataset(Collections.max(sizes), valueBytes, isText).bytes();
    int copies = nodes * (phases.contains(Phase.RESTORE) ? 6 : 3) + 1;
    return Requirements.ofClusters(1).plusDisk(Math.min(diskGb, (bytes * copies) >> 30));
  }

  @Override
  void measure() throws IOException, InterruptedException {
    if (etcdSizes != null && !sizes.containsAll(etcdSizes)) {
      throw new IllegalArgumentException("--etcd-keys has a size that --keys lacks");
    }
    if (page.isWritten() && sizes.size() > 1) {
      throw new IllegalArgumentException("--write needs a single size in --keys");
    }
    long leastBytes = new Dataset(Collections.min(sizes), valueBytes, isText).bytes();
    if (phases.contains(Phase.COLD) && leastBytes < 2 * GB) {
      throw new IllegalArgumentException("the servers don't fit into half of less than 2 GB");
    }
    String other = isWithoutEtcd ? "" : " The other system is " + EtcdSide.version() + ".";
    LargeResults results = new LargeResults();
    for (int round = 1; round <= rounds; round++) {
      for (int keys : new TreeSet<>(sizes)) {
        System.out.println(ResultTable.cell("round %d of %d, %,d keys", round, rounds, keys));
        Dataset dataset = new Dataset(keys, valueBytes, isText);
        Round plan = new Round(nodes, dataset, phases, memoryGb * GB, diskGb * GB);
        QuorateRound.run(plan, results.recorder(keys), profile);
        if (!isWithoutEtcd && (etcdSizes == null || etcdSizes.contains(keys))) {
          EtcdRound.run(plan, results.recorder(keys));
        }
      }
      // After each round, so that a run that is interrupted leaves its results.
      publish(
          results,
          (round == 1 ? "Each figure was measured once." : "Medians of " + round + " rounds.")
              + other);
    }
  }

  /** The manual has the comparison at one size. The growth between several is only printed. */
  private void publish(LargeResults results, String note) throws IOException {
    ResultTable comparison = results.comparison();
    comparison.note(note);
    if (sizes.size() == 1) {
      page.publish(phases.contains(Phase.COLD) ? "beyond" : "large", comparison);
      return;
    }
    System.out.println(comparison.text());
    ResultTable growth = results.growth();
    growth.note(note);
    System.out.println("\n" + growth.text(page.caption()) + "\n");
  }
}
