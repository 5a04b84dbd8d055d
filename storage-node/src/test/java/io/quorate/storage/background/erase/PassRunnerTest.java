package io.quorate.storage.background.erase;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.saving.SavedReplica;
import io.quorate.storage.data.apply.state.StateView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The passes of a group's only replica. */
final class PassRunnerTest {
  @TempDir Path directory;
  private ErasingNode node;

  @BeforeEach
  void open() throws IOException {
    node = new ErasingNode("n1", directory, new ErasingNode.Cluster(), new ErasureTimes(40));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aStuckStoreDelaysNeitherTheLogNorLaterRounds() {
    try (StateView view = node.saved.machine.view();
        var pin = view.handle().store().pin()) {
      for (int rounds = 1; rounds <= 2; rounds++) {
        long round = node.finishRound();
        assertThat(pin.position().appliedIndex()).isLessThan(round);
        tick();
        assertThat(node.droppedIndex).isEqualTo(round);
        assertThat(node.logRewrites).isEqualTo(rounds);
        assertThat(node.needsPass()).isTrue();
      }
    }
    tick();
    assertThat(node.needsPass()).isFalse();
  }

  @Test
  void anInstalledSnapshotWithPurgedDataIsErasedAgainInAQuietGroup() throws IOException {
    node.finishRound();
    tick();
    assertThat(node.needsPass()).isFalse();
    try (SavedReplica leader = new SavedReplica(Files.createDirectory(directory.resolve("n2")))) {
      leader.finishErasureRound();
      leader.put("later", new byte[1]);
      leader.machine.saver().saveIncrement();
      leader.reportFreeBytes(0);
      node.snapshot = leader.saveSnapshot();
      node.snapshotIndex = leader.machine.appliedIndex();
    }
    long installed = node.snapshotIndex;
    assertThat(node.saved.machine.loadSnapshot(node.snapshot)).isTrue();

    node.runner.tick();
    assertThat(node.needsPass()).isTrue();
    tick();
    assertThat(node.needsPass()).isFalse();
    assertThat(node.droppedIndex).isGreaterThan(installed);
  }

  @Test
  void aReplicaThatHasLostItsStoreFirstCatchesUpWithTheRound() {
    node.ledger.update("g1", known -> known.seeing(3, false, false));

    tick();
    assertThat(node.runner.obstacle("g1")).contains("has not caught up");

    node.finishRound();
    tick();
    assertThat(node.needsPass()).isFalse();
  }

  @Test
  void aStateFromBeforeTheErasedRoundNeedsItsPassOnlyWhenItReachesThatRoundAgain() {
    ErasureProgress lost =
        ErasureProgress.NONE.seeing(5, false, false).erased(5).seeing(0, false, false);

    assertThat(lost.needsPass()).isFalse();
    assertThat(lost.seeing(5, false, false).needsPass()).isTrue();
  }

  @Test
  void anotherSnapshotInProgressIsNoFailure() {
    node.finishRound();
    node.pendingSnapshot = CompletableFuture.failedFuture(ErrorCode.CONFLICT.error("busy"));
    for (int attempt = 0; attempt < 3; attempt++) {
      node.runner.tick();
      assertThat(node.runner.obstacle("g1")).isEqualTo("a full snapshot is being written");
    }
    node.pendingSnapshot = null;
    tick();
    assertThat(node.needsPass()).isFalse();
  }

  private void tick() {
    for (int step = 0; step < 5; step++) {
      node.runner.tick();
    }
  }
}
