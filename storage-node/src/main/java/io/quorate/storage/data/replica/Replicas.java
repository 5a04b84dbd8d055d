package io.quorate.storage.data.replica;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.finding.DamageCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All replicas of this node. They are opened and closed on a bounded pool, since each waits for its
 * disk and for its threads, and there may be many. Thread-safe.
 */
public final class Replicas implements Groups, AutoCloseable {
  private static final int THREADS = 4;

  private final FailureDiagnosis diagnosis;
  private final RepairLimit repairs;
  private final ReplicaFactory factory;

  private final ConcurrentMap<String, Replica> replicas = new ConcurrentSkipListMap<>();
  private final ExecutorService pool;
  private volatile boolean closed;

  /**
   * @param repairsPerDay the limit of automatic repairs for each replica
   */
  public Replicas(
      String nodeId, ReplicaFactory factory, IntSupplier repairsPerDay, DamageCounts damage) {
    this.repairs = new RepairLimit(repairsPerDay);
    this.diagnosis = new FailureDiagnosis(nodeId, repairs, damage);
    this.factory = factory;

    this.pool = Executors.newFixedThreadPool(THREADS, new DefaultThreadFactory("replicas", true));
  }

  /** Starts to open a replica, unless it already exists. */
  public void open(String groupId, List<String> voters, long joinedEpoch) {
    if (closed) {
      return;
    }
    Replica fresh = new Replica(diagnosis, groupId, voters, joinedEpoch);
    if (replicas.putIfAbsent(groupId, fresh) == null) {
      pool.execute(() -> fresh.open(factory));
    }
  }

  /** Closes a replica that has left its group, and deletes its data; blocks. */
  public void delete(Replica replica) {
    if (!closed) {
      if (replica.needsRepair()) {
        repairs.repaired(replica.groupId(), MonotonicClock.nowMs());
      }
      replica.close();
      factory.delete(replica.groupId());
      replicas.remove(replica.groupId());
    }
  }

  /** Ascending by group. */
  public Collection<Replica> all() {
    return replicas.values();
  }

  /** The groups of the replicas that serve. */
  public Stream<Group> serving() {
    return all().stream().flatMap(replica -> replica.serving().stream());
  }

  /** The groups that this node leads. */
  public Stream<Group> led() {
    return serving().filter(group -> group.replica().isLeader());
  }

  public Optional<Replica> find(String groupId) {
    return Optional.ofNullable(replicas.get(groupId));
  }

  @Override
  public Optional<Group> serving(String groupId) {
    Replica replica = replicas.get(groupId);
    return replica == null ? Optional.empty() : replica.serving();
  }

  /** Returns the id of a group, or fails if this node has no replica of it. */
  public String requireHosted(String groupId) {
    if (find(groupId).isEmpty()) {
      throw ErrorCode.NOT_FOUND.error(whyNotServing(groupId));
    }
    return groupId;
  }

  @Override
  public String whyNotServing(String groupId) {
    Replica replica = replicas.get(groupId);
    if (replica == null) {
      return "no replica of group " + groupId + " is on this node";
    }
    ReplicaState state = replica.state();
    if (state instanceof ReplicaState.Starting) {
      return "the replica of group " + groupId + " is starting";
    }
    return state instanceof ReplicaState.Closed
        ? "the node is shutting down"
        : "the replica of group " + groupId + " failed";
  }

  /** Retires replicas that failed since the last call. Blocks while one closes. */
  public void retireFailed() {
    replicas.values().forEach(Replica::retireIfFailed);
  }

  /** Starts to reopen failed replicas that can be rebuilt, unless the disk is full. */
  public void rebuildFailed() {
    if (closed || factory.isDiskFull()) {
      return;
    }
    for (Replica replica : replicas.values()) {
      if (replica.beginRebuildIfDue()) {
        pool.execute(() -> replica.open(factory));
      }
    }
  }

  /** The replicas that the cluster may repair by itself: by group, the epoch at which it joined. */
  public Map<String, Long> toRepair() {
    return all().stream()
        .filter(Replica::needsRepair)
        .filter(replica -> repairs.allows(replica.groupId(), MonotonicClock.nowMs()))
        .collect(Collectors.toMap(Replica::groupId, Replica::joinedEpoch));
  }

  /** Closes all and waits, since what they use is closed next. */
  @Override
  public void close() {
    closed = true;
    List<CompletableFuture<?>> closing = new ArrayList<>();
    for (Replica replica : replicas.values()) {
      closing.add(CompletableFuture.runAsync(replica::close, pool));
    }
    CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new)).join();
    pool.shutdown();
  }

  /** The highest replication lag, in entries, in the groups that this node leads. */
  public double maxLagEntries() {
    return led().mapToLong(group -> group.replica().status().maxLagEntries()).max().orElse(0);
  }

  /** Counts the replicas that stopped serving after a fault. */
  public long countFailed() {
    return all().stream().filter(replica -> replica.state() instanceof ReplicaState.Failed).count();
  }
}
