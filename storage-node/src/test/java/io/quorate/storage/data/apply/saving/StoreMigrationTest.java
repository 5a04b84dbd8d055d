package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.mapdb.BackgroundRateLimit;
import io.quorate.storage.data.mvcc.mapdb.MapDbStores;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica with a snapshot and a log, whose store an earlier release has written. */
final class StoreMigrationTest {
  @TempDir Path home;
  private SavedReplica replica;
  private List<String> content;
  private Path state;
  private Path old;

  @BeforeEach
  void stopTheEarlierRelease() throws IOException {
    replica = new SavedReplica(home);
    replica.put("key", new byte[] {1});
    replica.saveSnapshot();
    replica.put("key", new byte[] {2});
    content = replica.content();
    replica.close();
    state = home.resolve("state");
    DurableFiles.deleteTree(state);
    old = Files.createDirectories(state.resolve("store-7"));
    Files.write(old.resolve("current-0.mapdb"), new byte[4_000]);
    Files.write(state.resolve("usage"), new byte[10]);
  }

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void theOldStoreStaysUntilTheNewOneHasACheckpoint() throws IOException {
    replica.start(2);
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
    assertThat(old.resolve("current-0.mapdb")).hasSize(4_000);

    replica.machine.checkpoints().checkpoint();

    assertThat(DurableFiles.list(state)).containsExactly(state.resolve("store-9"));
  }

  @Test
  void aMigrationThatFailsLeavesOnlyTheOldStore() throws IOException {
    replica.start(2);
    replica.crash();

    assertThat(DurableFiles.list(state)).containsExactlyInAnyOrder(old, state.resolve("usage"));
  }

  @Test
  void aDiskWithoutSpaceForBothIsRejectedAndLeftUnchanged() throws IOException {
    StoreOpener opener =
        new StoreOpener(
            new MapDbStores(BackgroundRateLimit.UNLIMITED),
            new StoreDirectories(state),
            directory -> 4_999);

    assertThatThrownBy(opener::open)
        .isInstanceOf(StoreFailedException.class)
        .hasMessageContaining("needs 5,000 free bytes, and its disk has 4,999");
    assertThat(DurableFiles.list(state)).containsExactlyInAnyOrder(old, state.resolve("usage"));
  }
}
