package io.quorate.cli.dev;

import io.quorate.model.secret.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes what {@code quorate dev} keeps in a cluster's directory, for those who start its processes
 * elsewhere than on loopback.
 */
public final class ClusterFiles {
  private final DevLayout layout;

  public ClusterFiles(Path directory) {
    this.layout = new DevLayout(directory);
  }

  /**
   * Configurations, secret and password of a new cluster. Its nodes are {@code n1}, {@code n2} and
   * so on, in the order of their addresses; any number of gateways may share the gateway's file.
   *
   * @param nodeAddresses {@code host:port} of each node
   * @param metricsListen where every process serves its metrics
   * @param isOlderBuild whether an earlier release founds the cluster, which takes one hash
   */
  public void create(
      int groups,
      List<String> nodeAddresses,
      String gatewayListen,
      String metricsListen,
      boolean isOlderBuild)
      throws IOException {
    List<Topology.Service> nodes = new ArrayList<>();
    for (String address : nodeAddresses) {
      nodes.add(new Topology.Service("n" + (nodes.size() + 1), address, metricsListen));
    }
    Topology.Service gateway = new Topology.Service(Topology.GATEWAY, gatewayListen, metricsListen);
    Files.createDirectories(layout.directory());
    // The tests sign in to both tenants with one password.
    String hash = Passwords.hash(new Secrets(layout).create());
    new Configs(layout)
        .create(
            new Topology(groups, nodes, gateway, false), isOlderBuild ? hash : hash + " " + hash);
  }

  /** The configuration of a node, or of the gateways: {@code gateway}. */
  public Path config(String service) {
    return layout.config(service);
  }

  /** The data of a node. */
  public Path data(String node) {
    return layout.data(node);
  }

  public Path passwordFile() {
    return layout.passwordFile();
  }
}
