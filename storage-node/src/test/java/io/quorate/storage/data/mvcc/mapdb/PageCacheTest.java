package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.DiskWaits;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.NotCachedException;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** A store of 20 MB, whose tree the kernel has dropped from its page cache. */
@EnabledOnOs(OS.LINUX)
final class PageCacheTest {
  private static final int KEYS = 20_000;
  private static final int MIDDLE = KEYS / 2;

  private final MapDbStores stores = new MapDbStores((bytes, isCancelled) -> {});

  @TempDir(factory = TempDirFactory.Standard.class)
  Path directory;

  private MvccStore store;

  @BeforeEach
  void openFromDisk() throws Exception {
    try (MvccStore loaded = stores.create(directory)) {
      List<byte[]> keys = IntStream.range(0, KEYS).mapToObj(PageCacheTest::key).toList();
      loaded.putSorted(keys, (key, previous) -> version(1, key));
      loaded.publish(new Position(1, 1, 1, 0, 0, KEYS, 0));
      DirectWriter.save(loaded);
    }
    Path tree = directory.resolve("tree-0.mapdb");
    Process drop = new ProcessBuilder("dd", "if=" + tree, "iflag=nocache", "count=0").start();
    assertThat(drop.waitFor()).isZero();
    store = stores.open(directory).orElseThrow();
    try (FileChannel file = FileChannel.open(tree)) {
      boolean isCached = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size()).isLoaded();
      boolean isRequired = "required".equals(System.getenv("QUORATE_FAULT_TESTS"));
      assumeTrue(!isCached || isRequired, "the file system keeps its files in memory");
      assertThat(isCached).as("the tree is still cached").isFalse();
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aThreadThatMustNotWaitGetsAKeyOnlyAfterItWasPreloaded() {
    assertThatThrownBy(() -> DiskWaits.forbid(() -> get(MIDDLE)))
        .isInstanceOf(NotCachedException.class);
    assertThat(store.isCold()).isTrue();

    assertThat(DiskWaits.count(() -> get(MIDDLE))).isBetween(1, 12);

    assertThat(DiskWaits.forbid(() -> get(MIDDLE)).value()).isEqualTo(value(1, key(MIDDLE)));
    assertThat(DiskWaits.count(() -> get(MIDDLE))).isZero();
  }

  @Test
  void getsAndPutsWaitInNoPageFault() throws IOException {
    // The first of each loads classes, which may be on disk too.
    overwrite(0);
    long before = majorFaults();

    for (int number = 1_000; number < KEYS; number += 1_000) {
      assertThat(get(number - 500).value()).isEqualTo(value(1, key(number - 500)));
      overwrite(number);
    }

    assertThat(majorFaults() - before).as("major faults of 38 operations").isLessThan(5);
    store.publish(new Position(2, 1, 2, 0, 0, KEYS, 0));
    assertThat(store.get(key(MIDDLE), 2)).extracting(Version::modRevision).isEqualTo(2L);
  }

  @Test
  void anInterruptedReaderLeavesTheFileOpenForOthers() {
    Thread.currentThread().interrupt();
    Version read = get(MIDDLE);
    assertThat(Thread.interrupted()).isTrue();

    assertThat(read.value()).isEqualTo(value(1, key(MIDDLE)));
    assertThat(DiskWaits.count(() -> get(MIDDLE / 2))).isBetween(1, 12);
  }

  private Version get(int number) {
    return Objects.requireNonNull(store.get(key(number), 1));
  }

  private void overwrite(int number) {
    byte[] key = key(number);
    store.put(key, store.latest(key), version(2, key));
  }

  private static long majorFaults() throws IOException {
    String stat = Files.readString(Path.of("/proc/thread-self/stat"));
    // The twelfth field; the second is a name in parentheses.
    return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[9]);
  }

  private static byte[] key(int number) {
    return String.format(Locale.ROOT, "tenantkey%08d", number).getBytes(US_ASCII);
  }

  private static Version version(long revision, byte[] key) {
    return new Version(revision, 1, revision, 0, 0, 0, Stamp.NONE, value(revision, key));
  }

  private static byte[] value(long revision, byte[] key) {
    byte[] value = new byte[1_000];
    new Random(revision + new String(key, US_ASCII).hashCode()).nextBytes(value);
    return value;
  }
}
