package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Increments only shorten a recovery, so a replica must start and serve when it can't write them.
 */
final class FullDiskSavingTest {
  private final SimulatedDisk disk = new SimulatedDisk();
  private final SavedReplica replica = new SavedReplica(disk.root(), new InMemoryStores(), 1, 0);

  @Test
  void aReplicaStartsWithASnapshotThatItCannotMakeTheBaseOfIncrements() throws IOException {
    replica.put("a", new byte[1]);
    replica.saveSnapshot();
    replica.close();
    // An earlier release left no such directory.
    DurableFiles.deleteTree(disk.root().resolve("increments"));
    disk.setFull(true);

    replica.start(1);

    assertThat(replica.machine.failure()).isNull();
    assertThat(replica.machine.appliedIndex()).isEqualTo(1);
    disk.setFull(false);
    replica.put("b", new byte[1]);
    replica.saveSnapshot();
    assertThat(replica.machine.saver().savedPosition().appliedIndex()).isEqualTo(2);
  }

  @Test
  void aFailedFullSnapshotLetsTheStoreDropCompactedHistory() {
    replica.machine.saver().requireFullSnapshot();
    replica.put("a", new byte[10_000]);
    disk.setFull(true);
    assertThatThrownBy(replica::saveSnapshot).hasRootCauseInstanceOf(IOException.class);

    replica.put("a", new byte[1]);
    replica.apply(new Command.Compact(replica.machine.position().revision()));

    assertThat(replica.machine.upkeep().sizeBytes()).isLessThan(10_000);
  }

  @Test
  void aFailedMergeIsReportedSoThatItsRetryWaits() {
    List<Runnable> merges = new ArrayList<>();
    replica.background = merges::add;
    while (merges.isEmpty()) {
      replica.put("a", new byte[1]);
      replica.machine.saver().saveIncrement();
    }
    disk.setFull(true);
    merges.remove(0).run();
    disk.setFull(false);

    assertThatThrownBy(replica.machine.saver()::saveIncrement).hasMessageContaining("not merged");

    assertThat(merges).isEmpty();
    replica.machine.saver().saveIncrement();
    assertThat(merges).hasSize(1);
  }

  @Test
  void incrementsBeyondTheLogAreDiscardedWhenTheirManifestCannotBeRewritten() {
    for (String key : new String[] {"a", "b"}) {
      replica.put(key, new byte[1]);
      replica.machine.saver().saveIncrement();
    }
    replica.crash();
    disk.setFull(true);

    replica.start(1);

    assertThat(replica.machine.failure()).isNull();
    assertThat(replica.machine.appliedIndex()).isZero();
  }

  @Test
  void anErasureGetsItsFullSnapshotOnlyWhenThereIsSpace() throws IOException {
    replica.put("a", new byte[100_000]);
    replica.saveSnapshot();
    long round = replica.finishErasureRound();
    SnapshotErasure erasure = replica.machine.saver().erasure();
    erasure.requireFullSnapshotSince(round);
    replica.reportFreeBytes(70_000);
    Path incremental = replica.saveSnapshot();
    assertThat(erasure.baseIndex(incremental)).isEqualTo(1);

    SavedReplica follower =
        new SavedReplica(
            Files.createDirectory(disk.root().resolve("follower")), new InMemoryStores(), 1, 0);
    assertThat(follower.machine.loadSnapshot(incremental)).isTrue();
    assertThat(follower.machine.saver().erasure().pollLoadedPurgedData()).isTrue();

    replica.reportFreeBytes(1_000_000);
    replica.put("b", new byte[1]);
    Path full = replica.saveSnapshot();
    assertThat(erasure.baseIndex(full)).isGreaterThan(round);
    assertThat(follower.machine.loadSnapshot(full)).isTrue();
    assertThat(follower.machine.saver().erasure().pollLoadedPurgedData()).isFalse();
  }
}
