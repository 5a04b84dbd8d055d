package io.quorate.system.bench;

import io.quorate.cli.bench.http1.Http1Protocol;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.system.bench.etcd.EtcdApi;
import io.quorate.system.bench.etcd.EtcdHttp;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three members of etcd; the load goes to their leader, which is the shortest way. */
public final class EtcdSide implements Side {

  private final Path directory;
  private final EtcdPeer peer;
  private URI leader;

  public EtcdSide(String name) throws IOException, InterruptedException {
    this(name, EtcdPeer.Security.PLAINTEXT);
  }

  EtcdSide(String name, EtcdPeer.Security security) throws IOException, InterruptedException {
    this(name, Collections.nCopies(3, EtcdPeer.Host.LOOPBACK), security);
  }

  EtcdSide(String name, List<EtcdPeer.Host> hosts) throws IOException, InterruptedException {
    this(name, hosts, EtcdPeer.Security.PLAINTEXT);
  }

  private EtcdSide(String name, List<EtcdPeer.Host> hosts, EtcdPeer.Security security)
      throws IOException, InterruptedException {
    directory = Distribution.find().workDirectory(name);
    Distribution.deleteTree(directory);
    peer = new EtcdPeer(directory, hosts, security, List.of());
    leader = peer.awaitLeader();
  }

  /** Sends later loads to the current leader. */
  void findLeader() throws InterruptedException {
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

  @Override
  public URI etcdUrl() {
    return leader;
  }

  @Override
  public Optional<Path> authority() {
    return peer.authority().map(CertificateAuthority::certificateFile);
  }

  @Override
  public Map<String, Long> pids() {
    return peer.pids();
  }

  @Override
  public Protocol protocol(LoadSpec load) {
    return switch (load.wire()) {
      case HTTP -> http(load.workload());
      case GRPC, ETCD, ETCD_TXN -> EtcdApi.protocol(http2(leader), load);
      case PAIR_IN_ONE_GROUP, PAIR_IN_TWO_GROUPS -> PairTransactions.ofEtcd(http2(leader), load);
    };
  }

  private Protocol http(Workload workload) {
    ValuePool values = workload.values();
    return new Http1Protocol(http1(peer.httpUrl(leader)), () -> new EtcdHttp(workload, values));
  }

  @Override
  public void fill(Workload workload) throws IOException, InterruptedException {
    EtcdApi.fill(http2(leader), workload);
  }

  @Override
  public void close() throws IOException {
    peer.close();
    Distribution.deleteTree(directory);
  }
}
