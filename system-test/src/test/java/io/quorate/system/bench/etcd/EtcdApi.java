package io.quorate.system.bench.etcd;

import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;

/** Loads by etcd's gRPC API, which both systems serve. */
public final class EtcdApi {
  private static final int FILL_CONNECTIONS = 4;
  private static final int FILL_STREAMS = 64;

  /** With more in flight, etcd's requests time out on a slow disk. */
  private static final int FILL_BYTES_PER_CONNECTION = 1 << 20;

  private EtcdApi() {}

  public static Protocol protocol(Server server, LoadSpec load) {
    ValuePool values = load.workload().values();
    boolean putsByTxn = load.wire() == LoadSpec.Wire.ETCD_TXN;
    return new GrpcProtocol(
        server, load.streams(), () -> new EtcdGrpc(load.workload(), values, putsByTxn));
  }

  /** Stores all keys of a workload. */
  public static void fill(Server server, Workload workload)
      throws IOException, InterruptedException {
    int streams = Math.min(FILL_STREAMS, FILL_BYTES_PER_CONNECTION / workload.valueBytes());
    LoadSpec load = new LoadSpec(workload, LoadSpec.Wire.ETCD, FILL_CONNECTIONS, streams, 0);
    LoadResult stored =
        LoadGenerator.run(LoadPlans.filling(workload, FILL_CONNECTIONS), protocol(server, load));
    if (stored.operations() != workload.keys()) {
      throw new IOException(server + " has rejected keys: " + stored.errors());
    }
  }
}
