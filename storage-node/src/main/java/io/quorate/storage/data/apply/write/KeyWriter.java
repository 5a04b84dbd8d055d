package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.DeletedValues;
import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantChanges;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys to a store and maintains all derived state: versions, stamps, kept versions, key
 * count, checksum, tenants' usage and the expiration index. On the apply thread.
 */
public final class KeyWriter {
  private final MvccStore store;
  private final UsageCounts usage;
  private final DeletedValues deleted;
  private final Consumer<byte[]> changed;
  private final StateChecksum hash = new StateChecksum();
  private final WorkMeter meter = new WorkMeter();
  private final ExpirationIndex expirations;
  private final MoveTable moves;
  private final AuthorIds authors;
  private final VersionKeeper keeper;
  private final TenantChanges tenantChanges;

  // What the current command records about the keys that it changes.
  private Stamp stamp = Stamp.NONE;
  private VersionRules rules = VersionRules.NONE;

  private long keys;
  private long checksum;

  /**
   * Writes to a store.
   *
   * @param usage the tenants' storage usage in the store
   * @param changed called for each key of an owned shard that is written or deleted
   */
  public KeyWriter(
      MvccStore store, UsageCounts usage, DeletedValues deleted, Consumer<byte[]> changed) {
    this.deleted = deleted;
    this.store = store;
    this.usage = usage;
    this.changed = changed;
    this.moves = new MoveTable(store);
    this.expirations = new ExpirationIndex(store, this);
    this.authors = new AuthorIds(store, this);
    this.keeper = new VersionKeeper(store, this);
    this.tenantChanges = new TenantChanges(store.position().revision());
    this.keys = store.position().keys();
    this.checksum = store.position().checksum();
  }

  /**
   * Sets what the following writes record. Without a change, they keep the stamps that their
   * versions have.
   *
   * @param wallMs the time of the log entry; 0 in a group that records no times yet
   */
  public void recordAs(WriteContext context, long wallMs) {
    boolean isChange = context.kind() == WriteContext.Kind.CHANGE && wallMs != 0;
    stamp = isChange ? new Stamp(wallMs, 0, context.author()) : Stamp.NONE;
    rules = context.rules();
    keeper.beginCommand();
  }

  /** Whether a new author's rows have taken a revision, even if no key was written at it. */
  boolean hasAddedAuthor(long revision) {
    return authors.lastRevision() == revision;
  }

  /**
   * The stamp with which a key is stored: that of the current change, or else the one that it
   * brings.
   */
  private Stamp stampOf(byte[] storeKey, Stamp brought, long revision) {
    Stamp chosen = stamp.isKnown() && StoreKeys.isUserKey(storeKey) ? stamp : brought;
    return authors.stored(StoreKeys.tenantOf(storeKey), chosen, revision);
  }

  public WorkMeter meter() {
    return meter;
  }

  public DeletedValues deleted() {
    return deleted;
  }

  /** What the rules keep of a version that is deleted; 0 if they keep nothing. */
  public static long keptBytes(VersionRules rules, byte[] storeKey, Version version) {
    return version.expires() || versionsOf(rules, storeKey) == 0
        ? 0
        : DeletedValues.bytesOf(storeKey, version);
  }

  private static int versionsOf(VersionRules rules, byte[] storeKey) {
    return rules.rules().isEmpty() || !StoreKeys.isUserKey(storeKey)
        ? 0
        : rules.versionsOf(storeKey, StoreKeys.PREFIX_BYTES);
  }

  private void keep(byte[] storeKey, @Nullable Version previous, Version next) {
    int versions = versionsOf(rules, storeKey);
    if (versions > 0) {
      keeper.changed(storeKey, previous, next, versions, rules.mergesEqual());
    }
  }

  public long keys() {
    return keys;
  }

  public long checksum() {
    return checksum;
  }

  public long stateChecksum(Position position) {
    return hash.ofState(position);
  }

  /** The current version, unpublished writes included; null when the key is absent. */
  public @Nullable Version present(byte[] storeKey) {
    Version latest = store.latest(storeKey);
    meter.add(storeKey, Work.VISITED_ROW + bytesOf(latest));
    return latest == null || latest.isDeleted() ? null : latest;
  }

  private static long bytesOf(@Nullable Version version) {
    return version == null ? 0 : version.value().length;
  }

  public MoveTable moves() {
    return moves;
  }

  public ExpirationIndex expirations() {
    return expirations;
  }

  /** Writes a key without TTL or lease; the key must not have been written at this revision. */
  public void put(byte[] storeKey, byte[] value, long revision) {
    Version previous = present(storeKey);
    write(storeKey, previous, next(previous, 0, 0, value, revision));
  }

  /** As {@link #put}, for an internal record that watches wait for. */
  public void putWatched(byte[] storeKey, byte[] value, long revision) {
    put(storeKey, value, revision);
    changed.accept(storeKey);
  }

  /** The version that follows {@code previous}, which is null when the key is absent. */
  public static Version next(
      @Nullable Version previous, long expiresAtMs, long leaseId, byte[] value, long revision) {
    return previous == null
        ? new Version(revision, revision, 1, expiresAtMs, leaseId, value)
        : new Version(
            revision,
            previous.createRevision(),
            previous.version() + 1,
            expiresAtMs,
            leaseId,
            value);
  }

