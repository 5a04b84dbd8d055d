package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.SortedBlock;
import io.quorate.storage.data.apply.saving.SavedReplica;
import io.quorate.storage.data.apply.saving.StateSaver;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.file.SimulatedDisk;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class IncrementScheduleTest {
  private static final int LIMIT = 64_000;
  private static final int SMALL_VALUE_BYTES = 2_000;

  private long nowMs;
  private boolean isDiskFull;
  private boolean isRestoring;
  private final IncrementSchedule schedule = new IncrementSchedule(LIMIT, () -> nowMs);
  private final Member large = new Member();
  private final Member small = new Member();

  /** A group whose entries the test applies itself, and whose Raft only counts snapshots. */
  private static final class Member {
    final SimulatedDisk disk = new SimulatedDisk();
    final SavedReplica replica = new SavedReplica(disk.root(), new InMemoryStores(), 1, 0);
    final StateSaver saver = replica.machine.saver();
    final Group group;
    int requestedSnapshots;

    Member() {
      RaftReplica local = new LocalReplica(new LocalLog(), replica.machine);
      InvocationHandler counting =
          (proxy, method, arguments) -> {
            if (!method.getName().equals("snapshot")) {
              return method.invoke(local, arguments);
            }
            requestedSnapshots++;
            return CompletableFuture.completedFuture(null);
          };
      Class<?>[] types = {RaftReplica.class};
      RaftReplica raft =
          (RaftReplica) Proxy.newProxyInstance(Member.class.getClassLoader(), types, counting);
      GroupClock clock = new GroupClock(1_000, () -> 0, () -> 0);
      group =
          new Group(
              raft,
              replica.machine,
              GroupLimits.DEFAULT,
              MemoryBudget.ofHeap(),
              Runnable::run,
              clock,
              () -> false);
    }

    void write(int bytes) {
      for (int left = bytes; left > 0; left -= SMALL_VALUE_BYTES) {
        replica.put("key", new byte[Math.min(left, SMALL_VALUE_BYTES)]);
      }
    }

    void ingest(Operation.Ingest.Mode mode, String key, int bytes) {
      byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
      SortedBlock block = new SortedBlock.Builder(0).add(keyBytes, new byte[bytes], 0).build();
      replica.apply(new Command.AssignShards(1, 0, 0, 1, true));
      replica.apply(new Command.Data(new Operation.Ingest(1, 0, 1, mode, 0, block)));
    }

    boolean isSaved() {
      return saver.savedPosition().equals(replica.machine.position());
    }
  }

  @AfterEach
  void close() {
    large.group.close();
    small.group.close();
  }

  private void tickAfter(long ms) {
    nowMs += ms;
    schedule.tick(List.of(small.group, large.group), isDiskFull, isRestoring);
  }

  @Test
  void theLargestGroupSavesOnceAllTogetherPassTheLimit() {
    large.write(40_000);
    small.write(20_000);
    tickAfter(1);
    assertThat(large.isSaved()).isFalse();

    small.write(10_000);
    tickAfter(1);

    assertThat(large.isSaved()).isTrue();
    assertThat(small.isSaved()).isFalse();
  }

  @Test
  void theNewKeysOfARestoreAreSavedWhenItEnds() {
    isRestoring = true;
    large.ingest(Operation.Ingest.Mode.IF_ABSENT, "new", 2 * LIMIT);
    tickAfter(1);
    tickAfter(IncrementSchedule.IDLE_MS);
    assertThat(large.isSaved()).isFalse();

    isRestoring = false;
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void newKeysDoNotWaitForEverForAStuckRestore() {
    isRestoring = true;
    large.ingest(Operation.Ingest.Mode.IF_ABSENT, "new", 2 * LIMIT);
    tickAfter(1);
    tickAfter(IncrementSchedule.MAX_POSTPONED_MS - 1);
    assertThat(large.isSaved()).isFalse();

    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void otherWritesAreSavedDuringARestoreToo() {
    isRestoring = true;
    large.ingest(Operation.Ingest.Mode.IF_ABSENT, "new", 4 * LIMIT);
    large.write(2 * LIMIT);
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();

    large.ingest(Operation.Ingest.Mode.OVERWRITE, "new", 16 * LIMIT);
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void largeValuesCountAtASixteenthOfTheirSize() {
    large.replica.put("key", new byte[15 * LIMIT]);
    tickAfter(1);
    assertThat(large.isSaved()).isFalse();

    large.replica.put("key", new byte[LIMIT]);
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void anIdleGroupSavesUnlessItsWritesAreVeryFew() {
    large.write(2_000);
    small.write(10);
    tickAfter(1);
    tickAfter(IncrementSchedule.IDLE_MS - 1);
    assertThat(large.isSaved()).isFalse();

    tickAfter(1);

    assertThat(large.isSaved()).isTrue();
    assertThat(small.isSaved()).isFalse();
  }

  @Test
  void aCompactionCausesAnIncrementAtMostOnceAMinute() {
    writeAndCompact();
    tickAfter(1);
    assertThat(small.isSaved()).isTrue();

    writeAndCompact();
    tickAfter(IncrementSchedule.RETRY_MS - 1);
    assertThat(small.isSaved()).isFalse();
    tickAfter(1);
    assertThat(small.isSaved()).isTrue();
  }

  private void writeAndCompact() {
    small.write(10);
    small.replica.apply(new Command.Compact(small.replica.machine.position().revision()));
  }

  @Test
  void aGroupPausesAfterAFailureWithoutMakingTheOthersSave() {
    large.write(2 * LIMIT);
    large.disk.setFull(true);
    tickAfter(1);
    large.disk.setFull(false);

    small.write(10);
    tickAfter(IncrementSchedule.RETRY_MS - 1);
    assertThat(large.isSaved()).isFalse();
    assertThat(small.isSaved()).isFalse();

    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void nothingIsWrittenWhileTheDiskIsFull() {
    large.write(2 * LIMIT);
    small.saver.requireFullSnapshot();
    isDiskFull = true;
    tickAfter(1);
    assertThat(large.isSaved()).isFalse();
    assertThat(small.requestedSnapshots).isZero();

    isDiskFull = false;
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
  }

  @Test
  void aFullSnapshotIsRequestedOnceAMinuteAndIncrementsResumeRightAfterIt() throws IOException {
    large.write(10);
    large.saver.requireFullSnapshot();
    tickAfter(1);
    tickAfter(IncrementSchedule.RETRY_MS - 1);
    assertThat(large.requestedSnapshots).isEqualTo(1);
    tickAfter(1);
    assertThat(large.requestedSnapshots).isEqualTo(2);

    large.replica.saveSnapshot();
    large.write(2 * LIMIT);
    tickAfter(1);

    assertThat(large.isSaved()).isTrue();
  }
}
