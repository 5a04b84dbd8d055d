package io.quorate.storage.background.erase;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.Await;
import io.quorate.storage.data.apply.saving.SavedReplica;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.ReplicaFactory;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes over a real store and real snapshots. The test stands in for Raft and for the node. */
final class PassRunnerTest {
  @TempDir Path directory;
  private SavedReplica saved;
  private Replicas replicas;
  private ErasureLedger ledger;
  private PassRunner runner;
  private Path snapshot;
  private long snapshotIndex;
  private long droppedIndex;
  private int logRewrites;

  @BeforeEach
  void open() {
    saved = new SavedReplica(directory);
    Node node = new Node();
    replicas = new Replicas("n1", node, () -> 0, new DamageCounts());
    replicas.open("g1", List.of("n1"), 0);
    Await.until(() -> replicas.serving("g1").isPresent());
    ledger = new ErasureLedger(directory.resolve("erasure"));
    runner = new PassRunner(replicas, ledger, new ErasureTimes(40), node);
  }

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void aStuckStoreDelaysNeitherTheLogNorLaterRounds() {
    try (StateView view = saved.machine.view();
        var pin = view.handle().store().pin()) {
      for (int rounds = 1; rounds <= 2; rounds++) {
        long round = finishRound();
        assertThat(pin.position().appliedIndex()).isLessThan(round);
        tick();
        assertThat(droppedIndex).isEqualTo(round);
        assertThat(logRewrites).isEqualTo(rounds);
        assertThat(ledger.of("g1").needsPass()).isTrue();
      }
    }
    tick();
    assertThat(ledger.of("g1").needsPass()).isFalse();
  }

  @Test
  void anInstalledSnapshotWithPurgedDataIsErasedAgainInAQuietGroup() throws IOException {
    finishRound();
    tick();
    assertThat(ledger.of("g1").needsPass()).isFalse();
    try (SavedReplica leader = new SavedReplica(Files.createDirectory(directory.resolve("n2")))) {
      leader.finishErasureRound();
      leader.put("later", new byte[1]);
      leader.machine.saver().saveIncrement();
      leader.reportFreeBytes(0);
      snapshot = leader.saveSnapshot();
      snapshotIndex = leader.machine.appliedIndex();
    }
    long installed = snapshotIndex;
    assertThat(saved.machine.loadSnapshot(snapshot)).isTrue();

    runner.tick();
    assertThat(ledger.of("g1").needsPass()).isTrue();
    tick();
    assertThat(ledger.of("g1").needsPass()).isFalse();
    assertThat(droppedIndex).isGreaterThan(installed);
  }

  private long finishRound() {
    long round = saved.finishErasureRound();
    ledger.update("g1", known -> known.seeing(round, false, false));
    return round;
  }

  private void tick() {
    for (int step = 0; step < 5; step++) {
      runner.tick();
    }
  }

  private Object answerForRaft(Object proxy, Method method, Object[] arguments) throws IOException {
    return switch (method.getName()) {
      case "groupId" -> "g1";
      case "isLeader" -> false;
      case "isSnapshotIntact" -> true;
      case "snapshotDirectory" -> snapshot;
      case "status" ->
          new RaftReplica.Status("follower", 1, null, 0, 0, 0, 0, 1, 0, snapshotIndex, List.of());
      case "snapshot" -> {
        snapshot = saved.saveSnapshot();
        snapshotIndex = saved.machine.appliedIndex();
        yield CompletableFuture.completedFuture(null);
      }
      case "dropUpTo" -> {
        droppedIndex = (long) arguments[0];
        yield true;
      }
      default -> null;
    };
  }

  private final class Node implements ReplicaFactory, Eraser.Host {
    @Override
    public ReplicaState.Serving open(String groupId, List<String> voters, long joinedEpoch) {
      Object raft =
          Proxy.newProxyInstance(
              RaftReplica.class.getClassLoader(),
              new Class<?>[] {RaftReplica.class},
              PassRunnerTest.this::answerForRaft);
      Group group =
          new Group(
              (RaftReplica) raft,
              saved.machine,
              GroupLimits.DEFAULT,
              MemoryBudget.ofHeap(),
              Runnable::run,
              new GroupClock(1_000, System::currentTimeMillis, System::nanoTime),
              () -> false);
      return new ReplicaState.Serving(group, saved::close);
    }

    @Override
    public void delete(String groupId) {}

    @Override
    public boolean isDiskFull() {
      return false;
    }

    @Override
    public boolean hasFormatLevel() {
      return true;
    }

    @Override
    public boolean readsBefore(Group group, long revision) {
      return false;
    }

    @Override
    public long freeBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public SnapshotArchive archiveOf(String groupId) {
      return new SnapshotArchive(directory, groupId, 3);
    }

    @Override
    public void rewriteLog() {
      logRewrites++;
    }

    @Override
    public void appendEntry(Group group) {
      saved.put("entry", new byte[1]);
    }
  }
}
