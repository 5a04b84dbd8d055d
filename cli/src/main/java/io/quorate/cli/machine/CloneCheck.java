package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import java.io.IOException;
import java.util.Collection;

/**
 * Keeps a copy of a machine's disk from acting as that machine. The copy has the same keys, so only
 * the addresses set the two apart.
 */
record CloneCheck(MachineFiles files, Machine machine) {
  /** For {@code init} and {@code join} on a machine that has its configuration. */
  static void requireUnmoved(MachineFiles files, MachineState state)
      throws IOException, InterruptedException {
    ConfiguredAddresses configured = new ConfiguredAddresses(files, state.machine());
    new CloneCheck(files, configured.read()).requireOwnAddresses(true);
    if (configured.haveMoved()) {
      throw CliException.conflict(
          "the configuration has another address than %s is registered with, and nothing was changed. If the machine has moved, run: quorate machine move. If it is a copy, %s"
              .formatted(state.machine().name(), MachineFiles.START_OVER));
    }
  }

  /**
   * Fails if the servers' addresses are another machine's.
   *
   * @param suspectsNeighbours whether a name that leads to another machine of the subnet is enough.
   *     It may be a proxy, so this must not stop the renewals
   */
  void requireOwnAddresses(boolean suspectsNeighbours) throws IOException, InterruptedException {
    for (ServerKind server : machine.servers().keySet()) {
      Machine.Addresses addresses = machine.at(server);
      if (Hosts.isLost(Hosts.of(addresses.listen())) && !listensAtFloatingAddress(server)) {
        throw CliException.conflict(
            "this machine is set up as %s at %s, but does not have that address, and nothing was changed. If %1$s has moved, run: quorate machine move. If this is a copy of its disk, %s"
                .formatted(machine.name(), Hosts.of(addresses.listen()), MachineFiles.START_OVER));
      }
      String host = Hosts.of(addresses.advertised());
      if (!Hosts.isOwn(host)
          && ServerProbe.at(addresses.advertised(), files).machine().equals(machine.name())
          && ((suspectsNeighbours && Hosts.isNeighbour(host)) || !ServerUnits.isActive(server))) {
        throw copyOf(addresses.advertised());
      }
    }
  }

  /** A further host may be at another machine for now, while this one keeps its own address. */
  private boolean listensAtFloatingAddress(ServerKind server) {
    return Hosts.contains(machine.hosts(), Hosts.of(machine.at(server).listen()))
        && Hosts.isLiteral(machine.host(server))
        && Hosts.isOwn(machine.host(server));
  }

  /** Fails if the machine may still run at one of these addresses. Its servers here are stopped. */
  void requireLeft(Collection<String> addresses) throws IOException {
    for (String address : addresses) {
      ServerProbe found = ServerProbe.at(address, files);
      if (found.machine().equals(machine.name())) {
        throw copyOf(address);
      } else if (found.hangs()) {
        throw CliException.conflict(
            "a server at %s accepts connections but does not reply, so %s may still run there, and nothing was changed; stop that server, and repeat this command"
                .formatted(address, machine.name()));
      }
    }
  }

  /** Fails if a machine serves at one of the new addresses. The servers here are stopped. */
  void requireFreeAddresses() throws IOException {
    for (Machine.Addresses server : machine.servers().values()) {
      String owner = ServerProbe.at(server.advertised(), files).machine();
      if (owner.equals(machine.name())) {
        throw copyOf(server.advertised());
      } else if (!owner.isEmpty()) {
        throw CliException.conflict(
            "the machine %s already has the address %s, and nothing was changed; correct --address"
                .formatted(owner, server.advertised()));
      }
    }
  }

  private CliException copyOf(String address) {
    return CliException.conflict(
        "%s still runs at %s, so this machine is a copy of it, and nothing was changed; %s"
            .formatted(machine.name(), address, MachineFiles.START_OVER));
  }
}
