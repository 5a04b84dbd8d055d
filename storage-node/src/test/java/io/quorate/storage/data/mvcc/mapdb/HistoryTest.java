package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.changed;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.changes;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.compact;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.key;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.range;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.rows;
import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.scan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history of several files and tenants answers as the fake does, however it is stored. */
final class HistoryTest {
  private static final int QUIET = 1;
  private static final int BUSY = 2;
  private static final int KEYS = 2_000;

  @TempDir Path directory;

  private final MvccStores stores =
      new MapDbStores(BackgroundRateLimit.UNLIMITED, SegmentPolicy.DEFAULT, new MergePolicy(1));
  private final Random random = new Random(1);

  /** One write in fifty is the quiet tenant's, and a tenth of the writes go to one hot key. */
  private static long fill(MvccStore store, int writes) {
    Random seeded = new Random(writes);
    Mutator write = new Mutator(store);
    for (int i = 0; i < writes; i++) {
      write.next();
      int tenant = seeded.nextInt(50) == 0 ? QUIET : BUSY;
      int number = seeded.nextInt(10) == 0 ? 7 : seeded.nextInt(KEYS - 1);
      if (seeded.nextInt(8) == 0) {
        write.delete(key(tenant, number));
      } else {
        write.put(key(tenant, number + 1), Mutator.bytes("w" + i));
        write.put(key(tenant, number), Mutator.bytes("v" + i));
      }
    }
    return write.publish();
  }

