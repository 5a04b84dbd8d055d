package io.quorate.system.workload;

import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;

/** Plans of loads on one thread. */
public final class LoadPlans {
  private static final Mix INSERTS = new Mix(0, 0, 0, 100);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private LoadPlans() {}

  /** A closed loop that counts from its start. */
  public static LoadPlan closed(Workload workload, int links, Duration duration) {
    return atRate(0, workload, links, duration);
  }

  /** A load at a fixed rate. */
  public static LoadPlan atRate(double perSecond, Workload workload, int links, Duration duration) {
    return atRate(perSecond, workload, links, Duration.ZERO, duration);
  }

  /** The same after a time that does not count. */
  public static LoadPlan atRate(
      double perSecond, Workload workload, int links, Duration warmUp, Duration duration) {
    return new LoadPlan(workload, links, 1, perSecond, warmUp, duration, 0, TIMEOUT);
  }

  /** Writes all keys once. */
  public static LoadPlan filling(Workload workload, int links) {
    Workload inserts =
        new Workload(
            INSERTS,
            Distribution.UNIFORM,
            workload.keys(),
            workload.keySpace(),
            workload.valueBytes(),
            workload.seed(),
            0,
            workload.withRequestIds());
    return new LoadPlan(
        inserts, links, 1, 0, Duration.ZERO, Duration.ZERO, workload.keys(), TIMEOUT);
  }
}
