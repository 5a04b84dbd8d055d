package io.quorate.system.bench;

import io.quorate.system.bench.neighbours.NeighbourRuns;
import io.quorate.system.bench.neighbours.NeighbourRuns.Part;
import io.quorate.system.harness.OlderBuild;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks that tenants share a group by their work, and what that costs a tenant that is alone. */
@CommandLine.Command(
    name = "neighbours",
    description = {
      "Run costly loads in several parts (20 minutes).",
      "medians: prints a quiet tenant's latency with this build and with another commit.",
      "alone: fails if a rate is below 0.85 of another commit's.",
      "beside: fails if a quiet tenant has an error, or over 3 times its median beside small puts.",
      "overload: fails if ten times the clients get less than 0.8 of the rate.",
      "etcd: measures two users of the etcd on the PATH."
    })
final class NeighboursBench extends BenchmarkCommand {
  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PART",
      description = "The parts to run (all except medians).")
  Set<Part> parts = EnumSet.complementOf(EnumSet.of(Part.MEDIANS));

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Measured seconds of each load (${DEFAULT-VALUE}).")
  int seconds = 5;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Small puts for a new cluster (${DEFAULT-VALUE}).")
  int warmUpSeconds = 30;

  @Option(
      names = "--commit",
      paramLabel = "COMMIT",
      description =
          "The commit to compare with, a directory of its jars, or self (${DEFAULT-VALUE}).")
  String commit = OlderBuild.LAST_RELEASE;

  @Parameters(
      paramLabel = "LOAD",
      completionCandidates = NeighbourRuns.LoadNames.class,
      description = "Of ${COMPLETION-CANDIDATES}. Default: all, and in overload the main kinds.")
  List<String> loads = List.of();

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(
            parts.contains(Part.ALONE) || parts.contains(Part.MEDIANS) ? 2 : 1)
        .plusDisk(15);
  }

  @Override
  boolean passes() throws Exception {
    if (seconds < 1 || warmUpSeconds < 0) {
      throw new IllegalArgumentException("--seconds must be at least 1, and --warm-up at least 0");
    }
    return new NeighbourRuns(loads, Duration.ofSeconds(seconds), Duration.ofSeconds(warmUpSeconds))
        .run(parts, commit);
  }
}
