package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * Applies the purges of keys to what a view has read. It runs after the read, because a mark is
 * published before its values are erased.
 *
 * <p>A redacted view gets {@link Version#purged} for each purged version. Any other view gets the
 * value until it may be erased, and then fails as if a compaction had overtaken it.
 */
record PurgeFilter(StateView view, CompactRevisions compact) {
  /** Returns null if no purge concerns a finished read at a revision. */
  static @Nullable PurgeFilter after(StateView view, long revision) {
    if (revision >= view.position().revision()) {
      return null;
    }
    CompactRevisions compact = view.compactRevisions();
    if (revision < compact.group()) {
      // The marks of that time may be gone.
      throw compacted(view, revision, compact.group());
    }
    return revision < compact.purges().last() ? new PurgeFilter(view, compact) : null;
  }

  static QuorateException rejection(byte[] key) {
    return ErrorCode.REVISION_COMPACTED.error(
        "the earlier values of key %s were purged; read a later revision, or scan the ranges before and after that key, or scan without values. To see what has changed since, use `quorate kv revert --dry-run`"
            .formatted(PercentEncoder.visible(key)));
  }

  Version version(byte[] storeKey, Version found, long revision) {
    if (!isPurged(storeKey, revision)) {
      return found;
    } else if (!view.isRedacted()) {
      throw compacted(view, revision, compact.erasable(compact.purges().of(storeKey)));
    } else if (StoreKeys.isKept(storeKey)) {
      throw rejection(KeptRow.read(StoreKeys.keyOf(storeKey)).key());
    }
    return found.purged();
  }

  MvccStore.Change change(MvccStore.Change change) {
    Version next = change.next();
    Version previous = change.previous();
    boolean hasPreviousValue =
        change.hasPreviousValue() && !isPurged(change.key(), change.revision() - 1);
    return new MvccStore.Change(
        change.key(),
        change.revision(),
        next == null ? null : version(change.key(), next, change.revision()),
        previous == null || hasPreviousValue ? previous : previous.withoutValue(),
        hasPreviousValue,
        change.deletion());
  }

  private boolean isPurged(byte[] storeKey, long revision) {
    long mark = compact.purges().of(storeKey);
    long upTo = view.isRedacted() ? mark : compact.erasable(mark);
    if (revision >= upTo) {
      return false;
    }
    // A row that a move has yet to drop may have been replaced at its new owner.
    MoveState move = view.ownership().move(StoreKeys.tenantOf(storeKey));
    return (view.isRedacted() && mark >= move.revision() && move.hides(StoreKeys.shardOf(storeKey)))
        || view.lastSuperseded(storeKey, revision, upTo) != 0;
  }

  private static RevisionException compacted(StateView view, long revision, long oldest) {
    return new RevisionException(
        revision, view.handle().store().position().withCompactRevision(oldest));
  }
}
