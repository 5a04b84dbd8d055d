package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that is started again without having been closed has the files that a kill leaves. */
final class KilledReplicaTest {
  private static final byte[] VALUE = "the first value".getBytes(StandardCharsets.UTF_8);

  @TempDir Path home;
  private SavedReplica replica;
  private GroupStateMachine killed;
  private List<String> content;

  @BeforeEach
  void write() throws IOException {
    replica = new SavedReplica(home);
    for (int i = 0; i < 30; i++) {
      replica.put("key" + i % 20, VALUE);
      if (i == 24) {
        replica.machine.checkpoints().checkpoint();
      }
    }
    killed = replica.machine;
    content = replica.content();
  }

  @AfterEach
  void close() {
    replica.crash();
    killed.fail(new IllegalStateException("killed"));
    killed.close();
  }

  private void assertRebuiltFromTheLog() {
    assertThat(replica.machine.appliedIndex()).isZero();
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
  }

  @Test
  void itContinuesAtItsCheckpointWithItsUsage() {
    replica.start(30);

    assertThat(replica.machine.appliedIndex()).isEqualTo(25);
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
    assertThat(replica.machine.usageByTenant()).hasSize(1).isEqualTo(killed.usageByTenant());
  }

  @Test
  void aCheckpointWaitsUntilTheLogHasItsEntry() throws Exception {
    replica.lastDurable = 29;
    assertThatThrownBy(killed.checkpoints()::checkpoint)
        .isInstanceOf(IOException.class)
        .hasMessage("the log does not have entry 30 yet");
    replica.start(29);

    assertThat(replica.machine.appliedIndex()).isEqualTo(25);
  }

  @Test
  void aSnapshotThatTruncatesTheLogNeedsNoRebuild() throws IOException {
    replica.saveSnapshot();
    replica.firstIndex = 31;
    replica.start(30);

    assertThat(replica.content()).isEqualTo(content);
    assertThat(DurableFiles.list(home.resolve("state")))
        .containsExactly(home.resolve("state/store-1"));
  }

  @Test
  void aStoreThatNeitherTheLogNorTheSnapshotConfirmsIsReplaced() throws IOException {
    try (SavedReplica restored = new SavedReplica(home.resolve("restored"))) {
      for (int i = 0; i < 25; i++) {
        restored.put("other", VALUE);
      }
      replica.snapshot = restored.saveSnapshot();
      replica.firstIndex = 26;
      replica.start(25);

      assertThat(replica.content()).isEqualTo(restored.content());
    }
  }

  @Test
  void aStoreThatIsAheadOfTheLogIsRebuilt() {
    replica.start(24);

    assertRebuiltFromTheLog();
  }

  @Test
  void theStoreOfAFailedReplicaIsRebuilt() {
    killed.fail(new IllegalStateException("a fault"));
    replica.start(30);
    assertRebuiltFromTheLog();
  }

  @Test
  void aCheckpointThatLostAFileIsRebuilt() throws IOException {
    Files.delete(home.resolve("state/store-1/tree-0.mapdb"));
    replica.start(30);

    assertRebuiltFromTheLog();
  }
}
