package io.quorate.storage.data.apply.txn;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.data.apply.state.DeletedValues;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted changes of one transaction, on top of its shards' keys in the store. A key that
 * several steps change is written once. On the apply thread.
 */
final class TxnOverlay {
  /** Orders the store keys of one tenant by their keys, whatever their shards. */
  private static final Comparator<byte[]> BY_KEY =
      (one, other) ->
          Arrays.compareUnsigned(
              one, StoreKeys.PREFIX_BYTES, one.length, other, StoreKeys.PREFIX_BYTES, other.length);

  private final MvccStore store;
  private final KeyWriter writer;
  private final LongUnaryOperator compactRevisions;
  private final Operation.OfTxn operation;

  /** The shards in this group that a range without a tag visits. */
  private final int[] shards;

  /**
   * The pending versions; empty for a deletion. A previous version is read only at write time,
   * since the values of a deleted range may be larger than the heap.
   */
  private final NavigableMap<byte[], Optional<Version>> changes = new TreeMap<>(BY_KEY);

  private long loadedBytes;
  private Consumer<Version> observer = version -> {};

  TxnOverlay(
      MvccStore store,
      KeyWriter writer,
      Operation.OfTxn operation,
      int[] shards,
      LongUnaryOperator compactRevisions) {
    this.compactRevisions = compactRevisions;
    this.shards = shards;
    this.store = store;
    this.writer = writer;
    this.operation = operation;
  }

  Operation.OfTxn operation() {
    return operation;
  }

  byte[] storeKey(byte[] key) {
    return StoreKeys.of(operation.tenantId(), operation.shardOf(key), key);
  }

  /** The shards that may hold keys of a range. */
  int[] shardsOf(byte[] start, byte[] end) {
    int only =
        operation instanceof Operation.TransactShards several
            ? Shards.shardOfRange(start, end, several.shardCount())
            : operation.shard();
    return only < 0 ? shards : new int[] {only};
  }

  /**
   * Shows a listener the version of every key that is read or listed, with or without its value.
   */
  void observe(Consumer<Version> listener) {
    observer = listener;
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  /** A key's version before the transaction; null if it was absent. */
  @Nullable Version before(byte[] storeKey) {
    Version stored = writer.present(storeKey);
    loadedBytes += stored == null ? 0 : stored.value().length;
    if (stored != null) {
      observer.accept(stored);
    }
    return stored;
  }

  /**
   * Whether a key was written or deleted between a revision and the transaction; true if that is no
   * longer known.
   */
  boolean hasChangedAfter(byte[] storeKey, long revision) {
    Version stored = before(storeKey);
    return stored == null
        ? revision < compactRevisions.applyAsLong(Keyspaces.ofTenant(operation.tenantId()))
            || !store.supersededAfter(List.of(storeKey), revision).isEmpty()
        : stored.modRevision() > revision;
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
   * The store keys of a range before the transaction, in the order of their keys. If the range has
   * more than the limit, they are not necessarily the first ones.
   *
   * @param end exclusive; empty: no end
   */
  List<byte[]> keysBefore(byte[] start, byte[] end, int limit) {
    List<byte[]> found = new ArrayList<>();
    if (new KeyRange(start, end).isEmpty()) {
      return found;
    }
    int[] visited = shardsOf(start, end);
    for (int i = 0; i < visited.length && found.size() < limit; i++) {
      for (MvccStore.KeyVersion row :
          store.latestWithoutValues(
              startOf(visited[i], start), endOf(visited[i], end), limit - found.size())) {
        found.add(row.key());
        observer.accept(row.version());
      }
    }
    writer.meter().listed(visited.length + found.size());
    if (visited.length > 1) {
      found.sort(BY_KEY);
    }
    return found;
  }

  /**
   * The store keys of a range after the steps so far, in the order of their keys. If the range has
   * {@code enough} keys or more, at least that many are returned, but not necessarily the first
   * ones.
   */
  List<byte[]> keys(byte[] start, byte[] end, int enough) {
    if (new KeyRange(start, end).isEmpty()) {
      return List.of();
    }
    NavigableMap<byte[], Optional<Version>> changed =
        end.length == 0
            ? changes.tailMap(startOf(0, start), true)
            : changes.subMap(startOf(0, start), true, startOf(0, end), false);
    // Over-fetch: keys in the overlay are already deleted or already found.
    List<byte[]> found = keysBefore(start, end, enough + changed.size());
    if (!changed.isEmpty()) {
      found.removeIf(changed::containsKey);
      changed.forEach((storeKey, version) -> version.ifPresent(written -> found.add(storeKey)));
      found.sort(BY_KEY);
    }
    return found;
  }

  private byte[] startOf(int shard, byte[] start) {
    return StoreKeys.of(operation.tenantId(), shard, start);
  }

  private byte[] endOf(int shard, byte[] end) {
    return StoreKeys.endOf(operation.tenantId(), shard, end);
  }

  /**
   * Bounds nested and wide transactions, and large deletions. The number of all other steps is
   * small.
   */
  void requireFewLoadedBytes() throws StepRejected {
    if (loadedBytes > Limits.MAX_TXN_LOADED_BYTES) {
      throw new StepRejected(ErrorCode.RANGE_TOO_LARGE);
    }
  }

  /** Sets a key's pending version; null deletes the key. */
  void change(byte[] storeKey, @Nullable Version after) {
    changes.put(storeKey, Optional.ofNullable(after));
  }

  /** Whether the disks have space for the deleted values that the rules keep. */
  boolean hasSpaceToKeep(VersionRules rules) {
    if (rules.rules().isEmpty() || !writer.deleted().limit().limits()) {
      return true;
    }
    long kept = 0;
    long archived = 0;
    for (var change : changes.entrySet()) {
      Version deleted = change.getValue().isEmpty() ? writer.present(change.getKey()) : null;
      if (deleted != null) {
        kept += KeyWriter.keptBytes(rules, change.getKey(), deleted);
        archived += DeletedValues.bytesOf(change.getKey(), deleted);
      }
    }
    return kept == 0 || writer.deleted().fits(kept + archived);
  }

  void write(long revision) {
    changes.forEach((storeKey, after) -> {
      Version before = writer.present(storeKey);
      if (after.isPresent()) {
        writer.write(storeKey, before, after.get());
      } else if (before != null) {
        writer.delete(storeKey, before, revision);
      }
    });
  }
}
