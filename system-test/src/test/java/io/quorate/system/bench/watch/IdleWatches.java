package io.quorate.system.bench.watch;

import io.netty.channel.EventLoop;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.bench.JvmMemory;
import io.quorate.system.bench.MeasuringLoop;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.Subject;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.function.BiFunction;

/** The gateway's memory for ten thousand watches of a key each, which get no events. */
public final class IdleWatches {
  private static final int WATCHES = 10_000;
  private static final int STREAMS = 200;
  private static final DevCluster.Options CLUSTER =
      new DevCluster.Options(2, Map.of("QUORATE_LIMITS_MAX_CONNECTIONS", "20000"));

  private IdleWatches() {}

  public static ResultTable run(MeasuringLoop measuring) throws IOException, InterruptedException {
    ResultTable table =
        new ResultTable(
            "10,000 idle watches", "Additional heap, MB", "Additional resident memory, MB");
    table.add(row("Server-sent events, 10,000 connections", IdleWatches::sse, measuring));
    table.add(row("gRPC, 50 connections × 200 streams", IdleWatches::grpc, measuring));
    return table;
  }

  private static String[] row(
      String name, BiFunction<EventLoop, QuorateSide, WatcherPool> pool, MeasuringLoop measuring)
      throws IOException, InterruptedException {
    try (QuorateSide side = new QuorateSide(DevCluster.start("watch-idle", CLUSTER))) {
      // A gateway that has served requests has its usual size.
      var _ = measuring.warmUp(name, Subject.of(side.name(), side, LoadSpec.http(Mix.PUTS, 64)));
      long gateway = side.cluster().gateway().pid();
      JvmMemory before = JvmMemory.of(gateway);
      try (OpenWatches watches = new OpenWatches(noEvents(), loop -> pool.apply(loop, side))) {
        JvmMemory with = JvmMemory.of(gateway);
        watches.requireAll();
        return new String[] {
          name,
          Long.toString((with.heapBytes() - before.heapBytes()) >> 20),
          Long.toString((with.residentBytes() - before.residentBytes()) >> 20)
        };
      }
    }
  }

  private static String key(int watcher) {
    return "idle/" + watcher;
  }

  private static WatcherPool sse(EventLoop loop, QuorateSide side) {
    URI url = side.cluster().url();
    return new SseWatchers(
        loop, url, side.authorization(), WATCHES, watcher -> "key=" + key(watcher), noEvents());
  }

  private static WatcherPool grpc(EventLoop loop, QuorateSide side) {
    WatchCall call = WatchCall.quorateKey(side.authorization(), IdleWatches::key);
    return new Http2Watchers(
        loop, side.cluster().url(), call, WATCHES, WATCHES / STREAMS, noEvents());
  }

  private static Arrivals noEvents() {
    return new Arrivals(WATCHES, 1);
  }
}
