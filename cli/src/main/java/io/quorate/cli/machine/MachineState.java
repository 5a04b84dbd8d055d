package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.internal.v1.MachineReply;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file {@code machine.json}, which only root can read: who this machine is, and how far its
 * set-up has come.
 *
 * @param tokenId of the token with which it joins; empty on the first machine
 * @param clusterId empty until the cluster has replied
 * @param gateways the addresses at which it last knew gateways
 */
record MachineState(
    int format,
    Origin origin,
    Stage stage,
    Machine machine,
    MachineKey key,
    String tokenId,
    String clusterId,
    List<String> gateways) {
  static final String FILE = "machine.json";
  private static final int FORMAT = 1;

  /** How the machine is set up. */
  enum Origin {
    INIT("quorate init"),
    RECOVER("quorate init --recover"),
    JOIN("quorate join"),
    /** It had its configuration before, and keeps it. */
    ADOPT("quorate init --adopt or quorate join");

    final String command;

    Origin(String command) {
      this.command = command;
    }
  }

  enum Stage {
    BEGUN,
    /** The cluster exists, so this machine must never found one again. */
    FOUNDED,
    RESTORED,
    DONE
  }

  MachineState {
    Stream.of(origin, stage, machine, key, tokenId, clusterId).forEach(Objects::requireNonNull);
    gateways = List.copyOf(gateways);
  }

  static MachineState begun(
      Origin origin, Machine machine, MachineKey key, String tokenId, List<String> gateways) {
    return new MachineState(FORMAT, origin, Stage.BEGUN, machine, key, tokenId, "", gateways);
  }

  static Optional<MachineState> read(MachineFiles files) throws IOException {
    return files.exists(FILE)
        ? Optional.of(
            VersionedJson.read(files.path(FILE), FORMAT, MachineState.class, "a machine's state"))
        : Optional.empty();
  }

  static MachineState require(MachineFiles files) throws IOException {
    return read(files)
        .orElseThrow(() ->
            CliException.notFound(
                "this machine was not set up by quorate init or quorate join; both take --adopt for one that was installed by hand"));
  }

  boolean hasReached(Stage other) {
    return stage.compareTo(other) >= 0;
  }

  /** Whether a repetition of the command writes the keys and the configuration again. */
  boolean isWritingFiles() {
    return stage != Stage.DONE && origin != Origin.ADOPT;
  }

  MachineState at(Stage next) {
    return new MachineState(format, origin, next, machine, key, tokenId, clusterId, gateways);
  }

  MachineState movedTo(Machine moved, List<String> known) {
    return new MachineState(format, origin, stage, moved, key, tokenId, clusterId, known);
  }

  MachineState withNewKey() {
    return new MachineState(
        format, origin, stage, machine, MachineKey.generate(), tokenId, clusterId, gateways);
  }

  MachineState knowing(MachineReply cluster) {
    return new MachineState(
        format,
        origin,
        stage,
        machine,
        key,
        tokenId,
        cluster.getClusterId(),
        cluster.getGatewaysCount() == 0 ? gateways : cluster.getGatewaysList());
  }

  MachineState save(MachineFiles files) throws IOException {
    if (isWritingFiles()) {
      files.journal().begin();
    }
    files.writePrivate(FILE, VersionedJson.format(this));
    if (!isWritingFiles()) {
      files.journal().end();
    }
    return this;
  }
}
