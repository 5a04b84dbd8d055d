package io.quorate.cli.machine;

import io.quorate.cli.BuildVersion;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.link.TcpProbe;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The checks of a machine before its servers start. Each failure says what to do. */
record Preflight(Shell shell, MachineFiles files) {
  static final int CONNECT_TIMEOUT_MS = 3_000;
  private static final long MIN_FREE_BYTES = 2L << 30;
  private static final long MAX_CLOCK_OFFSET_MS = 2_000;
  static final String USER = "quorate";

  /** Rejects a machine with traces of a cluster that these commands have not set up. */
  void requireUnused() throws IOException, InterruptedException {
    Optional<String> trace =
        Stream.concat(SharedFile.namesOfKeys(), Stream.of(ServerKind.values()).map(ServerKind::key))
            .filter(files::exists)
            .findFirst()
            .map(name -> files.path(name) + " exists");
    for (ServerKind server : ServerKind.values()) {
      if (ServerUnits.isActive(server)) {
        trace = Optional.of(server.unit() + " runs");
      } else if (trace.isEmpty() && isEdited(server)) {
        trace = Optional.of(files.path(server.configuration()) + " was edited");
      }
    }
    if (files.hasData()) {
      trace = Optional.of(files.dataDirectory() + " has data");
    }
    if (trace.isPresent()) {
      throw CliException.conflict(
          "%s, so this machine may belong to a cluster, and nothing was changed. To keep its servers, add --adopt; %s"
              .formatted(trace.get(), MachineFiles.START_OVER));
    }
  }

  private boolean isEdited(ServerKind server) throws IOException {
    Path example =
        Path.of(System.getProperty("quorate.lib", ""))
            .resolveSibling("etc/" + server.configuration());
    return files.exists(server.configuration())
        && (!Files.exists(example)
            || Files.mismatch(example, files.path(server.configuration())) >= 0);
  }

  /** Checks systemd, the disk and the clock. */
  void checkHost(Machine machine) throws IOException, InterruptedException {
    ProgramRun.of("systemctl", "daemon-reload")
        .orFail("this command needs systemd; without it, follow docs/reference/MANUAL-INSTALL.md");
    Path data = files.dataDirectory();
    long free =
        Files.getFileStore(Files.exists(data) ? data : data.resolveSibling("")).getUsableSpace();
    if (machine.has(ServerKind.NODE) && free < MIN_FREE_BYTES) {
      throw CliException.error(
          "%s has only %s MiB free, and a node needs %s MiB; mount a larger volume there"
              .formatted(data, free >> 20, MIN_FREE_BYTES >> 20));
    }
    if (ProgramRun.of("timedatectl", "show", "--property=NTPSynchronized", "--value")
        .output()
        .equals("no")) {
      shell.say(
          "warning: this machine's clock is not synchronized; turn on NTP, because certificates and TTLs depend on it");
    }
  }

