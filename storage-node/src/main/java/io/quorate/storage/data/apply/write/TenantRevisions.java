package io.quorate.storage.data.apply.write;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the {@link TenantRevision} records. A tracked tenant's record is written at each
 * revision that changes its keys, so that its history is exact wherever a compaction cuts it. On
 * the apply thread.
 */
public final class TenantRevisions {
  private final Map<Integer, TenantRevision> records = new ConcurrentHashMap<>();

  /** The keys of tracked tenants that the current command has changed. */
  private final SortedMap<Integer, ChangedKeys> changed = new TreeMap<>();

  private volatile long lastRaise;

  /** Keys of one tenant, until they become too many. */
  private static final class ChangedKeys {
    @Nullable List<byte[]> keys = new ArrayList<>(1);
    int bytes;

    void add(byte[] storeKey) {
      bytes += storeKey.length - StoreKeys.PREFIX_BYTES;
      if (keys != null && bytes <= TenantRevision.MAX_KEYS_BYTES) {
        keys.add(StoreKeys.keyOf(storeKey));
      } else {
        keys = null;
      }
    }
  }

  public TenantRevisions(MvccStore store) {
    StoreKeys.forEachOwn(
        store,
        StoreKeys.TENANT_REVISIONS,
        row ->
            records.put(
                StoreKeys.tenantOf(StoreKeys.keyOf(row.key())),
                TenantRevision.read(row.version().value())));
  }

  /** A tenant's record, unpublished changes included. For any thread. */
  public TenantRevision of(int tenantId) {
    return records.getOrDefault(tenantId, TenantRevision.NONE);
  }

  /**
   * The revision of a tenant's last raise since this replica was opened; 0 if none. For any thread.
   */
  public long lastRaise() {
    return lastRaise;
  }

  /**
   * The last changes of tracked tenants that had too many keys to record, by tenant. For any
   * thread.
   */
  public SortedMap<Integer, Long> largeLastChanges() {
    SortedMap<Integer, Long> large = new TreeMap<>();
    records.forEach((tenantId, record) -> {
      if (record.isTracked() && record.keys() == null) {
        large.put(tenantId, record.lastChange());
      }
    });
    return large;
  }

  /** Notes a key that the current command has written or deleted. */
  public void changed(byte[] storeKey) {
    if (!records.isEmpty() && of(StoreKeys.tenantOf(storeKey)).isTracked()) {
      changed
          .computeIfAbsent(StoreKeys.tenantOf(storeKey), first -> new ChangedKeys())
          .add(storeKey);
    }
  }

  /** Notes that the current command has taken a revision for a tenant, even if no key changed. */
  public void touched(int tenantId) {
    if (!records.isEmpty() && of(tenantId).isTracked()) {
      changed.computeIfAbsent(tenantId, first -> new ChangedKeys());
    }
  }

  /** Records the changes of a command, all of which have this revision. */
  public void endCommand(KeyWriter writer, long revision) {
    if (changed.isEmpty()) {
      return;
    }
    changed.forEach((tenantId, change) -> {
      TenantRevision before = of(tenantId);
      if (change.keys != null) {
        change.keys.sort(Arrays::compareUnsigned);
      }
      write(writer, tenantId, before.changedAt(revision, before.emptyAt(), change.keys), revision);
    });
    changed.clear();
  }

  /**
   * Moves all tracked tenants to the revision of a recovery. Their clients may have seen changes
   * that are lost, so no earlier revision may stand for the current state.
   */
  public void raised(KeyWriter writer, long revision) {
    changed.clear();
    new TreeMap<>(records)
        .forEach((tenantId, before) -> {
          if (before.isTracked()) {
            write(
                writer,
                tenantId,
                new TenantRevision(revision, revision, revision, 0, List.of()),
                revision);
          }
        });
  }

  /** Gives a tracked tenant a new revision, at which no key has changed. */
  void advance(KeyWriter writer, int tenantId, long revision) {
    TenantRevision before = of(tenantId);
    if (before.isTracked()) {
      write(writer, tenantId, before.changedAt(revision, before.emptyAt(), List.of()), revision);
    }
  }

  public void noteRaise(long revision) {
    lastRaise = revision;
  }

  /** Takes over the record of the group that a tenant comes from. */
  public void adopt(KeyWriter writer, int tenantId, TenantRevision record, long revision) {
    if (!record.equals(TenantRevision.NONE) || records.containsKey(tenantId)) {
      write(writer, tenantId, record, revision);
    }
  }

  /**
   * Notes that a tracked tenant's rows are dropped, so that no later revision stands for an earlier
   * one.
   */
  public void release(KeyWriter writer, int tenantId, long revision) {
    TenantRevision before = of(tenantId);
    if (before.isTracked()) {
      write(writer, tenantId, before.changedAt(revision, 0, null), revision);
    }
  }

  /** Deletes the record of a tenant that is being removed. */
  public void remove(KeyWriter writer, int tenantId, long revision) {
    if (records.remove(tenantId) != null) {
      writer.delete(TenantRevision.storeKey(tenantId), revision);
    }
  }

  /** The outcome of an operation, and the group's revision after it. */
  public record Applied(Outcome outcome, long revision) {}

  /**
   * Applies an operation.
   *
   * @param isEmpty whether the tenant has no keys in this group
   * @param revision the group's current revision
   */
  public Applied apply(
      KeyWriter writer, Operation.Revise operation, boolean isEmpty, long revision) {
    TenantRevision before = of(operation.tenantId());
    long next = revision + 1;

    TenantRevision after = null;
    switch (operation.action()) {
      case TRACK -> {
        if (!before.isTracked()) {
          after = before.changedAt(next, isEmpty ? next : 0, List.of());
        }
      }
      case ADVANCE -> {
        if (before.isTracked() && before.lastChange() == operation.revision()) {
          after = before.changedAt(next, before.emptyAt(), List.of());
        }
      }
      case PURGE ->
          throw new IllegalArgumentException("a purge of keys changes no revision record");
      case RAISE -> {
        next = Math.max(next, Math.min(operation.revision(), Command.RaiseRevision.MAX_FLOOR));
        lastRaise = next;
        after = before.changedAt(before.isTracked() ? next : 0, 0, List.of());
      }
      case COMPACT, COMPACT_FOR_CLIENTS -> {
        boolean erases = operation.action() == Operation.Revise.Action.COMPACT;
        long current = before.current(revision);
        long wanted = operation.revision() == 0 ? current : operation.revision();
        if (wanted > current) {
          return new Applied(new Outcome.Refused(ErrorCode.REVISION_IN_FUTURE), revision);
        } else if (wanted > (erases ? before.erasedRevision() : before.compactRevision())) {
          after =
              new TenantRevision(
                  before.lastChange(),
                  Math.max(wanted, before.compactRevision()),
                  erases ? wanted : before.erasedRevision(),
                  before.emptyAt(),
                  before.keys());
        } else if (operation.revision() != 0) {
          return new Applied(new Outcome.Refused(ErrorCode.REVISION_COMPACTED), revision);
        }
      }
    }
    if (after == null) {
      return new Applied(new Outcome.Revised(before.current(revision)), revision);
    }
    write(writer, operation.tenantId(), after, next);
    return new Applied(new Outcome.Revised(after.current(next)), next);
  }

  private void write(KeyWriter writer, int tenantId, TenantRevision record, long revision) {
    writer.put(TenantRevision.storeKey(tenantId), record.value(), revision);
    records.put(tenantId, record);
  }
}