  private void compare(MvccStore real, MvccStore model) {
    long last = model.position().revision();
    for (int i = 0; i < 150; i++) {
      int tenant = random.nextBoolean() ? QUIET : BUSY;
      long oldest = model.compactRevisions().of(Keyspaces.ofTenant(tenant));
      long revision = random.nextLong(i % 5 == 0 ? last - 300 : oldest, last + 1);
      int from = random.nextInt(i % 3 == 0 ? 9 : KEYS);
      KeyRange range = range(tenant, from, from + 1 + random.nextInt(i % 4 == 0 ? 300 : 4));
      assertThat(Mutator.show(real.get(range.start(), revision)))
          .isEqualTo(Mutator.show(model.get(range.start(), revision)));
      assertThat(scan(real, range, revision)).isEqualTo(scan(model, range, revision));
      if (from > 8) {
        assertThat(changes(real, range, revision, 50))
            .isEqualTo(changes(model, range, revision, 50));
      }
    }
    assertThat(rows(real)).isEqualTo(rows(model));
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith("history")).count();
    }
  }

  private MvccStore reloaded(MvccStore store) {
    List<Row> rows = new ArrayList<>();
    try (MvccStore.PinnedView view = store.pin()) {
      view.forEach((key, versions) -> rows.add(new Row(key, List.copyOf(versions))));
    }
    Position position = store.position();
    store.close();
    return stores.load(directory, position, rows.iterator());
  }

  @Test
  void answersStayTheSameThroughSealingMergingCompactionAndLoading() throws IOException {
    MvccStore model = new InMemoryStores().create(directory);
    MvccStore real = stores.create(directory);
    fill(model, 45_000);
    fill(real, 45_000);
    compare(real, model);
    assertThat(changed(real, 10_000, 40_000)).isEqualTo(changed(model, 10_000, 40_000));

    DirectWriter.saveAndClose(real);
    real = stores.open(directory).orElseThrow();
    assertThat(files()).isEqualTo(3);
    real.reclaim().orElseThrow().run();
    DirectWriter.save(real);
    assertThat(files()).isEqualTo(1);
    compare(real, model);

    real = reloaded(real);
    compare(real, model);

    compact(new Mutator(model), BUSY, 30_000);
    compact(new Mutator(real), BUSY, 30_000);
    compare(real, model);
    real.reclaim().orElseThrow().run();
    compare(real, model);
    real = reloaded(real);
    compare(real, model);
    real.close();
  }

  @Test
  void compactingOneTenantFreesItsSpaceAndLeavesItsNeighbourReadable() {
    MvccStore first = stores.create(directory);
    long last = fill(first, 40_000);
    DirectWriter.saveAndClose(first);
    try (MvccStore store = stores.open(directory).orElseThrow()) {
      KeyRange quiet = range(QUIET, 0, KEYS);
      List<String> before = changes(store, quiet, 0, 10_000);
      long bytes = store.historyUsage().get(Keyspaces.ofTenant(BUSY)).bytesAfter(0);
      long size = store.sizeBytes();
      compact(new Mutator(store), BUSY, last);

      CompletableFuture<Void> merge =
          CompletableFuture.runAsync(
              store.reclaim().orElseThrow(), Thread.ofPlatform().daemon()::start);
      do {
        assertThat(changes(store, quiet, 0, 10_000).stream().skip(1).toList())
            .isEqualTo(before.subList(1, before.size()));
      } while (!merge.isDone());
      merge.join();

      assertThat(store.sizeBytes()).isLessThan(size - bytes);
      assertThat(store.historyUsage()).doesNotContainKey(Keyspaces.ofTenant(BUSY));
      assertThatThrownBy(() -> store.get(key(BUSY, 1), last - 1))
          .isInstanceOfSatisfying(
              RevisionException.class,
              e -> assertThat(e.position().compactRevision()).isEqualTo(last));
      assertThatThrownBy(() -> scan(store, range(BUSY, 0, 9), 5))
          .isInstanceOf(RevisionException.class);
      assertThatThrownBy(() -> changes(store, range(BUSY, 0, 9), 5, 1))
          .isInstanceOf(RevisionException.class);
    }
  }

  @Test
  void pinsAndKeptChangesOutlastATenantsCompaction() {
    MvccStore first = stores.create(directory);
    long last = fill(first, 5_000);
    DirectWriter.saveAndClose(first);
    try (MvccStore store = stores.open(directory).orElseThrow()) {
      List<String> rows = rows(store);
      List<String> changed = changed(store, 4_000, last);
      store.keepChangesAfter(4_000);
      try (MvccStore.PinnedView view = store.pin()) {
        compact(new Mutator(store), BUSY, last);
        store.reclaim().ifPresent(Runnable::run);
        assertThat(Mutator.rows(view)).isEqualTo(rows);
      }
      compact(new Mutator(store), BUSY, last + 1);
      fill(store, 1);
      store.reclaim().ifPresent(Runnable::run);
      assertThat(changed(store, 4_000, last)).isEqualTo(changed);
    }
  }

  @Test
  void anIdleStoreDropsTheHistoryThatAnIncrementAndAPinHaveReleased() throws IOException {
    try (MvccStore store = stores.create(directory)) {
      store.keepChangesAfter(0);
      long last = fill(store, 100);
      try (MvccStore.PinnedView view = store.pin()) {
        store.publish(view.position().withCompactRevision(last));
        store.keepChangesAfter(last);
        store.reclaim().ifPresent(Runnable::run);
        assertThat(files()).isEqualTo(1);
      }
      store.keepChangesAfter(0);
      store.reclaim().ifPresent(Runnable::run);
      assertThat(files()).isEqualTo(1);

      store.keepChangesAfter(last);
      store.reclaim().ifPresent(Runnable::run);
      assertThat(files()).isZero();
    }
  }

  @Test
  void aMergeWaitsUntilTheDiskHasRoomForIt() throws IOException {
    History history = History.create(directory, Runnable::run);
    for (int revision = 1; revision <= 2; revision++) {
      history.add(
          key(QUIET, 1),
          new Version(revision, 1, 1, 0, 0, new byte[1_000]),
          revision + 1,
          Stamp.NONE);
      history.seal();
    }
    new HistoryMaintenance(history, new MergePolicy(1), () -> 3_000).merge(bytes -> {});
    assertThat(files()).isEqualTo(2);
    new HistoryMaintenance(history, new MergePolicy(1), () -> 5_000).merge(bytes -> {});
    assertThat(files()).isEqualTo(1);
    history.close();
  }

  @Test
  void aKeyThatOneTransactionDeletesAndCreatesAgainKeepsItsPast() {
    byte[] key = key(QUIET, 1);
    Version old = new Version(1, 1, 1, 0, 0, Mutator.bytes("old"));
    try (MvccStore store = stores.create(directory)) {
      store.put(key, null, old);
      store.put(key, old, new Version(2, 2, 1, 0, 0, Mutator.bytes("new")));
      store.publish(new Position(2, 1, 2, 0, 0, 1, 0));

      assertThat(Mutator.show(store.get(key, 1))).isEqualTo(Mutator.show(old));
      MvccStore.Change first =
          store
              .changes(List.of(range(QUIET, 0, 9)), 0, new MvccStore.ChangeBudget(9, 1_000, 0))
              .changes()
              .get(0);
      assertThat(Mutator.show(first.next())).isEqualTo(Mutator.show(old));
    }
  }

  @Test
  void aKeyThatIsShorterThanATenantIdHasItsHistoryToo() {
    MvccStore first = stores.create(directory);
    Mutator write = new Mutator(first);
    for (int i = 0; i < 300; i++) {
      write.next();
      write.put("k", "v").publish();
    }
    DirectWriter.saveAndClose(first);
    try (MvccStore store = stores.open(directory).orElseThrow()) {
      assertThat(rows(store).get(0).split(" ", -1)).hasSize(301);
    }
  }

  @Test
  void aLoadIgnoresLoneTombstonesAndCompactedVersions() {
    byte[] value = {1};
    List<Row> rows =
        List.of(
            new Row(key(QUIET, 1), List.of(Version.tombstone(15))),
            new Row(
                key(QUIET, 2),
                List.of(
                    new Version(12, 1, 9, 0, 0, value),
                    new Version(9, 1, 8, 0, 0, value),
                    new Version(2, 1, 2, 0, 0, value))));
    try (MvccStore store =
        stores.load(directory, new Position(1, 1, 20, 10, 0, 1, 0), rows.iterator())) {
      assertThat(changes(store, range(QUIET, 0, 9), 10, 10)).hasSize(2);
      assertThat(rows(store)).singleElement().asString().doesNotContain("@2/");
    }
  }
}
