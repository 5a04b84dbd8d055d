package io.quorate.storage.data.apply.state;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadRoutes;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A read view of the state and shard ownership at one published position. It keeps its store open
 * until it is closed, so hold it for one request only.
 *
 * @param handle acquired for this view, which releases it
 * @param isRedacted see {@link #redacted}
 */
public record StateView(
    StoreHandle handle,
    Position position,
    Ownership ownership,
    OpenTransactions transactions,
    boolean isRedacted)
    implements AutoCloseable {
  /**
   * This view without purged values, for all reads of the past on behalf of clients. Close only one
   * of the two.
   */
  public StateView redacted() {
    return new StateView(handle, position, ownership, transactions, true);
  }

  /** The revision of the last purge of a key; 0 if the history has none. */
  public long purgedAt(byte[] storeKey) {
    return compactRevisions().purges().of(storeKey);
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#get}. */
  public @Nullable Version get(byte[] storeKey, long revision) {
    Version found = handle.store().get(storeKey, revision);
    handle.deleted().requireValue(found, revision, position);
    PurgeFilter purges = PurgeFilter.after(this, revision);
    return found == null || purges == null ? found : purges.version(storeKey, found, revision);
  }

  /** The time and the author of a tenant's version or deletion; null if it has no stamp. */
  public @Nullable Modification modified(int tenantId, Stamp stamp) {
    // A page of changes may be newer than this view.
    return handle.authors().of(tenantId, stamp, handle.store().position().revision());
  }

  /**
   * Converts a tenant's version to the entry that clients receive; throws REVISION_COMPACTED for a
   * purged one.
   */
  public Entry entry(int tenantId, byte[] key, Version version, long nowMs) {
    if (version.isPurged()) {
      throw PurgeFilter.rejection(key);
    }
    return version.entry(key, nowMs, modified(tenantId, version.stamp()));
  }

  /**
   * A version as it may leave the group: with its author instead of the author's id.
   *
   * @param revision at which it was read; its tenant may have been removed since
   */
  public Version exported(byte[] storeKey, Version version, long revision) {
    return version.stamp().authorId() == 0
        ? version
        : version.withStamp(
            Stamp.of(handle.authors().of(StoreKeys.tenantOf(storeKey), version.stamp(), revision)));
  }

  /** The version that a change has written, with its value; null for a deletion. */
  @SuppressWarnings("ReferenceEquality") // The constant is a sentinel.
  public @Nullable Version written(MvccStore.Change change) {
    Version next = change.next();
    return next != null && next.value() == MvccStore.Change.LEFT_OUT
        ? get(change.key(), change.revision())
        : next;
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#scan}. */
  public List<KeyVersion> scan(byte[] start, byte[] end, long revision, ScanBudget budget) {
    List<KeyVersion> rows = handle.store().scan(start, end, revision, budget);
    if (handle.deleted().affects(revision)) {
      rows.forEach(row -> handle.deleted().requireValue(row.version(), revision, position));
    }
    PurgeFilter purges = budget.keysOnly() ? null : PurgeFilter.after(this, revision);
    return purges == null
        ? rows
        : rows.stream()
            .map(row ->
                new KeyVersion(row.key(), purges.version(row.key(), row.version(), revision)))
            .toList();
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#changes}. */
  public ChangePage changes(List<KeyRange> ranges, long after, ChangeBudget budget) {
    ChangePage page = handle.store().changes(ranges, after, budget);
    if (handle.deleted().affects(after)) {
      for (MvccStore.Change change : page.changes()) {
        handle.deleted().requireValue(change.next(), after, position);
        handle.deleted().requireValue(change.previous(), after, position);
      }
    }
    PurgeFilter purges = PurgeFilter.after(this, after);
    return purges == null
        ? page
        : new ChangePage(page.upTo(), page.changes().stream().map(purges::change).toList());
  }

  /**
   * Whether a key in some ranges has changed after a revision; also true if the history no longer
   * shows it. Changes that were published after this view was opened may count.
   */
  public boolean mayHaveChanged(List<KeyRange> ranges, long after) {
    try {
      return after != position.revision()
          && !changes(ranges, after, new ChangeBudget(1, 1, 0)).changes().isEmpty();
    } catch (RevisionException e) {
      return true;
    }
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#supersededAfter}, for one key. */
  public boolean isSupersededAfter(byte[] storeKey, long revision) {
    return !handle.store().supersededAfter(List.of(storeKey), revision).isEmpty();
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#lastSuperseded}. */
  public long lastSuperseded(byte[] storeKey, long after, long upTo) {
    return handle.store().lastSuperseded(storeKey, after, upTo);
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#historyUsage}. */
  public SortedMap<Long, HistoryUsage> historyUsage() {
    return handle.store().historyUsage();
  }

  /** The store's compact revisions, which may be newer than this view. */
  public CompactRevisions compactRevisions() {
    return handle.store().compactRevisions();
  }

  /** The oldest revision at which the store has a tenant's keys; it may be newer than this view. */
  public long compactRevision(int tenantId) {
    return compactRevisions().of(Keyspaces.ofTenant(tenantId));
  }

  /** As {@link #compactRevision}, but not before a move brought one of a read's shards here. */
  public long oldestRevision(ReadOperation read) {
    long adoptedAt =
        read.epoch() == ReadOperation.FORMER_OWNER
            ? 0
            : ownership.adoptedAt(read.tenantId(), ReadRoutes.shards(read));
    return Math.max(adoptedAt, compactRevision(read.tenantId()));
  }

  @Override
  public void close() {
    handle.release();
  }
}
