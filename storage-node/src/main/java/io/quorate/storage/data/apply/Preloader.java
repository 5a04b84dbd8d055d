package io.quorate.storage.data.apply;

import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.reads.DiskReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reads the keys of a log entry from disk in parallel, while the apply thread goes through them in
 * order. No result depends on it.
 */
final class Preloader {
  private static final int MAX_KEYS = 1_024;

  private final Supplier<StateView> views;
  private final DiskReads disk;

  Preloader(Supplier<StateView> views, DiskReads disk) {
    this.views = views;
    this.disk = disk;
  }

  /** Does not wait. */
  void preload(LogEntry entry) {
    Map<Integer, List<byte[]>> byTenant = new HashMap<>();
    int count = 0;
    for (Command command : entry.commands()) {
      if (command instanceof Command.Data data && count < MAX_KEYS) {
        Operation write = data.operation().plain();
        List<byte[]> keys = keysOf(write);
        count += keys.size();
        if (!keys.isEmpty()) {
          byTenant.computeIfAbsent(write.tenantId(), any -> new ArrayList<>()).addAll(keys);
        }
      }
    }
    // The apply thread is about to read a single key itself.
    if (count > 1) {
      byTenant.forEach(
          (tenant, keys) -> disk.preload(tenant, keys, this::read, work -> {}, () -> {}));
    }
  }

  private static List<byte[]> keysOf(Operation write) {
    List<byte[]> keys = new ArrayList<>();
    if (write instanceof Operation.Put
        || write instanceof Operation.Delete
        || write instanceof Operation.OfTxn) {
      for (var range : KeyLocks.of(write).all().ranges()) {
        keys.add(StoreKeys.of(write.tenantId(), write.shardOf(range.start()), range.start()));
      }
    }
    return keys;
  }

  private void read(byte[] key) {
    try (StateView view = views.get()) {
      // The newest revision needs no search of the history.
      var store = view.handle().store();
      var _ = store.get(key, store.position().revision());
    }
  }
}
