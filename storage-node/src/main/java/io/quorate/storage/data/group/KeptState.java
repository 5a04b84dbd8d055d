package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Derives the state of a shard's keys before a time from their current and kept versions. It visits
 * each key that has either, in ascending order. Valid while the view is open; not thread-safe.
 */
public final class KeptState {
  private static final MvccStore.ScanBudget NAMES =
      new MvccStore.ScanBudget(64, 2 << 10, true, false);
  private static final Version ABSENT = Version.tombstone(0);

  // Kept versions have no deadlines or leases. A revert skips both of these placeholders.
  private static final Version TEMPORARY = new Version(0, 0, 1, 1, 0, new byte[0]);
  private static final Version UNDECIDED = new Version(0, 0, 1, Long.MAX_VALUE, 0, new byte[0]);

  private final StateView view;
  private final long revision;
  private final int tenantId;
  private final int shard;
  private final long beforeMs;
  private final VersionRules rules;
  private final LostVersions lost;
  private final ShardCursor keys;
  private final ShardCursor kept;

  /**
   * @param end exclusive; empty: no end
   * @param rules those that have applied since {@code beforeMs}
   * @param lost since then
   */
  public KeptState(
      StateView view,
      long revision,
      int tenantId,
      int shard,
      byte[] start,
      byte[] end,
      long beforeMs,
      VersionRules rules,
      LostVersions lost) {
    this.view = view;
    this.revision = revision;
    this.tenantId = tenantId;
    this.shard = shard;
    this.beforeMs = beforeMs;
    this.rules = rules;
    this.lost = lost;
    this.keys = cursor(shard, start, end);
    this.kept =
        cursor(StoreKeys.keptShard(shard), KeptNames.ofPrefix(start), KeptNames.ofPrefix(end));
  }

  private ShardCursor cursor(int storeShard, byte[] start, byte[] end) {
    return new ShardCursor(
        view,
        revision,
        StoreKeys.of(tenantId, storeShard, start),
        StoreKeys.endOf(tenantId, storeShard, end),
        NAMES);
  }

  /** Whether an earlier version stands for a state that the kept versions don't show. */
  public static boolean isUndecided(@Nullable Version earlier) {
    return earlier != null && earlier.expiresAtMs() == UNDECIDED.expiresAtMs();
  }

  /** The key that {@link #next} will return; null at the end. */
  byte @Nullable [] nextKey() {
    KeyVersion current = keys.peek();
    KeyVersion row = kept.peek();
    byte[] ofRow = row == null ? null : nameOf(row).key();
    if (current == null) {
      return ofRow;
    }
    byte[] key = StoreKeys.keyOf(current.key());
    return ofRow != null && Arrays.compareUnsigned(ofRow, key) < 0 ? ofRow : key;
  }

  /**
   * The next store key with its earlier version, which is a tombstone if it was absent; null at the
   * end.
   */
  public @Nullable KeyVersion next() {
    byte[] key = nextKey();
    if (key == null) {
      return null;
    }
    byte[] storeKey = StoreKeys.of(tenantId, shard, key);
    KeyVersion first = keys.peek();
    Version current = null;
    if (first != null && Arrays.equals(first.key(), storeKey)) {
      current = first.version();
      keys.advance();
    }
    List<KeyVersion> newestFirst = new ArrayList<>();
    for (KeyVersion row = kept.peek();
        row != null && Arrays.equals(nameOf(row).key(), key);
        row = kept.peek()) {
      newestFirst.add(row);
      kept.advance();
    }
    boolean isUnchanged = current != null && current.stamp().timeMs() < beforeMs;
    return new KeyVersion(
        storeKey, isUnchanged ? load(storeKey) : earlier(key, current, newestFirst));
  }

  private Version earlier(byte[] key, @Nullable Version current, List<KeyVersion> newestFirst) {
    if (current != null && current.leaseId() != 0) {
      return TEMPORARY;
    }
    // Only if each deletion has left a trace can the rows prove that a key was absent.
    boolean hasTraces = rules.versionsOf(key, 0) > 0 && !lost.covers(KeptNames.ofKey(key));
    KeptRow newer = current == null ? null : KeptRow.of(key, 0, current);
    for (KeyVersion row : newestFirst) {
      if (row.version().stamp().timeMs() < beforeMs) {
        return between(row, newer, hasTraces);
      }
      newer = nameOf(row);
    }
    KeptRow oldest = Objects.requireNonNull(newer);
    if (!hasTraces || oldest.sequence() > 1) {
      return UNDECIDED;
    }
    return oldest.version() == 1 ? ABSENT : oldest.expires() ? TEMPORARY : UNDECIDED;
  }

  /** The state between the last row before the time and the next known change, if there is one. */
  private Version between(KeyVersion stored, @Nullable KeptRow newer, boolean hasTraces) {
    KeptRow row = nameOf(stored);
    if (newer == null) {
      return hasTraces || !row.hasGapUntil(null) ? ABSENT : UNDECIDED;
    } else if (row.hasGapUntil(newer)) {
      return UNDECIDED;
    } else if (row.isDeletion()) {
      return !hasTraces ? UNDECIDED : newer.version() == 1 ? ABSENT : TEMPORARY;
    } else if (row.expires()) {
      return TEMPORARY;
    }
    // A restore numbers a key's versions again, which can hide a gap.
    return newer.isDeletion() || row.precedes(newer) ? keptValue(stored.key()) : UNDECIDED;
  }

  /** A purge during a revert must not end it for the other keys. */
  private Version keptValue(byte[] storeKey) {
    try {
      return new Version(0, 0, 1, 0, 0, load(storeKey).value());
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.REVISION_COMPACTED && view.purgedAt(storeKey) > revision) {
        return UNDECIDED;
      }
      throw e;
    }
  }

  private Version load(byte[] storeKey) {
    return Objects.requireNonNull(view.get(storeKey, revision));
  }

  private static KeptRow nameOf(KeyVersion row) {
    return KeptRow.read(StoreKeys.keyOf(row.key()));
  }
}
