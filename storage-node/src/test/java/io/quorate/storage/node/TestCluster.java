package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.NodeConfigFile;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Storage nodes in this JVM, each with its own directory and ports, as processes would be. A node
 * can be stopped and started again. Everything goes through the gRPC port.
 */
public final class TestCluster implements AutoCloseable {
  /** Of the users {@code admin}; no password has it. */
  public static final String PASSWORD_HASH = "$argon2id$test";

  public static final String SECRET = "a secret of the test cluster";

  /** The same in all clusters, so that they can read each other's backups. */
  public static final String MASTER_KEY = "bWFzdGVyIGtleSBvZiB0aGUgdGVzdCBjbHVzdGVycy4=";

  private final Path directory;
  private final String name;
  private final String bootstrap;
  private final SortedMap<String, Integer> ports = new TreeMap<>();
  private final SortedMap<String, Integer> metricsPorts = new TreeMap<>();
  private final SortedMap<String, StorageNode> running = new TreeMap<>();
  private final NodeCalls calls;
  private String host = "127.0.0.1";
  private int electionTimeoutMs = 500;
  private int archiveMs;
  private final Map<String, String> environment = new TreeMap<>();
  private final Optional<TestCertificates> certificates;

  /** Nodes {@code n1..nN}, not started. */
  public TestCluster(Path directory, String name, int nodes, int groups) {
    this(directory, name, nodes, groups, Optional.empty());
  }

