package io.quorate.system.bench;

import io.quorate.system.harness.ResultPage;
import picocli.CommandLine.Mixin;

/** A benchmark that has its tables in docs/BENCHMARKS.md. */
abstract class Benchmark extends BenchmarkCommand {
  @Mixin final ResultPage page = new ResultPage("BENCHMARKS.md");

  /** Starts its clusters, measures, and publishes its tables on the {@link #page}. */
  abstract void measure() throws Exception;

  @Override
  final boolean passes() throws Exception {
    measure();
    return true;
  }
}
