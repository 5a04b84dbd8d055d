package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.UsageChecks;
import io.quorate.client.admin.MemberRequests.CreateJoinToken;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the dev cluster of one directory: creates, starts, monitors and stops its processes.
 *
 * <p>{@code cluster.json} and the process table are the source of truth, so any number of commands
 * can operate on the same cluster. Starting and stopping the cluster hold the directory lock. Not
 * thread-safe, except for {@link #stopOnSignal}.
 */
@SuppressWarnings("try") // the lock variables are never referenced
final class DevCluster {
  private static final Duration LOCK_PATIENCE = Duration.ofSeconds(90);
  private static final Duration STOP_PATIENCE = Duration.ofSeconds(10);

  private static final long CHECK_INTERVAL_MS = 500;
  private static final long CANCEL_MS = 200;

  private final DevLayout layout;
  private final Configs configs;
  private final Consumer<String> progress;

  /** Set while {@link #launch} holds the lock, so that the shutdown hook need not wait for it. */
  private volatile boolean launching;

  /** Services to stop on a signal: those this process starts, or all if it is the supervisor. */
  private volatile List<String> own = List.of();

  /** Set when a signal is received. */
  private volatile boolean cancelled;

  DevCluster(DevLayout layout, Consumer<String> progress) {
    this.layout = layout;
    this.configs = new Configs(layout);
    this.progress = progress;
  }

  /** The requested cluster settings; null for options that were not given. */
  record Wishes(
      @Nullable Integer nodes,
      @Nullable Integer groups,
      @Nullable Integer port,
      boolean tls,
      @Nullable Integer etcdPort,
      boolean demo) {}

  /**
   * The result of a start.
   *
   * @param started the services that were started; empty if all were already running
   * @param supervised whether another process supervises the cluster
   */
  record Started(Topology topology, List<String> started, boolean supervised) {}

  /** The URL of etcd's API; empty if the cluster does not serve it. */
  Optional<String> etcdUrl(Topology topology) throws IOException {
    return configs
        .etcdAddress()
        .map(address -> (topology.tls() ? "https://" : "http://") + address);
  }

  RunningCluster running() throws IOException {
    RunningCluster cluster = RunningCluster.read(layout.clusterFile());
    return cluster.belongsTo(layout) ? cluster : RunningCluster.NOTHING;
  }

  /**
   * Starts the services that are not running and waits until the cluster is ready. If a new process
   * exits or startup stalls, the processes that this call started are stopped.
   */
  Started start(
      Wishes wishes, ProcessStarter starter, @Nullable ProcessRecord supervisor, Duration patience)
      throws IOException, InterruptedException {
    PrivateFiles.createIgnoredByGit(layout.directory());
    Map<String, Process> children = new LinkedHashMap<>();
    boolean serves = false;
    try {
      Started started = launch(wishes, starter, supervisor, children);
      // Wait without the lock, so that other commands can inspect or stop the cluster.
      ReadinessWait readiness = new ReadinessWait(layout, progress);
      readiness.await(started.topology(), running(), children, patience);
      Topology configured = configs.read().orElseThrow();
      int nodes = Objects.requireNonNullElse(wishes.nodes(), 0);
      if (nodes > configured.nodes().size()) {
        addNodes(configured, nodes);
        started = launch(wishes, starter, supervisor, children);
        readiness.await(started.topology(), running(), children, patience);
      }
      for (String node : readiness.decommissioned(started.topology())) {
        retire(node, started.topology());
      }
      createContents(started.topology(), wishes);
      serves = true;
      return new Started(
          started.topology().withoutNodes(this::isRetired),
          started.started(),
          started.supervised());
    } finally {
      if (!serves && !children.isEmpty()) {
        try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
          terminate(List.copyOf(children.keySet()));
        }
      }
    }
  }

  /** Stops a decommissioned node, and keeps later starts from starting it. */
  private void retire(String node, Topology topology) throws IOException, InterruptedException {
    Files.createDirectories(layout.data(node));
    Files.writeString(layout.decommissionedFile(node), "quorate dev does not start this node.\n");
    try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
      terminate(List.of(node));
      running().write(layout.clusterFile(), topology.withoutNodes(this::isRetired));
    }
  }

  private boolean isRetired(String service) {
    return Files.exists(layout.decommissionedFile(service));
  }

  private void createContents(Topology topology, Wishes wishes)
      throws IOException, InterruptedException {
    DevClients clients = new DevClients(layout, topology);
    if (configs.etcdAddress().isPresent()) {
      createEtcdTenant(clients);
    }
    DemoState demo = new DemoState(layout);
    if (wishes.demo() && demo.isPending()) {
      progress.accept("adding example tenants, keys, users, a lock and a backup");
      new DemoData(clients).write();
      demo.markFilled();
      progress.accept(DemoData.SUMMARY);
    }
  }

  /** A lost password must not fail the start, because resetting it needs a running cluster. */
  private void createEtcdTenant(DevClients clients) throws IOException {
    String skipped = "skipped the check that the tenant " + DevEtcd.TENANT + " exists: ";
    if (!Files.exists(layout.passwordFile())) {
      progress.accept(skipped + layout.passwordFile() + " is missing");
      return;
    }
    try {
      clients.createTenant(DevEtcd.TENANT, 1, null);
    } catch (CliException e) {
      progress.accept(skipped + e.getMessage());
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      progress.accept(skipped + e.detail());
    }
  }

  /** Configures new nodes to join as in production, with a join token from the cluster. */
  private void addNodes(Topology topology, int nodeCount) throws IOException {
    Topology grown = topology.withNodes(nodeCount, new Ports(configs.ports()));
    List<Topology.Service> added = grown.nodes().subList(topology.nodes().size(), nodeCount);
    if (topology.tls()) {
      Secrets.certify(layout.certificates(), added.stream().map(Topology.Service::id).toList());
    }
    String token = new DevClients(layout, topology).staff().call(new CreateJoinToken(null)).token();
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
      Ports ports = portsBesides(wishes);
      Topology topology = prepare(wishes, before, ports).withoutNodes(this::isRetired);
      new DevEtcd(configs).prepare(wishes.etcdPort(), before.alive(Topology.GATEWAY), ports);
      List<String> missing = topology.serviceIds().stream().filter(s -> !before.alive(s)).toList();
      // A start that adds nodes launches twice, and then finds its own supervisor record.
      boolean supervised = before.supervised() && !Objects.equals(before.supervisor(), supervisor);
      if (missing.isEmpty()) {
        return new Started(topology, missing, supervised);
      }
      checkPorts(topology, missing);
      progress.accept("starting " + String.join(", ", missing));
      RunningCluster cluster = supervised ? before : before.supervisedBy(supervisor);
      own =
          supervisor == null || supervised
              ? Stream.concat(children.keySet().stream(), missing.stream()).toList()
              : topology.serviceIds();
      for (String service : missing) {
        if (cancelled) {
          throw new CliException(ExitCode.INTERRUPTED, "interrupted");
        }
        Process child = starter.start(service);
        children.put(service, child);
        cluster = cluster.with(service, ProcessRecord.of(child.toHandle()));
        // Record each process immediately, so that a later failure leaves none untracked.
        cluster.write(layout.clusterFile(), topology);
      }
      return new Started(topology, missing, supervised);
    } finally {
      launching = false;
    }
  }

  /** Stops all processes; returns whether any was running. */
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
          .forEach((service, process) -> {
            if (!cancelled && !process.alive() && !isRetired(service) && reported.add(process)) {
              progress.accept(service + " has ended; start it again with: " + restartHint);
            }
          });
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
      now = running();
    }
  }

  /** Shutdown hook: cancels a start in progress, and stops the services that this process owns. */
  void stopOnSignal() {
    cancelled = true;
    progress.accept("stopping");
    try {
      if (launching) {
        // At most one more process is being started; give it time to be recorded.
        TimeUnit.MILLISECONDS.sleep(CANCEL_MS);
        terminate(own);
      } else {
        try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
          terminate(own);
        }
      }
      progress.accept("stopped");
    } catch (IOException e) {
      progress.accept("could not stop everything: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the given services; they can be restarted. */
  void stop(List<String> services) throws IOException, InterruptedException {
    if (!Files.isDirectory(layout.directory())) {
      throw CliException.notFound("there is no cluster in " + layout.directory());
    }
    try (DirectoryLock lock = DirectoryLock.acquire(layout.lockFile(), LOCK_PATIENCE)) {
      RunningCluster cluster = running();
      for (String service : services) {
        if (!cluster.processes().containsKey(service)) {
          throw CliException.notFound("there is no process " + service);
        }
      }
      terminate(services);
    }
  }

  /** Stops those of the services that were started. This process must hold the lock. */
  private void terminate(List<String> services) throws IOException, InterruptedException {
    RunningCluster cluster = running();
    Map<String, ProcessRecord> stopped = new LinkedHashMap<>(cluster.processes());
    stopped.keySet().retainAll(services);
    ProcessStopper.stop(new RunningCluster(stopped, null), STOP_PATIENCE);
    if (!cluster.anyAlive()) {
      Files.deleteIfExists(layout.clusterFile());
    }
  }

  /** Allocates no port that is configured or requested. */
  private Ports portsBesides(Wishes wishes) throws IOException {
    Set<Integer> assigned = new HashSet<>(configs.ports());
    Optional.ofNullable(wishes.port()).ifPresent(assigned::add);
    Optional.ofNullable(wishes.etcdPort()).ifPresent(assigned::add);
    return new Ports(assigned);
  }

  private Topology prepare(Wishes wishes, RunningCluster running, Ports ports) throws IOException {
    Optional<Topology> known = configs.read();
    if (wishes.demo()) {
      new DemoState(layout).request(known.isEmpty());
    }
    if (known.isEmpty()) {
      Topology topology =
          Topology.plan(
              Objects.requireNonNullElse(wishes.nodes(), DevCommand.DEFAULT_NODES),
              Objects.requireNonNullElse(
                  wishes.groups(),
                  DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors())),
              Objects.requireNonNullElse(wishes.port(), DevCommand.DEFAULT_PORT),
              wishes.tls(),
              ports);
      if (wishes.tls()) {
        Secrets.certify(layout.certificates(), topology.serviceIds());
      }
      configs.create(topology, Passwords.hash(new Secrets(layout).create()));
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
      throw CliException.conflict(
          "the cluster runs already, at " + topology.url() + "; stop it to change the port");
    }
    Topology present = withFreePorts(topology, port, running, ports);
    configs.update(present);
    return present;
  }

  /**
   * Assigns new ports to stopped services whose ports are in use, possibly by the cluster that this
   * one was copied from. The gateway's client port changes only on request.
   */
  private Topology withFreePorts(
      Topology topology, @Nullable Integer port, RunningCluster running, Ports ports)
      throws IOException {
    boolean anyRuns = running.anyAlive();
    Topology moved =
        running.alive(Topology.GATEWAY) ? topology : topology.withGatewayPort(port, ports);
    // With TLS, keep the node ports: the original cluster would accept a copy's certificates.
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
        // Rotate the secret, so that the original and its copy reject each other's processes.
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
      throw CliException.conflict(
          "%s can't listen on %s: the port is in use; %s".formatted(service, address, remedy));
    }
  }
}