  /**
   * Listens on the servers' ports until the result is closed, so that the cluster can try to
   * connect.
   */
  static Closeable holdPorts(Machine machine) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    Closeable all =
        () -> {
          for (ServerSocket socket : sockets) {
            socket.close();
          }
        };
    try {
      for (Machine.Addresses server : machine.servers().values()) {
        sockets.add(listen(HostPort.parse(server.listen())));
        sockets.add(listen(HostPort.parse(server.metrics())));
        TcpProbe.failure(HostPort.parse(server.advertised()), CONNECT_TIMEOUT_MS)
            .ifPresent(why -> {
              throw CliException.error(
                  "this machine can't reach itself at %s: %s; correct --address"
                      .formatted(server.advertised(), why));
            });
      }
      return all;
    } catch (CliException e) {
      all.close();
      throw e;
    }
  }

  private static ServerSocket listen(HostPort address) {
    try {
      return new ServerSocket(address.port(), 0, InetAddress.getByName(address.host()));
    } catch (IOException e) {
      throw new CliException(
          ExitCode.CONFLICT,
          "can't listen on %s: %s; stop the program that uses the port, or choose another one (see --help)"
              .formatted(address, e.getMessage()),
          e);
    }
  }

  /**
   * Checks the clocks, and the connections to the nodes.
   *
   * @param listens whether the node's port was open while the cluster tried it
   */
  void checkCluster(Machine machine, MachineReply cluster, long clockOffsetMs, boolean listens) {
    if (clockOffsetMs > MAX_CLOCK_OFFSET_MS) {
      throw CliException.conflict(
          "this machine's clock differs from the cluster's by %s seconds; synchronize all clocks with NTP"
              .formatted(clockOffsetMs / 1_000));
    }
    String own = machine.toRecord().getNodeAddress();
    if (listens && !cluster.getUnreachable().isEmpty()) {
      throw new CliException(
          ExitCode.UNAVAILABLE,
          "the cluster can't connect to this machine at %s: %s; open that port, or correct --address"
              .formatted(own, cluster.getUnreachable()));
    }
    List<String> others =
        cluster.getNodesList().stream().filter(node -> !node.equals(own)).toList();
    List<String> failures =
        others.stream()
            .flatMap(node ->
                TcpProbe.failure(HostPort.parse(node), CONNECT_TIMEOUT_MS)
                    .map(why -> node + " (" + why + ")")
                    .stream())
            .toList();
    String message = "this machine can't connect to the nodes at " + String.join(", ", failures);
    if (!failures.isEmpty() && failures.size() == others.size()) {
      throw new CliException(ExitCode.UNAVAILABLE, message + "; open these ports");
    } else if (!failures.isEmpty()) {
      shell.say("warning: " + message);
    }
  }

  static void checkStoreDirectory(String directory) throws IOException, InterruptedException {
    if (!Files.isDirectory(Path.of(directory))) {
      throw CliException.notFound(
          "the backup store " + directory + " does not exist; mount the shared directory there");
    }
    ProgramRun.of("runuser", "-u", USER, "--", "test", "-w", directory)
        .orFail(
            "the user %s can't write to the backup store %s; let it, with the same user id on all machines"
                .formatted(USER, directory));
  }

  StoreSummary readStore(SharedConfiguration shared) throws IOException, InterruptedException {
    return ApiJson.MAPPER.readValue(
        ProgramRun.of(storeCommand(shared), ProgramRun.TIMEOUT)
            .orFail("the node could not read the backup store"),
        StoreSummary.class);
  }

  /** Waits until one of these clusters shows in the store that it runs, or all have stopped. */
  boolean anyRuns(SharedConfiguration shared, Set<String> clusterIds, long archiveIntervalMs)
      throws IOException, InterruptedException {
    ProcessBuilder command = storeCommand(shared);
    command.command().add(Long.toString(archiveIntervalMs));
    command.command().addAll(clusterIds);
    return !ProgramRun.of(command, ProgramRun.TIMEOUT.plusMillis(archiveIntervalMs))
        .orFail("the node could not check in the backup store whether the old cluster runs")
        .isEmpty();
  }

  /** Uses the store with the node's configuration, user and variables. */
  private ProcessBuilder storeCommand(SharedConfiguration shared) {
    Path jar =
        Path.of(
                System.getProperty("quorate.lib", ""),
                "quorate-storage-node-" + BuildVersion.current() + ".jar")
            .toAbsolutePath();
    ProcessBuilder command =
        new ProcessBuilder(
            "runuser",
            "-u",
            USER,
            "--",
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-Xlog:disable",
            "-cp",
            jar.toString(),
            "io.quorate.storage.node.StoreSummaryMain",
            files.path(ServerKind.NODE.configuration()).toString());
    command
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("AWS_") || name.startsWith("QUORATE_"));
    command.environment().putAll(shared.getEnvironmentMap());
    return command;
  }

  static boolean hasStore(SharedConfiguration shared) {
    return shared.containsSettings("backup.directory")
        || shared.containsSettings("backup.s3.bucket");
  }
}
