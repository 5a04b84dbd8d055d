package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.certs.CertificateRow;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.YamlEdit;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A machine's own addresses in its servers' configuration, which the operator may have edited.
 *
 * @param saved as {@code machine.json} has it
 */
record ConfiguredAddresses(MachineFiles files, Machine saved) {
  private static final Set<String> LISTS_OF_NODES = Set.of("nodes", "join.addresses");

  /** The machine with the addresses that its servers use. */
  Machine read() throws IOException {
    Map<ServerKind, Machine.Addresses> servers = new EnumMap<>(ServerKind.class);
    for (ServerKind server : saved.servers().keySet()) {
      Map<String, String> settings = settings(server);
      String listen = settings.getOrDefault(server + ".listen", saved.at(server).listen());
      servers.put(
          server,
          new Machine.Addresses(
              server == ServerKind.NODE ? ofNode(settings, listen) : ofGateway(listen),
              listen,
              settings.getOrDefault(server + ".metrics_listen", saved.at(server).metrics())));
    }
    return new Machine(saved.name(), saved.hosts(), servers);
  }

  private Map<String, String> settings(ServerKind server) throws IOException {
    try {
      return files.exists(server.configuration()) ? Adoption.settings(files, server) : Map.of();
    } catch (ConfigException e) {
      throw invalid(server, e);
    }
  }

  private String ofNode(Map<String, String> settings, String listen) {
    String advertised =
        settings.getOrDefault(
            "node.advertise", settings.getOrDefault("peers." + saved.name(), listen));
    return HostPort.isWildcard(Hosts.of(advertised))
        ? saved.at(ServerKind.NODE).advertised()
        : advertised;
  }

  /**
   * A gateway advertises nothing, so it is reached where it listens. That is not so behind a proxy
   * or a name, nor if it has merely changed to a further address in its certificate.
   */
  private String ofGateway(String listen) throws IOException {
    Machine.Addresses before = saved.at(ServerKind.GATEWAY);
    String old = Hosts.of(before.advertised());
    String host = Hosts.of(listen);
    if (!before.listen().equals(before.advertised())
        || (Hosts.isLoopback(host) && !Hosts.isLoopback(old))) {
      return before.advertised();
    }
    boolean stays =
        HostPort.isWildcard(host)
            || (Hosts.isOwn(old)
                && new ServerCertificates(files, saved)
                    .find(ServerKind.GATEWAY)
                    .filter(current -> Hosts.contains(CertificateRow.hosts(current), host))
                    .isPresent());
    return stays ? new HostPort(old, HostPort.parse(listen).port()).toString() : listen;
  }

  /** Whether a server has an address that a renewed certificate would lack. */
  boolean haveMoved() throws IOException {
    Machine configured = read();
    return saved.servers().keySet().stream()
        .anyMatch(server ->
            !Hosts.areSame(configured.host(server), saved.host(server))
                && !Hosts.contains(saved.hosts(), configured.host(server)));
  }

  /**
   * Gives a machine another host, with the same ports. What is bound to loopback, to all addresses
   * or to a further one that the machine still has stays there.
   */
  Machine moved(Machine from, String host) {
    List<String> old = List.of(from.host(), saved.host());
    Map<ServerKind, Machine.Addresses> servers = new EnumMap<>(ServerKind.class);
    from.servers()
        .forEach((server, at) ->
            servers.put(
                server,
                new Machine.Addresses(
                    replaced(at.advertised(), old, host),
                    replaced(at.listen(), old, Hosts.bound(host)),
                    replaced(at.metrics(), old, Hosts.bound(host)))));
    // An adopted machine has its old address among its further hosts.
    List<String> hosts =
        from.hosts().stream()
            .filter(further -> !Hosts.contains(old, further) || !Hosts.isLost(further))
            .toList();
    return new Machine(from.name(), hosts, servers);
  }

  private static String replaced(String address, List<String> old, String host) {
    HostPort before = HostPort.parse(address);
    return Hosts.contains(old, before.host()) || Hosts.isLost(before.host())
        ? new HostPort(host, before.port()).toString()
        : address;
  }

  /** The texts of the configuration files with other addresses. Nothing is written. */
  Map<ServerKind, String> edited(Machine to) throws IOException {
    Machine from = read();
    Map<ServerKind, String> texts = new EnumMap<>(ServerKind.class);
    for (ServerKind server : saved.servers().keySet()) {
      Map<String, String> values = new HashMap<>();
      values.put(server + ".listen", to.at(server).listen());
      values.put(server + ".metrics_listen", to.at(server).metrics());
      if (server == ServerKind.NODE) {
        values.put("node.advertise", to.at(server).advertised());
        values.put("peers." + saved.name(), to.at(server).advertised());
      }
      requireKeys(server, from.at(server), to.at(server));
      try {
        texts.put(
            server,
            YamlEdit.replaceValues(
                files.read(server.configuration()),
                (key, value) ->
                    LISTS_OF_NODES.contains(key) && saved.has(ServerKind.NODE)
                        ? withOwnNode(value, from, to)
                        : values.getOrDefault(key, value)));
      } catch (ConfigException e) {
        throw invalid(server, e);
      }
    }
    return texts;
  }

  /** A value that is not in the file comes from a variable or a default, which stay as they are. */
  private void requireKeys(ServerKind server, Machine.Addresses from, Machine.Addresses to)
      throws IOException {
    Set<String> keys = settings(server).keySet();
    Map<String, Boolean> needed =
        Map.of(
            server + ".listen",
            !from.listen().equals(to.listen()),
            server + ".metrics_listen",
            !from.metrics().equals(to.metrics()),
            "node.advertise",
            server == ServerKind.NODE
                && !to.advertised().equals(to.listen())
                && !keys.contains("peers." + saved.name()));
    needed.forEach((key, isNeeded) -> {
      if (isNeeded && !keys.contains(key)) {
        throw CliException.conflict(
            "%s lacks %s, and nothing was changed; set it there, and repeat this command"
                .formatted(files.path(server.configuration()), key));
      }
    });
  }

  /** A list can also be one text with commas. */
  private String withOwnNode(String nodes, Machine from, Machine to) {
    List<String> old =
        List.of(saved.at(ServerKind.NODE).advertised(), from.at(ServerKind.NODE).advertised());
    return Stream.of(nodes.split(",", -1))
        .map(node -> old.contains(node.strip()) ? to.at(ServerKind.NODE).advertised() : node)
        .collect(Collectors.joining(","));
  }

  private CliException invalid(ServerKind server, ConfigException cause) {
    return new CliException(
        ExitCode.USAGE, files.path(server.configuration()) + ": " + cause.getMessage(), cause);
  }
}
