package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.apply.state.RowTotals;
import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RowView;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.Serializer;

final class TreeWalkTest {
  @TempDir Path directory;
  private CurrentTree tree;
  private Random random;
  private long revision;

  @AfterEach
  void close() {
    tree.release();
  }

  /** The sizes give the bulk loader's right edge an empty leaf, and directories with one child. */
  @ParameterizedTest
  @ValueSource(ints = {0, 9, 73, 586})
  void totalsEqualThoseOfAScan(int loaded) {
    load(loaded);
    assertTotals();
    for (int step = 0; step < Integer.getInteger("test.steps", 12); step++) {
      int first = random.nextInt(700);
      int stride = 1 + random.nextInt(2);
      List<byte[]> keys =
          IntStream.range(0, random.nextInt(200)).mapToObj(i -> key(first + stride * i)).toList();
      switch (random.nextInt(4)) {
        case 0 -> keys.forEach(this::put);
        case 1 -> tree.putSorted(keys, (key, previous, isAdjacent) -> version());
        case 2 -> keys.forEach(this::delete);
        default -> deleteWithoutMerges(keys);
      }
      assertTotals();
    }
    IntStream.range(0, 1_100).forEach(i -> delete(key(i)));
    assertTotals();
  }

  @Test
  void eachStaleDirectoryIsFound() {
    load(300);
    Map<Long, byte[]> before = directories(root());
    IntStream.range(100, 140).forEach(i -> delete(key(i)));
    IntStream.range(200, 260).forEach(i -> put(Keys.successor(key(i))));
    Map<Long, byte[]> changed = directories(root());
    changed
        .entrySet()
        .removeIf(
            now ->
                Arrays.equals(now.getValue(), before.getOrDefault(now.getKey(), now.getValue())));

    assertThat(changed).hasSizeGreaterThan(2);
    changed.forEach(
        (recid, current) -> {
          store().update(recid, before.get(recid), Serializer.BYTE_ARRAY_NOSIZE);
          assertThatThrownBy(() -> tree.forEach(row -> {}))
              .isInstanceOf(StoreDamagedException.class);
          store().update(recid, current, Serializer.BYTE_ARRAY_NOSIZE);
          assertTotals();
        });
  }

  @Test
  void aWrongBoundBetweenTheRightChildrenIsFound() {
    load(30);
    TreeNode root = TreeNode.read(store(), root(), TreeNode.SERIALIZER);
    store().update(root(), root.withHighOf(0, key(3)), TreeNode.SERIALIZER);

    assertThatThrownBy(() -> tree.forEach(row -> {})).isInstanceOf(StoreDamagedException.class);
  }

  @Test
  void aLinkThatSkipsALeafIsFound() {
    load(30);
    long[] leaves = TreeNode.read(store(), root(), TreeNode.SERIALIZER).children();
    TreeNode first = TreeNode.read(store(), leaves[0], TreeNode.SERIALIZER);
    store()
        .update(
            leaves[0],
            TreeNode.leaf(first.flags(), leaves[2], first.keys(), first.records()),
            TreeNode.SERIALIZER);

    assertThatThrownBy(() -> tree.forEach(row -> {})).isInstanceOf(StoreDamagedException.class);
  }

  /** Compares with the sums that the state machine keeps, which adds one decoded key at a time. */
  private void assertTotals() {
    UsageCounts usage = new UsageCounts();
    RowTotals decoded = new RowTotals();
    long keys = 0;
    long checksum = 0;
    byte[] none = {};
    for (KeyVersion row :
        tree.ascending(none, none, Integer.MAX_VALUE, Long.MAX_VALUE, CurrentTree.Values.ALL)
            .rows()) {
      Version version = row.version();
      keys += StoreKeys.isUserKey(row.key()) ? 1 : 0;
      checksum += new StateChecksum().ofKey(row.key(), version);
      if (!StoreKeys.isOwn(row.key())) {
        usage.changed(row.key(), null, version);
      }
      decoded.accept(new RowView().set(row.key(), version));
    }
    RowTotals walked = new RowTotals();
    tree.forEach(walked);

    for (RowTotals totals : List.of(walked, decoded)) {
      assertThat(totals.mismatch(new Position(0, 0, 0, 0, 0, keys, checksum))).isEmpty();
      assertThat(totals.mismatch(new Position(0, 0, 0, 0, 0, keys + 1, checksum))).isPresent();
      assertThat(totals.mismatch(new Position(0, 0, 0, 0, 0, keys, checksum + 1))).isPresent();
      assertThat(totals.usage().byTenant()).isEqualTo(usage.byTenant());
    }
  }

  private void load(int count) {
    random = new Random(count);
    tree =
        TreeFiles.load(
            directory.resolve("tree"),
            IntStream.range(0, count).mapToObj(i -> new Row(key(i), List.of(version()))).iterator(),
            row -> {});
  }

  /** Ascends through the group's own rows, and then each tenant's keys and kept versions. */
  private static byte[] key(int number) {
    int shard = number % 200 / 50;
    String name = (10_000 + number) + "x".repeat(number % 37 == 0 ? 900 : number % 5);
    return StoreKeys.of(
        number / 200, shard == 3 ? StoreKeys.keptShard(0) : shard, Mutator.bytes(name));
  }

  private Version version() {
    int[] lengths = {0, 1, 40, 256, LargeValues.THRESHOLD_BYTES, LargeValues.THRESHOLD_BYTES + 1};
    byte[] value =
        new byte[random.nextInt(200) == 0 ? 140_000 : lengths[random.nextInt(lengths.length)]];
    random.nextBytes(value);
    revision++;
    Stamp stamp =
        random.nextBoolean()
            ? Stamp.NONE
            : new Stamp(1_700_000_000_000L + revision, 100 * random.nextInt(3), null);
    return new Version(
        revision,
        1 + random.nextLong(revision),
        1L + random.nextInt(300),
        optional(),
        optional(),
        optional(),
        stamp,
        value);
  }

  private long optional() {
    return random.nextBoolean() ? 0 : random.nextLong();
  }

  private void put(byte[] key) {
    tree.put(key, tree.find(key), version());
  }

  private void delete(byte[] key) {
    Version current = tree.find(key);
    if (current != null) {
      tree.put(key, current, Version.tombstone(++revision));
    }
  }

  /** Leaves empty leaves, as versions up to 0.5.0 did. */
  private void deleteWithoutMerges(List<byte[]> keys) {
    keys.forEach(tree.tree::remove);
  }

  private Map<Long, byte[]> directories(long recid) {
    Map<Long, byte[]> found = new HashMap<>();
    TreeNode node = TreeNode.read(store(), recid, TreeNode.SERIALIZER);
    if (node.isDirectory()) {
      found.put(recid, TreeNode.read(store(), recid, Serializer.BYTE_ARRAY_NOSIZE));
      Arrays.stream(node.children()).forEach(child -> found.putAll(directories(child)));
    }
    return found;
  }

  private CheckedStore store() {
    return (CheckedStore) tree.tree.getStore();
  }

  private long root() {
    return TreeNode.root(store(), tree.tree.getRootRecidRecid());
  }
}
