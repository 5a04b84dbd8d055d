package io.quorate.cli.dev;

import io.quorate.proto.config.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and the gateway of a cluster, with their addresses; kept in the configuration files.
 *
 * @param groups the number of data groups, excluding {@code meta}
 * @param tls whether the gateway serves HTTPS and the processes use mutual TLS
 */
record Topology(int groups, List<Service> nodes, Service gateway, boolean tls) {
  static final String GATEWAY = "gateway";

  /** A storage node or the gateway; both addresses are {@code host:port}. */
  record Service(String id, String address, String metrics) {
    Service withFreePorts(Ports ports) {
      return new Service(id, ports.free(address), ports.free(metrics));
    }
  }

  Topology {
    nodes = List.copyOf(nodes);
  }

  /** The nodes, then the gateway. */
  List<Service> services() {
    List<Service> services = new ArrayList<>(nodes);
    services.add(gateway);
    return services;
  }

  List<String> serviceIds() {
    return services().stream().map(Service::id).toList();
  }

  String url() {
    return (tls ? "https://" : "http://") + gateway.address();
  }

  /**
   * Plans a cluster.
   *
   * @param freePort supplies a different free port on each call
   */
  static Topology plan(
      int nodeCount, int groups, int gatewayPort, boolean tls, IntSupplier freePort) {
    List<Service> nodes = withMore(List.of(), nodeCount, freePort);
    int port = gatewayPort == 0 ? freePort.getAsInt() : gatewayPort;
    Service gateway = new Service(GATEWAY, local(port), local(freePort.getAsInt()));
    return new Topology(groups, nodes, gateway, tls);
  }

  /**
   * Returns a copy with the given gateway port.
   *
   * @param port null keeps the current port; 0 keeps it if it is free, and otherwise picks a free
   *     one
   */
  Topology withGatewayPort(@Nullable Integer port, Ports ports) {
    String address =
        port == null
            ? gateway.address()
            : port == 0
                ? ports.free(gateway.address())
                : new HostPort(HostPort.parse(gateway.address()).host(), port).toString();
    Service moved = new Service(GATEWAY, address, ports.free(gateway.metrics()));
    return new Topology(groups, nodes, moved, tls);
  }

  Topology withoutNodes(Predicate<String> isLeftOut) {
    return new Topology(
        groups, nodes.stream().filter(node -> !isLeftOut.test(node.id())).toList(), gateway, tls);
  }

  /** Returns a copy that is extended to {@code nodeCount} nodes. */
  Topology withNodes(int nodeCount, IntSupplier freePort) {
    return new Topology(groups, withMore(nodes, nodeCount, freePort), gateway, tls);
  }

  private static List<Service> withMore(List<Service> nodes, int nodeCount, IntSupplier freePort) {
    List<Service> all = new ArrayList<>(nodes);
    for (int i = all.size() + 1; i <= nodeCount; i++) {
      all.add(new Service("n" + i, local(freePort.getAsInt()), local(freePort.getAsInt())));
    }
    return all;
  }

  private static String local(int port) {
    return "127.0.0.1:" + port;
  }
}
