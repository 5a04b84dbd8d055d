package io.quorate.storage.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.storage.apply.GroupStateMachine;
import io.quorate.storage.group.Expirer;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.GroupClock;
import io.quorate.storage.group.GroupLimits;
import io.quorate.storage.group.Housekeeping;
import io.quorate.storage.health.DiskSpace;
import io.quorate.storage.health.Findings;
import io.quorate.storage.identity.DataDirectory;
import io.quorate.storage.metrics.GroupMetrics;
import io.quorate.storage.mvcc.MvccStores;
import io.quorate.storage.raft.RaftReplica;
import io.quorate.storage.raft.RaftReplica.Member;
import io.quorate.storage.raft.jraft.JRaftEngine;
import io.quorate.storage.raft.log.LogDamage;
import io.quorate.storage.raft.log.LogDamageException;
import io.quorate.storage.replica.GroupSnapshots;
import io.quorate.storage.replica.OpenReplica;
import io.quorate.storage.replica.Replica;
import io.quorate.storage.replica.ReplicaFactory;
import io.quorate.storage.replica.ReplicaFailure;
import io.quorate.storage.replica.SnapshotArchives;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;

/**
 * Assembles replicas: state machine, Raft, and the group's service on top.
 *
 * @param reads runs scans, with fair queueing between tenants; bounded
 * @param background writes snapshots one at a time, so that a node with many groups keeps capacity
 *     for requests
 * @param stopping while true, snapshots are neither written nor loaded
 * @param tenantWindowMs how far back a tenant may read; 0: as far as there is history
 * @param metrics the node's registry, which gets each group's meters
 * @param opened notified of each group that is opened
 */
record EngineReplicas(
    DataDirectory directory,
    MvccStores stores,
    SnapshotArchives archives,
    BackgroundThrottle throttle,
    JRaftEngine raft,
    DiskSpace disk,
    Executor reads,
    Executor background,
    BooleanSupplier stopping,
    ScheduledExecutorService scheduler,
    Housekeeping.Settings housekeeping,
    IntToLongFunction tenantWindowMs,
    MeterRegistry metrics,
    Consumer<Group> opened)
    implements ReplicaFactory {

  @Override
  public OpenReplica open(String groupId, List<String> voters, long joinedEpoch) {
    Path home = archives.home(groupId);
    createLog(groupId, voters, joinedEpoch);
    AtomicBoolean closing = new AtomicBoolean();
    GroupSnapshots snapshots =
        new GroupSnapshots(
            groupId,
            () -> directory.identity().clusterId(),
            archives.of(groupId),
            throttle,
            () -> closing.get() || stopping.getAsBoolean());
    GroupStateMachine machine =
        GroupStateMachine.open(groupId, home.resolve("state"), stores, snapshots, background);
    List<Member> members =
        voters.stream().map(nodeId -> new Member(nodeId, false, 0, 0, false)).toList();
    RaftReplica replica = openRaft(groupId, members, machine, home);
    Group group = new Group(replica, machine, GroupLimits.DEFAULT, reads, clock(), disk);
    opened.accept(group);
    Housekeeping upkeep =
        new Housekeeping(
            group,
            housekeeping,
            tenantWindowMs,
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    upkeep.start(scheduler);
    Expirer expirer = new Expirer(group, Expirer.Timer.of(scheduler));
    expirer.start();
    return new OpenReplica(group, upkeep, expirer, new GroupMetrics(metrics, group), closing);
  }

  private GroupClock clock() {
    return new GroupClock(
        raft.options().electionTimeoutMs(), System::currentTimeMillis, System::nanoTime);
  }

  /**
   * Creates the log of a new replica. A known replica without a log has lost it, and then fails to
   * open.
   */
  private void createLog(String groupId, List<String> voters, long joinedEpoch) {
    if (!raft.log().exists(groupId) && !directory.identity().replicas().containsKey(groupId)) {
      raft.log().create(groupId);
    }
    directory.recordReplica(groupId, voters, joinedEpoch);
  }

  @Override
  public boolean isDiskFull() {
    return disk.getAsBoolean();
  }

  /** The node identity is changed last, so a deletion that a crash interrupts is repeated. */
  @Override
  public void delete(String groupId) {
    raft.log().destroy(groupId);
    archives.delete(groupId);
    directory.forgetReplica(groupId);
  }

  private RaftReplica openRaft(
      String groupId, List<Member> members, GroupStateMachine machine, Path home) {
    try {
      return raft.open(groupId, members, machine, home);
    } catch (LogDamageException e) {
      machine.close();
      LogDamage damage = e.damage();
      String code = damage.kind().name().toLowerCase(Locale.ROOT);
      String message = "Group " + groupId + ": " + damage.found() + ".";
      String remedy = Replica.repair(directory.identity().nodeId(), groupId);
      throw new ReplicaFailure(Findings.error(code, message, remedy), e);
    } catch (RuntimeException e) {
      Throwable reason = machine.failure();
      machine.close();
      throw reason instanceof RuntimeException failure ? failure : e;
    }
  }
}
