package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of a tree follow its keys, and not the number of its writes or checkpoints. */
final class CleaningTest {
  private static final int KEYS = 4_000;
  private static final int SEGMENT_BYTES = 64 << 10;

  private final MapDbStores stores =
      new MapDbStores(
          BackgroundRateLimit.UNLIMITED, new SegmentPolicy(SEGMENT_BYTES, 0), MergePolicy.DEFAULT);
  private final Random random = new Random(5);

  @TempDir Path directory;
  private MvccStore store;

  @BeforeEach
  void fill() {
    store = stores.create(directory);
    Mutator write = new Mutator(store);
    long revision = write.next();
    for (int i = 0; i < KEYS; i++) {
      write.put("key" + i, "v".repeat(200));
    }
    write.compactTo(revision).publish();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void overwrite(int keys) {
    Mutator write = new Mutator(store);
    long revision = 0;
    for (int i = 0; i < keys; i++) {
      revision = write.next();
      write.put("key" + random.nextInt(KEYS), "w".repeat(200));
    }
    write.compactTo(revision).publish();
  }

  private void saveAndClean() throws IOException {
    DirectWriter.save(store);
    store.clean(() -> {});
  }

  private List<Path> segments() throws IOException {
    return DurableFiles.list(directory).stream()
        .filter(file -> file.toString().endsWith(Segment.SUFFIX))
        .toList();
  }

  private long fileBytes() throws IOException {
    long bytes = 0;
    for (Path file : segments()) {
      bytes += Files.size(file);
    }
    return bytes;
  }

  @Test
  void randomOverwritesLeaveABoundedPartOfGarbage() throws IOException {
    for (int round = 0; round < 30; round++) {
      overwrite(150);
      saveAndClean();
    }
    List<String> content = StoreWorkload.content(store);
    DirectWriter.saveAndClose(store);
    store = stores.open(directory).orElseThrow();

    assertThat((double) fileBytes() / store.sizeBytes()).isBetween(1.25, 1.55);
    assertThat(StoreWorkload.content(store)).isEqualTo(content);
  }

  @Test
  void manySmallCheckpointsLeaveFewFiles() throws IOException {
    for (int round = 0; round < 250; round++) {
      overwrite(1);
      saveAndClean();
    }
    assertThat(segments()).hasSizeLessThan((int) (40 + 4 * fileBytes() / SEGMENT_BYTES));
  }

  @Test
  void deletedKeysFreeTheirFilesAtTheNextCheckpoint() throws IOException {
    DirectWriter.save(store);
    long before = fileBytes();
    Mutator write = new Mutator(store);
    long revision = write.next();
    for (int i = 0; i < KEYS; i++) {
      write.delete("key" + i);
    }
    write.compactTo(revision).publish();
    assertThat(store.unsaved().obsoleteBytes()).isGreaterThan(before / 2);

    saveAndClean();
    DirectWriter.save(store);

    assertThat(fileBytes()).isLessThan(SEGMENT_BYTES);
    assertThat(store.unsaved()).isEqualTo(new MvccStore.Unsaved(0, 0));
  }

  @ParameterizedTest
  @CsvSource({"1000000000, false", "3000000, true", "1000000, false"})
  void aTenthOfGarbageIsCleanedOnlyOnANearlyFullDiskThatHasSpaceForTheCopy(
      long usableBytes, boolean isCleaned) throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    RecordStore records = RecordStore.create(other, new SegmentPolicy(1 << 20, 0));
    byte[] record = new byte[1 << 16];
    for (int i = 0; i < 160; i++) {
      records.write(records.allocate(), record, record.length);
    }
    for (Segment segment : records.freeze().live()) {
      var _ = segment.seal();
      segment.sync(() -> {});
    }
    for (int id = 10; id <= 160; id += 10) {
      records.delete(id);
    }

    new SegmentCleaner(records, () -> usableBytes, bytes -> {}).clean(Long.MAX_VALUE);

    assertThat(records.unsaved().obsoleteBytes() > 0).isEqualTo(isCleaned);
    records.close();
  }
}
