package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.internal.v1.MachineRecordOrBuilder;
import io.quorate.internal.v1.MachineRequest;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/**
 * Installs the secrets that the cluster has replaced while a moving machine was away. Without them,
 * the other servers would reject it at its new address.
 *
 * @param state with the new addresses
 */
record MissedSecrets(Shell shell, MachineFiles files, MachineState state) {
  /** False too if the cluster does not respond, since it may need this machine's node. */
  boolean exist() throws IOException, InterruptedException {
    try {
      return SecretsInstall.isPending(MachineClient.of(files, state).status(), state);
    } catch (CliException e) {
      goOnIfUnavailable(e);
      return false;
    }
  }

  /**
   * Call it only with stopped servers, and only on the original: a copy would confirm the secrets
   * in its name. The certificates then have the registered addresses, and not yet the new ones.
   */
  void install() throws IOException, InterruptedException {
    shell.say("Installing the cluster's new secrets...");
    MachineClient client = MachineClient.of(files, state);
    try {
      Machine registered =
          at(client.call(MachineClient.request(MachineRequest.Action.CHECK_MOVE)).getRegistered());
      var _ =
          new SecretsInstall(files, state.movedTo(registered, state.gateways()))
              .catchUp(client.status());
    } catch (CliException e) {
      goOnIfUnavailable(e);
    }
  }

  private void goOnIfUnavailable(CliException e) {
    if (e.exitCode() != ExitCode.UNAVAILABLE || !state.machine().has(ServerKind.NODE)) {
      throw e;
    }
    shell.say("warning: the move goes on with this machine's secrets: " + e.getMessage());
  }

  private Machine at(MachineRecordOrBuilder registered) {
    Map<ServerKind, Machine.Addresses> servers = new EnumMap<>(ServerKind.class);
    state
        .machine()
        .servers()
        .forEach((server, own) ->
            servers.put(
                server,
                new Machine.Addresses(
                    server == ServerKind.NODE
                        ? registered.getNodeAddress()
                        : registered.getGatewayAddress(),
                    own.listen(),
                    own.metrics())));
    return new Machine(state.machine().name(), state.machine().hosts(), servers);
  }
}
