package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.mapdb.TenantHistory.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flipped bit in an open history file gives an exception or the right answer, never another. */
final class HistoryDamageTest {
  private static final int KEYS = 5;
  private static final int WRITES = 20;
  private static final byte[] NONE = new byte[0];

  @TempDir Path directory;

  private History history;
  private HistoryMaintenance maintenance;

  @BeforeEach
  void write() throws IOException {
    history = History.create(directory, Runnable::run);
    maintenance = new HistoryMaintenance(history, new MergePolicy(1), () -> Long.MAX_VALUE);
    for (int revision = 1; revision <= WRITES; revision++) {
      Version previous =
          revision <= KEYS ? null : new Version(revision - KEYS, 1, 1, 0, 0, key(revision, 0));
      history.add(keyOf(revision), previous, revision, Stamp.NONE);
    }
  }

  @AfterEach
  void discard() {
    history.close();
  }

  private static byte[] keyOf(int revision) {
    return key(1 + revision % KEYS % 2, revision % KEYS);
  }

  private static String show(HistoryRecord record) {
    Version version = record.isCreation() ? null : record.version(false);
    return Mutator.text(record.key()) + record.supersededBy() + Mutator.show(version);
  }

  private String scan(long revision) {
    StringBuilder shown = new StringBuilder();
    try (Generations all = history.retain()) {
      HistoryCursor cursor = all.cursor(key(1, 1), NONE, RecordFilter.validAt(revision));
      for (HistoryRecord record = cursor.next(); record != null; record = cursor.next()) {
        shown.append(show(record));
      }
    }
    return shown.toString();
  }

  private String changes(long after) {
    StringBuilder shown = new StringBuilder();
    try (Generations all = history.retain()) {
      ChangeRecords records =
          new ChangeRecords(all, List.of(new KeyRange(NONE, NONE)), after, WRITES);
      while (records.hasNext()) {
        records.next().forEach(record -> shown.append(show(record)));
      }
    }
    return shown.toString();
  }

  private static void flip(Path file, int offset) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      int was = bytes.read();
      bytes.seek(offset);
      bytes.write(was ^ (1 << (offset % 8)));
    }
  }

  /** Null if the read found damage. */
  private static String attempt(Supplier<String> read) {
    try {
      return read.get();
    } catch (StoreDamagedException e) {
      return null;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noFlippedBitChangesAnAnswerAndVerificationFindsIt(boolean isSealed) throws IOException {
    int recordBytes = history.unretained().get(0).usedBytes();
    if (isSealed) {
      history.seal();
    }
    List<Supplier<String>> reads = new ArrayList<>();
    for (int i = 0; i < WRITES; i++) {
      int revision = i;
      reads.add(() -> Mutator.show(history.find(keyOf(revision), revision)));
      if (i % 6 == 0) {
        reads.add(() -> scan(revision));
        reads.add(() -> changes(revision));
      }
    }
    List<String> right = reads.stream().map(Supplier::get).toList();
    Generation generation = history.unretained().get(0);
    for (int offset = 0; offset < generation.usedBytes(); offset++) {
      flip(generation.file(), offset);
      for (int i = 0; i < reads.size(); i++) {
        assertThat(attempt(reads.get(i))).isIn(right.get(i), null);
      }
      boolean isPadding = offset >= recordBytes && offset < (recordBytes + 63) / 64 * 64;
      if (!isPadding) {
        assertThatThrownBy(() -> maintenance.verify(bytes -> {}))
            .isInstanceOf(StoreDamagedException.class);
      }
      flip(generation.file(), offset);
    }
  }

  @Test
  void aMergeDoesNotGiveADamagedValueANewChecksum() throws IOException {
    Generation damaged = history.unretained().get(0);
    int lastValueByte = damaged.usedBytes() - 1;
    history.seal();
    history.add(keyOf(0), null, WRITES + 1, Stamp.NONE);
    history.seal();
    flip(damaged.file(), lastValueByte);

    assertThatThrownBy(() -> maintenance.merge(bytes -> {}))
        .isInstanceOf(StoreDamagedException.class);
    assertThat(directory.toFile().list()).hasSize(2);
  }
}
