package io.quorate.system.bench;

import io.quorate.system.bench.watch.FanOut;
import io.quorate.system.bench.watch.IdleWatches;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Each part has a table of its own, so that it can be measured without the other. */
@CommandLine.Command(
    name = "watch",
    description =
        "Measure 1,000 busy watches beside etcd's (10 minutes), or 10,000 idle ones (5 minutes).")
final class WatchBench extends Benchmark {
  enum Part {
    FANOUT,
    IDLE
  }

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Parameters(
      paramLabel = "PART",
      description = "Measure these of fanout, idle. The default is fanout.")
  List<Part> parts = List.of(Part.FANOUT);

  @Override
  void measure() throws IOException, InterruptedException {
    if (parts.contains(Part.FANOUT)) {
      print(new FanOut(loop).run());
    }
    if (parts.contains(Part.IDLE)) {
      print(IdleWatches.run(loop));
    }
  }
}
