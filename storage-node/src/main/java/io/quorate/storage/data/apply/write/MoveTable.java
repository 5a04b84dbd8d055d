package io.quorate.storage.data.apply.write;

import io.quorate.model.sharing.SharedMap;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.ShardDigest;
import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the {@link MoveState} records. It follows every change of a moving shard, so the
 * digests of source and target don't depend on what was sent between them. On the apply thread.
 */
public final class MoveTable {
  private final MvccStore store;
  private final StateChecksum hasher = new StateChecksum();

  /** The unfinished moves, with the changes of the current command. */
  private final Map<Integer, MoveState> active = new HashMap<>();

  private final SortedMap<Integer, MoveState> unwritten = new TreeMap<>();
  private SharedMap<Integer, MoveState> written;

  MoveTable(MvccStore store) {
    this.store = store;
    StoreKeys.forEachOwn(
        store,
        StoreKeys.MOVES,
        row -> {
          int tenantId = StoreKeys.tenantOf(StoreKeys.keyOf(row.key()));
          active.put(tenantId, MoveState.read(tenantId, row.version().value()));
        });
    written = SharedMap.copyOf(active);
    active.values().removeIf(MoveState::isDone);
  }

  /** All records as of the last command. */
  public Map<Integer, MoveState> written() {
    return written;
  }

  public MoveState of(int tenantId) {
    MoveState changed = unwritten.get(tenantId);
    return changed != null ? changed : written.getOrDefault(tenantId, MoveState.NONE);
  }

  public void set(MoveState state) {
    unwritten.put(state.tenantId(), state);
    if (state.isDone()) {
      active.remove(state.tenantId());
    } else {
      active.put(state.tenantId(), state);
    }
  }

  private MoveState activeFor(byte[] storeKey) {
    return active.isEmpty()
        ? MoveState.NONE
        : active.getOrDefault(StoreKeys.tenantOf(storeKey), MoveState.NONE);
  }

  boolean hides(byte[] storeKey) {
    return activeFor(storeKey).hides(StoreKeys.shardOf(storeKey));
  }

  public boolean mayExpire(byte[] storeKey) {
    return !activeFor(storeKey).isPaused() && !hides(storeKey);
  }

  /** Notes a change of a tenant's key; a null version means absent. */
  void changed(byte[] storeKey, @Nullable Version before, @Nullable Version after) {
    MoveState state = activeFor(storeKey);
    int shard = StoreKeys.shardOf(storeKey);
    if (state.hides(shard) || (state.isSource() && state.covers(shard))) {
      set(
          state.with(
              state
                  .digest()
                  .plus(ShardDigest.of(hasher, storeKey, after))
                  .minus(ShardDigest.of(hasher, storeKey, before))));
    }
  }

  /** The first keys of an index, as {@link MoveState#visibleRows} selects them. */
  List<byte[]> visibleRows(int tenantId, byte[] prefix, int limit) {
    List<byte[]> rows = new ArrayList<>();
    for (MvccStore.KeyRange range : of(tenantId).visibleRows(prefix)) {
      rows.addAll(store.latestKeys(range.start(), range.end(), limit - rows.size()));
    }
    return rows;
  }

  /** Writes the records that a command has changed, and returns whether there were any. */
  public boolean endCommand(KeyWriter writer, long revision) {
    if (unwritten.isEmpty()) {
      return false;
    }
    unwritten.forEach(
        (tenantId, state) -> writer.put(MoveState.storeKey(tenantId), state.value(), revision));
    written = written.with(List.of(), unwritten);
    unwritten.clear();
    return true;
  }

  /** Deletes the record of a tenant that is being removed. */
  public void remove(KeyWriter writer, int tenantId, long revision) {
    if (written.containsKey(tenantId)) {
      writer.delete(MoveState.storeKey(tenantId), revision);
      written = written.with(List.of(tenantId), Map.of());
      active.remove(tenantId);
    }
  }
}
