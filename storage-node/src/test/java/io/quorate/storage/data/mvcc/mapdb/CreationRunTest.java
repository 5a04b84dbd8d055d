package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.changed;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.changes;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.key;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches and increments see the keys of a run as the fake does, which records each key. */
final class CreationRunTest {
  private static final int TENANT = 1;

  @TempDir Path directory;

  private final MvccStores stores =
      new MapDbStores(BackgroundRateLimit.UNLIMITED, SegmentPolicy.DEFAULT, new MergePolicy(1));
  private MvccStore real;
  private MvccStore model;

  @BeforeEach
  void create() {
    real = stores.create(directory);
    model = new InMemoryStores().create(directory);
  }

  @AfterEach
  void close() {
    real.close();
  }

  private void revision(BiConsumer<MvccStore, Mutator> writes) {
    for (MvccStore store : List.of(real, model)) {
      Mutator write = new Mutator(store);
      write.next();
      writes.accept(store, write);
      write.publish();
    }
  }

  private static Stream<byte[]> keys(int tenant, int from, int count, int step) {
    return IntStream.range(0, count).mapToObj(i -> key(tenant, from + i * step));
  }

  /** Creates the absent keys, and skips the others. */
  private void block(Stream<byte[]> keys) {
    List<byte[]> sorted = keys.toList();
    long next = real.position().revision() + 1;
    revision((store, write) ->
        store.putSorted(
            sorted,
            (key, previous) -> previous != null ? null : new Version(next, next, 1, 0, 0, key)));
  }

  private void reopen() {
    DirectWriter.saveAndClose(real);
    real = stores.open(directory).orElseThrow();
  }

  private void compareWatch(KeyRange range, long after) {
    assertThat(changes(real, range, after, 10_000)).isEqualTo(changes(model, range, after, 10_000));
  }

  private void compareIncrements() {
    long last = model.position().revision();
    for (long after = 0; after < last; after++) {
      for (long upTo = after + 1; upTo <= last; upTo++) {
        assertThat(changed(real, after, upTo))
            .as("after %d, up to %d", after, upTo)
            .isEqualTo(changed(model, after, upTo));
      }
    }
  }

  @Test
  void aBlockOfNewKeysTakesAFewBytesOfHistoryForEachKey() {
    block(keys(TENANT, 0, 1_000, 1));

    assertThat(real.historyUsage().get(Keyspaces.ofTenant(TENANT)).bytesAfter(0)).isLessThan(4_000);
    compareWatch(range(TENANT, 0, 1_000), 0);
    compareIncrements();
  }

  @Test
  void runsMayNestOverlapAndSurroundOlderKeys() {
    revision((store, write) -> write.put(key(TENANT, 1_505), new byte[3_000]));
    revision((store, write) -> write.put(key(TENANT, 2_000), new byte[1]));
    block(keys(TENANT, 1_000, 30, 100));
    block(keys(TENANT, 1_101, 20, 1));
    revision((store, write) ->
        write
            .put(key(TENANT, 1_000), new byte[2])
            .put(key(TENANT, 1_105), new byte[3_000])
            .put(key(TENANT, 2_150), new byte[1])
            .delete(key(TENANT, 1_101))
            .delete(key(TENANT, 2_500))
            .delete(key(TENANT, 3_900)));
    block(keys(TENANT, 3_890, 300, 1));
    revision((store, write) -> write.delete(key(TENANT, 1_505)).delete(key(TENANT, 4_000)));

    compareIncrements();
    compareWatch(range(TENANT, 1_103, 3_895), 0);
    compareWatch(range(TENANT, 2_201, 2_299), 0);
    reload();
    compareIncrements();
    compareWatch(range(TENANT, 1_103, 3_895), 0);
  }

  @Test
  void aRunEndsWithItsKeyspace() {
    block(Stream.concat(keys(TENANT, 0, 20, 1), keys(TENANT + 1, 0, 20, 1)));
    reopen();

    compareWatch(range(TENANT + 1, 5, 9), 0);
  }

  @Test
  void aWatchOfOneKeyFindsItInsideARunOfASealedOrMergedFile() {
    block(keys(TENANT, 0, 100, 1));
    // So many records that a search by key would be cheaper than reading them in order.
    revision((store, write) -> keys(TENANT, 500, 400, 1).forEach(key -> write.put(key, key)));
    reopen();
    compareWatch(range(TENANT, 50, 51), 0);

    block(keys(TENANT, 100, 100, 1));
    reopen();
    real.reclaim().orElseThrow().run();
    compareWatch(range(TENANT, 50, 51), 0);
    compareWatch(range(TENANT, 199, 501), 0);
    compareIncrements();
  }

  private void reload() {
    List<Row> rows = new ArrayList<>();
    try (MvccStore.PinnedView view = real.pin()) {
      view.forEach((key, versions) -> rows.add(new Row(key, List.copyOf(versions))));
    }
    real.close();
    real = stores.load(directory, model.position(), rows.iterator());
  }

  @Test
  void aLoadedStoreHasRunsToo() {
    block(keys(TENANT, 0, 3_000, 1));
    reload();
    assertThat(real.historyUsage().get(Keyspaces.ofTenant(TENANT)).bytesAfter(0))
        .isLessThan(12_000);
    compareWatch(range(TENANT, 0, 3_000), 0);
    compareIncrements();
  }

  @Test
  void aLoadedRunEndsAtAKeyWhoseCreationIsCompacted() {
    block(keys(TENANT, 50, 1, 1));
    block(keys(TENANT, 0, 100, 1));
    revision((store, write) -> write.put(key(TENANT, 200), new byte[1]).compactTo(1));
    reload();
    assertThat(changed(real, 1, 3)).isEqualTo(changed(model, 1, 3));
    compareWatch(range(TENANT, 0, 300), 1);
  }
}
