package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StorePinTest {
  private static final byte[] KEY = TenantHistory.key(1, 1);

  /** A scrub pins a store from its own thread, and takes a difference for damage. */
  @Test
  void aViewThatIsPinnedDuringWritesHasTheRowsOfItsPosition(@TempDir Path directory) {
    try (MvccStore store = new MapDbStores(BackgroundRateLimit.UNLIMITED).create(directory)) {
      Mutator write = new Mutator(store);
      CompletableFuture<Void> writes =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 100_000; i++) {
                  write.next();
                  write.put(KEY, new byte[1]);
                  if (i % 100 == 99) {
                    // A short history keeps each pass over a view short.
                    write.compactTo(i);
                  }
                  write.publish();
                }
              },
              Thread.ofPlatform().daemon()::start);
      try {
        do {
          try (MvccStore.PinnedView view = store.pin()) {
            long[] newest = {0};
            view.forEach((key, versions) -> {
              newest[0] = versions.get(0).modRevision();
              return false;
            });
            assertThat(newest[0]).isEqualTo(view.position().revision());
          }
        } while (!writes.isDone());
      } finally {
        writes.join();
      }
    }
  }
}