  public TenantChanges tenantChanges() {
    return tenantChanges;
  }

  /** Writes the next version of a key; {@code previous} is what {@link #present} returned. */
  public void write(byte[] storeKey, @Nullable Version previous, Version written) {
    Stamp stored = stampOf(storeKey, written.stamp(), written.modRevision());
    Version next = stored.isKnown() ? written.withStamp(stored) : written;
    store.put(storeKey, previous, next);
    meter.add(storeKey, Work.WRITTEN_ROW + bytesOf(next) + storeKey.length);
    count(storeKey, previous, next);
    if (expires(previous, next)) {
      expirations.changed(storeKey, previous, next, next.modRevision());
    }
    keep(storeKey, previous, next);
  }

  /**
   * Writes keys in ascending order, as {@link MvccStore#putSorted} does.
   *
   * @param brought the stamp that each key brings; it replaces that of the key's version
   */
  public void writeSorted(
      List<byte[]> storeKeys, List<Stamp> brought, long revision, MvccStore.NextVersion versions) {
    // Kept versions and authors are in the store too, which can't be used during its own pass.
    if (!rules.rules().isEmpty()
        && storeKeys.stream().anyMatch(storeKey -> versionsOf(rules, storeKey) > 0)) {
      for (int i = 0; i < storeKeys.size(); i++) {
        Version previous = present(storeKeys.get(i));
        Version next = versions.of(storeKeys.get(i), previous);
        if (next != null) {
          write(storeKeys.get(i), previous, next.withStamp(brought.get(i)));
        }
      }
      return;
    }
    List<Stamp> stored = new ArrayList<>(storeKeys.size());
    for (byte[] storeKey : storeKeys) {
      stored.add(stampOf(storeKey, brought.get(stored.size()), revision));
    }
    Iterator<Stamp> stamps = stored.iterator();
    writeInOnePass(
        storeKeys,
        (storeKey, previous) -> {
          Stamp own = stamps.next();
          Version next = versions.of(storeKey, previous);
          return next == null || !own.isKnown() ? next : next.withStamp(own);
        });
  }

  private void writeInOnePass(List<byte[]> storeKeys, MvccStore.NextVersion versions) {
    // The expiration index is in the store too, so it can only be written afterwards.
    List<Runnable> indexUpdates = new ArrayList<>();
    store.putSorted(
        storeKeys,
        (storeKey, previous) -> {
          Version next = versions.of(storeKey, previous);
          meter.add(storeKey, Work.BATCHED_ROW + bytesOf(previous) + bytesOf(next));
          if (next != null) {
            count(storeKey, previous, next);
            if (expires(previous, next)) {
              // The previous values of one block may together be larger than the heap.
              Version before = previous == null ? null : previous.withoutValue();
              indexUpdates.add(
                  () -> expirations.changed(storeKey, before, next, next.modRevision()));
            }
          }
          return next;
        });
    indexUpdates.forEach(Runnable::run);
  }

  private static boolean expires(@Nullable Version previous, Version next) {
    return next.expires() || (previous != null && previous.expires());
  }

  /** Updates the derived state that is kept in memory. */
  private void count(byte[] storeKey, @Nullable Version previous, Version next) {
    if (previous == null) {
      keys += StoreKeys.isUserKey(storeKey) ? 1 : 0;
    } else {
      checksum -= hash.ofKey(storeKey, previous);
    }
    checksum += hash.ofKey(storeKey, next);
    tenantChanges.record(storeKey, next.modRevision());
    notifyListener(storeKey, previous, next);
  }

  /** Deletes a key, which must exist. */
  public void delete(byte[] storeKey, long revision) {
    Version previous = present(storeKey);
    if (previous == null) {
      throw new IllegalStateException("a key to be deleted is absent");
    }
    delete(storeKey, previous, revision);
  }

  public void delete(byte[] storeKey, Version previous, long revision) {
    Version tombstone = Version.tombstone(revision, stampOf(storeKey, Stamp.NONE, revision));
    store.put(storeKey, deleted.archive(storeKey, previous, revision), tombstone);
    meter.add(storeKey, Work.WRITTEN_ROW + bytesOf(previous));
    keys -= StoreKeys.isUserKey(storeKey) ? 1 : 0;
    checksum -= hash.ofKey(storeKey, previous);
    if (previous.expires()) {
      expirations.changed(storeKey, previous, null, revision);
    }
    tenantChanges.record(storeKey, revision);
    notifyListener(storeKey, previous, null);
    deleted.countKept(keptBytes(rules, storeKey, previous));
    keep(storeKey, previous, tombstone);
  }

  private void notifyListener(byte[] storeKey, @Nullable Version previous, @Nullable Version next) {
    if (!StoreKeys.isOwn(storeKey)) {
      usage.changed(storeKey, previous, next);
      moves.changed(storeKey, previous, next);
      if (StoreKeys.isUserKey(storeKey) && !moves.hides(storeKey)) {
        changed.accept(storeKey);
      }
    }
  }
}
