package io.quorate.storage.node;

import io.quorate.runtime.discovery.DiscoverCommand;
import io.quorate.runtime.discovery.DiscoveryReport;
import io.quorate.runtime.discovery.FixedAddress;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.storage.platform.config.NodeAccess;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;

/**
 * Entry point of {@code quorate node --config FILE --discover}. It needs no cluster, and does not
 * open the data directory.
 */
public final class NodeDiscoverMain {
  private NodeDiscoverMain() {}

  public static void main(String[] args) {
    DiscoverCommand.run("node", args, NodeDiscoverMain::discover);
  }

  private static DiscoveryReport discover(Path file) {
    NodeAccess node = NodeConfigFile.readAccess(file, System.getenv());
    Vertx vertx = DiscoveryReport.newVertx();
    List<NodeSource> sources =
        node.sources().isEmpty() ? FixedAddress.all(node.addresses()) : node.sources();
    return DiscoveryReport.collect(
        vertx, sources, NetworkWiring.commandClient(vertx, node)::status);
  }
}
