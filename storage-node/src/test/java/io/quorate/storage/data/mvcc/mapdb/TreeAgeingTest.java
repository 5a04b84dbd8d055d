package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.DB;

/** The cost and the size of a tree depend on the keys that it has, not on those that it had. */
final class TreeAgeingTest {
  private static final byte[] NONE = new byte[0];
  @TempDir Path directory;
  private CurrentTree tree;
  private long revision;

  @BeforeEach
  void create() throws IOException {
    tree = TreeFiles.create(RecordStore.create(directory, SegmentPolicy.DEFAULT));
  }

  @AfterEach
  void close() {
    tree.release();
  }

  /** A queue ascends, and kept versions descend. */
  @ParameterizedTest
  @CsvSource({"1, 100, 8", "-1, 10, 8", "1, 1, 3000"})
  void aRangeThatTurnsOverKeepsItsLeavesAndItsBytes(int direction, int backlog, int valueBytes) {
    IntStream.range(0, 500)
        .forEach(i -> {
          put(key("a", i), 8);
          put(key("z", i), 8);
        });
    for (int i = 0; i < Integer.getInteger("test.steps", 12_000); i++) {
      put(key("job", direction * i), valueBytes);
      delete(key("job", direction * (i - backlog)));
    }
    assertThat(jobs(1).leaves()).isLessThanOrEqualTo(3);
    assertThat(jobs(1_000).rows()).hasSize(backlog);
    assertThat(jobs(1_000).leaves()).isLessThanOrEqualTo(backlog / 3 + 3);
    assertThat(tree.records.unsaved().writtenBytes()).isLessThan(256 << 10);
  }

  /** The sizes give the bulk loader's right edge an empty leaf, and directories with one child. */
  @ParameterizedTest
  @ValueSource(ints = {0, 9, 73, 74, 586, 1_500})
  void randomRangesComeAndGoInALoadedTree(int loaded) throws IOException {
    SortedSet<Integer> model = new TreeSet<>(IntStream.range(0, loaded).boxed().toList());
    tree.release();
    tree =
        TreeFiles.load(
            RecordStore.create(directory, SegmentPolicy.DEFAULT),
            model.stream().map(i -> new Row(key("job", i), List.of(version(8)))).iterator(),
            row -> {});
    Random random = new Random(loaded);
    for (int step = 0; step < 40; step++) {
      int first = step == 0 ? loaded - 1 : random.nextInt(1_500);
      int stride = List.of(-1, 1, 1, 3).get(random.nextInt(4));
      for (int i = first, left = random.nextInt(400); left >= 0; left--, i += stride) {
        if (step % 2 == 1) {
          put(key("job", i), 8);
          model.add(i);
        } else {
          delete(key("job", i));
          model.remove(i);
        }
      }
      if (step % 4 == 0) {
        replaceSeparators();
      }
      assertThat(names(jobs(10_000)))
          .isEqualTo(model.stream().map(i -> Mutator.text(key("job", i))).toList());
      verifyStructure();
    }
    List<Integer> rest = new ArrayList<>(model);
    Collections.shuffle(rest, random);
    rest.forEach(i -> delete(key("job", i)));
    assertThat(jobs(1).rows()).isEmpty();
    assertThat(jobs(1).leaves()).isLessThanOrEqualTo(1);
  }

  /** Large values take the ids of freed nodes, so a reader with an outdated id would parse one. */
  @Test
  void readersFindEachLastingKeyOnceWhileNodesAreMerged() {
    List<String> lasting =
        IntStream.range(0, 20).mapToObj(i -> Mutator.text(key("job", 100 * i))).toList();
    lasting.forEach(key -> put(Mutator.bytes(key), 8));
    AtomicBoolean isOver = new AtomicBoolean();
    Runnable reader =
        () -> {
          do {
            assertThat(names(jobs(10_000)).stream().filter(name -> name.endsWith("00")).toList())
                .isEqualTo(lasting);
            lasting.forEach(key -> assertThat(tree.get(Mutator.bytes(key))).isNotNull());
            assertThat(Mutator.text(tree.someWayBefore(key("job", 900), NONE, 5)))
                .isLessThan(lasting.get(9));
            tree.verifyDirectories(bytes -> {});
          } while (!isOver.get());
        };
    Executor ownThread = task -> new Thread(task).start();
    CompletableFuture<Void> firstReader = CompletableFuture.runAsync(reader, ownThread);
    CompletableFuture<Void> readers =
        CompletableFuture.allOf(firstReader, CompletableFuture.runAsync(reader, ownThread));
    try {
      for (int i = 0; i < Integer.getInteger("test.steps", 15_000); i++) {
        if (i % 100 != 0) {
          put(key("job", (i + 300) % 2_000), i % 7 == 0 ? 3_000 : 8);
          delete(key("job", i % 2_000));
        } else {
          replaceSeparators();
        }
      }
    } finally {
      isOver.set(true);
      readers.join();
    }
  }

  private void replaceSeparators() {
    tree.replaceSeparators(tree.separators.find(NONE, Integer.MAX_VALUE, bytes -> {}).bounds());
    assertThat(tree.separators.find(NONE, 1, bytes -> {}).bounds()).isEmpty();
  }

  /** MapDB's own check, on a new instance because that reads the levels again. */
  private void verifyStructure() {
    new DB(tree.tree.getStore(), true, true, DB.class.getClassLoader(), 0)
        .treeMap("current")
        .keySerializer(new KeySerializer())
        .valueSerializer(new RecordSerializer())
        .open()
        .verify();
  }

  private CurrentTree.Chunk jobs(int limit) {
    return tree.ascending(
        Mutator.bytes("job"), Mutator.bytes("k"), limit, Long.MAX_VALUE, CurrentTree.Values.ALL);
  }

  private static List<String> names(CurrentTree.Chunk chunk) {
    return chunk.rows().stream().map(row -> Mutator.text(row.key())).toList();
  }

  private static byte[] key(String prefix, int number) {
    return Mutator.bytes(prefix + (5_000_000 + number));
  }

  private Version version(int bytes) {
    revision++;
    return new Version(revision, revision, 1, 0, 0, new byte[bytes]);
  }

  private void put(byte[] key, int bytes) {
    tree.put(key, tree.find(key), version(bytes));
  }

  private void delete(byte[] key) {
    Version current = tree.find(key);
    if (current != null) {
      tree.put(key, current, Version.tombstone(++revision));
    }
  }
}
