package io.quorate.cli.dev;

import io.quorate.proto.config.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and the gateway of a cluster, with their addresses; kept in the configuration files.
 *
 * @param groups of data, beside {@code meta}
 * @param tls whether the gateway speaks HTTPS, and all processes mutual TLS to each other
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
   * @param freePort gives a port that nobody has, another one each time
   */
  static Topology plan(
      int nodeCount, int groups, int gatewayPort, boolean tls, IntSupplier freePort) {
    List<Service> nodes = withMore(List.of(), nodeCount, freePort);
    int port = gatewayPort == 0 ? freePort.getAsInt() : gatewayPort;
    Service gateway = new Service(GATEWAY, local(port), local(freePort.getAsInt()));
    return new Topology(groups, nodes, gateway, tls);
  }

  /**
   * The gateway elsewhere.
   *
   * @param port null: where it is; 0: there if that is free, else on any free port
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

  /** With more nodes, {@code nodeCount} in all. */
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
