package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An erasure with the default limits, during each of whose pauses very many keys are created. */
final class BusyErasureTest {
  private static final int KEYS = 30_000;
  private static final int KEYS_PER_PAUSE = 4_000;

  private MvccStore store;
  private int written;

  @ParameterizedTest
  @ValueSource(strings = {"behind the search ", "the search has yet to reach "})
  void itEndsAlthoughKeysAreCreatedFasterThanTheyAreCopied(String prefix, @TempDir Path directory)
      throws IOException {
    BackgroundRateLimit pace =
        (bytes, cancelled) -> {
          assertThat(written).as("keys written, and the copy continues").isLessThan(12 * KEYS);
          create(prefix, KEYS_PER_PAUSE);
        };
    try (MvccStore opened = new MapDbStores(pace).create(directory)) {
      store = opened;
      create("key", KEYS);

      assertThat(store.erase(0, new DirectWriter(store))).isTrue();

      assertThat(written).isGreaterThan(2 * KEYS);
      assertThat(directory.resolve("tree-0.mapdb")).doesNotExist();
      assertThat(store.latestKeys(new byte[0], new byte[0], 2 * written)).hasSize(written);
    }
  }

  private void create(String prefix, int count) {
    SortedMap<String, byte[]> values = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      values.put(prefix + (1_000_000 + written++), new byte[8]);
    }
    Mutator write = new Mutator(store);
    write.next();
    write.putSorted(values).publish();
  }
}
