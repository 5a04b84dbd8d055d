package io.quorate.system.bench;

import io.quorate.system.harness.ResultTable;

/** A benchmark that reports figures, and has no limit that they must meet. */
abstract class Benchmark extends BenchmarkCommand {
  /** The page of the manual that has the comparisons with etcd. */
  static final String PAGE = "internals/BENCHMARKS.md";

  static void print(ResultTable table) {
    System.out.println("\n" + table.text("The benchmark has finished."));
  }

  /** Starts its clusters, measures, and prints or publishes its tables. */
  abstract void measure() throws Exception;

  @Override
  final boolean passes() throws Exception {
    measure();
    return true;
  }
}
