package io.quorate.system.bench.watch;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.bench.EtcdSide;
import io.quorate.system.bench.Figures;
import io.quorate.system.bench.MeasuringLoop;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.Side;
import io.quorate.system.bench.Subject;
import io.quorate.system.bench.Turns;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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

  private final MeasuringLoop measuring;
  private final ResultTable table =
      new ResultTable(
          "Watchers",
          "Puts/s",
          "Event p50 / p99, ms",
          "Events lost",
          "Events duplicated",
          "CPU per put, µs");

  public FanOut(MeasuringLoop measuring) {
    this.measuring = measuring;
  }

  public ResultTable run() throws IOException, InterruptedException {
    table.note("The other system is " + EtcdSide.version() + ".");
    try (QuorateSide side = QuorateSide.start("watch-fanout", Map.of(), true)) {
      // First what costs the generator most: what it reads later is slower to read, since its
      // compiled code has to know both forms by then.
      measure(WatchTarget.events(side));
      measure(WatchTarget.eventsByHttp2(side));
      measure(WatchTarget.grpc(side));
      measure(WatchTarget.etcd("Quorate, etcd's API", side));
    }
    try (EtcdSide side = new EtcdSide("watch-etcd")) {
      measure(WatchTarget.etcd("etcd", side));
    }
    return table;
  }

  private void measure(WatchTarget target) throws IOException, InterruptedException {
    // The subject has the machine to itself, so its turns need not wait for each other.
    var plan = new MeasuringLoop.Plan(measuring.plan().turns(), measuring.plan().length(), false);
    int mostWrites = Writes.most(PER_SECOND, measuring.warmUpLimit(), plan.length(), plan.total());
    Arrivals arrivals = new Arrivals(WATCHERS, mostWrites);
    Writes writes = new Writes(target, PREFIX, KEYS, VALUE_BYTES, PER_SECOND);
    try (OpenWatches watches =
        new OpenWatches(arrivals, loop -> target.swarm().of(loop, WATCHERS, PREFIX, arrivals))) {
      List<Histogram> latencies = new ArrayList<>();
      Subject.Load load =
          length -> {
            watches.ask(() -> {
              arrivals.countFrom(writes.written());
              return true;
            });
            LoadResult puts = writes.run(length);
            watches.awaitAll(writes.written());
            latencies.add(watches.ask(() -> arrivals.latencies().copy()));
            return puts;
          };
      Side side = target.side();
      Subject subject =
          new Subject(side.name(), side.pids(), load, side instanceof QuorateSide, false);
      Turns turns = measuring.measure(target.name(), List.of(subject), plan).get(0);
      watches.requireAll();
      List<Histogram> measured =
          latencies.subList(latencies.size() - plan.turns(), latencies.size());
      measured.sort(Comparator.comparingLong(turn -> turn.getValueAtPercentile(99)));
      table.add(
          target.name(),
          turns.rate(),
          Figures.latency(measured.get(plan.turns() / 2)),
          cell("%,d", watches.ask(() -> arrivals.lost(writes.written()))),
          cell("%,d", watches.ask(arrivals::doubled)),
          cell("%,.0f", turns.median().cpuMicros()));
    }
  }
}
