package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static io.quorate.storage.data.mvcc.Mutator.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Store;

/** The inserter shares a tree with MapDB's own code, which reads, changes and verifies it. */
final class SortedInserterTest {
  private final DB db = DBMaker.memoryDB().make();
  private final BTreeMap<byte[], byte[]> tree = maker(db).create();
  private final SortedMap<String, String> model = new TreeMap<>();
  private int writes;

  @AfterEach
  void close() {
    db.close();
  }

  private static DB.TreeMapMaker<byte[], byte[]> maker(DB in) {
    return in.treeMap("tree")
        .keySerializer(new KeySerializer())
        .valueSerializer(new RecordSerializer())
        .maxNodeSize(CurrentTree.NODE_SIZE);
  }

  /** Opens the tree again, since the check includes the levels that MapDB knew when it opened. */
  private void verifyStructure() {
    maker(new DB(db.getStore(), true, true, DB.class.getClassLoader(), 0)).open().verify();
  }

  private static String key(int number) {
    return "key" + (100_000 + number);
  }

  private static List<String> range(int from, int to) {
    return IntStream.range(from, to).mapToObj(SortedInserterTest::key).toList();
  }

  /** Inserts keys, and calls the observer after each write of a node. */
  private void insert(List<String> keys, String value, Runnable observer) {
    Store observed =
        (Store)
            Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(db.getStore(), arguments);
                  if (!method.getName().equals("get")) {
                    writes++;
                    observer.run();
                  }
                  return result;
                });
    List<String> offered = new ArrayList<>();
    SortedInserter.insert(
        observed,
        tree.getRootRecidRecid(),
        keys.stream().map(key -> bytes(key)).toList(),
        (key, present, isAdjacent) -> {
          offered.add(text(key));
          assertThat(present == null ? null : text(present)).isEqualTo(model.get(text(key)));
          return bytes(value);
        });
    assertThat(offered).isEqualTo(keys);
    keys.forEach(key -> model.put(key, value));
  }

  private SortedMap<String, String> scanned() {
    SortedMap<String, String> found = new TreeMap<>();
    for (Map.Entry<byte[], byte[]> entry : tree.entrySet()) {
      assertThat(found.isEmpty() || found.lastKey().compareTo(text(entry.getKey())) < 0).isTrue();
      found.put(text(entry.getKey()), text(entry.getValue()));
    }
    return found;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void blocksMixWithSinglePutsAndDeletions(long seed) {
    Random random = new Random(seed);
    int keys = seed % 2 == 0 ? 150 : 6_000;
    for (int step = 0; step < 150; step++) {
      SortedSet<String> block = new TreeSet<>();
      int first = random.nextInt(keys);
      int span = 1 + random.nextInt(random.nextBoolean() ? keys / 10 : keys);
      for (int i = random.nextInt(random.nextBoolean() ? 12 : 400); i >= 0; i--) {
        block.add(key((first + random.nextInt(span)) % keys));
      }
      String value = "value" + step;
      switch (random.nextInt(4)) {
        case 0 -> {
          block.forEach(key -> tree.put(bytes(key), bytes(value)));
          block.forEach(key -> model.put(key, value));
        }
        case 1 -> {
          // Deletions leave empty leaves, and bounds without a record.
          block.forEach(key -> tree.remove(bytes(key)));
          model.keySet().removeAll(block);
        }
        default -> insert(List.copyOf(block), value, () -> {});
      }
      if (step % 10 == 0) {
        assertThat(scanned().equals(model)).as("step %s", step).isTrue();
      }
    }
    verifyStructure();
    assertThat(scanned()).isEqualTo(model);
    model.forEach((key, value) -> assertThat(tree.get(bytes(key))).isEqualTo(bytes(value)));
  }

  @Test
  void aReaderFindsAllEarlierKeysBetweenAnyTwoWrites() {
    Runnable reader =
        () -> {
          assertThat(model.keySet().stream().filter(key -> tree.get(bytes(key)) == null)).isEmpty();
          assertThat(scanned().keySet().containsAll(model.keySet())).isTrue();
        };
    insert(List.of(key(0), key(500), key(999)), "first", reader);
    insert(range(100, 400), "splits the root twice", reader);
    insert(range(600, 800), "in the middle", reader);
    insert(range(0, 1_100).stream().filter(key -> key.endsWith("5")).toList(), "between", reader);
    verifyStructure();
  }

  @Test
  void aBlockBetweenTwoRangesWritesEachFullLeafOnce() {
    insert(range(0, 100), "before", () -> {});
    insert(range(5_000, 5_100), "after", () -> {});
    writes = 0;
    insert(range(1_000, 1_900), "block", () -> {});
    // A hundred leaves of nine keys, ten directories, and the path to them.
    assertThat(writes).isBetween(110, 118);
  }

  @Test
  void skippedKeysWriteNothing() {
    insert(range(0, 100), "present", () -> {});
    SortedInserter.insert(
        db.getStore(),
        tree.getRootRecidRecid(),
        range(50, 150).stream().map(key -> bytes(key)).toList(),
        (key, present, isAdjacent) -> text(key).equals(key(120)) ? bytes("new") : null);
    model.put(key(120), "new");
    assertThat(scanned()).isEqualTo(model);
  }

  @Test
  void keysThatDoNotAscendAreRejected() {
    assertThatThrownBy(() -> insert(List.of(key(1), key(1)), "twice", () -> {}))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(scanned()).isEmpty();
  }
}
