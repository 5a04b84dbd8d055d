package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Mutator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LookupTest {
  @TempDir Path directory;
  private final List<CurrentTree> trees = new ArrayList<>();

  @AfterEach
  void close() {
    trees.forEach(CurrentTree::release);
  }

  @Test
  void aDescentReadsOneNodeOfEachLevel() throws IOException {
    List<byte[]> keys = shuffledKeys(600, 1);
    CurrentTree tree = treeOf(keys.subList(0, 400));
    CheckedStore store = store(tree);
    for (byte[] key : keys) {
      Lookup lookup = new Lookup(store, key, false);
      long recid = root(tree);
      TreeNode node = TreeNode.read(store, recid, TreeNode.SERIALIZER);
      while (node.isDirectory()) {
        recid = store.getBinaryLong(recid, lookup);
        assertThat(recid).isEqualTo(node.children()[node.childOf(key)]);
        node = TreeNode.read(store, recid, TreeNode.SERIALIZER);
      }
      assertThat(store.getBinaryLong(recid, lookup)).as("the node after the leaf").isNegative();
      assertThat(lookup.record()).isEqualTo(tree.tree.get(key));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 400})
  void aRemovalWritesTheSameBytesAsMapDb(int count) throws IOException {
    CurrentTree own = treeOf(shuffledKeys(count, 1));
    CurrentTree reference = treeOf(shuffledKeys(count, 1));
    int leftToMapDb = 0;
    for (byte[] key : shuffledKeys(count, 2)) {
      Lookup lookup = find(own, key);
      if (!lookup.remove()) {
        own.tree.remove(key);
        leftToMapDb++;
      }
      assertThat(lookup.record()).isEqualTo(reference.tree.remove(key));
      assertThat(find(own, key).remove()).as("a second removal").isFalse();
      assertThat(leafBytes(own, key)).isEqualTo(leafBytes(reference, key));
    }
    assertThat(leftToMapDb).isLessThanOrEqualTo(1);
  }

  private static Lookup find(CurrentTree tree, byte[] key) {
    return new Lookup(store(tree), key, true).from(root(tree));
  }

  private static byte[] leafBytes(CurrentTree tree, byte[] key) {
    return TreeNode.read(store(tree), find(tree, key).leaf(), new RecordSerializer());
  }

  private static List<byte[]> shuffledKeys(int count, int seed) {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(Mutator.bytes("key" + i));
    }
    Collections.shuffle(keys, new Random(seed));
    return keys;
  }

  /** A tree in which each key is its own record. */
  private CurrentTree treeOf(List<byte[]> keys) throws IOException {
    CurrentTree tree =
        TreeFiles.create(
            RecordStore.create(
                Files.createDirectory(directory.resolve("tree" + trees.size())),
                SegmentPolicy.DEFAULT));
    trees.add(tree);
    keys.forEach(key -> tree.tree.put(key, key));
    return tree;
  }

  private static CheckedStore store(CurrentTree tree) {
    return (CheckedStore) tree.tree.getStore();
  }

  private static long root(CurrentTree tree) {
    return TreeNode.root(store(tree), tree.tree.getRootRecidRecid());
  }
}
