package io.quorate.system.bench.neighbours;

import io.quorate.system.bench.Figures;
import io.quorate.system.bench.etcd.EtcdConnection;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The parts of the benchmark. Those that measure Quorate share one cluster. */
public final class NeighbourRuns {
  /** The parts, in the order in which they run. Both builds are equally warm only at the start. */
  public enum Part {
    MEDIANS,
    ALONE,
    BESIDE,
    OVERLOAD,
    ETCD
  }

  /** The names of all loads, for the help. */
  public static final class LoadNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return LOADS.stream().map(BusyLoad::name).iterator();
    }
  }

  /** Grouped by tenant, because a tenant has to wait until it is alone. */
  private static final List<BusyLoad> LOADS =
      Stream.of(
              List.of(WriteLoads.SMALL_PUTS),
              ReadLoads.all(),
              TransactionLoads.all(),
              WriteLoads.all(),
              EtcdLoads.all())
          .flatMap(List::stream)
          .sorted(Comparator.comparing(BusyLoad::layout).reversed())
          .toList();

  private static final Set<String> MAIN_KINDS =
      Set.of(
          "puts",
          "gets",
          "scans",
          "guarded-puts",
          "transactions",
          "batches",
          "large-puts",
          "two-groups");

  private final List<BusyLoad> loads;
  private final List<BusyLoad> overloads;
  private final Duration length;
  private final Duration warmUp;

  /** Without names, it runs all loads, and overloads the cluster with the main kinds. */
  public NeighbourRuns(List<String> names, Duration length, Duration warmUp) {
    List<String> known = LOADS.stream().map(BusyLoad::name).toList();
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException("unknown load in " + names + "; the loads are " + known);
    }
    this.loads = select(names.isEmpty() ? known : names);
    this.overloads = select(names.isEmpty() ? MAIN_KINDS : names);
    this.length = length;
    this.warmUp = warmUp;
  }

  private static List<BusyLoad> select(Collection<String> names) {
    return LOADS.stream().filter(load -> names.contains(load.name())).toList();
  }

  /** Prints a table for each part, and returns whether Quorate is within all bounds. */
  public boolean run(Set<Part> parts, String commit) throws Exception {
    boolean passes = true;
    if (!parts.equals(Set.of(Part.ETCD))) {
      try (NeighbourCluster cluster = new NeighbourCluster("neighbours", Map.of())) {
        warmUp(cluster);
        if (parts.contains(Part.MEDIANS) || parts.contains(Part.ALONE)) {
          passes &= compare(cluster, parts, commit);
        }
        passes &= !parts.contains(Part.BESIDE) || beside(cluster);
        passes &= !parts.contains(Part.OVERLOAD) || overload(cluster);
      }
    }
    if (parts.contains(Part.ETCD)) {
      etcd();
    }
    return passes;
  }

  private static BusyClients smallPuts(NeighbourCluster cluster) throws Exception {
    return cluster.prepare(WriteLoads.SMALL_PUTS, WriteLoads.SMALL_PUTS.clients());
  }

  private void warmUp(NeighbourCluster cluster) throws Exception {
    try (BusyClients puts = smallPuts(cluster)) {
      puts.warmUp(warmUp);
    }
  }

  private List<BusyLoad> otherLoads() {
    return loads.stream().filter(load -> !load.equals(WriteLoads.SMALL_PUTS)).toList();
  }

  private boolean compare(NeighbourCluster cluster, Set<Part> parts, String commit)
      throws Exception {
    Map<String, String> build =
        commit.equals("self") ? Map.of() : Map.of("QUORATE_LIB", OlderBuild.jars(commit));
    try (NeighbourCluster other = new NeighbourCluster("neighbours-then", build)) {
      warmUp(other);
      if (parts.contains(Part.MEDIANS)) {
        medians(cluster, other, commit);
      }
      return !parts.contains(Part.ALONE) || alone(cluster, other, commit);
    }
  }

  private void medians(NeighbourCluster cluster, NeighbourCluster other, String commit)
      throws Exception {
    ResultTable table =
        new ResultTable(
            "Load",
            "Build",
            "A second",
            "Quiet put p50 / p99, ms",
            "Quiet get p50 / p99, ms",
            "Errors");
    for (BusyLoad load : loads) {
      for (NeighbourCluster turn : List.of(other, cluster, other, cluster)) {
        try (QuietTenant quiet = turn.quiet();
            BusyClients busy = turn.prepare(load, load.clients())) {
          QuietTenant.Observed seen = busy.during(() -> quiet.observe(length.dividedBy(4), length));
          table.add(
              load.name(),
              turn == other ? commit : "This build",
              busy.summary(),
              Figures.latency(seen.puts()),
              Figures.latency(seen.gets()),
              seen.failures().toString());
        }
      }
    }
    System.out.println("\n" + table.text("Two tenants in one group, in two turns of each build."));
  }

  private boolean alone(NeighbourCluster cluster, NeighbourCluster other, String commit)
      throws Exception {
    RateTable table = new RateTable(commit, "This build", 85);
    for (BusyLoad load : loads) {
      try (BusyClients then = other.prepare(load, load.clients());
          BusyClients now = cluster.prepare(load, load.clients())) {
        then.warmUp(length.dividedBy(4));
        now.warmUp(length.dividedBy(4));
        cluster.awaitAlone(load);
        other.awaitAlone(load);
        // Each build always follows the other, whose background work may still run.
        for (BusyClients turn : List.of(then, now, then, now)) {
          turn.run(length.dividedBy(2));
        }
        table.add(load, then, now);
      }
    }
    return table.report("One tenant alone.");
  }

  private boolean beside(NeighbourCluster cluster) throws Exception {
    try (QuietTenant quiet = cluster.quiet()) {
      try (BusyClients puts = smallPuts(cluster)) {
        puts.during(() -> quiet.observe(warmUp.dividedBy(3))); // A shared group runs other code.
      }
      LatencyTable table;
      try (BusyClients puts = smallPuts(cluster)) {
        table = new LatencyTable(quiet, puts, length);
      }
      for (BusyLoad load : otherLoads()) {
        try (BusyClients busy = cluster.prepare(load, load.clients())) {
          table.measure(load, busy);
        }
      }
      return table.report("Two tenants in one group.");
    }
  }

  private boolean overload(NeighbourCluster cluster) throws Exception {
    RateTable table = new RateTable("Saturating clients", "Ten times as many", 80);
    for (BusyLoad load : overloads) {
      try (BusyClients few = cluster.prepare(load, load.clients());
          BusyClients many = cluster.prepare(load, 10 * load.clients())) {
        few.warmUp(length.dividedBy(4));
        cluster.awaitAlone(load);
        few.run(length);
        many.run(length.multipliedBy(2)); // Queues need time to reach their deadlines.
        table.add(load, few, many);
      }
    }
    return table.report("One tenant that overloads the cluster.");
  }

  /** Keeps one load's backlog out of the next: a member responds to a get once it has caught up. */
  private static void awaitFollowers(EtcdPeer peer) throws InterruptedException {
    for (URI member : peer.clientUrls()) {
      try (EtcdConnection connection = new EtcdConnection(member)) {
        Await.value(
            member + " catches up",
            Await.PATIENCE,
            () -> new EtcdLoads(connection).get(BenchTenant.key(0)));
      }
    }
  }

  /** The bounds are Quorate's, so etcd's result does not decide the exit code. */
  private void etcd() throws Exception {
    Path directory = Distribution.find().workDirectory("neighbours-etcd");
    Distribution.deleteTree(directory);
    try (EtcdPeer peer = new EtcdPeer(directory);
        EtcdConnection connection = new EtcdConnection(peer.awaitLeader());
        QuietTenant quiet = QuietTenant.overEtcd(peer.awaitLeader())) {
      EtcdLoads etcd = new EtcdLoads(connection);
      etcd.fill();
      awaitFollowers(peer);
      LatencyTable table;
      BusyLoad base = WriteLoads.SMALL_PUTS;
      try (BusyClients puts =
          new BusyClients(etcd.comparableTo(base.name()).orElseThrow(), base.clients(), () -> {})) {
        puts.warmUp(warmUp.dividedBy(3));
        table = new LatencyTable(quiet, puts, length);
      }
      for (BusyLoad load : otherLoads()) {
        Optional<BusyLoad.Clients> clients = etcd.comparableTo(load.name());
        if (clients.isPresent()) {
          awaitFollowers(peer);
          try (BusyClients busy = new BusyClients(clients.get(), load.clients(), () -> {})) {
            table.measure(load, busy);
          }
        }
      }
      table.report("Two users of one etcd, each with a gRPC connection to its leader.");
    }
    Distribution.deleteTree(directory);
  }
}
