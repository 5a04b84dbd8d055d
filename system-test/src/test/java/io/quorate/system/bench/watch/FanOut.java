package io.quorate.system.bench.watch;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.EtcdSide;
import io.quorate.system.bench.Figures;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.Side;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Many watchers of one prefix that much is written to. Latency counts from when the writer sent a
 * put until the bytes of its event were read, so a generator that is slow to read counts too.
 */
public final class FanOut {
  private static final String PREFIX = "watched/";
  private static final int WATCHERS = 1_000;
  private static final int PER_SECOND = 1_000;
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 64;

  private final int rounds;
  private final Duration warmUp;
  private final Duration measured;
  private final ResultTable table =
      new ResultTable(
          "Watchers",
          "Puts/s",
          "Event p50 / p99, ms",
          "Events lost",
          "Events duplicated",
          "Cores used by the servers");

  private record Round(Histogram latencies, LoadResult puts, long serverCpuMicros) {}

  public FanOut(boolean isQuick) {
    // Five processes compile what has become hot, on two cores, and that takes them this long:
    // after 45 seconds it was still half of what the storage nodes did, and most of the p99.
    this(
        isQuick ? 1 : 3,
        Duration.ofSeconds(isQuick ? 5 : 150),
        Duration.ofSeconds(isQuick ? 5 : 20));
  }

  public FanOut(int rounds, Duration warmUp, Duration measured) {
    this.rounds = rounds;
    this.warmUp = warmUp;
    this.measured = measured;
  }

  /** Adds the row of a system that serves etcd's API at this URL, and returns the table. */
  public ResultTable measureEtcdApi(Side side, URI url) throws IOException, InterruptedException {
    measure(WatchTarget.etcd(side, url));
    return table;
  }

  public ResultTable run() throws IOException, InterruptedException {
    table.note("The other system is " + EtcdSide.version() + ".");
    try (QuorateSide side = QuorateSide.start("watch-fanout")) {
      // First what costs the generator most: what it reads later is slower to read, since its
      // compiled code has to know both forms by then.
      measure(WatchTarget.events(side));
      measure(WatchTarget.eventsByHttp2(side));
      measure(WatchTarget.grpc(side));
    }
    try (EtcdSide side = new EtcdSide("watch-etcd")) {
      measure(WatchTarget.etcd(side, side.leader()));
    }
    return table;
  }

  private void measure(WatchTarget target) throws IOException, InterruptedException {
    Duration all = warmUp.plus(measured.multipliedBy(rounds));
    System.out.println(target.name() + ": writing for " + all.toSeconds() + " s");
    Arrivals arrivals = new Arrivals(WATCHERS, Writes.most(PER_SECOND, all));
    Writes writes = new Writes(target, PREFIX, KEYS, VALUE_BYTES, PER_SECOND);
    try (OpenWatches watches =
        new OpenWatches(arrivals, loop -> target.swarm().of(loop, WATCHERS, PREFIX, arrivals))) {
      var unused = writes.run(warmUp);
      watches.awaitAll(writes.written());
      List<Round> measuredRounds = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        measuredRounds.add(round(target, writes, watches, arrivals));
      }
      watches.requireAll();
      measuredRounds.sort(Comparator.comparing(r -> r.latencies().getValueAtPercentile(99)));
      Round median = measuredRounds.get(rounds / 2);
      table.add(
          target.name(),
          cell("%,.0f", median.puts().perSecond()),
          Figures.latency(median.latencies()),
          cell("%,d", watches.ask(() -> arrivals.lost(writes.written()))),
          cell("%,d", watches.ask(arrivals::doubled)),
          cell("%.2f", median.serverCpuMicros() / 1e6 / measured.toSeconds()));
    }
  }

  private Round round(WatchTarget target, Writes writes, OpenWatches watches, Arrivals arrivals)
      throws IOException, InterruptedException {
    watches.ask(
        () -> {
          arrivals.countFrom(writes.written());
          return true;
        });
    CpuMeter meter = new CpuMeter(target.side().pids());
    LoadResult puts = writes.run(measured);
    long cpuMicros = meter.usedMicros().values().stream().mapToLong(Long::longValue).sum();
    watches.awaitAll(writes.written());
    return new Round(watches.ask(() -> arrivals.latencies().copy()), puts, cpuMicros);
  }
}
