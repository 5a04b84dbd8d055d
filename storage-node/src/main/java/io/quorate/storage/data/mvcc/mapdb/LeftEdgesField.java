package io.quorate.storage.data.mvcc.mapdb;

import java.lang.reflect.Field;
import org.eclipse.collections.api.list.primitive.MutableLongList;
import org.mapdb.BTreeMap;

/**
 * Empties MapDB's list of each level's leftmost node, for which it has no API. Only concurrent
 * writers read the list. It gains an entry with each split of the root, so it would grow for ever
 * in a tree that shrinks and grows in turn.
 */
final class LeftEdgesField {
  private LeftEdgesField() {}

  static void clear(BTreeMap<?, ?> tree) {
    try {
      Field field = BTreeMap.class.getDeclaredField("leftEdges");
      field.setAccessible(true);
      ((MutableLongList) field.get(tree)).clear();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of MapDB lists its levels differently", e);
    }
  }
}
