package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that is no longer used, but was not closed, has the files that a kill leaves. */
final class RollbackTest {
  @TempDir Path temporary;
  private final MvccStores stores =
      new MapDbStores(
          new RebuildPolicy(
              BackgroundRateLimit.UNLIMITED, tree -> true, 0, TreeRebuild.Limits.DEFAULT),
          MergePolicy.DEFAULT);
  private final List<MvccStore> opened = new ArrayList<>();
  private Path directory;
  private MvccStore killed;

  @BeforeEach
  void fill() {
    directory = temporary.resolve("store");
    killed = stores.create(directory);
    opened.add(killed);
    new StoreWorkload(killed).runUpTo(200);
  }

  @AfterEach
  void release() {
    opened.forEach(MvccStore::abandon);
  }

  private MvccStore rollBack() {
    MvccStore store = stores.rollBack(directory).orElseThrow();
    opened.add(store);
    return store;
  }

  private void writeUnpublished(MvccStore store, int revisions) {
    StoreWorkload workload = new StoreWorkload(store);
    for (int i = 0; i < revisions; i++) {
      var unused = workload.step();
    }
  }

  private void assertAtRevision(MvccStore store, long revision) {
    MvccStore model = new InMemoryStores().create(directory);
    new StoreWorkload(model).runUpTo(revision);
    assertThat(StoreWorkload.content(store)).isEqualTo(StoreWorkload.content(model));
  }

  @Test
  void unpublishedWritesAreUndoneAgainAndAgain() {
    MvccStore store = killed;
    for (int revisions : new int[] {0, 1, 10, 150}) {
      long published = store.position().revision();
      writeUnpublished(store, revisions);
      store = rollBack();
      assertAtRevision(store, published);
      new StoreWorkload(store).runUpTo(published + 100);
      assertAtRevision(store, published + 100);
    }
    store.close();
    try (MvccStore reopened = stores.openTrusted(directory).orElseThrow()) {
      assertAtRevision(reopened, 600);
    }
  }

  /** The large values go into new space of the tree, so they take little of the undo log. */
  private Mutator fillHistoryFiles() {
    Mutator write = new Mutator(killed);
    write.next();
    for (int i = 0; i < 34; i++) {
      write.put(Mutator.bytes("large" + i), new byte[1 << 20]);
    }
    write.next();
    for (int i = 0; i < 34; i++) {
      write.delete("large" + i);
    }
    assertThat(directory.resolve("history-2.log")).exists();
    return write;
  }

  @Test
  void historyFilesThatAnUnpublishedRunFilledAreCutBack() {
    var unused = fillHistoryFiles();
    assertAtRevision(rollBack(), 200);
  }

  @Test
  void aKillDuringACleanCloseIsRolledBack() throws IOException {
    Path log = directory.resolve(UndoLog.NAME);
    Path list = directory.resolve(HistoryFileList.NAME);
    Path logLink = Files.createLink(temporary.resolve("log"), log);
    Path listLink = Files.createLink(temporary.resolve("list"), list);
    killed.close();
    // These are the last steps of a close.
    Files.delete(directory.resolve(CleanShutdownMarker.NAME));
    Files.move(logLink, log);
    Files.move(listLink, list);
    assertAtRevision(rollBack(), 200);
  }

  @Test
  void aRunThatOutgrowsTheUndoLogIsNotRolledBack() {
    Mutator write = new Mutator(killed);
    for (int i = 0; i < 2 * UndoLog.MAX_BYTES / 1_000; i++) {
      write.next();
      write.put("key1", "v".repeat(1_000));
    }
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  @Test
  void theNextSavepointEndsAnOverflow() {
    Mutator write = new Mutator(killed);
    for (int i = 0; i < 2 * UndoLog.MAX_BYTES / 1_000; i++) {
      write.next();
      write.put("key1", "v".repeat(1_000));
    }
    write.publish();
    List<String> published = StoreWorkload.content(killed);
    writeUnpublished(killed, 10);
    assertThat(StoreWorkload.content(rollBack())).isEqualTo(published);
  }

  @Test
  void aDefragmentedTreeIsRolledBackOnceItHasASavepoint() {
    killed.reclaim().orElseThrow().run();
    new StoreWorkload(killed).runUpTo(220);
    writeUnpublished(killed, 10);
    assertAtRevision(rollBack(), 220);
  }

  @Test
  void aDefragmentedTreeWithoutASavepointIsNotRolledBack() {
    killed.reclaim().orElseThrow().run();
    writeUnpublished(killed, 10);
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  @Test
  void aCopyIsNotRolledBack() throws IOException {
    Path copy = Files.createDirectory(temporary.resolve("copy"));
    for (Path file : DurableFiles.list(directory)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    assertThat(stores.rollBack(copy)).isEmpty();
  }

  @Test
  void aDistrustedStoreIsNotRolledBack() {
    killed.distrust();
    new StoreWorkload(killed).runUpTo(220);
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  /** The offsets are those of the magic, the boot's identity, the state word and the savepoint. */
  @ParameterizedTest
  @ValueSource(ints = {7, 8, 16, 20, 300})
  void aDamagedUndoLogIsNotUsed(int offset) throws IOException {
    flip(directory.resolve(UndoLog.NAME), offset);
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {HistoryFileList.NAME, "history-0.log"})
  void aDamagedHistoryIsNotUsed(String name) throws IOException {
    flip(directory.resolve(name), 14);
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  @Test
  void anOutdatedListOfHistoryFilesIsNotUsed() throws IOException {
    Path list = directory.resolve(HistoryFileList.NAME);
    byte[] outdated = Files.readAllBytes(list);
    fillHistoryFiles().publish();
    Files.write(list, outdated);
    assertThat(stores.rollBack(directory)).isEmpty();
  }

  private static void flip(Path file, int offset) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      int flipped = bytes.read() ^ 0x40;
      bytes.seek(offset);
      bytes.write(flipped);
    }
  }

  @Test
  void theFormatsHaveTheirGoldenBytes() throws IOException {
    Path other = Files.createDirectory(temporary.resolve("golden"));
    UndoLog log = UndoLog.create(other).orElseThrow();
    log.save(new Savepoint(new Position(1, 2, 3, 3, 5, 6, 7), "t", 300, 9, 4, "h", 10));
    log.keep(11, ByteBuffer.wrap(new byte[] {1, 2, 3}), 1, 2);
    log.close();
    HistoryFileList.write(other, 4, List.of(new HistoryFileList.Entry("h", true, 300)));

    byte[] undo = Files.readAllBytes(other.resolve(UndoLog.NAME));
    HexFormat hex = HexFormat.of();
    assertThat(hex.formatHex(undo, 0, 8)).isEqualTo("51554e444f000001");
    assertThat(hex.formatHex(undo, 16, 24)).isEqualTo("000000010000030e");
    assertThat(hex.formatHex(undo, 264, 333))
        .isEqualTo(
            "00000041"
                + "000000000000000100000000000000020000000000000003"
                + "0000000000000003000000000000000500000000000000060000000000000007"
                + "0174ac02090401680a");
    assertThat(hex.formatHex(undo, 768, 782)).isEqualTo("0203000000000000000b00000002");
    assertThat(hex.formatHex(Files.readAllBytes(other.resolve(HistoryFileList.NAME))))
        .hasSize(38)
        .endsWith("000000070401016801ac02");
  }
}
