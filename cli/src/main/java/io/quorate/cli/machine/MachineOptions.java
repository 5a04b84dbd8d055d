package io.quorate.cli.machine;

import io.netty.util.NetUtil;
import io.quorate.cli.UsageChecks;
import io.quorate.model.machine.MachineNames;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe this machine, for {@code init} and {@code join}. */
final class MachineOptions {
  static final int NODE_PORT = 7101;

  /** Bridges of containers and virtual machines, which other machines don't reach. */
  private static final Pattern LOCAL_INTERFACE =
      Pattern.compile("(docker|br-|virbr|lxcbr|lxdbr|podman|cni|veth).*");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of this machine and its node (default: its host name).")
  @Nullable String name;

  @Option(
      names = "--address",
      paramLabel = "HOST",
      description =
          "The IP address or DNS name at which the others reach it (default: its IP address).")
  @Nullable String address;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "A further name for its certificates; can be repeated.")
  List<String> hosts = new ArrayList<>();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Its failure domain, such as a data centre.")
  String zone = "";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The gateway's port (default: 8443).")
  int port = 8443;

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "The gateway's metrics port (default: 8201).")
  int metricsPort = 8201;

  @Option(
      names = "--node-port",
      paramLabel = "PORT",
      description = "The node's port (default: 7101).")
  int nodePort = NODE_PORT;

  @Option(
      names = "--node-metrics-port",
      paramLabel = "PORT",
      description = "The node's metrics port (default: 7201).")
  int nodeMetricsPort = 7201;

  @Option(
      names = "--adopt",
      description =
          "Let the cluster renew the certificates of servers that were installed by hand, and that run here.")
  boolean adopts;

  /**
   * Describes a new machine.
   *
   * @param gateways of an existing cluster; the route to them selects the default address
   */
  Machine describe(Set<ServerKind> servers, List<String> gateways) throws IOException {
    String host = address == null ? ownAddress(gateways) : address;
    Stream.concat(Stream.of(host), hosts.stream()).forEach(MachineOptions::requireHost);
    Stream.of(port, metricsPort, nodePort, nodeMetricsPort)
        .forEach(number -> UsageChecks.check("a port", number, 1_024, 65_535));
    String bound = Hosts.bound(host);
    Map<ServerKind, Machine.Addresses> addresses = new EnumMap<>(ServerKind.class);
    for (ServerKind server : servers) {
      int main = server == ServerKind.NODE ? nodePort : port;
      addresses.put(
          server,
          new Machine.Addresses(
              new HostPort(host, main).toString(),
              new HostPort(bound, main).toString(),
              new HostPort(bound, server == ServerKind.NODE ? nodeMetricsPort : metricsPort)
                  .toString()));
    }
    return new Machine(name(), hosts, addresses);
  }

  static void requireHost(String text) {
    UsageChecks.check(
        MachineNames.isHost(text) && !HostPort.isWildcard(text),
        "\"" + text + "\" is not a machine's DNS name or IP address");
  }

  String name() throws IOException {
    String chosen =
        name != null
            ? name
            : Files.readAllLines(Path.of("/proc/sys/kernel/hostname"))
                .get(0)
                .replaceFirst("\\..*", "")
                .toLowerCase(Locale.ROOT);
    UsageChecks.check(
        MachineNames.isName(chosen),
        "\""
            + chosen
            + "\" can't name a machine; give a --name of 1 to 32 lower-case letters, digits and dashes, a letter first");
    return chosen;
  }

  static String ownAddress(List<String> gateways) throws IOException {
    for (String gateway : gateways) {
      Optional<String> routed = sourceTowards(HostPort.parse(gateway));
      if (routed.isPresent()) {
        return routed.get();
      }
    }
    return onlyAddress(
        NetworkInterface.networkInterfaces()
            .filter(MachineOptions::isReachable)
            .flatMap(NetworkInterface::inetAddresses)
            .toList());
  }

  private static boolean isReachable(NetworkInterface link) {
    try {
      return link.isUp()
          && !link.isLoopback()
          && !LOCAL_INTERFACE.matcher(link.getName()).matches();
    } catch (SocketException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** IPv6 counts only on a machine without IPv4. */
  static String onlyAddress(List<InetAddress> all) {
    List<InetAddress> routed = all.stream().filter(own -> !own.isLinkLocalAddress()).toList();
    boolean hasIpv4 = routed.stream().anyMatch(Inet4Address.class::isInstance);
    List<String> found =
        routed.stream()
            .filter(own -> !hasIpv4 || own instanceof Inet4Address)
            .map(NetUtil::toAddressString)
            .toList();
    UsageChecks.check(
        found.size() == 1,
        "give the --address at which the other machines reach this one"
            + (found.isEmpty() ? "" : "; it has " + String.join(", ", found)));
    return found.get(0);
  }

  /** Connecting a datagram socket only looks up the route. */
  private static Optional<String> sourceTowards(HostPort target) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(target.host(), target.port()));
      return Optional.of(socket.getLocalAddress())
          .filter(own -> !own.isAnyLocalAddress())
          .map(NetUtil::toAddressString);
    } catch (IOException noRoute) {
      return Optional.empty();
    }
  }
}
