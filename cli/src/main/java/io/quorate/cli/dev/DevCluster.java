package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.UsageChecks;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.MemberRequests.CreateJoinToken;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of one directory: makes it, starts what does not run, watches it, and stops it.
 *
 * <p>It keeps no state: {@code cluster.json} and the process table are the truth, so any number of
 * commands can look at the same cluster. Starting and stopping hold the directory's lock. One
 * thread calls it, but for {@link #stopOnSignal}.
 */
@SuppressWarnings("try") // a lock is held, not used
final class DevCluster {
  private static final Duration LOCK_PATIENCE = Duration.ofSeconds(90);
  private static final Duration STOP_PATIENCE = Duration.ofSeconds(10);
  private static final long CHECK_INTERVAL_MS = 500;
  private static final long CANCEL_MS = 200;

  private final DevLayout layout;
  private final Configs configs;
  private final Consumer<String> progress;

  /** Set while {@link #launch} holds the lock, so that a signal's thread need not wait for it. */
  private volatile boolean launching;

  /** Services that end with this process: what it starts, or all when it supervises them. */
  private volatile List<String> own = List.of();

  /** A signal has come. */
  private volatile boolean cancelled;

  DevCluster(DevLayout layout, Consumer<String> progress) {
    this.layout = layout;
    this.configs = new Configs(layout);
    this.progress = progress;
  }

  /** What a person asked for; null where they asked for nothing. */
  record Wishes(
      @Nullable Integer nodes, @Nullable Integer groups, @Nullable Integer port, boolean tls) {}

  /**
   * What a start did.
   *
   * @param started the services that it started; none when all ran already
   */
  record Started(Topology topology, List<String> started, boolean supervised) {}

  RunningCluster running() throws IOException {
    RunningCluster cluster = RunningCluster.read(layout.clusterFile());
    return cluster.belongsTo(layout) ? cluster : RunningCluster.NOTHING;
  }

  /**
   * Starts what does not run and waits until the cluster serves. When a new process ends early, or
   * there is no progress for a time, the processes that this call started are stopped again.
   */
  Started start(
      Wishes wishes, ProcessStarter starter, @Nullable ProcessRecord supervisor, Duration patience)
      throws IOException, InterruptedException {
    Files.createDirectories(layout.directory());
    Map<String, Process> children = new LinkedHashMap<>();
    boolean serves = false;
    try {
      Started started = launch(wishes, starter, supervisor, children);
      // Without the lock: other commands may look at the cluster meanwhile, or stop it.
      new ReadinessWait(layout, progress).await(started.topology(), running(), children, patience);
      int nodes = Objects.requireNonNullElse(wishes.nodes(), 0);
      if (nodes > started.topology().nodes().size()) {
        addNodes(started.topology(), nodes);
        started = launch(wishes, starter, supervisor, children);
        new ReadinessWait(layout, progress)
            .await(started.topology(), running(), children, patience);
      }
      serves = true;
      return started;
    } finally {
      if (!serves && !children.isEmpty()) {
        try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
          stop(List.copyOf(children.keySet()));
        }
      }
    }
  }

  /** New nodes join as on other machines: with a token that the running cluster gives. */
  private void addNodes(Topology topology, int nodeCount) throws IOException {
    Topology grown = topology.withNodes(nodeCount, new Ports());
    List<Topology.Service> added = grown.nodes().subList(topology.nodes().size(), nodeCount);
    if (topology.tls()) {
      Secrets.certify(layout.certificates(), added.stream().map(Topology.Service::id).toList());
    }
    QuorateClient.Builder client = QuorateClient.builder(URI.create(topology.url()));
    if (topology.tls()) {
      client.ca(layout.certificates().certificateFile());
    }
    QuorateClient staff = client.build();
    var unused =
        staff.auth().login("system", "admin", PrivateFiles.readSecret(layout.passwordFile()));
    String token = staff.admin().call(new CreateJoinToken(null)).token();
    for (Topology.Service node : added) {
      configs.createJoining(grown, node, token);
    }
  }

  private Started launch(
      Wishes wishes,
      ProcessStarter starter,
      @Nullable ProcessRecord supervisor,
      Map<String, Process> children)
      throws IOException, InterruptedException {
    try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
      launching = true;
      RunningCluster before = running();
      Topology topology = prepare(wishes, before);
      List<String> missing = topology.serviceIds().stream().filter(s -> !before.alive(s)).toList();
      if (missing.isEmpty()) {
        return new Started(topology, missing, before.supervised());
      }
      checkPorts(topology, missing);
      progress.accept("starting " + String.join(", ", missing));
      RunningCluster cluster = before.supervised() ? before : before.supervisedBy(supervisor);
      own = supervisor == null || before.supervised() ? missing : topology.serviceIds();
      for (String service : missing) {
        if (cancelled) {
          throw new CliException(ExitCode.INTERRUPTED, "interrupted");
        }
        Process child = starter.start(service);
        children.put(service, child);
        cluster = cluster.with(service, ProcessRecord.of(child.toHandle()));
        // Written at once: whatever happens next, nothing runs that nobody knows of.
        cluster.write(layout.clusterFile(), topology);
      }
      return new Started(topology, missing, before.supervised());
    } finally {
      launching = false;
    }
  }

  /** Stops everything; whether there was anything. */
  boolean stop() throws IOException, InterruptedException {
    if (!Files.isDirectory(layout.directory())) {
      return false;
    }
    try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
      RunningCluster cluster = running();
      boolean any = cluster.anyAlive();
      ProcessStopper.stop(cluster, STOP_PATIENCE);
      Files.deleteIfExists(layout.clusterFile());
      return any;
    }
  }

  /**
   * Returns when all processes have ended; normally the caller is interrupted before that.
   *
   * <p>A process that exits is reported and not restarted, so that a failure can be tested by
   * killing it. It can be started again from elsewhere, under another process id, so the file is
   * read each time.
   */
  void watch(String restartHint) throws IOException, InterruptedException {
    Set<ProcessRecord> reported = new HashSet<>();
    RunningCluster now = running();
    while (now.anyAlive()) {
      now.processes()
          .forEach(
              (service, process) -> {
                if (!cancelled && !process.alive() && reported.add(process)) {
                  progress.accept(service + " has ended; start it again with: " + restartHint);
                }
              });
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
      now = running();
    }
  }

  /** On a signal: stops what ends with this process, a start that is under way included. */
  void stopOnSignal() {
    cancelled = true;
    progress.accept("stopping");
    try {
      if (launching) {
        // No more than one process can still be on its way into the file.
        TimeUnit.MILLISECONDS.sleep(CANCEL_MS);
        stop(own);
      } else {
        try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
          stop(own);
        }
      }
      progress.accept("stopped");
    } catch (IOException e) {
      progress.accept("could not stop everything: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops some processes; they can be started again. */
  void stop(List<String> services) throws IOException, InterruptedException {
    RunningCluster cluster = running();
    for (String service : services) {
      if (!cluster.processes().containsKey(service)) {
        throw new CliException(ExitCode.NOT_FOUND, "there is no process " + service);
      }
    }
    Map<String, ProcessRecord> stopped = new LinkedHashMap<>(cluster.processes());
    stopped.keySet().retainAll(services);
    ProcessStopper.stop(new RunningCluster(stopped, null), STOP_PATIENCE);
    if (!cluster.anyAlive()) {
      Files.deleteIfExists(layout.clusterFile());
    }
  }

  private Topology prepare(Wishes wishes, RunningCluster running) throws IOException {
    Optional<Topology> known = configs.read();
    if (known.isEmpty()) {
      Topology topology =
          Topology.plan(
              Objects.requireNonNullElse(wishes.nodes(), DevCommand.DEFAULT_NODES),
              Objects.requireNonNullElse(
                  wishes.groups(),
                  DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors())),
              Objects.requireNonNullElse(wishes.port(), DevCommand.DEFAULT_PORT),
              wishes.tls(),
              new Ports());
      if (wishes.tls()) {
        Secrets.certify(layout.certificates(), topology.serviceIds());
      }
      configs.create(topology, new Secrets(layout).create());
      return topology;
    }
    Topology topology = known.get();
    if (Objects.requireNonNullElse(wishes.nodes(), Integer.MAX_VALUE) < topology.nodes().size()) {
      require("nodes", wishes.nodes(), topology.nodes().size());
    }
    require("groups", wishes.groups(), topology.groups());
    UsageChecks.check(
        !wishes.tls() || topology.tls(),
        "the cluster in %s was created without TLS; for a cluster with TLS, use another --data directory"
            .formatted(layout.directory()));
    Integer port = wishes.port();
    if (running.alive(Topology.GATEWAY)
        && port != null
        && port != 0
        && port != HostPort.parse(topology.gateway().address()).port()) {
      throw new CliException(
          ExitCode.CONFLICT,
          "the cluster runs already, at " + topology.url() + "; stop it to change the port");
    }
    Topology present = withFreePorts(topology, port, running);
    configs.update(present);
    return present;
  }

  /**
   * Gives processes that are to start other ports where somebody else has theirs, which may be the
   * cluster that this one is a copy of. Clients' port only changes when that was asked for.
   */
  private Topology withFreePorts(Topology topology, @Nullable Integer port, RunningCluster running)
      throws IOException {
    Ports ports = new Ports();
    boolean anyRuns = running.anyAlive();
    Topology moved =
        running.alive(Topology.GATEWAY) ? topology : topology.withGatewayPort(port, ports);
    // With TLS the certificates of a copy are as good to the original's nodes as their own.
    if (!anyRuns && topology.tls()) {
      return moved;
    }
    List<Topology.Service> nodes =
        moved.nodes().stream()
            .map(node -> running.alive(node.id()) ? node : node.withFreePorts(ports))
            .toList();
    if (!nodes.equals(moved.nodes())) {
      progress.accept("some node ports are in use; those nodes now listen on other ports");
      if (!anyRuns) {
        // The processes of the original and of its copy must not take each other for their own.
        new Secrets(layout).renewClusterSecret();
      }
    }
    return new Topology(moved.groups(), nodes, moved.gateway(), moved.tls());
  }

  private void require(String what, @Nullable Integer wished, int present) {
    UsageChecks.check(
        wished == null || wished == present,
        "the cluster in %s has %s %s, not %s; give another --data for a new one"
            .formatted(layout.directory(), present, what, wished));
  }

  private void checkPorts(Topology topology, List<String> missing) {
    for (Topology.Service service : topology.services()) {
      if (missing.contains(service.id())) {
        checkPort(service.id(), service.address());
        checkPort(service.id(), service.metrics());
      }
    }
  }

  private void checkPort(String service, String address) {
    if (!Ports.isFree(address)) {
      String remedy =
          service.equals(Topology.GATEWAY)
              ? "give another --port"
              : "stop what uses it, or change it in " + layout.config(service);
      throw new CliException(
          ExitCode.CONFLICT,
          "%s can't listen on %s: the port is in use; %s".formatted(service, address, remedy));
    }
  }
}
