package io.quorate.system.bench;

import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How long loads run, and the option that shortens them. */
final class Timing {
  @Option(names = "--quick", description = "Measure briefly, with less precision.")
  boolean isQuick;

  /** The longest warm-up; it ends earlier when the servers are warm. */
  Duration warmUp() {
    return Duration.ofSeconds(isQuick ? 6 : 60);
  }

  Duration measured() {
    return Duration.ofSeconds(isQuick ? 3 : 10);
  }

  int rounds() {
    return isQuick ? 1 : 3;
  }

  /** Warms the servers up for a load, and then measures it. */
  Measured measure(Side side, LoadSpec load) throws IOException, InterruptedException {
    Measured.warmUp(side, load, warmUp());
    Measured result = Measured.once(side, load, measured());
    if (result.load().operations() == 0) {
      throw new IOException("no operation succeeded: " + result.load().errors());
    }
    System.out.println("  " + side.name() + ": " + result.summary());
    return result;
  }
}
