package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;

/**
 * The concurrency, rate and duration of a load test.
 *
 * @param links the number of links: connections, or sets of them
 * @param threads event loops that share the links
 * @param perSecond operations to start each second (open loop); 0 for a closed loop
 * @param warmUp the time before the measurement starts
 * @param duration the length of the measurement, unless {@code operations} is set
 * @param operations the number to start after the warm-up; 0 to run for the duration
 * @param timeout how long an operation waits for its response before it fails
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
