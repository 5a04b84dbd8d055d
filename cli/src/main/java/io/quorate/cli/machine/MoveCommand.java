package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.model.machine.MachineNames;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate machine move}. */
@Command(
    name = "move",
    header = "Change this machine's address, and keep its data.",
    description = {
      "Run it as root on a machine that has got a new address. It changes the configuration, the",
      "certificates, your contexts and the registration, and restarts the servers. You can repeat it",
      "after an interruption."
    },
    footer = {
      "  quorate machine move",
      "  quorate machine move --address kv2.example.com",
      "  quorate machine move --others 10.1.0.2,10.1.0.3 --original"
    })
final class MoveCommand extends ShellCommand implements Callable<Integer> {
  @Option(
      names = "--address",
      paramLabel = "HOST",
      description =
          "The IP address or DNS name at which the others now reach it (default: its IP address).")
  @Nullable String address;

  @Option(
      names = "--others",
      split = ",",
      paramLabel = "HOST",
      description =
          "The new addresses of the other machines with a node, if they have moved too. Add :PORT if a node's port differs from this machine's.")
  List<String> others = new ArrayList<>();

  @Option(
      names = "--original",
      description =
          "If all nodes have moved: state that they are not a clone, so that schedules continue to delete the older backups.")
  boolean isOriginal;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (address != null) {
      MachineOptions.requireHost(address);
    }
    try (MachineFiles files = MachineFiles.open()) {
      MachineState state = MachineState.require(files);
      if (state.isWritingFiles()) {
        throw CliException.conflict(
            "%s has not finished setting up this machine; repeat it at the old address, or, %s"
                .formatted(state.origin().command, MachineFiles.START_OVER));
      }
      UsageChecks.check(
          !isOriginal || state.machine().has(ServerKind.NODE),
          "--original is for a machine with a node");
      Machine from = MachineMove.current(files, state);
      List<String> nodes = others.stream().map(other -> node(other, from)).toList();
      String host = address == null ? defaultHost(from, state, nodes) : address;
      Machine to = new ConfiguredAddresses(files, state.machine()).moved(from, host);
      if (!new MachineMove(shell, files, state, to, nodes, isOriginal).run()) {
        ServerUnits.restartTimer();
      }
    }
    return ExitCode.OK;
  }

  private static String node(String text, Machine own) {
    int port =
        own.has(ServerKind.NODE)
            ? HostPort.parse(own.at(ServerKind.NODE).advertised()).port()
            : MachineOptions.NODE_PORT;
    try {
      HostPort node = MachineNames.isHost(text) ? new HostPort(text, port) : HostPort.parse(text);
      MachineOptions.requireHost(node.host());
      return node.toString();
    } catch (ConfigException e) {
      throw new CliException(ExitCode.USAGE, "invalid --others: " + e.getMessage(), e);
    }
  }

  /** A name stays, and so does a translated address, which the machine has never had itself. */
  private static String defaultHost(Machine from, MachineState state, List<String> nodes)
      throws IOException {
    boolean isTranslated =
        state.machine().servers().values().stream()
            .allMatch(server -> HostPort.isWildcard(Hosts.of(server.listen())));
    return Hosts.isLost(from.host()) && !isTranslated
        ? MachineOptions.ownAddress(
            Stream.concat(nodes.stream(), state.gateways().stream()).toList())
        : from.host();
  }
}
