package io.quorate.storage.background.backup.archive;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.job.MoveJob;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the groups that this node leads archive their changes, and bounds the history that
 * they retain for it. One thread calls {@link #tick}; the other methods are thread-safe. Files are
 * written on a dedicated thread.
 */
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  /**
   * How long history is retained while the backup store is unavailable; after that the archive has
   * a gap. Snapshots contain all retained history.
   */
  private static final long LONGEST_LAG_MS = TimeUnit.MINUTES.toMillis(30);

  private static final long LONGEST_LAG_REVISIONS = 500_000;

  /** A backlog of this many revisions is archived early, subject to the minimum interval. */
  private static final long MANY_REVISIONS = LONGEST_LAG_REVISIONS / 5;

  private static final long LEAST_INTERVAL_MS = 1_000;

  private final BackupStore store;
  private final LongSupplier intervalMs;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier stopping;
  private final LongSupplier wallClockMs;
  private final Map<String, LedGroup> led = new ConcurrentHashMap<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("archive", true));

  /** A group while this node leads it, and the cluster keeps its backup store. */
  private final class LedGroup {
    final Group group;
    final String storeId;
    final int storeGeneration = store.generation();
    final long firstRevision;
    final ArchiveWriter writer;
    volatile boolean isBusy;
    volatile boolean hasEnded;
    volatile String failure = "";

    /** When the archive last had all changes, or else the start of this term. */
    volatile long archivedNanos = System.nanoTime();

    // Confined to the thread that calls tick. The first attempt is due at once.
    long startedNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(intervalMs());

    LedGroup(Group group, ClusterRecord cluster, long nowMs) {
      this.group = group;
      this.storeId = cluster.getBackupStore().getStoreId();
      this.firstRevision = group.machine().position().revision();
      ChangeArchive archive = new ChangeArchive(store, cluster.getClusterId(), group.groupId());
      this.writer =
          new ArchiveWriter(
              archive, group, throttle, () -> hasEnded || stopping.getAsBoolean(), nowMs);
    }

    long lagMs() {
      return millisSince(archivedNanos);
    }

    long backlog() {
      return Archiver.backlog(
          group, writer.archived().map(HistoryPoint::getRevision).orElse(firstRevision));
    }
  }

  /**
   * The number of revisions that wait. Compacted ones don't, and a raise skips revisions that never
   * existed.
   */
  static long backlog(Group group, long archived) {
    Position position = group.machine().position();
    return position.revision()
        - Math.max(Math.max(archived, position.compactRevision()), group.machine().lastRaise());
  }

  /**
   * How far a group's archive is behind.
   *
   * @param failure why the last attempt failed; empty if it did not
   */
  public record ArchiveLag(String groupId, long lagMs, String failure) {}

  /**
   * Creates the archiver of a node.
   *
   * @param intervalMs the time between two files of a group; 0 disables archiving
   */
  public Archiver(
      BackupStore store,
      LongSupplier intervalMs,
      BackgroundThrottle throttle,
      BooleanSupplier stopping,
      LongSupplier wallClockMs) {
    this.wallClockMs = wallClockMs;
    this.store = store;
    this.intervalMs = intervalMs;
    this.throttle = throttle;
    this.stopping = stopping;
  }

  /** The time between two files of a group; 0 if this node does not archive. */
  public long intervalMs() {
    return intervalMs.getAsLong();
  }

  /** Archives the changes of a local group, if this node leads it and that is due. */
  public void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    LedGroup known = led.get(groupId);
    boolean leads = intervalMs() > 0 && group.replica().isLeader();
    String storeId = view.getCluster().getBackupStore().getStoreId();
    // A copy of the store has its id, but may lack the newest segments.
    if (known != null
        && (!leads
            || known.group != group
            || !known.storeId.equals(storeId)
            || known.storeGeneration != store.generation())) {
      remove(groupId);
    }
    if (intervalMs() == 0) {
      group.historyHolds().release(Holder.ARCHIVE);
    } else if (!led.containsKey(groupId)) {
      // A replica that is elected must not compact what the previous leader has not archived.
      group.historyHolds().keep(Holder.ARCHIVE, group.machine().position().compactRevision());
    }
    if (!leads) {
      return;
    }
    long nowMs = wallClockMs.getAsLong();
    LedGroup current =
        led.computeIfAbsent(groupId, _ -> new LedGroup(group, view.getCluster(), nowMs));
    if (current.lagMs() > intervalMs() + LONGEST_LAG_MS
        || current.backlog() > LONGEST_LAG_REVISIONS) {
      group.historyHolds().release(Holder.ARCHIVE);
    }
    boolean isUrgent =
        current.backlog() > MANY_REVISIONS
            || current.writer.archived().isEmpty()
            || view.getJobsList().stream().anyMatch(Archiver::waitsForArchive)
            || MoveJob.removalOf(groupId, view).isPresent();
    long waitMs = isUrgent ? Math.min(intervalMs(), LEAST_INTERVAL_MS) : intervalMs();
    if (millisSince(current.startedNanos) >= waitMs && !current.isBusy) {
      current.isBusy = true;
      current.writer.alsoPrune(
          group.isMeta() ? view.getCluster().getRemovedGroupsList() : List.of());
      current.startedNanos = System.nanoTime();
      thread.execute(() -> run(current));
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  /** Whether a restore is looking for its point in time, which may not be archived yet. */
  private static boolean waitsForArchive(JobRecord job) {
    BackupWork work = BackupWorks.last(job);
    return work.getUntilMs() != 0 && work.getGroupsList().contains(CatalogKeys.GROUP);
  }

  /** Drops the state of a group that this node does not lead or serve. */
  public void remove(String groupId) {
    LedGroup ended = led.remove(groupId);
    if (ended != null) {
      ended.hasEnded = true;
    }
  }

  private void run(LedGroup current) {
    try {
      long beganNanos = System.nanoTime();
      store.run(() -> current.writer.archive(wallClockMs.getAsLong()));
      current.archivedNanos = beganNanos;
      current.failure = "";
    } catch (RuntimeException e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      String failure =
          cause instanceof QuorateException known ? known.detail() : String.valueOf(cause);
      if (!stopping.getAsBoolean() && !current.hasEnded && !failure.equals(current.failure)) {
        LOG.warn(
            "changes not archived, retrying group={} error={}", current.group.groupId(), failure);
        LOG.debug("changes not archived", e);
      }
      current.failure = failure;
    } finally {
      current.isBusy = false;
    }
  }

  private Optional<ArchiveWriter> writer(String groupId) {
    return Optional.ofNullable(led.get(groupId)).map(current -> current.writer);
  }

  /** The time of the last gap in a group's archive; 0 if there was none while this node led it. */
  public long gapAtMs(String groupId) {
    return writer(groupId).map(ArchiveWriter::gapAtMs).orElse(0L);
  }

  /** Whether a group that this node leads may have changes to archive. */
  public boolean isBehind(String groupId) {
    LedGroup current = led.get(groupId);
    return intervalMs() > 0
        && (current == null || current.writer.archived().isEmpty() || current.backlog() > 0);
  }

  /** Whether a group that this node leads has changes that wait for the archive. */
  public boolean hasBacklog() {
    return led.keySet().stream().anyMatch(this::isBehind);
  }

  /** The point of a group that was archived last, if this node leads it. */
  public Optional<HistoryPoint> archived(String groupId) {
    return writer(groupId).flatMap(ArchiveWriter::archived);
  }

  public Optional<HistoryPoint> ownHistory() {
    return archived(CatalogKeys.GROUP);
  }

  /** When another copy of the cluster last wrote to the archive; 0 if this node has seen none. */
  public long rivalAtMs() {
    return writer(CatalogKeys.GROUP).map(ArchiveWriter::rivalAtMs).orElse(0L);
  }

  /** The group that lags most among those that this node leads. */
  public Optional<ArchiveLag> largestLag() {
    return led.values().stream()
        .map(one -> new ArchiveLag(one.group.groupId(), one.lagMs(), one.failure))
        .max(Comparator.comparingLong(ArchiveLag::lagMs));
  }

  /** The largest archiving lag among the groups that this node leads. */
  public double lagSeconds() {
    return largestLag().map(ArchiveLag::lagMs).orElse(0L) / 1e3;
  }

  public void stop() {
    thread.shutdown();
  }
}
