package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run: clients work while faults are injected, the faults stop until all replicas agree, and
 * then the final checks run. The seed decides everything, so the same seed gives the same trace.
 */
final class Simulation {
  private static final int CLIENTS = 6;
  private static final int WATCHERS = 3;
  private static final int OPERATIONS = 28;
  private static final long SLICE_NANOS = 20 * MS;
  private static final long WORK_NANOS = 120_000 * MS;
  private static final long CALM_NANOS = 60_000 * MS;

  /** Of so many runs one is on MapDB, which takes longer. */
  private static final int MAP_DB_EVERY = 200;

  private final long seed;
  private final Trace trace;
  private final World world;
  private final Recorder history = new Recorder();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final List<SimulatedWatcher> watchers = new ArrayList<>();
  private final List<RetriedRequests> retrying = new ArrayList<>();
  private final Cluster cluster;
  private final ShardKeeper keeper;
  private final FaultInjector faults;

  /** What a run was like. */
  record Report(
      long traceHash,
      int steps,
      List<Operation> history,
      long virtualNanos,
      boolean hasCompactedATenant,
      int retries,
      Map<String, Integer> moves,
      Map<Coverage, Integer> coverage) {}

  private Simulation(
      long seed,
      Mistake mistake,
      boolean hasTransactions,
      Path home,
      @Nullable Consumer<String> listener) {
    this.seed = seed;
    this.trace = new Trace(listener);
    this.world = new World(seed, trace);
    boolean usesMapDb =
        mistake == Mistake.NONE
            && Math.floorMod(seed, MAP_DB_EVERY) == (hasTransactions ? 117 : 17);
    this.cluster = new Cluster(world, mistake, hasTransactions, usesMapDb, home);
    this.keeper = new ShardKeeper(cluster);
    this.faults = new FaultInjector(cluster, keeper);
    // The checks of watches infer the position of a group from that of the only other one.
    for (int i = 0; cluster.groupIds().size() == 2 && i < WATCHERS; i++) {
      int tenantId = Catalog.TENANTS.get(i % Catalog.TENANTS.size());
      watchers.add(new SimulatedWatcher(cluster, i, tenantId));
    }
    RevisionFloors floors = new RevisionFloors(world);
    for (int i = 0; i < CLIENTS; i++) {
      int tenantId = Catalog.TENANTS.get(i % Catalog.TENANTS.size());
      clients.add(new SimulatedClient(cluster, i, tenantId, OPERATIONS, history, floors));
    }
    // Compactions cut scans and watches short, so most runs have none.
    if (mistake == Mistake.NONE && Math.floorMod(seed, 3) == 1) {
      for (int tenantId : Catalog.TENANTS) {
        retrying.add(
            new RetriedRequests(
                cluster, tenantId, () -> clients.stream().allMatch(SimulatedClient::isDone)));
      }
    }
  }

  /**
   * Runs a seed.
   *
   * @param parent of the run's files, which are removed
   * @param listener gets the trace as it grows; null for none
   * @throws InvariantViolation when an invariant is
   */
  static Report run(long seed, Mistake mistake, Path parent, @Nullable Consumer<String> listener) {
    return run(seed, mistake, mistake.isOfTransactions(), parent, listener);
  }

  /** Runs a seed, with or without transactions. */
  static Report run(
      long seed,
      Mistake mistake,
      boolean hasTransactions,
      Path parent,
      @Nullable Consumer<String> listener) {
    Path home = parent.resolve("seed-" + seed);
    try {
      return new Simulation(seed, mistake, hasTransactions, home, listener).run();
    } finally {
      delete(home);
    }
  }

  private Report run() {
    runUntil(() -> clients.stream().allMatch(SimulatedClient::isDone), WORK_NANOS);
    world.require(
        clients.stream().allMatch(SimulatedClient::isDone),
        Invariant.EVERY_CALL_ENDS,
        () -> "clients still wait");
    faults.relent();
    watchers.forEach(SimulatedWatcher::settle);
    if (cluster.hasTransactions() && world.breach() == null) {
      requireLocksToEnd();
    }
    runUntil(this::isCalm, CALM_NANOS);
    world.require(
        isCalm(), Invariant.REPLICAS_CONVERGE, () -> "not calm after " + CALM_NANOS / MS + " ms");
    if (world.breach() == null) {
      FinalChecks.of(world, cluster, history.all());
      watchers.forEach(watcher -> WatchChecks.of(world, cluster, watcher));
    }
    World.Breach breach = world.breach();
    cluster.nodes().forEach(node -> node.crash(false));
    if (breach != null) {
      throw new InvariantViolation(seed, cluster.hasTransactions(), breach, trace);
    }
    boolean hasCompactedATenant =
        cluster.groupIds().stream()
            .anyMatch(id -> cluster.reference(id).state().hasCompactedATenant());
    return new Report(
        trace.hash(),
        trace.steps(),
        history.all(),
        world.nowNanos(),
        hasCompactedATenant,
        retrying.stream().mapToInt(RetriedRequests::retries).sum(),
        keeper.mover().counts(),
        world.coverage());
  }

  /** A deadlock would last until the transfers' deadlines, which are later than this waits. */
  private void requireLocksToEnd() {
    runUntil(() -> keeper.isIdle() && !hasLocksOrExpiries(), CALM_NANOS);
    world.require(
        !hasLocksOrExpiries(),
        Invariant.LOCKS_END,
        () -> "an intent, a record, a lease or a key with a TTL remains");
    List<SerialModel.Request> transfers =
        Stream.of(1, 2)
            .flatMap(_ -> clients.stream())
            .map(client -> client.transactions().transferPatiently())
            .toList();
    Condition areDone =
        () ->
            transfers.stream().allMatch(SerialModel.Request::isCommitted) && !hasLocksOrExpiries();
    runUntil(areDone, 5_000 * MS);
    world.require(
        areDone.holds(),
        Invariant.LOCKS_END,
        () -> "concurrent transfers have not ended without faults");
  }

  private boolean hasLocksOrExpiries() {
    return cluster.groupIds().stream()
            .map(id -> cluster.reference(id).state())
            .anyMatch(state ->
                !state.leases.isEmpty() || Catalog.TENANTS.stream().anyMatch(state.commits::has))
        || cluster.hasExpiringKeys();
  }

  private interface Condition {
    boolean holds();
  }

  private void runUntil(Condition condition, long atMostNanos) {
    long until = world.nowNanos() + atMostNanos;
    while (world.breach() == null && world.nowNanos() < until && !condition.holds()) {
      world.runUntil(world.nowNanos() + SLICE_NANOS);
    }
  }

  private boolean isCalm() {
    return keeper.isIdle()
        && cluster.gateways().stream().allMatch(gateway -> gateway.dispatcher().idle())
        && watchers.stream().allMatch(SimulatedWatcher::isAtEnd)
        && cluster.groupIds().stream().allMatch(this::hasConverged);
  }

  private boolean hasConverged(String groupId) {
    long last = cluster.reference(groupId).lastIndex();
    for (SimulatedNode node : cluster.nodes()) {
      SimulatedReplica replica = node.replica(groupId);
      if (replica == null || replica.raft().applying().appliedIndex() != last) {
        return false;
      }
    }
    // What ends by itself has ended by then: clients make no key and no lease of more than seconds.
    SimulatedReplica leader = cluster.leaderOf(groupId);
    // Only request ids last longer.
    return leader != null
        && leader.group().machine().nextExpiryMs() > leader.group().nowMs() + 60_000;
  }

  private static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
