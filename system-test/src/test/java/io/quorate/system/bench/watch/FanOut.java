package io.quorate.system.bench.watch;

import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.DiskSyncs;
import io.quorate.system.bench.DocumentTable;
import io.quorate.system.bench.EtcdSide;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * Many watchers of one prefix that much is written to. Latency counts from when the writer sent a
 * put until the bytes of its event were read, so a generator that is slow to read counts too.
 */
final class FanOut {
  private static final String PREFIX = "watched/";
  private static final int WATCHERS = 1_000;
  private static final int PER_SECOND = 1_000;
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 64;
  private static final double MOST_P99_MS = 50;

  private final int rounds;
  private final Duration warmUp;
  private final Duration measured;
  private final DocumentTable table;

  /**
   * What one round of a contender had.
   *
   * @param cpuMicros by process
   */
  private record Round(Histogram latencies, LoadResult puts, Map<String, Long> cpuMicros) {
    double p99() {
      return millis(latencies, 99);
    }
  }

  FanOut(boolean isQuick) throws IOException {
    this.rounds = isQuick ? 1 : 3;
    // Five processes compile what has become hot, on two cores, and that takes them this long:
    // after 45 seconds it was still half of what the storage nodes did, and most of the p99.
    this.warmUp = Duration.ofSeconds(isQuick ? 5 : 150);
    this.measured = Duration.ofSeconds(isQuick ? 5 : 20);
    this.table =
        new DocumentTable(
            "watch-fanout",
            "Watchers",
            "p50",
            "p99",
            "Max",
            "Lost",
            "Doubled",
            "Puts",
            "Cores: servers",
            "Cores: generator",
            "p99 ≤ 50 ms, none lost or doubled");
  }

  DocumentTable run() throws IOException, InterruptedException {
    table.condition(DiskSyncs.measure(Distribution.find().buildDirectory(), measured));
    try (QuorateSide side = QuorateSide.start("watch-fanout")) {
      // First what costs the generator most: what it reads later is slower to read, since its
      // compiled code has to know both forms by then.
      measure(WatchTarget.events(side));
      measure(WatchTarget.eventsByHttp2(side));
      measure(WatchTarget.grpc(side));
    }
    try (EtcdSide side = new EtcdSide("watch-etcd")) {
      measure(WatchTarget.etcd(side));
    }
    return table;
  }

  private void measure(WatchTarget contender) throws IOException, InterruptedException {
    Duration all = warmUp.plus(measured.multipliedBy(rounds));
    Arrivals arrivals = new Arrivals(WATCHERS, Writes.most(PER_SECOND, all));
    Writes writes = new Writes(contender, PREFIX, KEYS, VALUE_BYTES, PER_SECOND);
    try (OpenWatches audience =
        new OpenWatches(arrivals, loop -> contender.swarm().of(loop, WATCHERS, PREFIX, arrivals))) {
      var unused = writes.run(warmUp);
      audience.awaitAll(writes.written());
      List<Round> measuredRounds = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        measuredRounds.add(round(contender, writes, audience, arrivals));
      }
      audience.requireAll();
      measuredRounds.sort(Comparator.comparingDouble(Round::p99));
      long lost = audience.ask(() -> arrivals.lost(writes.written()));
      long doubled = audience.ask(arrivals::doubled);
      add(contender, measuredRounds.get(rounds / 2), lost, doubled);
    }
  }

  private Round round(WatchTarget contender, Writes writes, OpenWatches audience, Arrivals arrivals)
      throws IOException, InterruptedException {
    audience.ask(
        () -> {
          arrivals.countFrom(writes.written());
          return true;
        });
    Map<String, Long> pids = new LinkedHashMap<>(contender.side().pids());
    pids.put("generator", ProcessHandle.current().pid());
    CpuMeter meter = new CpuMeter(pids);
    LoadResult puts = writes.run(measured);
    Map<String, Long> cpuMicros = meter.usedMicros();
    audience.awaitAll(writes.written());
    return new Round(audience.ask(() -> arrivals.latencies().copy()), puts, cpuMicros);
  }

  /** Of the round with the median p99; what was lost or doubled is of all. */
  private void add(WatchTarget contender, Round round, long lost, long doubled) {
    Map<String, Long> servers = new LinkedHashMap<>(round.cpuMicros());
    long generator = servers.remove("generator");
    LoadResult puts = round.puts();
    table.add(
        contender.name(),
        ms(millis(round.latencies(), 50)),
        ms(round.p99()),
        ms(millis(round.latencies(), 100)),
        Long.toString(lost),
        Long.toString(doubled),
        String.format(Locale.ROOT, "%,.0f/s, p99 %.1f ms", puts.perSecond(), puts.percentileMs(99)),
        servers(servers),
        cores(generator),
        lost == 0 && doubled == 0 && round.p99() <= MOST_P99_MS ? "met" : "not met");
  }

  private String servers(Map<String, Long> cpuMicros) {
    long all = cpuMicros.values().stream().mapToLong(Long::longValue).sum();
    return cores(all)
        + " ("
        + cpuMicros.entrySet().stream()
            .map(process -> process.getKey() + " " + cores(process.getValue()))
            .collect(Collectors.joining(", "))
        + ")";
  }

  private String cores(long micros) {
    return String.format(Locale.ROOT, "%.2f", micros / 1e6 / measured.toSeconds());
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private static String ms(double millis) {
    return String.format(Locale.ROOT, "%.1f ms", millis);
  }
}
