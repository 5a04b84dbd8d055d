package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.etcd.EtcdGrpc;
import io.quorate.system.bench.watch.FanOut;
import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** One client of etcd's gRPC API against Quorate's etcd port and against etcd. */
@CommandLine.Command(
    name = "etcd-api",
    description = "Compare Quorate's etcd port with the first etcd on the PATH (15 minutes).")
final class EtcdApiBench extends Benchmark {
  private static final int LISTED_KEYS = 10_000;

  enum Part {
    PUT,
    TXN,
    GET,
    LIST,
    FANOUT
  }

  @Mixin final Rounds rounds = new Rounds();

  @Parameters(
      paramLabel = "PART",
      description = "Measure only some of put, txn, get, list, fanout.")
  List<Part> parts = List.of(Part.values());

  private final ResultTable table =
      new ResultTable(
          "Load", "Quorate/s", "etcd/s", "Ratio", "Quorate p50 / p99, ms", "etcd p50 / p99, ms");

  /** A running system as a client of etcd's API sees it. */
  private record Port(String name, Map<String, Long> pids, URI url, boolean putsByTxn)
      implements Side {
    @Override
    public Protocol protocol(LoadSpec load) {
      ValuePool values = load.workload().values();
      return new GrpcProtocol(
          Server.http2(url),
          load.streams(),
          () -> new EtcdGrpc(load.workload(), values, putsByTxn));
    }

    @Override
    public void fill(Workload workload) throws IOException, InterruptedException {
      LoadResult stored =
          LoadGenerator.run(
              LoadPlans.filling(workload, 4),
              protocol(new LoadSpec(workload, LoadSpec.Wire.GRPC, 4, 64, 0)));
      if (stored.operations() != workload.keys()) {
        throw new IOException(name + " has rejected keys: " + stored.errors());
      }
    }

    Port withTransactions() {
      return new Port(name, pids, url, true);
    }

    @Override
    public void close() {
      // The benchmark owns the processes.
    }
  }

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(2);
  }

  @Override
  void measure() throws IOException, InterruptedException {
    table.note("The other system is " + EtcdSide.version() + ".");
    try (EtcdCluster cluster =
            EtcdCluster.start("etcd-api-quorate", new DevCluster.Options(1, Map.of()));
        EtcdSide peer = new EtcdSide("etcd-api-etcd")) {
      Port quorate = new Port("Quorate", QuorateSide.pids(cluster.cluster()), cluster.url(), false);
      Port etcd = new Port("etcd", peer.pids(), peer.leader(), false);
      Workload lists =
          new Workload(
              Mix.SCANS,
              Distribution.UNIFORM,
              2 * LISTED_KEYS,
              new KeySpace("list/", LISTED_KEYS),
              LoadSpec.VALUE_BYTES,
              1);
      for (Port port : List.of(quorate, etcd)) {
        if (!Collections.disjoint(parts, List.of(Part.PUT, Part.TXN, Part.GET))) {
          port.fill(LoadSpec.workload(Mix.PUTS));
        }
        port.fill(lists);
      }
      compare(Part.PUT, "Put, 256 streams", quorate, etcd, LoadSpec.grpc(Mix.PUTS, 4, 64));
      compare(
          Part.TXN,
          "Transaction that compares and puts, 256 streams",
          quorate.withTransactions(),
          etcd.withTransactions(),
          LoadSpec.grpc(Mix.PUTS, 4, 64));
      compare(Part.GET, "Get, 256 streams", quorate, etcd, LoadSpec.grpc(Mix.GETS, 4, 64));
      compare(
          Part.LIST,
          "List of 10,000 keys, 4 streams",
          quorate,
          etcd,
          LoadSpec.grpc(Mix.SCANS, 4, 1).of(lists));
      page.publish("etcd-api", table);
      if (parts.contains(Part.FANOUT)) {
        FanOut fanOut =
            new FanOut(
                rounds.rounds,
                Duration.ofSeconds(rounds.warmUpSeconds),
                Duration.ofSeconds(rounds.seconds));
        fanOut.measureEtcdApi(quorate, quorate.url());
        page.publish("etcd-api-fanout", fanOut.measureEtcdApi(etcd, etcd.url()));
      }
    }
  }

  private void compare(Part part, String title, Port quorate, Port etcd, LoadSpec load)
      throws IOException, InterruptedException {
    if (!parts.contains(part)) {
      return;
    }
    System.out.println(title);
    Map<Side, Figures> figures =
        rounds.measure(
            new TreeMap<>(Map.of(quorate.name(), quorate, etcd.name(), etcd)), quorate, etcd, load);
    Figures ours = figures.get(quorate);
    Figures theirs = figures.get(etcd);
    table.add(
        title,
        ours.rate(),
        theirs.rate(),
        cell("%.1f ×", ours.perSecond() / theirs.perSecond()),
        ours.latency(),
        theirs.latency());
  }
}
