package io.quorate.storage.background.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotScrubTest {
  @TempDir Path directory;

  @Test
  void aSnapshotIsRequestedAgainAfterAConflictButNotAfterAFailure() {
    Queue<ErrorCode> errors =
        new ArrayDeque<>(List.of(ErrorCode.CONFLICT, ErrorCode.INTERNAL, ErrorCode.INTERNAL));
    GroupStateMachine machine =
        GroupStateMachine.open(
            "g1", directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    Group group =
        new Group(
            withDamagedSnapshot(new LocalReplica(new LocalLog(), machine), errors),
            machine,
            GroupLimits.DEFAULT,
            MemoryBudget.ofHeap(),
            Runnable::run,
            new GroupClock(1_000, System::currentTimeMillis, System::nanoTime),
            () -> false);
    try {
      assertThat(new SnapshotScrub(group, new PeerScrubs("n1", null, null)).run(bytes -> {}))
          .isTrue();

      assertThat(errors).hasSize(1);
      assertThat(machine.saver().needsFullSnapshot()).isTrue();
    } finally {
      group.close();
    }
  }

  /** A replica that knows no leader, and whose new snapshots fail with the given errors. */
  private static RaftReplica withDamagedSnapshot(RaftReplica replica, Queue<ErrorCode> errors) {
    InvocationHandler calls =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "isSnapshotIntact" -> false;
              case "leaderId" -> null;
              case "snapshot" -> CompletableFuture.failedFuture(errors.remove().error("failed"));
              default -> method.invoke(replica, arguments);
            };
    return (RaftReplica)
        Proxy.newProxyInstance(
            RaftReplica.class.getClassLoader(), new Class<?>[] {RaftReplica.class}, calls);
  }
}
