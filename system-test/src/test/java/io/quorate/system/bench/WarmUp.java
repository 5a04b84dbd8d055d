package io.quorate.system.bench;

import io.quorate.system.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Applies a load until the servers' CPU time per operation is flat. After each slice, the load
 * pauses until the JIT compilers are idle, since a backlog means that faster code is still to come.
 * For one thread.
 */
final class WarmUp {
  /** The note of a table that was measured before the cost was flat. */
  static final String UNFINISHED = "The servers were not warm.";

  static final Duration SLICE = Duration.ofSeconds(3);

  /**
   * The cost is flat when this many slices in a row were not cheaper than the cheapest before. A
   * slow spell of the machine, or a snapshot, hides the decline for several slices.
   */
  private static final int FLAT_SLICES = 10;

  /** A slice is cheaper if it costs less than this share. Smaller differences are noise. */
  private static final double CHEAPER = 0.95;

  /** The compilers' backlog after a slice, up to which the hot code counts as compiled. */
  private static final long SHORT_BACKLOG_MS = 300;

  private static final long MAX_PAUSE_MS = 2 * SLICE.toMillis();

  private double lowestMicros = Double.MAX_VALUE;
  private int flatSlices;

  /**
   * Returns whether the cost became flat.
   *
   * @param limit the longest time under load, without the pauses
   */
  static boolean run(Subject subject, Duration limit) throws IOException, InterruptedException {
    System.out.println("warming up " + subject.name());
    if (!subject.hasCompilers()) {
      var _ = subject.run(SLICE);
      return true;
    }
    WarmUp warmUp = new WarmUp();
    for (long left = limit.dividedBy(SLICE); left > 0; left--) {
      Measured slice = subject.run(SLICE);
      long backlogMs = awaitCompilers(subject.pids());
      System.out.printf("  %s; compiled for %d ms%n", slice.summary(), backlogMs);
      if (warmUp.isFlatAfter(slice.microsPerOperation(), backlogMs)) {
        return true;
      }
    }
    System.out.printf(
        "  %s is not warm: its CPU time per operation was not flat after %d s%n",
        subject.name(), limit.toSeconds());
    return false;
  }

  /** Records the next slice. */
  boolean isFlatAfter(double microsPerOperation, long backlogMs) {
    // A slow decline adds up, because only a cheaper slice moves the reference.
    boolean isCheaper = microsPerOperation < lowestMicros * CHEAPER;
    lowestMicros = isCheaper ? microsPerOperation : lowestMicros;
    flatSlices = isCheaper || backlogMs > SHORT_BACKLOG_MS ? 0 : flatSlices + 1;
    return flatSlices >= FLAT_SLICES;
  }

  /** Waits until the JIT compilers are idle or the pause is over, and returns the time waited. */
  private static long awaitCompilers(Map<String, Long> pids) throws InterruptedException {
    long endNanos = System.nanoTime() + MAX_PAUSE_MS * 1_000_000;
    return Await.until(
        "the JIT compilers are idle",
        Await.PATIENCE,
        () -> {
          for (var process : pids.entrySet()) {
            if (System.nanoTime() - endNanos < 0 && ProcessUsage.isCompiling(process.getValue())) {
              return Optional.of(process.getKey() + " compiles");
            }
          }
          return Optional.empty();
        });
  }
}
