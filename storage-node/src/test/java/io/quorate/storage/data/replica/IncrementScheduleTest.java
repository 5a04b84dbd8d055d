package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class IncrementScheduleTest {
  private long nowMs;
  private boolean isDiskFull;
  private final IncrementSchedule schedule = new IncrementSchedule(() -> nowMs);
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

    void writeAndCompact() {
      replica.put("key", new byte[10]);
      replica.apply(new Command.Compact(replica.machine.position().revision()));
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
    schedule.tick(List.of(small.group, large.group), isDiskFull);
  }

  @Test
  void onlyACompactionCausesAnIncrementAndAtMostOnceAMinute() {
    large.replica.put("key", new byte[100_000]);
    small.writeAndCompact();
    tickAfter(1);
    assertThat(small.isSaved()).isTrue();

    small.writeAndCompact();
    tickAfter(IncrementSchedule.PAUSE_MS - 1);
    assertThat(small.isSaved()).isFalse();
    tickAfter(1);
    assertThat(small.isSaved()).isTrue();
    assertThat(large.isSaved()).isFalse();
  }

  @Test
  void aFailureOfOneGroupIsRetriedAndDoesNotStopTheOthers() {
    small.writeAndCompact();
    large.writeAndCompact();
    small.disk.setFull(true);
    tickAfter(1);
    assertThat(large.isSaved()).isTrue();
    assertThat(small.isSaved()).isFalse();

    small.disk.setFull(false);
    tickAfter(IncrementSchedule.PAUSE_MS);
    assertThat(small.isSaved() || small.requestedSnapshots == 1).isTrue();
  }

  @Test
  void nothingIsWrittenWhileTheDiskIsFull() {
    large.writeAndCompact();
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
  void aFullSnapshotIsRequestedOnceAMinute() {
    large.saver.requireFullSnapshot();
    tickAfter(1);
    tickAfter(IncrementSchedule.PAUSE_MS - 1);
    assertThat(large.requestedSnapshots).isEqualTo(1);
    tickAfter(1);
    assertThat(large.requestedSnapshots).isEqualTo(2);
  }
}
