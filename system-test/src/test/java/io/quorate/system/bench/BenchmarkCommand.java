package io.quorate.system.bench;

import io.quorate.system.harness.Distribution;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Option;

/**
 * A subcommand of {@code system-test/bench}. It checks the disk and the memory before it starts.
 */
abstract class BenchmarkCommand implements Callable<Integer> {
  @Option(
      names = "--memory",
      description = "Keep the servers' data in /dev/shm, so that they don't share one disk.")
  boolean isInMemory; // The script acts on it.

  Requirements requirements() {
    return Requirements.ofClusters(1);
  }

  /** Runs the benchmark, and returns whether its result is acceptable. */
  abstract boolean passes() throws Exception;

  @Override
  public final Integer call() throws Exception {
    Optional<String> shortage = requirements().shortage(Distribution.find().workDirectory(""));
    if (shortage.isPresent()) {
      System.err.println("the benchmark was not started: " + shortage.get());
      return 2;
    }
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    AtomicInteger minutes = new AtomicInteger();
    var _ =
        clock.scheduleAtFixedRate(
            () -> System.out.println("[" + minutes.incrementAndGet() + " min]"),
            1,
            1,
            TimeUnit.MINUTES);
    try {
      return passes() ? 0 : 1;
    } finally {
      clock.shutdownNow();
    }
  }
}
