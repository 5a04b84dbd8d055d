package io.quorate.storage.background.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WindowedChangesTest {
  private final List<KeyVersion> archive = new ArrayList<>();
  private int passes;

  private void change(byte[] key, int valueBytes, long leaseId) {
    long revision = archive.size() + 1L;
    archive.add(new KeyVersion(key, new Version(revision, 1, 1, 0, leaseId, new byte[valueBytes])));
  }

  private List<KeyVersion> sorted(long maxBytes) {
    WindowedChanges changes =
        new WindowedChanges(
            sink -> {
              passes++;
              archive.forEach(change -> sink.accept(change.key(), change.version()));
            },
            maxBytes);
    List<KeyVersion> rows = new ArrayList<>();
    for (KeyVersion row = changes.next(); row != null; row = changes.next()) {
      rows.add(row);
    }
    return rows;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2_000, 20_000, 1 << 20})
  void eachKeyComesOnceWithItsLastChangeWhateverTheWindow(long maxBytes) {
    Random random = new Random(maxBytes);
    for (int i = 0; i < 2_000; i++) {
      change(new byte[] {(byte) random.nextInt(256)}, random.nextInt(1_000), 0);
    }
    Map<byte[], Long> last = new TreeMap<>(Arrays::compareUnsigned);
    archive.forEach(change -> last.put(change.key(), change.version().modRevision()));

    assertThat(sorted(maxBytes))
        .map(row -> row.version().modRevision())
        .containsExactlyElementsOf(last.values());
  }

  @Test
  void aWindowHoldsNoMoreThanItsLimit() {
    for (int i = 0; i < 100; i++) {
      change(new byte[] {(byte) i}, 10_000, 0);
    }
    assertThat(sorted(105_000)).hasSize(100);
    assertThat(passes).isEqualTo(10);
  }

  @Test
  void aLeasedKeyKeepsItsValue() {
    assertThat(
            new WindowedChanges(
                    sink -> sink.accept(new byte[1], new Version(1, 1, 1, 0, 7, new byte[9])),
                    1_000)
                .next()
                .version()
                .value())
        .hasSize(9);
  }

  @Test
  void anEmptyArchiveHasNoChanges() {
    assertThat(sorted(1)).isEmpty();
  }
}
