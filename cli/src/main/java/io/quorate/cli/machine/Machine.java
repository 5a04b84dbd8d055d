package io.quorate.cli.machine;

import io.quorate.internal.v1.MachineRecord;
import io.quorate.proto.config.HostPort;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A machine's name and the addresses of its servers.
 *
 * @param hosts further names in its certificates
 */
record Machine(String name, List<String> hosts, Map<ServerKind, Addresses> servers) {
  /** Where others reach a server, where it listens, and where its metrics port listens. */
  record Addresses(String advertised, String listen, String metrics) {
    /**
     * The URL at which this machine reads the server's readiness. A metrics port on loopback has no
     * TLS.
     */
    URI readiness() {
      HostPort bound = HostPort.parse(metrics);
      return URI.create(
          (bound.isLoopback()
                  ? "http://" + bound
                  : "https://"
                      + new HostPort(
                          HostPort.isWildcard(bound.host())
                              ? HostPort.parse(advertised).host()
                              : bound.host(),
                          bound.port()))
              + "/readyz?verbose");
    }
  }

  Machine {
    hosts = List.copyOf(hosts);
    servers = Collections.unmodifiableMap(new TreeMap<>(servers));
  }

  boolean has(ServerKind server) {
    return servers.containsKey(server);
  }

  Addresses at(ServerKind server) {
    return Objects.requireNonNull(servers.get(server));
  }

  String host(ServerKind server) {
    return Hosts.of(at(server).advertised());
  }

  /** That of its node, if it has one. */
  String host() {
    return host(has(ServerKind.NODE) ? ServerKind.NODE : ServerKind.GATEWAY);
  }

  String url() {
    return "https://" + at(ServerKind.GATEWAY).advertised();
  }

  MachineRecord.Builder toRecord() {
    return MachineRecord.newBuilder()
        .setName(name)
        .addAllHosts(hosts)
        .setNodeAddress(has(ServerKind.NODE) ? at(ServerKind.NODE).advertised() : "")
        .setGatewayAddress(has(ServerKind.GATEWAY) ? at(ServerKind.GATEWAY).advertised() : "");
  }
}
