package io.quorate.system.etcd;

import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A dev cluster whose tenant {@code etcd} is served by etcd's API, as {@code quorate dev --etcd}
 * sets it up.
 */
public record EtcdCluster(DevCluster cluster, URI url) implements AutoCloseable {
  static final String PASSWORD = "a long secret phrase";

  static EtcdCluster start(String name, int nodes, boolean tls)
      throws IOException, InterruptedException {
    return start(
        name,
        new DevCluster.Options(nodes, 1, Map.of("QUORATE_ETCD_PROGRESS_INTERVAL_MS", "500"), tls)
            .forBusyMachine());
  }

  public static EtcdCluster start(String name, DevCluster.Options options)
      throws IOException, InterruptedException {
    DevCluster cluster = DevCluster.start(name, options, data -> {}, List.of("--etcd", "0"));
    return new EtcdCluster(cluster, cluster.etcdUrl().orElseThrow());
  }

  EtcdClient client() {
    return url.getScheme().equals("https") ? new EtcdClient(url, ca()) : new EtcdClient(url);
  }

  Path ca() {
    return cluster.data().resolve("certs/ca.pem");
  }

  /** Runs a line of the CLI as staff. */
  Command.Ended staff(String line) throws IOException {
    return run(cluster.signIn("system"), line);
  }

  /** Runs a line of the CLI as the owner of a tenant from {@link #createTenant}. */
  Command.Ended owner(String tenant, String line) throws IOException {
    return run(new Session(cluster.url(), tenant, "ann", PASSWORD), line);
  }

  private Command.Ended run(Session session, String line) throws IOException {
    String trust = url.getScheme().equals("https") ? " --ca " + ca() : "";
    return new Cli(cluster, session).runInProcess((line + trust).split(" "));
  }

  /** Creates a tenant with one shard, whose owner {@code ann} has {@link #PASSWORD}. */
  void createTenant(String name) throws IOException {
    Path password = Files.writeString(cluster.data().resolve("ann.password"), PASSWORD);
    staff("tenant create " + name + " --shards 1 --owner ann --password-file " + password).orFail();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
