package io.quorate.system.bench;

import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/**
 * Running servers together with a load for them, which the {@link MeasuringLoop} applies in turns.
 *
 * @param hasCompilers whether the servers compile their code while they run
 * @param hasCheckpoints whether the servers write checkpoints some time after the load has ended
 */
public record Subject(
    String name, Map<String, Long> pids, Load load, boolean hasCompilers, boolean hasCheckpoints) {

  /** Sends requests for a time, and blocks meanwhile. */
  public interface Load {
    LoadResult run(Duration length) throws IOException, InterruptedException;

    /** The same for a load that can keep its preparations out of a meter. */
    default LoadResult run(Duration length, CpuMeter meter)
        throws IOException, InterruptedException {
      return run(length);
    }
  }

  /** Each turn opens new connections, whose TLS handshakes are no cost of its operations. */
  private record Generated(Side side, LoadSpec spec) implements Load {
    @Override
    public LoadResult run(Duration length) throws IOException, InterruptedException {
      return run(length, new CpuMeter(Map.of()));
    }

    @Override
    public LoadResult run(Duration length, CpuMeter meter)
        throws IOException, InterruptedException {
      LoadGenerator.Listener listener =
          new LoadGenerator.Listener() {
            @Override
            public void connected() throws IOException {
              meter.restart();
            }

            @Override
            public void second(LoadResult second, boolean isWarmUp, long elapsedNanos) {}
          };
      return new LoadGenerator(spec.plan(length), side.protocol(spec), listener).run();
    }
  }

  public static Subject of(String name, Side side, LoadSpec spec) {
    boolean isQuorate = side instanceof QuorateSide;
    return new Subject(
        name,
        side.pids(),
        new Generated(side, spec),
        isQuorate,
        isQuorate && spec.workload().mix().puts() > 0);
  }

  /** A Quorate cluster under a load that writes. */
  static Subject of(DevCluster cluster, Load load) {
    return new Subject("Quorate", QuorateSide.pids(cluster), load, true, true);
  }

  /** Applies the load once, and fails if no operation succeeds. */
  Measured run(Duration length) throws IOException, InterruptedException {
    CpuMeter meter = new CpuMeter(pids);
    LoadResult result = load.run(length, meter);
    if (result.operations() == 0) {
      throw new IOException("no operation succeeded on " + name + ": " + result.errors());
    }
    return new Measured(result, meter.usedMicros());
  }
}
