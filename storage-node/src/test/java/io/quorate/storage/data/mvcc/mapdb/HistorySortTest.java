package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HistorySortTest {
  /** Few bytes give many ties. A zero looks like padding, and the others differ in their signs. */
  private static final byte[] ALPHABET = {0, 127, -1};

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"0, 0", "15, 0", "32768, 0", "2000, 3", "2000, 37", "2000, 100"})
  void theOrderIsThatOfAStableSortWithTheComparator(int count, int prefixBytes) throws IOException {
    HistoryRecord[] records = randomRecords(count, prefixBytes);
    HistoryRecord[] expected = records.clone();
    Arrays.sort(expected, HistoryRecord.KEY_ORDER);

    HistorySort.byKey(records);

    assertThat(Arrays.mismatch(records, expected)).as("the first wrong position").isEqualTo(-1);
  }

  private HistoryRecord[] randomRecords(int count, int prefixBytes) throws IOException {
    Random random = new Random(prefixBytes);
    HistoryRecord[] records = new HistoryRecord[count];
    HistoryLog log = HistoryLog.create(directory.resolve("history-0.log"), 8 << 20);
    try {
      for (int i = 0; i < count; i++) {
        byte[] key = new byte[prefixBytes + random.nextInt(14)];
        for (int at = prefixBytes; at < key.length; at++) {
          key[at] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        int revision = 1 + random.nextInt(50);
        Version version = new Version(revision, 1, 1, 0, 0, new byte[0]);
        records[i] = log.record(log.append(key, revision + 1L, version, Stamp.NONE));
      }
    } finally {
      log.close();
    }
    return records;
  }
}
