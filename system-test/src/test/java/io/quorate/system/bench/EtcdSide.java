package io.quorate.system.bench;

import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.http1.Http1Protocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.etcd.EtcdGrpc;
import io.quorate.system.bench.etcd.EtcdHttp;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Three members of etcd; the load goes to their leader, which is the shortest way. */
public final class EtcdSide implements Side {
  private static final int FILL_CONNECTIONS = 64;

  /** With more in flight, etcd's requests time out on a slow disk. */
  private static final int FILL_BYTES = 4 << 20;

  private final Path directory;
  private final EtcdPeer peer;
  private final URI leader;

  public EtcdSide(String name) throws IOException, InterruptedException {
    directory = Distribution.find().workDirectory(name);
    Distribution.deleteTree(directory);
    peer = new EtcdPeer(directory);
    leader = peer.awaitLeader();
  }

  /** The name and version of the first etcd on the path, such as {@code etcd 3.7.4}. */
  public static String version() throws InterruptedException, IOException {
    Command.Ended version;
    try {
      version = Command.run(List.of("etcd", "--version"), Map.of(), Await.PATIENCE);
    } catch (IOException e) {
      throw new IOException("can't run etcd; on Debian: apt-get install etcd-server", e);
    }
    return version.orFail().out().lines().findFirst().orElseThrow().replace(" Version:", "");
  }

  @Override
  public String name() {
    return "etcd";
  }

  public URI leader() {
    return leader;
  }

  @Override
  public Map<String, Long> pids() {
    return peer.pids();
  }

  @Override
  public Protocol protocol(LoadSpec load) {
    return switch (load.wire()) {
      case HTTP -> http(load.workload());
      case GRPC -> {
        Workload workload = load.workload();
        ValuePool values = workload.values();
        yield new GrpcProtocol(
            Server.http2(leader), load.streams(), () -> new EtcdGrpc(workload, values));
      }
    };
  }

  private Protocol http(Workload workload) {
    ValuePool values = workload.values();
    return new Http1Protocol(Server.http1(leader), () -> new EtcdHttp(workload, values));
  }

  @Override
  public void fill(Workload workload) throws IOException, InterruptedException {
    int connections = Math.min(FILL_CONNECTIONS, FILL_BYTES / Math.max(1, workload.valueBytes()));
    LoadResult stored = LoadGenerator.run(LoadPlans.filling(workload, connections), http(workload));
    if (stored.operations() != workload.keys()) {
      throw new IOException("etcd refused keys: " + stored.errors());
    }
  }

  @Override
  public void close() throws IOException {
    peer.close();
    Distribution.deleteTree(directory);
  }
}
