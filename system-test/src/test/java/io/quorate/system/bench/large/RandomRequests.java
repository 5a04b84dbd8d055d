package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.bench.WriteBack;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/** Gets and puts of random keys of a dataset, for either system. */
record RandomRequests(
    Dataset dataset, Confinement confinement, Recorder recorder, Function<LoadSpec, Protocol> to) {
  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final Duration TURN = Duration.ofSeconds(20);

  /** Records the rate of a turn after a warm-up, and fails if a request fails. */
  LoadResult measure(Quantity quantity, Mix mix) throws IOException, InterruptedException {
    LoadSpec spec = LoadSpec.grpc(mix, 4, 16).of(dataset.workload(mix));
    var _ = LoadGenerator.run(spec.plan(WARM_UP), to.apply(spec));
    long readBefore = confinement.readBytes();
    LoadResult result = LoadGenerator.run(spec.plan(TURN), to.apply(spec));
    if (result.failed() > 0) {
      throw new IOException(quantity.title + " failed: " + result.errors());
    }
    double readKb = (confinement.readBytes() - readBefore) / 1e3 / result.operations();
    recorder.add(
        quantity,
        result.perSecond(),
        cell("; p99 %.1f ms, %.1f kB read from disk for each", result.percentileMs(99), readKb));
    return result;
  }

  /** Measures gets and then puts while each replica has half as much memory as data. */
  void measureCold(int replicas, Quantity gets, Quantity puts)
      throws IOException, InterruptedException {
    WriteBack.await();
    confinement.limitMemory(replicas * dataset.bytes() / 2);
    var _ = measure(gets, Mix.GETS);
    var _ = measure(puts, Mix.PUTS);
    confinement.restoreMemory();
  }
}
