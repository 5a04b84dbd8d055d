package io.quorate.storage.background.backup.restore;

import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sort buffer for archived changes: it keeps the last change of each key. Not thread-safe. */
final class SortedChanges {
  /** Memory overhead of a change, beyond its key and value. */
  private static final int CHANGE_BYTES = 160;

  private final NavigableMap<byte[], Version> changes = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  void add(byte[] storeKey, Version version) {
    Version before = changes.put(storeKey, version);
    bytes +=
        before == null
            ? CHANGE_BYTES + storeKey.length + version.value().length
            : version.value().length - before.value().length;
  }

  void remove(byte[] storeKey) {
    Version before = changes.remove(storeKey);
    bytes -= before == null ? 0 : CHANGE_BYTES + storeKey.length + before.value().length;
  }

  /** The approximate size in memory. */
  long bytes() {
    return bytes;
  }

  int size() {
    return changes.size();
  }

  KeyVersion removeFirst() {
    return removed(changes.pollFirstEntry());
  }

  KeyVersion removeLast() {
    return removed(changes.pollLastEntry());
  }

  private KeyVersion removed(Map.Entry<byte[], Version> change) {
    bytes -= CHANGE_BYTES + change.getKey().length + change.getValue().value().length;
    return new KeyVersion(change.getKey(), change.getValue());
  }

  SortedMap<byte[], Version> byKey() {
    return Collections.unmodifiableSortedMap(changes);
  }

  void clear() {
    changes.clear();
    bytes = 0;
  }
}
