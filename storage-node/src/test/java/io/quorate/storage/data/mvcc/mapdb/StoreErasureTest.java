package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.key.KeptNames;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.PurgeMark;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store's files lose what is compacted, and nothing else. */
final class StoreErasureTest {
  private static final String SECRET = "a secret that was written by mistake";
  private final MvccStores stores = new MapDbStores(BackgroundRateLimit.UNLIMITED);
  private Path directory;
  private MvccStore store;

  @BeforeEach
  void create(@TempDir Path temporary) {
    directory = temporary.resolve("store");
    store = stores.create(directory);
  }

  @AfterEach
  void release() {
    store.close();
  }

  /** Leaves the secret beside history that is still needed, and returns the last revision. */
  private long purge() {
    Mutator write = new Mutator(store);
    write.next();
    write.put("key", SECRET);
    write.publish();
    DirectWriter.save(store);
    write.next();
    write.put("key", "x".repeat(SECRET.length()));
    write.next();
    write.put("key", SECRET);
    long deleted = write.next();
    write.delete("key");
    long last = write.next();
    write.put("other", "value");
    write.compactTo(deleted).publish();
    return last;
  }

  private List<String> filesWithSecret() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : DurableFiles.list(directory)) {
      if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
        names.add(file.getFileName().toString());
      }
    }
    return names;
  }

  @Test
  void aCompactedValueLeavesAllFiles() throws IOException {
    long revision = purge();
    List<String> content = StoreWorkload.content(store);
    assertThat(filesWithSecret()).contains("history-1.log", "tree-0.mapdb");

    assertThat(store.erase(revision, new DirectWriter(store))).isTrue();

    assertThat(filesWithSecret()).isEmpty();
    assertThat(StoreWorkload.content(store)).isEqualTo(content);
  }

  @Test
  void aPurgedValueLeavesFilesAndPinsWhileOtherKeysKeepTheirHistory() throws IOException {
    String key = "\0\0\0\1\0\0db";
    byte[] kept = {0, 0, 0, 1, (byte) 0x80, 0, 'd', 'b', 0, 0, 9};
    Mutator write = new Mutator(store);
    long leaked = write.next();
    write.put(key, SECRET).put(kept, Mutator.bytes(SECRET)).put(key + "2", "old").next();
    long purged = write.put(key, "harmless").delete(kept).put(key + "2", "new").next();
    PurgeMark mark =
        new PurgeMark(Keyspaces.ofTenant(1), KeptNames.ofKey(Mutator.bytes("db")), purged);
    long finished = write.put(mark.recordKey(), CompactRevisions.recordValue(purged)).next();
    write
        .put(key, "later")
        .put(
            CompactRevisions.recordKey(Keyspaces.ofOwn(CompactRevisions.KIND)),
            CompactRevisions.recordValue(purged))
        .publish();
    assertThat(filesWithSecret()).isNotEmpty();
    try (MvccStore.PinnedView pin = store.pin()) {
      assertThat(Mutator.rows(pin).toString()).contains("harmless", "old").doesNotContain(SECRET);
    }

    assertThat(store.erase(finished, new DirectWriter(store))).isTrue();

    assertThat(filesWithSecret()).isEmpty();
    store.verifyFiles(bytes -> {});
    assertThat(Mutator.text(store.get(Mutator.bytes(key + "2"), leaked).value())).isEqualTo("old");
    assertThat(Mutator.text(store.get(Mutator.bytes(key), purged).value())).isEqualTo("harmless");
  }

  @Test
  void anOlderPinDelaysTheErasure() throws IOException {
    MvccStore.PinnedView pin = store.pin();
    long revision = purge();
    assertThat(store.erase(revision, new DirectWriter(store))).isFalse();
    pin.close();
    assertThat(store.erase(revision, new DirectWriter(store))).isTrue();
    assertThat(filesWithSecret()).isEmpty();
  }

  @Test
  void theNamesOfDeletedKeysLeaveTheBoundsOfTheTree() throws IOException {
    Mutator write = new Mutator(store);
    write.next();
    for (int i = 0; i < 6_000; i++) {
      write.put(name(i), "value");
    }
    long deleted = write.next();
    for (int i = 0; i < 6_000; i++) {
      if (name(i).contains(SECRET)) {
        write.delete(name(i));
      }
    }
    write.compactTo(deleted).publish();
    List<String> content = StoreWorkload.content(store);

    assertThat(store.erase(deleted, new DirectWriter(store))).isTrue();

    assertThat(filesWithSecret()).isEmpty();
    assertThat(StoreWorkload.content(store)).isEqualTo(content);
    write.next();
    for (int i = 0; i < 6_000; i++) {
      assertThat(store.latest(Mutator.bytes(name(i))) == null).isEqualTo(name(i).contains(SECRET));
      write.put(name(i), "again");
    }
    write.publish();
    assertThat(store.latestKeys(new byte[0], new byte[0], 7_000)).hasSize(6_000);
  }

  /** Single secret names and long rows of them lie between the others. */
  private static String name(int number) {
    return (10_000 + number) + (number % 3 > 0 || number / 500 % 3 == 0 ? SECRET : "");
  }

  @Test
  void erasuresBesideWritesChangeNothingAndLeaveACheckpoint() throws IOException {
    StoreWorkload workload = new StoreWorkload(store);
    workload.runUpTo(100);
    Mutator compact = new Mutator(store);
    compact.compactTo(50).publish();
    DirectWriter writer = new DirectWriter(store);
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> write(store, writer), Thread.ofPlatform().daemon()::start);
    do {
      assertThat(store.erase(100, writer)).isTrue();
    } while (!writes.isDone());
    writes.join();
    writer.checkpoint();
    var _ = new StoreWorkload(store).step();
    store.close();

    MvccStore model = new InMemoryStores().create(directory);
    new StoreWorkload(model).runUpTo(100);
    write(model, new DirectWriter(model));
    store = stores.open(directory).orElseThrow();
    assertThat(StoreWorkload.content(store)).isEqualTo(StoreWorkload.content(model));
  }

  private static void write(MvccStore target, DirectWriter writer) {
    Mutator write = new Mutator(target);
    for (int i = 0; i < 3_000; i++) {
      int number = i;
      writer.betweenWrites(() -> {
        write.next();
        write.put("key" + number % 200, "value" + number).delete("key" + (number + 50) % 200);
        write.compactTo(50 + number / 100).publish();
      });
    }
  }
}
