package io.quorate.system.bench;

import java.util.List;
import picocli.CommandLine.Option;

/** Selects the loads of a comparison. All of them take too long for a run without options. */
final class LoadSelection {
  /** The history and the logs of large values grow by hundreds of megabytes a second. */
  static final long LARGE_VALUES_GIB = 12;

  @Option(names = "--all", description = "Measure all loads.")
  boolean isAll;

  @Option(names = "--main", description = "Measure the loads of the manual's main table.")
  boolean isMain;

  List<ComparedLoad> of(List<ComparedLoad> named) {
    if (isAll) {
      return List.of(ComparedLoad.values());
    }
    return isMain ? ComparedLoad.MAIN_TABLE : named;
  }

  Requirements requirements(List<ComparedLoad> named, int clusters) {
    boolean isLarge = of(named).stream().anyMatch(load -> load.spec.hasLargeValues());
    return Requirements.ofClusters(clusters).plusDisk(isLarge ? LARGE_VALUES_GIB * clusters : 0);
  }
}
