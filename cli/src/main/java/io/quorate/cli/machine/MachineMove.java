package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.internal.v1.MachineRecordOrBuilder;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Moves a machine to new addresses. A machine with a node issues its own certificates, starts, and
 * registers last, because the cluster may have no quorum until then. Each step can be repeated.
 *
 * @param before the saved state
 * @param others the new addresses of the other nodes; empty if they have not moved
 * @param isOriginal see {@link MovedFiles#markOriginal}
 */
record MachineMove(
    Shell shell,
    MachineFiles files,
    MachineState before,
    Machine to,
    List<String> others,
    boolean isOriginal) {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration QUORUM_WAIT = Duration.ofMinutes(1);

  /** The machine as it is configured, or as an interrupted move was configuring it. */
  static Machine current(MachineFiles files, MachineState state) throws IOException {
    Machine configured = new ConfiguredAddresses(files, state.machine()).read();
    return UnfinishedMove.read(files).filter(to -> !to.equals(state.machine())).orElse(configured);
  }

  /**
   * Precedes a renewal: completes a move that a command or an edit of the configuration has begun,
   * and rejects a clone.
   *
   * @return the state afterwards
   */
  static MachineState complete(Shell shell, MachineFiles files, MachineState state)
      throws IOException, InterruptedException {
    if (state.isWritingFiles()) {
      return state;
    }
    Machine current = current(files, state);
    new CloneCheck(files, current).requireOwnAddresses(false);
    if (UnfinishedMove.read(files).isEmpty()
        && !new ConfiguredAddresses(files, state.machine()).haveMoved()) {
      return state;
    }
    var _ = new MachineMove(shell, files, state, current, List.of(), false).run();
    return MachineState.require(files);
  }

  /** Returns false if the machine waits for other machines that have not moved yet. */
  boolean run() throws IOException, InterruptedException {
    new ServerCertificates(files, to).completeReplacements();
    MovedFiles moved = new MovedFiles(shell, files, before, to);
    MachineState state = before.movedTo(to, gateways());
    boolean isConfigured =
        others.isEmpty()
            && addresses(to.toRecord()).equals(addresses(before.machine().toRecord()))
            && to.equals(new ConfiguredAddresses(files, before.machine()).read());
    if (isOriginal && isNodeConfigured()) {
      shell.say(
          "warning: --original has no effect on a node that is already configured with its new address; give it on a machine that you have not moved yet");
    }
    if (isConfigured && UnfinishedMove.read(files).isPresent()) {
      resume(moved, withRespondingGatewayFirst(state));
    } else {
      shell.say("Checking the addresses...");
      state = withRespondingGatewayFirst(state);
      List<String> registered = check(state);
      if (isConfigured && addresses(to.toRecord()).containsAll(registered)) {
        new CloneCheck(files, to).requireOwnAddresses(true);
      } else {
        reconfigure(moved, state, registered);
      }
    }
    shell.say("Starting the servers...");
    if (!start()) {
      return false;
    }
    register(state);
    return true;
  }

  /** The cluster may have replaced its secrets, or been out of reach, since the files changed. */
  private void resume(MovedFiles moved, MachineState state)
      throws IOException, InterruptedException {
    boolean hasNode = to.has(ServerKind.NODE);
    MissedSecrets missed = new MissedSecrets(shell, files, state);
    boolean serves = hasNode && new ServerUnits(files, to).isReady(ServerKind.NODE);
    if (!serves && responds(state) && missed.exist()) {
      ServerUnits.stopAll();
      missed.install();
    }
    if (hasNode && moved.needCertificates()) {
      moved.issueCertificates();
    }
  }

  private boolean responds(MachineState state) throws IOException, InterruptedException {
    return ClusterTrust.of(files.authorities()).accepts(state.gateways().get(0), PROBE_TIMEOUT);
  }

  private boolean isNodeConfigured() throws IOException {
    return new ConfiguredAddresses(files, before.machine())
        .read()
        .at(ServerKind.NODE)
        .advertised()
        .equals(to.at(ServerKind.NODE).advertised());
  }

  private static List<String> addresses(MachineRecordOrBuilder machine) {
    return Stream.of(machine.getNodeAddress(), machine.getGatewayAddress())
        .filter(address -> !address.isEmpty())
        .toList();
  }

  /** Where gateways may be now. Those of the other machines keep their ports. */
  private List<String> gateways() {
    Stream<String> ofOthers =
        others.stream()
            .flatMap(node ->
                before.gateways().stream()
                    .map(old -> new HostPort(Hosts.of(node), HostPort.parse(old).port()))
                    .map(HostPort::toString));
    return Stream.of(
            Stream.of(to.toRecord().getGatewayAddress()), ofOthers, before.gateways().stream())
        .flatMap(some -> some)
        .filter(address -> !address.isEmpty())
        .distinct()
        .toList();
  }

  /** Each request would otherwise wait for the addresses that are gone. */
  private MachineState withRespondingGatewayFirst(MachineState state)
      throws IOException, InterruptedException {
    ClusterTrust trust = ClusterTrust.of(files.authorities());
    for (String gateway : state.gateways()) {
      if (trust.accepts(gateway, PROBE_TIMEOUT)) {
        return state.movedTo(
            to, Stream.concat(Stream.of(gateway), state.gateways().stream()).distinct().toList());
      }
    }
    return state;
  }

  /** Lets the cluster check the new addresses, and returns the registered ones if it responds. */
  private List<String> check(MachineState state) throws IOException, InterruptedException {
    try {
      if (!to.has(ServerKind.NODE) || responds(state)) {
        return addresses(
            MachineClient.of(files, state)
                .call(MachineClient.request(MachineRequest.Action.CHECK_MOVE))
                .getRegistered());
      }
    } catch (CliException e) {
      if (e.exitCode() != ExitCode.UNAVAILABLE) {
        throw e;
      } else if (!to.has(ServerKind.NODE)) {
        throw e.followedBy(
            List.of(
                "If the machines with a node have moved too, move them first, and name them with --others."));
      }
    }
    if (others.isEmpty() && before.gateways().size() > 1) {
      shell.say(
          "warning: the cluster does not respond. If the other machines have moved too, repeat this command with --others.");
    }
    return List.of();
  }

  private void reconfigure(MovedFiles moved, MachineState state, List<String> registered)
      throws IOException, InterruptedException {
    var texts = new ConfiguredAddresses(files, before.machine()).edited(to);
    MissedSecrets missed = new MissedSecrets(shell, files, state);
    boolean isBehind = !registered.isEmpty() && missed.exist();
    List<ServerKind> running = new ArrayList<>();
    for (ServerKind server : to.servers().keySet()) {
      if (ServerUnits.isActive(server)) {
        running.add(server);
      }
    }
    // Only now is a server that shows this machine's name another machine.
    ServerUnits.stopAll();
    try {
      CloneCheck check = new CloneCheck(files, to);
      check.requireFreeAddresses();
      check.requireLeft(
          Stream.concat(addresses(before.machine().toRecord()).stream(), registered.stream())
              .distinct()
              .toList());
      Preflight.holdPorts(to).close();
      if (isBehind) {
        missed.install();
      }
      shell.say("Writing the certificates and the configuration...");
      if (to.has(ServerKind.NODE)) {
        moved.issueCertificates();
      } else {
        var _ = fetchCertificates(MachineClient.of(files, state));
      }
    } catch (IOException | RuntimeException e) {
      for (ServerKind server : running) {
        ServerUnits.systemctl("start", server.unit());
      }
      throw e;
    }
    if (isOriginal && !isNodeConfigured()) {
      moved.markOriginal();
    }
    moved.write(texts, others, state);
  }

  private MachineReply fetchCertificates(MachineClient client)
      throws IOException, InterruptedException {
    return new ServerCertificates(files, to)
        .fetch(client, MachineClient.request(MachineRequest.Action.MOVE), null);
  }

  /** Returns whether the servers are ready. They need not be while other nodes are missing. */
  private boolean start() throws IOException, InterruptedException {
    ServerUnits units = new ServerUnits(files, to);
    units.start();
    if (to.has(ServerKind.NODE) && !others.isEmpty()) {
      String own = to.at(ServerKind.NODE).advertised();
      units.await(ServerKind.NODE, () -> hasMoved(own));
      List<String> missing = new ArrayList<>();
      for (String node : others) {
        if (!hasMoved(node)) {
          missing.add(node);
        }
      }
      if (missing.size() == others.size()
          || (!missing.isEmpty() && !Poll.until(QUORUM_WAIT, () -> areReady(units)))) {
        shell
            .err()
            .println(
                ("%s runs at %s, and waits for the nodes at %s. Run quorate machine move on their machines.\n"
                        + "It then serves, and registers its address within minutes. To check that, run: quorate machine list")
                    .formatted(to.name(), to.host(), String.join(", ", missing)));
        return false;
      }
    }
    units.awaitAll();
    return true;
  }

  private boolean hasMoved(String node) throws IOException {
    return Hosts.contains(ServerProbe.at(node, files).hosts(), Hosts.of(node));
  }

  private boolean areReady(ServerUnits units) throws IOException, InterruptedException {
    return units.isReady(ServerKind.NODE)
        && (!to.has(ServerKind.GATEWAY) || units.isReady(ServerKind.GATEWAY));
  }

  /** A machine that had this address gives it up when its node first reaches the cluster. */
  private static boolean isAddressFree(MachineClient client)
      throws IOException, InterruptedException {
    try {
      var _ = client.call(MachineClient.request(MachineRequest.Action.CHECK_MOVE));
      return true;
    } catch (CliException e) {
      if (e.exitCode() != ExitCode.CONFLICT) {
        throw e;
      }
      return false;
    }
  }

  private void register(MachineState state) throws IOException, InterruptedException {
    shell.say("Registering the address...");
    MachineClient client = MachineClient.of(files, withRespondingGatewayFirst(state));
    if (!others.isEmpty()) {
      // If the address stays taken, the request below reports that.
      var _ = Poll.until(QUORUM_WAIT, () -> isAddressFree(client));
    }
    MachineReply cluster = fetchCertificates(client);
    state.knowing(cluster).save(files);
    new ServerConfigs(files, to).updateSeeds(cluster.getNodesList());
    UnfinishedMove.end(files);
    shell.say(
        to.has(ServerKind.GATEWAY)
            ? "%s serves at %s. Give that address to the clients and the load balancer."
                .formatted(to.name(), to.url())
            : "%s serves at %s.".formatted(to.name(), to.at(ServerKind.NODE).advertised()));
  }
}
