package io.quorate.storage.background.backup.archive;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives one group's changes during one term of this node's leadership. It continues the newest
 * segment that belongs to the replica's own history, so the next leader resumes from the files, and
 * a copy of the cluster starts a branch instead of continuing another copy's. An idle group writes
 * nothing. {@link #archive} is for one thread, and blocks; the other methods are thread-safe.
 */
public final class ArchiveWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);

  private static final long PRUNE_EVERY_MS = TimeUnit.HOURS.toMillis(6);
  private static final long LOOK_FOR_RIVALS_EVERY_MS = TimeUnit.MINUTES.toMillis(1);

  private final ChangeArchive archive;
  private final Group group;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;

  // Confined to the archive thread.
  private long segmentStartMs;
  private long prunedMs;
  private long lookedMs;

  private volatile @Nullable HistoryPoint archived;
  private volatile long gapAtMs;
  private volatile long rivalAtMs;
  private volatile List<String> removedGroups = List.of();

  public ArchiveWriter(
      ChangeArchive archive,
      Group group,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled,
      long nowMs) {
    this.archive = archive;
    this.group = group;
    this.throttle = throttle;
    this.cancelled = cancelled;
    this.segmentStartMs = nowMs;
  }

  /** The point up to which the group is archived; empty until the store has been read. */
  public Optional<HistoryPoint> archived() {
    return Optional.ofNullable(archived);
  }

  /** The time before which backups do not reach the present; 0 if this writer found no gap. */
  public long gapAtMs() {
    return gapAtMs;
  }

  /** When another copy of the cluster last wrote to this archive; 0 if none was seen. */
  public long rivalAtMs() {
    return rivalAtMs;
  }

  /** Names removed groups, whose archives have no writer that would prune them. */
  void alsoPrune(List<String> groupIds) {
    removedGroups = groupIds;
  }

  /** Writes the changes since the last segment, if there are any. */
  public void archive(long nowMs) throws IOException {
    // The clock may have gone back since the gap was found.
    gapAtMs = Math.min(gapAtMs, nowMs);
    try (StateView view = group.confirmedView()) {
      HistoryPoint last = archived;
      HistoryPoint to = Segment.pointAt(view, view.position().revision());
      if (!to.equals(last)) {
        write(view, last, to, nowMs);
      }
      archived = to;
      if (!cancelled.getAsBoolean()) {
        group.historyHolds().keep(Holder.ARCHIVE, to.getRevision());
      }
    }
    ClusterTime time = group.clock().clusterTime();
    // The absolute value ends the wait when the clock is set back.
    if (time.isKnown() && Math.abs(nowMs - prunedMs) > PRUNE_EVERY_MS) {
      // After a failure, the next attempt waits too.
      prunedMs = nowMs;
      archive.store().cleanUp(() -> prune(nowMs - (time.nowMs() - time.earliestMs())));
    }
  }

  private void write(StateView view, @Nullable HistoryPoint last, HistoryPoint to, long nowMs)
      throws IOException {
    archive.store().requireIdentity();
    Optional<HistoryPoint> resumed =
        last == null
            ? findOwn(view, nowMs)
            : Optional.of(last).filter(point -> canContinueFrom(view, point));
    if (resumed.equals(Optional.of(to))) {
      return;
    }
    HistoryPoint from = resumed.orElseGet(() -> restart(view, nowMs));
    // After a gap, the segment does not have what the group did since the previous one.
    boolean hasGap = resumed.isEmpty() && from.getRevision() > 0;
    long startMs = hasGap ? nowMs : Math.min(segmentStartMs, nowMs);
    Segment segment = new Segment(startMs, nowMs, from, to);
    long clockLagMs = group.clock().wallMs() - group.nowMs();
    archive.write(segment, view, clockLagMs, throttle, cancelled);
    // The store may have been unmounted meanwhile: then the changes are written again.
    archive.store().requireIdentity();
    segmentStartMs = nowMs;
    if (last != null && archive.isMeta() && Math.abs(nowMs - lookedMs) > LOOK_FOR_RIVALS_EVERY_MS) {
      lookForRivals(view, nowMs);
    }
  }

  /** The end of the newest segment that the replica's history has passed through. */
  private Optional<HistoryPoint> findOwn(StateView view, long nowMs) throws IOException {
    lookedMs = nowMs;
    // A killed leader may have left an upload. If a running writer loses one, it writes again.
    archive.store().cleanUp(() -> archive.store().files().deleteUncommitted(archive.directory()));
    Optional<HistoryPoint> own = Optional.empty();
    boolean isBranch = false;
    long fromMs = markMs(view, view.position().compactRevision()).orElse(0L);
    ChangeArchive.Listing listing;
    do {
      listing = archive.list(fromMs - ChangeArchive.CLOCK_SLACK_MS);
      for (Segment segment : listing.segments()) {
        if (Segment.isOwn(view, segment.to())) {
          own =
              Optional.of(
                  own.filter(known -> known.getRevision() > segment.to().getRevision())
                      .orElse(segment.to()));
          isBranch = false;
        } else {
          isBranch |= isForeign(view, segment.to());
        }
        fromMs = segment.endMs() + 1 + ChangeArchive.CLOCK_SLACK_MS;
      }
    } while (listing.isTruncated() && !listing.segments().isEmpty());
    if (isBranch && archive.isMeta()) {
      LOG.warn("the archive has changes that this cluster lacks, starting another history");
      gapAtMs = nowMs;
    }
    return own.filter(point -> canContinueFrom(view, point));
  }

  private static boolean canContinueFrom(StateView view, HistoryPoint point) {
    return point.getRevision() >= oldestOfAllTenants(view) && Segment.isOwn(view, point);
  }

  /** The revision after which the replica has the changes of every tenant. */
  private static long oldestOfAllTenants(StateView view) {
    KeyRange tenants = new KeyRange(StoreKeys.startOfTenants(), StoreKeys.endOfTenants());
    CompactRevisions compact = view.compactRevisions();
    long erased = compact.erasable(compact.purges().last());
    return Math.min(
        view.position().revision(),
        Math.max(erased, compact.of(List.of(LeaseRow.rangeOf(0), tenants))));
  }

  /** Looks at {@code meta} only, since every running copy of a cluster writes cuts there. */
  private void lookForRivals(StateView view, long nowMs) throws IOException {
    for (Segment segment : archive.list(lookedMs).segments()) {
      if (isForeign(view, segment.to())) {
        if (rivalAtMs == 0) {
          LOG.warn("another copy of this cluster writes to its backup store");
          gapAtMs = nowMs;
        }
        rivalAtMs = segment.endMs();
      }
    }
    lookedMs = nowMs;
  }

  /** A compacted point is neither own nor foreign, as far as the replica knows. */
  private static boolean isForeign(StateView view, HistoryPoint point) {
    return point.getRevision() >= view.position().compactRevision() && !Segment.isOwn(view, point);
  }

  /** Starts a new chain with all history that the replica has. */
  private HistoryPoint restart(StateView view, long nowMs) {
    long oldest = oldestOfAllTenants(view);
    if (oldest > 0) {
      LOG.warn(
          "archive restarted, restores to later moments need a later backup group={} revision={}",
          archive.groupId(),
          oldest);
      long oldestMs = markMs(view, oldest).map(ms -> ms + ChangeArchive.PRECISION_MS).orElse(nowMs);
      gapAtMs = Math.max(gapAtMs, Math.min(nowMs, oldestMs));
    }
    return Segment.pointAt(view, oldest);
  }

  private static Optional<Long> markMs(StateView view, long revision) {
    return Optional.ofNullable(view.get(TimeMark.storeKey(), revision))
        .map(mark -> TimeMark.read(mark.value()).wallMs());
  }

  /** Deletes changes that are too old, or older than the day of the cluster's oldest backup. */
  private void prune(long earliestMs) throws IOException {
    archive.store().requireIdentity();
    long oldestMs =
        archive.store().backupIds().stream()
            .flatMap(id -> BackupId.parse(id).stream())
            .filter(id -> id.isOf(archive.clusterId()))
            .mapToLong(id -> id.earliestMs() - ChangeArchive.CLOCK_SLACK_MS)

            // A backup that is dated in the future may need any of the changes.
            .map(fromMs -> fromMs > earliestMs ? 0 : fromMs)
            .min()
            .orElse(0);
    long beforeMs = Math.max(oldestMs, earliestMs - ChangeArchive.KEPT_MS);
    boolean hasMore = archive.deleteBefore(beforeMs);
    for (String groupId : removedGroups) {
      hasMore |=
          new ChangeArchive(archive.store(), archive.clusterId(), groupId).deleteBefore(beforeMs);
    }
    if (hasMore) {
      prunedMs = 0;
    }
  }
}
