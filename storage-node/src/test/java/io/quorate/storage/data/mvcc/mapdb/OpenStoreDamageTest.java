package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damage to the tree of an open store fails the store, and never gives a wrong result or a hang.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OpenStoreDamageTest {
  private static final int KEYS = 120;

  @TempDir Path directory;

  private final Map<String, String> expected = new TreeMap<>();
  private MvccStore store;

  @BeforeEach
  void create() {
    store = new MapDbStores(BackgroundRateLimit.UNLIMITED).create(directory);
    expected.clear();
    write(new Random(1));
    write(new Random(2));
  }

  @AfterEach
  void abandon() {
    store.close();
  }

  /** Values of many sizes, so that free slots are reused. */
  private void write(Random random) {
    Mutator write = new Mutator(store);
    long revision = write.next();
    for (int i = 0; i < KEYS; i++) {
      String key = "key" + i;
      if (i % 7 == revision % 7) {
        write.delete(key);
        expected.remove(key);
      } else {
        int length = i % 30 == 0 ? 3_000 : random.nextInt(60);
        expected.put(key, "<" + key + "@" + revision + ">" + "v".repeat(length));
        write.put(key, expected.get(key));
      }
    }
    write.publish();
  }

  private void readAll() {
    long revision = store.position().revision();
    for (int i = 0; i < KEYS; i++) {
      Version version = store.get(bytes("key" + i), revision);
      assertThat(version == null ? null : Mutator.text(version.value()))
          .isEqualTo(expected.get("key" + i));
    }
    for (boolean reverse : List.of(false, true)) {
      Map<String, String> rows = new TreeMap<>();
      store
          .scan(new byte[0], new byte[0], revision, new ScanBudget(KEYS, 1 << 20, false, reverse))
          .forEach(row -> rows.put(Mutator.text(row.key()), Mutator.text(row.version().value())));
      assertThat(rows).isEqualTo(expected);
    }
  }

  private Path tree() {
    return directory.resolve("tree-0.mapdb");
  }

  /** The used part of the open segment, which is sparse. */
  private byte[] head() throws IOException {
    try (InputStream in = Files.newInputStream(tree())) {
      return in.readNBytes(1 << 20);
    }
  }

  private void flip(long at, int bit) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(tree().toFile(), "rw")) {
      file.seek(at);
      int was = file.read();
      file.seek(at);
      file.write(was ^ 1 << bit);
    }
  }

  /** Flips a bit in every copy of a text; free slots have old copies. */
  private void flipAll(String text) throws IOException {
    String content = new String(head(), ISO_8859_1);
    assertThat(content.indexOf(text)).isPositive();
    for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
      flip(at + 1, 0);
    }
  }

  private void assertDamaged(Runnable read) {
    assertThatThrownBy(read::run)
        .isInstanceOf(StoreFailedException.class)
        .hasCauseInstanceOf(StoreDamagedException.class);
  }

  @Test
  void aFlipInASmallValueFailsItsGet() throws IOException {
    flipAll("<key5@2>");
    assertDamaged(() -> store.get(bytes("key5"), 2));
  }

  @Test
  void aFlipInALargeValueFailsItsGet() throws IOException {
    flipAll("<key60@2>");
    assertDamaged(() -> store.get(bytes("key60"), 2));
  }

  @Test
  void aFlipInTheOwnerOfALargeValueIsNoConcurrentChange() throws IOException {
    flipAll("key60<");
    assertDamaged(() -> store.get(bytes("key60"), 2));
  }

  @Test
  void theWriterDoesNotTakeADamagedLargeValueForAnAbsentOne() throws IOException {
    flipAll("key60<");
    assertDamaged(() -> store.latest(bytes("key60")));
  }

  @Test
  void aWriteDoesNotGiveADamagedNeighbourANewChecksum() throws IOException {
    byte[] key = bytes("key118");
    Version previous = store.latest(key);
    flipAll("<key119@2>");
    store.put(key, previous, new Version(3, 1, 3, 0, 0, bytes("new")));

    assertThat(Mutator.text(store.latest(bytes("key119")).value())).startsWith("<key119@2>");
  }

  @Test
  void aPinnedViewFailsTheStore() throws IOException {
    flipAll("<key5@2>");
    assertDamaged(() -> Mutator.rows(store.pin()));
    assertDamaged(store::position);
  }

  @Test
  void aScrubReachesEveryRecordThatAReadNeeds() throws IOException {
    DirectWriter.save(store);
    Segment.Listing listed =
        StoreManifest.parse(Files.readAllBytes(directory.resolve(StoreManifest.NAME)))
            .segments()
            .get(0);
    ByteBuffer list = ByteBuffer.wrap(head()).position(listed.slotBytes());
    int found = 0;
    while (list.hasRemaining()) {
      int id = list.getInt();
      int middle = list.getInt() + list.getInt() / 2;
      // The earlier records are MapDB's catalog, which is read only when the tree is opened.
      if (id >= 9) {
        flip(middle, 3);
        assertDamaged(() -> {
          store.verifyFiles(bytes -> {});
          store.pin().forEach((key, versions) -> true);
        });
        found++;
        abandon();
        create();
      }
    }
    assertThat(found).isGreaterThan(KEYS / CurrentTree.NODE_SIZE);
  }

  @Test
  void flipsBesideWritesAndCleaningGiveNoWrongResult() throws IOException {
    byte[] content = head();
    int[] places = IntStream.range(0, content.length).filter(at -> content[at] != 0).toArray();
    Random random = new Random(3);
    int failures = 0;
    for (int round = 0; round < 40; round++) {
      flip(places[random.nextInt(places.length)], random.nextInt(8));
      try {
        DirectWriter writer = new DirectWriter(store);
        assertThat(store.erase(0, writer)).isTrue();
        readAll();
        write(random);
        readAll();
      } catch (StoreFailedException e) {
        failures++;
      }
      abandon();
      create();
    }
    assertThat(failures).isGreaterThan(10);
  }
}
