package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.group.Admission;
import io.quorate.storage.data.group.Expirer;
import io.quorate.storage.data.group.FixedHost;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.group.Housekeeping;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/** One group's replica on one node, put together as the product does it, on the model of Raft. */
record SimulatedReplica(String nodeId, Group group, SimulatedRaft raft, Path stateHome) {
  /** Small, so that runs of a few hundred operations meet every bound. */
  static final GroupLimits LIMITS =
      new GroupLimits(3, 8, 2_048, 40, 16_384, 48, 4, 4_096, 100, 100);

  private static final Housekeeping.Settings HOUSEKEEPING =
      new Housekeeping.Settings(60, 1_200, 60, Long.MAX_VALUE, 150);

  private static final Housekeeping.Settings WITH_BYTE_LIMIT =
      new Housekeeping.Settings(60, 1_200, 60, 200, 150);

  static SimulatedReplica open(
      ReplicaSite site,
      ReplicaDisk disk,
      Engine engine,
      ReferenceGroup reference,
      SimulatedNode node) {
    World world = site.world();
    Executor background =
        task -> site.process().after(world.between(MS, 60 * MS), "background", task);
    Executor reads =
        task -> {
          if (world.chance(site.rates().busyPerMille)) {
            throw new RejectedExecutionException("simulated");
          }
          site.process().after(world.between(10_000, MS), "read", task);
        };
    Path home = engine.home(site.groupId());
    GroupStateMachine machine =
        GroupStateMachine.open(
            site.groupId(),
            home.resolve("state"),
            engine.stores(),
            engine.snapshots(site, home),
            background);
    SimulatedRaft raft = new SimulatedRaft(site, disk, machine, reference, home.resolve("raft"));
    LongSupplier monotonicNanos =
        site.mistake() == Mistake.WALL_CLOCK
            ? () -> world.nowNanos() + node.clockLeapsMs() * MS
            : world::nowNanos;
    GroupClock clock =
        new GroupClock(
            SimulatedRaft.ELECTION_NANOS / MS,
            node::clockMs,
            monotonicNanos,
            (delayMs, task) -> after(site, delayMs, task));
    Group group =
        new Group(raft, machine, LIMITS, MemoryBudget.ofHeap(), reads, clock, node::isDiskFull);
    new Expirer(group, clock.timer()).start();
    // Odd seeds compact single tenants and keep request ids. Even ones don't, as during an upgrade.
    // Nor do runs with a mistake, so that rare mistakes show at their known seeds.
    boolean isByTenant = site.mistake() == Mistake.NONE && world.seed() % 2 != 0;
    group.admitBy(
        new Admission() {
          @Override
          public boolean keepsRequestIds() {
            return isByTenant;
          }
        });
    Housekeeping housekeeping =
        new Housekeeping(
            group,
            () -> isByTenant ? WITH_BYTE_LIMIT : HOUSEKEEPING,
            FixedHost.of(isByTenant ? upgraded(node) : CatalogView.getDefaultInstance()),
            tenantId -> 0,
            () -> world.nowNanos() / MS);
    tick(site, housekeeping, group);
    return new SimulatedReplica(site.nodeId(), group, raft, home.resolve("state"));
  }

  private static CatalogView upgraded(SimulatedNode node) {
    FormatLevel level = node.hasTransactions() ? FormatLevel.SUPPORTED : FormatLevel.LARGE_DATA;
    return CatalogView.newBuilder()
        .setCluster(ClusterRecord.newBuilder().setFormatLevel(level.number()))
        .build();
  }

  /** Gives what cancels it. */
  private static Runnable after(ReplicaSite site, long delayMs, Runnable task) {
    boolean[] isCancelled = new boolean[1];
    site.process()
        .after(
            delayMs * MS,
            "expiry",
            () -> {
              if (!isCancelled[0]) {
                task.run();
              }
            });
    return () -> isCancelled[0] = true;
  }

  private static void tick(ReplicaSite site, Housekeeping housekeeping, Group group) {
    site.process()
        .after(
            HOUSEKEEPING.intervalMs() * MS,
            "housekeeping",
            () -> {
              // Marks add entries, and would move the seeds at which rare mistakes show.
              if (site.mistake() == Mistake.NONE) {
                group.markTime();
                group.followTime();
              }
              housekeeping.tick();
              group.endLongWaits();
              tick(site, housekeeping, group);
            });
  }
}
