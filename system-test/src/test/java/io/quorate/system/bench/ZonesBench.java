package io.quorate.system.bench;

import io.quorate.system.bench.neighbours.CostlyNeighbour;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Quorate and etcd on the same three hosts, whose links are delayed. */
@CommandLine.Command(
    name = "zones",
    description = {
      "Measure a cluster with delayed links, as root (9 minutes).",
      "loads: compares puts and gets with those of the etcd on the PATH.",
      "neighbour: compares a quiet tenant's latency beside a costly neighbour.",
      "trips: counts the round trips of each kind of request (2 minutes, without etcd)."
    })
final class ZonesBench extends Benchmark {
  enum Part {
    LOADS,
    NEIGHBOUR,
    TRIPS
  }

  @Mixin final ResultPage page = new ResultPage(PAGE);
  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PART",
      description = "The parts to run (all).")
  Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--round-trips",
      split = ",",
      paramLabel = "MS",
      description = "The round trips of the comparisons, as even numbers (${DEFAULT-VALUE}).")
  List<Integer> tripsMs = List.of(2, 30, 80);

  @Option(
      names = "--commit",
      paramLabel = "COMMIT",
      description = "Measure this commit instead of the checkout.")
  @Nullable String commit;

  @Parameters(paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ZoneLoads.Load> loads = List.of(ZoneLoads.Load.values());

  ZonesBench() {
    loop.turns = 2;
    loop.seconds = 3;
    loop.warmUpSeconds = 45;
  }

  @Override
  void measure() throws Exception {
    if (tripsMs.stream().anyMatch(ms -> ms < 0 || ms % 2 != 0)) {
      throw new IllegalArgumentException("--round-trips must be even numbers of at least 0");
    }
    List<String> missing = FaultTools.missing();
    if (!missing.isEmpty()) {
      throw new IOException("delayed links need " + String.join(", ", missing));
    }
    try (NetworkedCluster servers = NetworkedCluster.start("zones", options(), Network::useCubic);
        ZonedCluster cluster = new ZonedCluster(servers)) {
      // An older commit may not know leader zones.
      if (commit == null) {
        cluster.preferFirstZone();
      }
      if (needsEtcd()) {
        compare(cluster);
      }
      if (parts.contains(Part.TRIPS)) {
        try (ZoneTrips trips = new ZoneTrips(cluster)) {
          page.publish("zones-trips", trips.measure());
        }
      }
    }
  }

  private boolean needsEtcd() {
    return parts.contains(Part.LOADS) || parts.contains(Part.NEIGHBOUR);
  }

  private NetworkedCluster.Options options() throws IOException, InterruptedException {
    NetworkedCluster.Options options =
        new NetworkedCluster.Options(3, 1, ZonedCluster.GROUPS.size(), Map.of(), Map.of(), "");
    if (loop.isQuick || !needsEtcd()) {
      // The optimizing compiler would still be busy at the end of such a run.
      options = options.withFastStart();
    }
    Map<String, String> node = new HashMap<>(options.nodeEnvironment());
    node.put("QUORATE_NODE_ZONE", "zone-{id}");
    options = options.withEnvironments(node, options.gatewayEnvironment());
    return commit == null ? options : options.ofCommit(commit);
  }

  private void compare(ZonedCluster cluster) throws Exception {
    String other = "The other system is " + EtcdSide.version() + ".";
    try (EtcdSide etcd = new EtcdSide("zones-etcd", cluster.hosts())) {
      if (parts.contains(Part.LOADS)) {
        try (ZoneLoads runs = new ZoneLoads(cluster, etcd, loop)) {
          ResultTable table = runs.measure(loads, tripsMs).table();
          table.note(other);
          print(table);
        }
      }
      if (parts.contains(Part.NEIGHBOUR)) {
        ResultTable table = besideNeighbour(cluster, etcd);
        table.note(other);
        print(table);
      }
    }
  }

  /** etcd comes last, because its followers work through their backlog after the load. */
  private ResultTable besideNeighbour(ZonedCluster cluster, EtcdSide etcd) throws Exception {
    String quiet = cluster.createTenant("quiet", 1);
    String busy = cluster.createTenant("busy", 1);
    cluster.setRoundTrip(0);
    new CostlyNeighbour(loop.plan().total()).measureQuorate("Warm-up", cluster.url(), quiet, busy);
    CostlyNeighbour neighbour = new CostlyNeighbour(loop.plan().total());
    for (int tripMs : tripsMs) {
      cluster.gatherLeaders();
      cluster.setRoundTrip(tripMs);
      neighbour.measureQuorate("Quorate, " + tripMs + " ms", cluster.url(), quiet, busy);
    }
    for (int tripMs : tripsMs) {
      cluster.setRoundTrip(tripMs);
      etcd.findLeader();
      neighbour.measureEtcd("etcd, " + tripMs + " ms", etcd.etcdUrl());
    }
    return neighbour.table();
  }
}
