package io.quorate.system.bench;

import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultPage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A benchmark that has its tables in docs/BENCHMARKS.md. */
abstract class Benchmark implements Callable<Integer> {
  @Mixin final ResultPage page = new ResultPage("BENCHMARKS.md");

  @Option(
      names = "--memory",
      description = "Keep the servers' data in /dev/shm, so that they don't share one disk.")
  boolean isInMemory;

  /** Starts its clusters, measures, and publishes its tables on the {@link #page}. */
  abstract void measure() throws Exception;

  @Override
  public final Integer call() throws Exception {
    if (!isInMemory) {
      measure();
      return 0;
    }
    Path directory = Files.createTempDirectory(Path.of("/dev/shm"), "quorate-");
    System.setProperty(Distribution.WORK_DIRECTORIES, directory.toString());
    try {
      measure();
      return 0;
    } finally {
      Distribution.deleteTree(directory);
    }
  }
}
