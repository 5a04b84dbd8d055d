package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.Preload;
import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.target.QuorateGrpc;
import io.quorate.cli.bench.target.RenewedToken;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.client.QuorateClient;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Puts and gets over gRPC, on both systems and at each round trip. For one thread. */
final class ZoneLoads implements AutoCloseable {
  private static final int KEYS = 10_000;

  /** The fixed rates show the latency of requests that overlap, and the others the highest rate. */
  enum Load {
    STEADY_PUT("300 puts a second", Mix.PUTS, 4, 300),
    STEADY_GET("300 gets a second", Mix.GETS, 4, 300),
    PUT("puts of 1,024 streams", Mix.PUTS, 32, 0),
    GET("gets of 1,024 streams", Mix.GETS, 32, 0);

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
    private final LoadSpec spec;

    Load(String title, Mix mix, int connections, int perSecond) {
      this.title = title;
      Workload workload = LoadSpec.workload(mix, KEYS, LoadSpec.VALUE_BYTES);
      this.spec = new LoadSpec(workload, LoadSpec.Wire.GRPC, connections, 32, perSecond);
    }

    /** Its name on the command line. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final ZonedCluster cluster;
  private final EtcdSide etcd;
  private final MeasuringLoop loop;
  private final QuorateClient client;
  private final RenewedToken credentials;

  ZoneLoads(ZonedCluster cluster, EtcdSide etcd, MeasuringLoop loop) {
    this.cluster = cluster;
    this.etcd = etcd;
    this.loop = loop;
    this.client = cluster.signIn(cluster.createTenant("loads", 2));
    this.credentials = new RenewedToken(client.auth()::accessToken, System.err::println);
  }

  Comparison measure(List<Load> loads, List<Integer> tripsMs)
      throws IOException, InterruptedException {
    cluster.gatherLeaders();
    new Preload(Load.PUT.spec.workload(), client.kv(), stored -> {}).run();
    etcd.fill(Load.PUT.spec.workload());
    boolean isWarm = true;
    for (Load load : List.of(Load.PUT, Load.GET)) {
      isWarm &= loop.warmUp(load.title, quorate(load.spec));
    }
    Comparison comparison = new Comparison();
    if (!isWarm) {
      comparison.table().note(WarmUp.UNFINISHED);
    }
    for (int tripMs : tripsMs) {
      cluster.setRoundTrip(tripMs);
      for (Load load : loads) {
        compare(cell("%d ms, %s", tripMs, load.title), load.spec, comparison);
      }
    }
    return comparison;
  }

  private void compare(String title, LoadSpec spec, Comparison comparison)
      throws IOException, InterruptedException {
    List<Figures> ours = new ArrayList<>();
    List<Figures> theirs = new ArrayList<>();
    for (int turn = 0; turn < loop.plan().turns(); turn++) {
      cluster.gatherLeaders();
      ours.add(loop.once(title, quorate(spec), loop.plan().length()));
      etcd.findLeader();
      theirs.add(loop.once(title, Subject.of(etcd.name(), etcd, spec), loop.plan().length()));
    }
    comparison.add(title, spec, new Turns(ours, true), new Turns(theirs, true));
  }

  private Subject quorate(LoadSpec spec) {
    Subject.Load load = length -> LoadGenerator.run(spec.plan(length), protocol(spec));
    return new Subject("Quorate", cluster.pids(), load, true, spec.workload().mix().puts() > 0);
  }

  private Protocol protocol(LoadSpec spec) {
    ValuePool values = spec.workload().values();
    return new GrpcProtocol(
        Server.http2(cluster.url()),
        spec.streams(),
        () -> new QuorateGrpc(spec.workload(), values, credentials));
  }

  @Override
  public void close() {
    credentials.close();
    client.close();
  }
}
