package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;

/**
 * The concurrency, rate and duration of a load test.
 *
 * @param links connections, or what stands for one
 * @param threads event loops that share the links
 * @param perSecond operations to start each second, whatever becomes of them; 0: as many as there
 *     is room for
 * @param warmUp before anything counts
 * @param duration of what counts, unless {@code operations} says how many
 * @param operations to start after warming up; 0: as many as there is time for
 * @param timeout after which an operation without an answer has failed
 */
public record LoadPlan(
    Workload workload,
    int links,
    int threads,
    double perSecond,
    Duration warmUp,
    Duration duration,
    long operations,
    Duration timeout) {

  public LoadPlan {
    if (links < 1 || threads < 1 || threads > links || perSecond < 0 || operations < 0) {
      throw new IllegalArgumentException("no load: " + links + " links, " + threads + " threads");
    }
  }
}
