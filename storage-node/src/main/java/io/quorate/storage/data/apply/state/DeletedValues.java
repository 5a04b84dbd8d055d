package io.quorate.storage.data.apply.state;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.command.Command.LimitDeletions;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the deleted values that a log entry copies to one store's history.
 *
 * <p>An entry that exceeds its limit ends with a compaction of the whole group. So nobody needs the
 * rest of its values, and the history gets a placeholder for each. Until that compaction is
 * published, and in older pinned views, a reader can find a placeholder: it must check what it has
 * read, and then fails as if it had been overtaken by the compaction.
 *
 * <p>The apply thread writes; any thread reads the totals and checks values.
 */
public final class DeletedValues {
  /**
   * An entry still copies this much beyond its limit. A placeholder can cancel a snapshot, so a
   * stream of small deletions must write none.
   */
  private static final long SLACK_BYTES = 1 << 20;

  /** What a deletion that can be rejected leaves of the limit, for those that can't. */
  private static final long MARGIN_BYTES = 1 << 20;

  /** About what a history record and its index take besides the key and the value. */
  private static final int RECORD_BYTES = 96;

  private static final byte[] PLACEHOLDER = "\0discarded value".getBytes(StandardCharsets.UTF_8);

  /** What is left of the current entry's limit; negative once it is exceeded. */
  private long leftBytes = Long.MAX_VALUE;

  private long entryBytes;
  private boolean usesReserve;
  private LimitDeletions limit = LimitDeletions.NONE;

  private volatile Totals totals = new Totals(0, 0);

  /** Reads from this revision on find no placeholder. It is raised before one is written. */
  private volatile long completeFrom;

  /**
   * Counts since the store was opened.
   *
   * @param discards the entries that have exceeded their limit
   */
  public record Totals(long deletedBytes, long discards) {}

  public Totals totals() {
    return totals;
  }

  public void beginEntry(LimitDeletions entryLimit) {
    limit = entryLimit;
    leftBytes = entryLimit.bytes();
    entryBytes = 0;
  }

  public LimitDeletions limit() {
    return limit;
  }

  /** Whether a deletion that must not discard the history may copy this much. */
  public boolean fits(long bytes) {
    return entryBytes < limit.pacedBytes() && bytes <= leftBytes - MARGIN_BYTES;
  }

  /** Whether a deletion in steps must continue later. On a full disk it goes on, to free space. */
  public boolean mustPause() {
    return entryBytes >= limit.pacedBytes() && !limit.isDiskFull();
  }

  /** The outcome of a deletion that doesn't fit or must pause. */
  public Outcome refusal() {
    return new Outcome.Refused(
        ErrorCode.OVERLOADED,
        limit.isDiskFull()
            ? "disk full: no space to keep the deleted values; add space, or delete their version rule"
            : "too much was deleted at once for the free disk space; retry in a few seconds");
  }

  /** Counts the copy that a version rule keeps of a deleted value. */
  public void countKept(long bytes) {
    entryBytes += bytes;
    leftBytes -= bytes;
  }

  /** The size of one copy of a version. */
  public static long bytesOf(byte[] storeKey, Version version) {
    return (long) RECORD_BYTES + storeKey.length + version.value().length;
  }

  /** Runs a deletion that can neither wait nor discard the history, so no limit counts it. */
  public void useReserve(Runnable deletion) {
    usesReserve = true;
    try {
      deletion.run();
    } finally {
      usesReserve = false;
    }
  }

  /** Counts a deletion, and returns the version that the history gets. */
  public Version archive(byte[] storeKey, Version deleted, long revision) {
    if (usesReserve || StoreKeys.isOwn(storeKey)) {
      return deleted;
    }
    long bytes = bytesOf(storeKey, deleted);
    entryBytes += bytes;
    leftBytes -= bytes;
    if (leftBytes >= -SLACK_BYTES || deleted.value().length <= PLACEHOLDER.length) {
      return deleted;
    }
    completeFrom = revision;
    return deleted.withValue(PLACEHOLDER);
  }

  /** Returns whether the entry has exceeded its limit, so that the group must be compacted. */
  public boolean endEntry() {
    boolean discards = leftBytes < 0;
    if (entryBytes > 0) {
      Totals before = totals;
      totals =
          new Totals(before.deletedBytes() + entryBytes, before.discards() + (discards ? 1 : 0));
    }
    return discards;
  }

  /** Whether a finished read at a revision may have found placeholders. */
  public boolean affects(long revision) {
    return revision < completeFrom;
  }

  /** Throws a {@link RevisionException} if a read at a revision has found a placeholder. */
  void requireValue(@Nullable Version found, long revision, Position view) {
    if (affects(revision) && isPlaceholder(found)) {
      long compact = completeFrom;
      throw new RevisionException(
          revision,
          new Position(
              view.appliedIndex(),
              view.appliedTerm(),
              Math.max(compact, view.revision()),
              compact,
              view.stampMs(),
              view.keys(),
              view.checksum()));
    }
  }

  private static boolean isPlaceholder(@Nullable Version version) {
    return version != null && Arrays.equals(version.value(), PLACEHOLDER);
  }

  /** A view that throws a {@link CancellationException} instead of passing a placeholder. */
  PinnedView checked(PinnedView view) {
    return new PinnedView() {
      @Override
      public Position position() {
        return view.position();
      }

      @Override
      public void forEach(KeySink sink) {
        view.forEach((key, versions) -> {
          // Only the newest version can have been deleted after the view was pinned.
          if (affects(position().revision()) && isPlaceholder(versions.get(0))) {
            throw new CancellationException("the history was discarded for lack of disk space");
          }
          return sink.accept(key, versions);
        });
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }
}
