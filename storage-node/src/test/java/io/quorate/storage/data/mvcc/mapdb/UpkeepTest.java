package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The space of the history that a compaction gives back. */
final class UpkeepTest {
  @TempDir Path directory;

  private final MvccStores stores = new MapDbStores(BackgroundRateLimit.UNLIMITED);

  private long count(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).count();
    }
  }

  private static HistoryUsage usage(MvccStore store) {
    return HistoryUsage.sum(store.historyUsage().values());
  }

  @Test
  void historyShrinksToItsBudgetAtTheCompactRevisionForIt() throws IOException {
    try (MvccStore store = stores.create(directory)) {
      Mutator write = new Mutator(store);
      for (int round = 0; round < 61; round++) {
        write.next();
        write.put(Mutator.bytes("key"), new byte[1 << 20]);
        write.publish();
      }
      // Fifteen versions fill a file.
      assertThat(count("history")).isEqualTo(4);

      long revision = usage(store).compactRevisionFor(32 << 20);
      write.compactTo(revision).publish();

      assertThat(revision).isEqualTo(30);
      assertThat(count("history")).isEqualTo(3);
      assertThat(usage(store).bytesAfter(revision)).isBetween(31L << 20, 32L << 20);
    }
  }

  @Test
  void historyCostsNothingUntilItIsUsedAndGoesWithTheCompactRevision() throws IOException {
    MvccStore store = stores.create(directory);
    assertThat(count("history")).isZero();
    assertThat(usage(store).compactRevisionFor(0)).isZero();
    Mutator write = new Mutator(store);
    write.next();
    for (int i = 0; i < 1_000; i++) {
      write.put("key" + i, "v");
    }
    write.publish();
    // Creations have no value to be kept.
    assertThat(usage(store).compactRevisionFor(50_000)).isZero();

    for (int round = 0; round < 30; round++) {
      write.next();
      for (int i = 0; i < 4_000; i++) {
        write.put("key" + i, "v" + round);
      }
      write.publish();
    }
    assertThat(count("history")).isEqualTo(4);
    try (PinnedView view = store.pin()) {
      write.compactTo(31).publish();
      assertThat(count("history")).isEqualTo(4);
      assertThat(view.position().compactRevision()).isZero();
    }
    write.publish();
    assertThat(count("history")).isZero();
    assertThat(Mutator.show(store.get(bytes("key7"), 31))).isEqualTo("v29@31/1/31");
    store.close();
  }

  @Test
  void aFileThatACheckpointListsStaysUntilTheNextOne() throws IOException {
    try (MvccStore store = stores.create(directory)) {
      Mutator write = new Mutator(store);
      long revision = write.next();
      write.put("key", "value").publish();
      DirectWriter.save(store);

      write.compactTo(revision).publish();
      assertThat(count("history")).isEqualTo(1);
      assertThat(store.unsaved().obsoleteBytes()).isPositive();

      DirectWriter.save(store);
      assertThat(count("history")).isZero();
    }
  }
}