  /**
   * With mutual TLS when there are certificates.
   *
   * @param certificates those of the test's calls; the nodes have their own
   */
  public TestCluster(
      Path directory, String name, int nodes, int groups, Optional<TestCertificates> certificates) {
    this.certificates = certificates;
    this.calls = new NodeCalls(SECRET, certificates);
    this.directory = directory;
    this.name = name;
    this.bootstrap =
        "{groups: "
            + groups
            + ", default_shards: 16, admin_password_hash: \""
            + PASSWORD_HASH
            + "\"}";
    for (int i = 0; i < nodes; i++) {
      ports.put("n" + (i + 1), ReservedPort.next());
      metricsPorts.put("n" + (i + 1), ReservedPort.next());
    }
    try {
      Files.createDirectories(directory.resolve("backups"));
      Files.writeString(directory.resolve("secret"), SECRET);
      Files.writeString(directory.resolve("master.key"), MASTER_KEY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Nodes that are started from now on listen there. */
  TestCluster on(String address) {
    host = address;
    return this;
  }

  /** Lengthens the election timeout, so that a busy machine causes no elections. */
  TestCluster patient() {
    electionTimeoutMs = 1_000;
    return this;
  }

  /** Overrides a setting in the nodes that are started from now on. */
  TestCluster with(String variable, long value) {
    return with(variable, Long.toString(value));
  }

  TestCluster with(String variable, String value) {
    environment.put(variable, value);
    return this;
  }

  /** Nodes archive changes. */
  TestCluster archiving() {
    return archiving(500);
  }

  TestCluster archiving(int intervalMs) {
    archiveMs = intervalMs;
    return this;
  }

  /** Another cluster's backup store is the one of this cluster too. */
  TestCluster sharing(TestCluster other) throws IOException {
    Files.delete(backups());
    Files.createSymbolicLink(backups(), other.backups());
    return this;
  }

  public void startAll() {
    ports.keySet().forEach(this::start);
  }

  public void startAndAwaitReady() {
    startAll();
    awaitReady();
  }

  /** Starts a new node that knows one other and a token. */
  public void join(String nodeId, String token) {
    String known = addressOf(ports.firstKey());
    ports.put(nodeId, ReservedPort.next());
    metricsPorts.put(nodeId, ReservedPort.next());
    try {
      Files.writeString(directory.resolve("token"), token);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(nodeId, "join: {addresses: [\"" + known + "\"], token_file: token}");
  }

  public void start(String nodeId) {
    String peers =
        ports.entrySet().stream()
            .map(peer -> peer.getKey() + ": \"" + host + ":" + peer.getValue() + "\"")
            .collect(Collectors.joining(", "));
    start(nodeId, "peers: {" + peers + "}");
  }

  /** Starts a node with these lines in place of {@code peers}. */
  void start(String nodeId, String others) {
    Path file = directory.resolve(nodeId + ".yaml");
    try {
      Files.writeString(
          file,
          """
          cluster: {name: %s, secret_file: secret, master_key_file: master.key}
          node: {id: %s, data_dir: %s, listen: "%s:%s", metrics_listen: "127.0.0.1:%s"}
          %s
          bootstrap: %s
          raft: {election_timeout_ms: %s}
          backup: {directory: backups, archive_interval_ms: %s, default_schedule: false, required: false}
          %s
          """
              .formatted(
                  name,
                  nodeId,
                  nodeId,
                  host,
                  ports.get(nodeId),
                  metricsPorts.get(nodeId),
                  others,
                  bootstrap,
                  electionTimeoutMs,
                  archiveMs,
                  certificates.map(callers -> new TestCertificates(nodeId).toYaml()).orElse("")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    startAgain(nodeId);
  }

  /** Restarts a node with its old configuration file, which lacks nodes that joined later. */
  void startAgain(String nodeId) {
    running.put(
        nodeId,
        StorageNode.start(NodeConfigFile.open(directory.resolve(nodeId + ".yaml"), environment)));
  }

  /** Of a node that was started before. */
  NodeConfig config(String nodeId) {
    return NodeConfigFile.read(directory.resolve(nodeId + ".yaml"), environment);
  }

  /** The node listens elsewhere from its next start on; the others are configured as before. */
  void move(String nodeId) {
    ports.put(nodeId, ReservedPort.next());
  }

  public void stop(String nodeId) {
    StorageNode node = running.remove(nodeId);
    if (node != null) {
      node.stop();
    }
  }

  public void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  public NodeCalls calls() {
    return calls;
  }

  public Path directoryOf(String nodeId) {
    return directory.resolve(nodeId);
  }

  /** The backup store of all nodes. */
  Path backups() {
    return directory.resolve("backups");
  }

  public String addressOf(String nodeId) {
    return host + ":" + ports.get(nodeId);
  }

  public int metricsPortOf(String nodeId) {
    return metricsPorts.get(nodeId);
  }

  public List<String> runningNodes() {
    return List.copyOf(running.keySet());
  }

  /** Waits until all running nodes are ready. */
  public void awaitReady() {
    for (StorageNode node : running.values()) {
      Await.until(() -> node.readiness().isReady(), 60);
    }
  }

  /** The failed readiness checks of a node, as text. */
  String whyNotReady(String nodeId) {
    return running.get(nodeId).readiness().checks().stream()
        .filter(check -> !check.passed())
        .toList()
        .toString();
  }

  /** A node's part in a group, while it serves. */
  public Optional<Group> group(String nodeId, String groupId) {
    return Optional.ofNullable(running.get(nodeId))
        .flatMap(node -> node.replicas().serving(groupId));
  }

  Replicas replicas(String nodeId) {
    return running.get(nodeId).replicas();
  }

  /** Makes a unary call with these headers. */
  public <Q, R> R call(String nodeId, Method<Q, R> method, Q request, Map<String, String> headers) {
    return calls.call(addressOf(nodeId), method, request, headers);
  }

  /** Makes a unary call as a process of the cluster. */
  public <Q, R> R call(String nodeId, Method<Q, R> method, Q request) {
    return call(nodeId, method, request, Map.of());
  }

  <Q, R> R callMeta(Method<Q, R> method, Q request) {
    return call(leaderOf(CatalogKeys.GROUP), method, request);
  }

  public NodeStatus status(String nodeId) {
    return call(nodeId, Methods.NODE_STATUS, StatusRequest.getDefaultInstance());
  }

  /** A group's replica on a node. */
  public ReplicaStatus replica(String nodeId, String groupId) {
    return status(nodeId).getReplicasList().stream()
        .filter(replica -> replica.getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  /** The node that leads a group, waiting for one. */
  public String leaderOf(String groupId) {
    return eventually(
        20_000,
        "a leader of " + groupId,
        () -> {
          for (String nodeId : running.keySet()) {
            boolean leads =
                status(nodeId).getReplicasList().stream()
                    .filter(replica -> replica.getGroupId().equals(groupId))
                    .anyMatch(replica -> replica.getRole().equals("leader"));
            if (leads) {
              return nodeId;
            }
          }
          throw new IllegalStateException("none yet");
        });
  }

  /** The catalog at the leader of {@code meta}. */
  CatalogView catalog() {
    return catalog(leaderOf(CatalogKeys.GROUP));
  }

  public CatalogView catalog(String nodeId) {
    return calls.first(
        addressOf(nodeId),
        Methods.CATALOG_WATCH,
        WatchCatalogRequest.getDefaultInstance(),
        Map.of());
  }

  @Override
  public void close() {
    stopAll();
    calls.close();
  }

  /** Tries until it does not throw. */
  public static <T> T eventually(long timeoutMs, String what, Callable<T> attempt) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    while (true) {
      try {
        return attempt.call();
      } catch (Exception | AssertionError e) {
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError("no " + what + " within " + timeoutMs + " ms", e);
        }
        pause();
      }
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(50);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
