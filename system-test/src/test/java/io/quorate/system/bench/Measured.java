package io.quorate.system.bench;

import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.harness.Await;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A load and what the servers spent on it. */
public record Measured(LoadResult load, Map<String, Long> cpuMicros) {
  /** A warm-up runs in slices of this length. */
  static final Duration SLICE = Duration.ofSeconds(3);

  /** Warm is a server when so many slices in a row were not cheaper than the cheapest before. */
  private static final int STEADY_SLICES = 4;

  private static final double CHEAPER = 0.97;

  /** The JIT compilers' backlog after a slice, below which the hot code is compiled. */
  private static final long SHORT_BACKLOG_MS = 300;

  /**
   * Runs a load until the servers are warm: their JIT compilers have no backlog, and the cost of an
   * operation falls no more. The compilers have a low priority and make little progress while a
   * closed loop takes all cores, so the load pauses for them.
   *
   * @param most of load, without the pauses; all pauses together take at most twice as long
   */
  public static void warmUp(Side side, LoadSpec load, Duration most)
      throws IOException, InterruptedException {
    double least = Double.MAX_VALUE;
    int steady = 0;
    long pausesLeftMs = 2 * most.toMillis();
    for (long left = most.dividedBy(SLICE); left > 0 && steady < STEADY_SLICES; left--) {
      Measured slice = once(side, load, SLICE);
      long backlogMs = awaitCompilers(side, pausesLeftMs);
      pausesLeftMs -= backlogMs;
      System.out.printf("  warming up: %s; compiled for %d ms%n", slice.summary(), backlogMs);
      boolean isCheaper = slice.microsPerOperation() < least * CHEAPER;
      steady = isCheaper || backlogMs > SHORT_BACKLOG_MS || pausesLeftMs <= 0 ? 0 : steady + 1;
      least = Math.min(least, slice.microsPerOperation());
    }
    if (pausesLeftMs <= 0) {
      System.out.println("  the warm-up ended before the JIT compilers were idle");
    }
  }

  /** Waits until the JIT compilers are idle or the time is over, and returns the time waited. */
  private static long awaitCompilers(Side side, long mostMs) throws InterruptedException {
    long endNanos = System.nanoTime() + mostMs * 1_000_000;
    return Await.until(
        "the JIT compilers are idle",
        Await.PATIENCE.plusMillis(mostMs),
        () -> {
          for (var process : side.pids().entrySet()) {
            if (System.nanoTime() - endNanos < 0 && ProcessUsage.isCompiling(process.getValue())) {
              return Optional.of(process.getKey() + " compiles");
            }
          }
          return Optional.empty();
        });
  }

  /** Runs a load once, as it is. */
  public static Measured once(Side side, LoadSpec load, Duration duration)
      throws IOException, InterruptedException {
    CpuMeter meter = new CpuMeter(side.pids());
    LoadResult result = LoadGenerator.run(load.plan(duration), side.protocol(load));
    return new Measured(result, meter.usedMicros());
  }

  public double microsPerOperation() {
    return cpuMicros.values().stream().mapToLong(Long::longValue).sum()
        / (double) load.operations();
  }

  /** The same for each process, such as {@code gateway 21.3, n1 12.0}. */
  String perProcess() {
    StringBuilder text = new StringBuilder();
    cpuMicros.forEach(
        (name, micros) ->
            text.append(text.length() == 0 ? "" : ", ")
                .append(
                    String.format(
                        Locale.ROOT, "%s %.1f", name, micros / (double) load.operations())));
    return text.toString();
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "%,.0f/s; p50 %.2f ms, p99 %.2f ms; %.1f µs CPU each (%s); %d failed%s%s",
        load.perSecond(),
        load.percentileMs(50),
        load.percentileMs(99),
        microsPerOperation(),
        perProcess(),
        load.failed(),
        load.failed() == 0 ? "" : " " + load.errors(),
        load.notStarted() == 0
            ? ""
            : String.format(Locale.ROOT, "; %,d not in time", load.notStarted()));
  }
}
