package io.quorate.system.bench;

import io.quorate.system.bench.sick.SickCase;
import io.quorate.system.bench.sick.SickCases;
import io.quorate.system.bench.sick.SteadyLeaders;
import io.quorate.system.fault.inject.Sickness;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.net.FaultTools;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows whether one sick node stops a group, and whether leaders stay when no node is better. */
@CommandLine.Command(
    name = "sick",
    description = {
      "Measure how long a sick node stops writes, beside the etcd on the PATH, as root (15 minutes).",
      "faults: fails if writes stop for more than 5 s, or health does not name the node within 30 s.",
      "steady: fails if a group has an election under full load, without faults or with all disks slow."
    })
final class SickBench extends BenchmarkCommand {
  enum Part {
    FAULTS,
    STEADY
  }

  /** The logs and the history of ten minutes at full load. */
  private static final int STEADY_GIB = 6;

  @Mixin final ResultPage page = new ResultPage(Benchmark.PAGE);

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PART",
      description = "The parts to run (faults).")
  Set<Part> parts = EnumSet.of(Part.FAULTS);

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = "Inject only these of ${COMPLETION-CANDIDATES}.")
  Set<Sickness> faults = EnumSet.allOf(Sickness.class);

  @Option(
      names = "--roles",
      split = ",",
      paramLabel = "ROLE",
      description = "Strike only a leader or a follower.")
  Set<SickCase.Role> roles = EnumSet.allOf(SickCase.Role.class);

  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "GROUP",
      description = "Write only to data or to meta.")
  Set<SickCase.Group> groups = EnumSet.allOf(SickCase.Group.class);

  @Option(names = "--no-etcd", description = "Leave out etcd.")
  boolean skipsEtcd;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "The shortest time of a fault (${DEFAULT-VALUE}). It lasts up to 30 s while health has"
              + " not named the node, or few writes have succeeded.")
  int seconds = 12;

  @Option(
      names = "--steady-seconds",
      paramLabel = "N",
      description = "The length of each of the two phases of the part steady (${DEFAULT-VALUE}).")
  int steadySeconds = 600;

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(1).plusDisk(parts.contains(Part.STEADY) ? STEADY_GIB : 0);
  }

  @Override
  boolean passes() throws Exception {
    if (seconds < 1 || steadySeconds < 1) {
      throw new IllegalArgumentException("--seconds and --steady-seconds must be at least 1");
    }
    List<String> missing = FaultTools.missing();
    if (!missing.isEmpty()) {
      throw new IOException("the faults need " + String.join(", ", missing));
    }
    List<String> problems = new ArrayList<>();
    if (parts.contains(Part.FAULTS)) {
      problems.addAll(measureFaults());
    }
    if (parts.contains(Part.STEADY)) {
      SteadyLeaders steady = new SteadyLeaders(steadySeconds);
      steady.measure();
      Benchmark.print(steady.table());
      problems.addAll(steady.problems());
    }
    problems.forEach(problem -> System.out.println("FAILED: " + problem));
    return problems.isEmpty();
  }

  private List<String> measureFaults() throws IOException, InterruptedException {
    // A missing etcd shall fail the run at its start.
    String other = skipsEtcd ? "" : EtcdSide.version();
    SickCases run = new SickCases(cases(), seconds);
    run.measureQuorate();
    if (!skipsEtcd) {
      run.measureEtcd();
    }
    ResultTable table = run.table();
    if (!skipsEtcd) {
      table.note("The other system is " + other + ".");
    }
    page.publish("sick", table);
    return run.problems();
  }

  private List<SickCase> cases() {
    List<SickCase> cases = new ArrayList<>();
    for (Sickness fault : faults) {
      for (SickCase.Group group : groups) {
        roles.forEach(role -> cases.add(new SickCase(fault, role, group)));
      }
    }
    return cases;
  }
}
