package io.quorate.storage.background.backup;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Makes a group on the fake replica and the fake engine, with shard 0 of tenant 1. */
public final class GroupHarness {
  public static final int TENANT = 1;
  public static final long EPOCH = 5;

  private GroupHarness() {}

  public static Group group(Path directory, BooleanSupplier diskFull) {
    return group(directory, diskFull, 0);
  }

  /** A group whose time is behind the wall clock, as after an outage of that length. */
  public static Group group(Path directory, BooleanSupplier diskFull, long lagMs) {
    AtomicLong behindMs = new AtomicLong(lagMs);
    Group group = group(directory, diskFull, () -> System.currentTimeMillis() - behindMs.get());
    behindMs.set(0);
    return group;
  }

  public static Group group(Path directory, BooleanSupplier diskFull, LongSupplier wallClockMs) {
    Group group = open("g1", directory, diskFull, wallClockMs);
    var _ =
        group
            .propose(new Command.AssignShards(TENANT, 0, 0, EPOCH, true))
            .toCompletableFuture()
            .join();
    return group;
  }

  /** A group without shards. */
  public static Group emptyGroup(String groupId, Path directory) {
    return emptyGroup(groupId, directory, System::currentTimeMillis);
  }

  public static Group emptyGroup(String groupId, Path directory, LongSupplier wallClockMs) {
    return open(groupId, directory, () -> false, wallClockMs);
  }

  private static Group open(
      String groupId, Path directory, BooleanSupplier diskFull, LongSupplier wallClockMs) {
    GroupStateMachine machine =
        GroupStateMachine.open(
            groupId, directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    return new Group(
        new LocalReplica(groupId, new LocalLog(), machine),
        machine,
        GroupLimits.DEFAULT,
        MemoryBudget.ofHeap(),
        Runnable::run,
        new GroupClock(1_000, wallClockMs, System::nanoTime),
        diskFull);
  }
}
