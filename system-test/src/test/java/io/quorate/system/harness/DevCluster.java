package io.quorate.system.harness;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real processes with its own data directory and ports, started by {@code quorate dev
 * --detach}.
 *
 * <p>Its processes end at {@link #close}, or at the latest with this JVM. For one thread, except
 * for the getters.
 */
public final class DevCluster implements AutoCloseable {
  private static final Pattern ETCD_LISTEN = Pattern.compile("(?s)etcd:.*?listen: \"?([0-9.:]+)");
  private static final Pattern SERVES = Pattern.compile("serves on port (\\d+)");

  private static final String SCHEDULE = "QUORATE_BACKUP_DEFAULT_SCHEDULE";

  /**
   * Tests count backups, jobs and writes, so they have a schedule or an archive only on request.
   */
  public static final Map<String, String> WITHOUT_BACKUPS =
      Map.of(SCHEDULE, "false", "QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "0");

  /** How a cluster is started. */
  public record Options(int nodes, int groups, Map<String, String> environment, boolean tls) {
    public static final Options DEFAULT = new Options(4, Map.of());

    public Options(int groups, Map<String, String> environment) {
      this(groups, environment, false);
    }

    public Options(int groups, Map<String, String> environment, boolean tls) {
      this(3, groups, environment, tls);
    }

    /** Leaves the archive to the nodes' files, and so to the product's default. */
    public Options withDefaultArchive() {
      Map<String, String> all = new HashMap<>(environment);
      all.putIfAbsent(SCHEDULE, "false");
      return new Options(nodes, groups, Map.copyOf(all), tls);
    }

    /**
     * For tests, not for measurements: nodes that compile with the first compiler only need half
     * the CPU time until they serve, and leaders stay while other tests have the cores. A gateway
     * hashes passwords, which takes several times as long without the optimizing compiler: it has
     * that, for what runs so often. What the environment says already stays.
     */
    public Options forBusyMachine() {
      Map<String, String> all = new HashMap<>();
      all.put("QUORATE_NODE_OPTS", "-XX:TieredStopAtLevel=1");
      all.put(
          "QUORATE_GATEWAY_OPTS",
          "-XX:Tier4InvocationThreshold=200000 -XX:Tier4MinInvocationThreshold=100000"
              + " -XX:Tier4CompileThreshold=400000");
      all.put("QUORATE_RAFT_ELECTION_TIMEOUT_MS", "3000");
      all.put("QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "15000");
      all.putAll(environment);
      return new Options(nodes, groups, Map.copyOf(all), tls);
    }
  }

  private final Distribution distribution;
  private final Path data;
  private final Options options;
  private final Map<String, ServerProcess> nodes = new HashMap<>();
  private final Map<String, String> addresses = new HashMap<>();
  private final List<ServerProcess> moreGateways = new ArrayList<>();
  private final Thread reaper = new Thread(this::killAllNow, "cluster-reaper");
  private ServerProcess gateway;
  private URI url;
  private String password;
  private Session session;
  private AdminApi admin;
  private long startMillis;

  private DevCluster(Path data, Options options) {
    String lib = options.environment().get("QUORATE_LIB");
    this.distribution = lib == null ? Distribution.find() : Distribution.of(Path.of(lib));
    this.data = data;
    this.options = options;
  }

  /** What a test does to the empty data directory before the cluster starts in it. */
  public interface Preparation {
    void prepare(Path data) throws IOException, InterruptedException;
  }

  /** Starts a cluster on an empty directory; returns when every group serves. */
  public static DevCluster start(String name, Options options)
      throws IOException, InterruptedException {
    return start(name, options, data -> {});
  }

  /** The same in a directory that was prepared. */
  public static DevCluster start(String name, Options options, Preparation preparation)
      throws IOException, InterruptedException {
    return start(name, options, preparation, List.of());
  }

  /** The same with further options of {@code quorate dev}. */
  public static DevCluster start(
      String name, Options options, Preparation preparation, List<String> more)
      throws IOException, InterruptedException {
    Path data = Distribution.find().workDirectory(name);
    System.out.println("starting a cluster in " + data);
    Distribution.deleteTree(data);
    preparation.prepare(data);
    DevCluster cluster =
        new DevCluster(data, more.contains("--demo") ? options.withDefaultArchive() : options);
    Runtime.getRuntime().addShutdownHook(cluster.reaper);
    try {
      List<String> wishes =
          new ArrayList<>(
              List.of(
                  "--port",
                  "0",
                  "--groups",
                  Integer.toString(options.groups()),
                  "--nodes",
                  Integer.toString(options.nodes())));
      if (options.tls()) {
        wishes.add("--tls");
      }
      wishes.addAll(more);
      cluster.launch(wishes);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** {@code quorate dev --detach} on the data that is there: starts whatever has ended. */
  public void startAgain() throws IOException, InterruptedException {
    launch(List.of());
  }

  /** More nodes join. */
  public void grow(int nodeCount) throws IOException, InterruptedException {
    launch(List.of("--nodes", Integer.toString(nodeCount)));
  }

  private void launch(List<String> wishes) throws IOException, InterruptedException {
    long start = System.nanoTime();
    List<String> all = new ArrayList<>(wishes);
    all.addAll(List.of("--timeout", Long.toString(Await.PATIENCE.toSeconds() - 10)));
    boolean hasStarted = false;
    // Ports are planned while they are free and taken later: one start at a time. Closing unlocks.
    try (FileChannel file = FileChannel.open(startLock(), WRITE, CREATE)) {
      FileLock unusedLock = file.lock();
      var _ = quorate("dev", all, "--detach").orFail();
      hasStarted = true;
    } finally {
      if (!hasStarted) {
        // Its processes run detached, and nobody has adopted them.
        stop();
      }
    }
    adopt();
    if (options.environment().containsKey("QUORATE_LIB")) {
      // Older builds said that they serve before people could sign in.
      awaitServing();
    }
    // Without a wait or a retry: once `quorate dev` has returned, a sign-in must succeed.
    String unusedToken = session.authorization();
    awaitServing();
    startMillis = (System.nanoTime() - start) / 1_000_000;
  }

  /** Shared with the other JVMs that run tests of this build. */
  private Path startLock() throws IOException {
    return Files.createDirectories(distribution.buildDirectory()).resolve("cluster-start.lock");
  }

  private Command.Ended quorate(String command, List<String> wishes, String last)
      throws IOException, InterruptedException {
    recordRestarts();
    List<String> line = new ArrayList<>(distribution.command(command));
    line.addAll(wishes);
    line.addAll(List.of(last, "--data", data.toString()));
    return Command.run(line, environment(), Await.PATIENCE);
  }

  /** Updates {@code cluster.json}, or {@code quorate dev} would miss what a test has restarted. */
  private void recordRestarts() throws IOException {
    Path file = data.resolve("cluster.json");
    if (gateway == null || !Files.exists(file)) {
      return;
    }
    JsonNode cluster = Json.parse(Files.readString(file));
    recordRestart(gateway, cluster.required("gateway"));
    for (JsonNode entry : cluster.required("nodes")) {
      recordRestart(nodes.get(entry.required("id").asText()), entry);
    }
    Files.writeString(file, cluster.toPrettyString());
  }

  private static void recordRestart(@Nullable ServerProcess process, JsonNode entry) {
    if (process != null && process.isAlive()) {
      ProcessHandle.of(process.pid())
          .flatMap(handle -> handle.info().startInstant())
          .ifPresent(start ->
              ((ObjectNode) entry).put("pid", process.pid()).put("started_at", start.toString()));
    }
  }

  /** In which its processes are started. */
  public Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(distribution.environment());
    if (!options.environment().containsKey(SCHEDULE)) {
      environment.putAll(WITHOUT_BACKUPS);
    }
    environment.putAll(options.environment());
    return environment;
  }

  private void adopt() throws IOException {
    JsonNode cluster = Json.parse(Files.readString(data.resolve("cluster.json")));
    JsonNode front = cluster.required("gateway");
    url = URI.create(front.required("url").asText());
    password = Files.readString(data.resolve("admin.password")).strip();
    session = signIn("default");
    admin = new AdminApi(url, signIn("system"));
    nodes.clear();
    gateway = ServerProcess.adopt("gateway", data, front.required("pid").asLong());
    for (JsonNode node : cluster.required("nodes")) {
      String id = node.required("id").asText();
      nodes.put(id, ServerProcess.adopt(id, data, node.required("pid").asLong()));
      addresses.put(id, node.required("address").asText());
    }
  }

  /** A gateway beside the first. */
  public record AnotherGateway(URI url, ServerProcess process) {}

  /**
   * Starts another gateway, which ends with the cluster; returns when it serves.
   *
   * @param settings of its own, in its environment
   */
  public AnotherGateway startGateway(Map<String, String> settings)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(settings);
    all.put("QUORATE_GATEWAY_LISTEN", "127.0.0.1:0");
    all.put("QUORATE_GATEWAY_METRICS_LISTEN", "127.0.0.1:0");
    if (etcdUrl().isPresent()) {
      all.putIfAbsent("QUORATE_ETCD_LISTEN", "127.0.0.1:0");
    }
    ServerProcess another = gateway.beside("gateway-" + (moreGateways.size() + 2), all);
    moreGateways.add(another);
    another.restart();
    String port =
        Await.value(
            another.id() + " has a port",
            Await.PATIENCE,
            () -> {
              Matcher told = SERVES.matcher(Files.readString(another.log()));
              return told.results().findFirst().orElseThrow().group(1);
            });
    URI address = URI.create(url.getScheme() + "://127.0.0.1:" + port);
    new ClusterHealth(List.of(address), admin, options.groups()).awaitServing();
    return new AnotherGateway(address, another);
  }

  /** {@code quorate dev stop}. */
  public Command.Ended stop() throws IOException, InterruptedException {
    return quorate("dev", List.of(), "stop");
  }

  /** Waits until the gateway is ready and every group has a leader and all its replicas. */
  public long awaitServing() throws InterruptedException {
    return health().awaitServing();
  }

  /** The same while some nodes are known to be down. */
  public long awaitServingWithout(String... down) throws InterruptedException {
    return health().awaitServingWithout(down);
  }

  /** Waits until every group's replicas hold one checksum at one index; no one may be writing. */
  public List<AdminApi.Group> awaitAgreement() throws InterruptedException {
    return health().awaitAgreement();
  }

  private ClusterHealth health() {
    return new ClusterHealth(List.of(url), admin, options.groups());
  }

  /** SIGKILL for every process, all at once; returns when all are gone. */
  public void killAll() throws InterruptedException {
    killAllNow();
    for (ServerProcess process : processes()) {
      process.kill();
    }
  }

  private void killAllNow() {
    for (ServerProcess process : processes()) {
      if (process.isAlive()) {
        ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  public List<ServerProcess> processes() {
    List<ServerProcess> all = new ArrayList<>(nodes.values());
    all.addAll(moreGateways);
    if (gateway != null) {
      all.add(gateway);
    }
    return all;
  }

  public ServerProcess node(String id) {
    ServerProcess process = nodes.get(id);
    if (process == null) {
      throw new IllegalArgumentException("no node " + id);
    }
    return process;
  }

  public List<String> nodeIds() {
    return nodes.keySet().stream().sorted().toList();
  }

  /** Where a node takes calls, as {@code host:port}. */
  public String address(String nodeId) {
    return addresses.get(nodeId);
  }

  public ServerProcess gateway() {
    return gateway;
  }

  public URI url() {
    return url;
  }

  /** The first gateway's etcd port; empty unless the cluster was started with {@code --etcd}. */
  public Optional<URI> etcdUrl() throws IOException {
    return ETCD_LISTEN
        .matcher(Files.readString(data.resolve("gateway/config.yaml")))
        .results()
        .findFirst()
        .map(listen -> URI.create(url.getScheme() + "://" + listen.group(1)));
  }

  /** Of the user {@code admin}, whom each tenant has that was there from the start. */
  public String password() {
    return password;
  }

  /** A session of its own for {@code admin} of a tenant; of staff it is {@code system}. */
  public Session signIn(String tenant) {
    return new Session(url, tenant, "admin", password);
  }

  /** A Java client that is signed in as {@code admin} of a tenant, and retries for two minutes. */
  public QuorateClient client(String tenant) {
    QuorateClient client = clientBuilder().timeout(Duration.ofMinutes(2)).build();
    var _ = client.auth().login(tenant, "admin", password);
    return client;
  }

  /** A builder of a Java client that trusts the gateway. */
  public QuorateClient.Builder clientBuilder() {
    QuorateClient.Builder builder = QuorateClient.builder(url);
    return authority().map(builder::ca).orElse(builder);
  }

  /** The file of the authority that has issued the servers' certificates; empty without TLS. */
  public Optional<Path> authority() {
    return options.tls() ? Optional.of(data.resolve("certs/ca.pem")) : Optional.empty();
  }

  /** A user of tenant {@code default}. */
  public Session session() {
    return session;
  }

  public AdminApi admin() {
    return admin;
  }

  public Path data() {
    return data;
  }

  public Distribution distribution() {
    return distribution;
  }

  /** From the launcher's start until every group served. */
  public long startMillis() {
    return startMillis;
  }

  /** Ends all processes. Logs stay in {@link #data()} until the next start there or mvn clean. */
  @Override
  public void close() {
    try {
      killAll();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while ending " + data, e);
    }
    Runtime.getRuntime().removeShutdownHook(reaper);
  }

  /** Ends all processes and removes the stores, which are large; the logs are small and stay. */
  public void discard() throws IOException, InterruptedException {
    killAll();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = file.getFileName().toString();
        boolean isTextLog = name.endsWith(".log") && !name.startsWith("history-");
        if (!isTextLog || Files.size(file) > (1 << 24)) {
          Files.delete(file);
        }
      }
    }
  }
}
