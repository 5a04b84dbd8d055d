package io.quorate.storage.data.group;

import io.quorate.proto.key.Shards;
import io.quorate.storage.data.apply.state.RevisionHistory;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import java.util.Optional;

/**
 * Maps wall-clock times to revisions by a binary search in a group's {@link TimeMark}s. Its methods
 * throw {@link RevisionException} if a compaction overtakes them. Valid while the view is open.
 */
record Timeline(StateView view) {
  /**
   * A past state of the group.
   *
   * @param reachedMs a time at which the group had that revision
   */
  record Point(long revision, long reachedMs) {}

  private record Mark(long revision, TimeMark value) {}

  /**
   * The state at a time if the marks determine it, and else at the end of the previous slot. Its
   * revision may be compacted.
   *
   * @param nowMs the time by the clock that {@code timeMs} is of
   * @return empty if the time is before the oldest retained mark, or before a clock went back
   */
  Optional<Point> at(long timeMs, long nowMs) {
    long current = view.position().revision();
    Mark newest = markAt(current).orElse(null);
    if (newest == null || newest.value().isAheadOf(nowMs)) {
      return Optional.empty();
    } else if (newest.value().wallMs() <= timeMs) {
      return point(newest, current, timeMs, nowMs);
    }
    long low = Math.max(newest.value().orderedFrom(), view.position().compactRevision());
    Mark before = markAt(low).orElseThrow();
    if (before.value().wallMs() > timeMs) {
      return Optional.empty();
    }
    // "before" is the mark of revision "low" and is not after the time; "after" is after it.
    Mark after = newest;
    while (after.revision() - low > 1) {
      long middle = low + (after.revision() - low) / 2;
      Mark found = markAt(middle).orElseThrow();
      if (found.value().wallMs() <= timeMs) {
        low = middle;
        before = found;
      } else {
        after = found;
      }
    }
    return point(before, after.value().revisionBefore(), timeMs, nowMs);
  }

  /** As {@link #at}, and the stamps of a tenant's changes decide within the time's slot. */
  Optional<Point> exactlyAt(int tenantId, long timeMs, long nowMs) {
    return at(timeMs, nowMs)
        .map(point -> {
          if (point.reachedMs() == timeMs) {
            return point;
          }
          long endOfSlot = at(TimeMark.endOfSlot(timeMs), nowMs).orElseThrow().revision();
          return new Point(lastChange(tenantId, timeMs, point.revision(), endOfSlot), timeMs);
        });
  }

  private long lastChange(int tenantId, long timeMs, long after, long upTo) {
    List<MvccStore.KeyRange> keys = List.of(StoreKeys.keysOf(tenantId, 0, Shards.MAX_SHARDS - 1));
    long last = after;
    long compact = view.compactRevision(tenantId);
    // The changes of an idle tenant may begin after a compaction.
    long first = RevisionHistory.of(view, tenantId).retained(after, compact);
    if (first == RevisionHistory.COMPACTED) {
      return after;
    }
    for (long from = first; from < upTo; ) {
      MvccStore.ChangePage page =
          view.changes(keys, from, new MvccStore.ChangeBudget(256, 1 << 20, 0));
      for (MvccStore.Change change : page.changes()) {
        Stamp stamp = change.next() == null ? change.deletion() : change.next().stamp();
        if (stamp.timeMs() > timeMs || change.revision() > upTo) {
          return last;
        }
        last = stamp.isKnown() ? change.revision() : last;
      }
      from = page.upTo();
    }
    return last;
  }

  /** The first time from which on all states have at least a retained revision. */
  Optional<Point> earliest(long revision) {
    return markAt(view.position().revision())
        .flatMap(newest -> markAt(Math.max(revision, newest.value().orderedFrom())))
        .map(mark -> new Point(revision, TimeMark.endOfSlot(mark.value().wallMs()) + 1));
  }

  /**
   * The revision that had been reached at a time, if it is above a given one; else 0. For a recent
   * revision this takes one look-up.
   */
  long revisionAbove(long revision, long timeMs, long nowMs) {
    boolean isRecent =
        revision == view.position().revision()
            || markAt(revision).filter(mark -> mark.value().wallMs() > timeMs).isPresent();
    return isRecent
        ? 0
        : at(timeMs, nowMs).map(Point::revision).filter(found -> found > revision).orElse(0L);
  }

  /**
   * The revisions after a mark, up to {@code last}, count only once all their times have passed.
   */
  private Optional<Point> point(Mark mark, long last, long timeMs, long nowMs) {
    long slotEndMs = TimeMark.endOfSlot(mark.value().wallMs());
    return last == mark.revision() || timeMs >= slotEndMs
        ? Optional.of(new Point(last, timeMs))
        : at(slotEndMs - TimeMark.SPACING_MS, nowMs);
  }

  /**
   * The time of the mark that covers a revision, which is at most a slot before its write; 0 if
   * that mark is not retained.
   */
  long timeOf(long revision) {
    if (revision <= view.position().compactRevision()) {
      return 0;
    }
    // A mark has the last revision of its log entry, so it can be above those that it covers.
    long low = revision;
    long high = view.position().revision();
    while (low < high) {
      long middle = high - (high - low) / 2;
      Mark found = markAt(middle).orElse(null);
      if (found == null || found.value().revisionBefore() < revision) {
        low = middle;
      } else {
        high = found.revision() - 1;
      }
    }
    return markAt(low).map(mark -> mark.value().wallMs()).orElse(0L);
  }

  /** A time that is later than all writes up to a readable revision; 0 if none has a time. */
  long timeAfter(long revision) {
    long markMs =
        Math.max(timeOf(revision), markAt(revision).map(mark -> mark.value().wallMs()).orElse(0L));
    return markMs == 0 ? 0 : TimeMark.endOfSlot(markMs) + 1;
  }

  private Optional<Mark> markAt(long revision) {
    Version version = view.get(TimeMark.storeKey(), revision);
    return Optional.ofNullable(version)
        .map(found -> new Mark(found.modRevision(), TimeMark.read(found.value())));
  }
}
