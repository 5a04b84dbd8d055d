package io.quorate.storage.data.apply.txn;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted changes of one transaction, on top of its shard's keys in the store. A key that
 * several steps change is written once. On the apply thread.
 */
public final class TxnOverlay {
  private final MvccStore store;
  private final KeyWriter writer;
  private final Operation.Transact operation;

  /**
   * The pending versions; empty for a deletion. A previous version is read only at write time,
   * since the values of a deleted range may be larger than the heap.
   */
  private final NavigableMap<byte[], Optional<Version>> changes =
      new TreeMap<>(Arrays::compareUnsigned);

  private long loadedBytes;

  public TxnOverlay(MvccStore store, KeyWriter writer, Operation.Transact operation) {
    this.store = store;
    this.writer = writer;
    this.operation = operation;
  }

  Operation.Transact operation() {
    return operation;
  }

  byte[] storeKey(byte[] key) {
    return StoreKeys.of(operation.tenantId(), operation.shard(), key);
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  /** A key's version before the transaction; null if it was absent. */
  @Nullable Version before(byte[] storeKey) {
    Version stored = writer.present(storeKey);
    loadedBytes += stored == null ? 0 : stored.value().length;
    return stored;
  }

  /** The bytes of all values that the evaluation has read from the store. */
  long loadedBytes() {
    return loadedBytes;
  }

  int changedKeys() {
    return changes.size();
  }

  /** A key's version after the steps so far; null if it is absent. */
  @Nullable Version present(byte[] storeKey) {
    Optional<Version> changed = changes.get(storeKey);
    return changed == null ? before(storeKey) : changed.orElse(null);
  }

  /**
   * The store keys of a range before the transaction, ascending.
   *
   * @param end exclusive; empty: no end
   */
  List<byte[]> keysBefore(byte[] start, byte[] end, int limit) {
    return new KeyRange(start, end).isEmpty()
        ? List.of()
        : store.latestKeys(storeKey(start), endOf(end), limit);
  }

  /**
   * The store keys of a range after the steps so far, ascending. If the range has {@code enough}
   * keys or more, at least that many are returned, but not necessarily the first ones.
   */
  List<byte[]> keys(byte[] start, byte[] end, int enough) {
    if (new KeyRange(start, end).isEmpty()) {
      return List.of();
    }
    NavigableMap<byte[], Optional<Version>> changed =
        changes.subMap(storeKey(start), true, endOf(end), false);
    // Over-fetch: keys in the overlay are already deleted or already found.
    List<byte[]> found = new ArrayList<>(keysBefore(start, end, enough + changed.size()));
    if (!changed.isEmpty()) {
      found.removeIf(changed::containsKey);
      changed.forEach((storeKey, version) -> version.ifPresent(written -> found.add(storeKey)));
      found.sort(Arrays::compareUnsigned);
    }
    return found;
  }

  private byte[] endOf(byte[] end) {
    return StoreKeys.endOf(operation.tenantId(), operation.shard(), end);
  }

  /** Sets a key's pending version; null deletes the key. */
  void change(byte[] storeKey, @Nullable Version after) {
    changes.put(storeKey, Optional.ofNullable(after));
  }

  void write(long revision) {
    changes.forEach(
        (storeKey, after) -> {
          Version before = writer.present(storeKey);
          if (after.isPresent()) {
            writer.write(storeKey, before, after.get());
          } else if (before != null) {
            writer.delete(storeKey, before, revision);
          }
        });
  }
}
