package io.quorate.storage.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.OwnKeys;
import io.quorate.storage.mvcc.MvccStore.Change;
import io.quorate.storage.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.mvcc.MvccStore.ChangePage;
import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.snapshot.BackgroundThrottle;
import io.quorate.storage.snapshot.SnapshotMetadata;
import io.quorate.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically writes the changes of the groups that this node leads to their {@link Archive}s.
 * Progress is derived from the existing files, so the next leader can resume. One thread calls
 * {@link #tick}; the other methods are thread-safe. Files are written on a dedicated thread.
 */
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  private static final long MARK_MS = 500;
  private static final int MAX_MARKS = 10_000;

  /** Generous estimate of the time it takes to write one file. */
  private static final long LONGEST_FILE_MS = TimeUnit.MINUTES.toMillis(1);

  /**
   * How long history is retained while the backup store is unavailable; after that the archive has
   * a gap. Snapshots contain all retained history.
   */
  private static final long LONGEST_LAG_MS = TimeUnit.MINUTES.toMillis(30);

  private static final long LONGEST_LAG_REVISIONS = 500_000;

  /** A backlog of this many revisions is archived early, subject to the minimum interval. */
  private static final long MANY_REVISIONS = LONGEST_LAG_REVISIONS / 5;

  private static final long LEAST_INTERVAL_MS = 1_000;

  /** Older changes are deleted, however old the backups are. */
  private static final long KEPT_MS = TimeUnit.DAYS.toMillis(31);

  private static final long PRUNED_EVERY_MS = TimeUnit.HOURS.toMillis(6);

  private static final List<KeyRange> TENANTS =
      List.of(new KeyRange(StoreKeys.startOfTenants(), StoreKeys.endOfTenants()));
  private static final ChangeBudget PAGE = new ChangeBudget(1_000, 1 << 20, 0);
  private static final String READER = "archive";

  private final BackupStore store;
  private final String nodeId;
  private final long intervalMs;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier stopping;
  private final Map<String, Stream> streams = new ConcurrentHashMap<>();

  /** Time marks of all local groups: a new leader needs those from before its election. */
  private final Map<String, Marks> marks = new ConcurrentHashMap<>();

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("archive", true));

  /** The archiving state of a group while this node is its leader. */
  private static final class Stream {
    final Marks marks;
    volatile boolean isBusy;
    // Confined to the thread that calls tick.
    long nextMs;
    // Confined to the archive thread.
    long prunedMs;
    volatile long archivedMs;
    volatile long keptRevision;
    volatile long gapAtMs;
    // Confined to the archive thread; -1: not known yet.
    long archived = -1;
    // When this node became the group's leader, and the revision then; -1: not known yet.
    final long startMs;
    long firstRevision = -1;
    // The last file, if it has no changes: the next one replaces it.
    String empty = "";

    Stream(Marks marks, long nowMs, long revision) {
      this.marks = marks;
      startMs = nowMs;
      archivedMs = nowMs;
      keptRevision = revision;
    }

    /**
     * Whether an earlier leader archived changes that the group lacks, because it was recovered
     * without a quorum.
     */
    boolean lacks(Archive.Segment segment) {
      return segment.endMs() < startMs && segment.to() > firstRevision;
    }
  }

  /** Time marks: a group's revision by wall-clock time. */
  private static final class Marks {
    private final TreeMap<Long, Long> marks = new TreeMap<>();

    synchronized void mark(long nowMs, long revision) {
      if (marks.isEmpty() || nowMs - marks.lastKey() >= MARK_MS) {
        marks.put(nowMs, revision);
      }
      if (marks.size() > MAX_MARKS) {
        var unused = marks.pollFirstEntry();
      }
    }

    /** The earliest recorded time of each revision in a range, inclusive. */
    synchronized Map<Long, Long> timesOf(long from, long upTo) {
      Map<Long, Long> times = new TreeMap<>();
      marks.forEach(
          (ms, revision) -> {
            if (revision >= from && revision <= upTo) {
              times.putIfAbsent(revision, ms);
            }
          });
      return times;
    }

    synchronized void forgetUntil(long ms) {
      marks.headMap(ms, true).clear();
    }
  }

  /**
   * @param intervalMs the time between two files of a group; 0 disables archiving
   */
  public Archiver(
      BackupStore store,
      String nodeId,
      long intervalMs,
      BackgroundThrottle throttle,
      BooleanSupplier stopping) {
    this.store = store;
    this.nodeId = nodeId;
    this.intervalMs = intervalMs;
    this.throttle = throttle;
    this.stopping = stopping;
  }

  /** Records a local group's revision and, on its leader, archives changes when that is due. */
  public void tick(Group group, String clusterId) {
    if (intervalMs == 0 || group.groupId().equals(CatalogKeys.GROUP)) {
      return;
    }
    // On the leader, the revision read next includes all writes acknowledged before this time;
    // followers lag slightly.
    long nowMs = System.currentTimeMillis();
    Position position = group.machine().position();
    Marks times = marks.computeIfAbsent(group.groupId(), unused -> new Marks());
    times.mark(nowMs, position.revision());
    if (!group.replica().isLeader()) {
      times.forgetUntil(nowMs - 2 * intervalMs - LONGEST_FILE_MS);
      if (streams.remove(group.groupId()) != null) {
        group.releaseHistory(READER);
      }
      return;
    }
    Stream stream =
        streams.computeIfAbsent(
            group.groupId(),
            unused -> {
              // Changes that the previous leader has not archived must not be compacted yet.
              group.keepHistoryFrom(READER, position.compactRevision());
              return new Stream(times, nowMs, position.revision());
            });
    if (nowMs - stream.archivedMs > LONGEST_LAG_MS
        || position.revision() - stream.keptRevision > LONGEST_LAG_REVISIONS) {
      group.releaseHistory(READER);
    }
    boolean isMuch =
        position.revision() - stream.keptRevision > MANY_REVISIONS
            && nowMs - stream.archivedMs > LEAST_INTERVAL_MS;
    if ((nowMs >= stream.nextMs || isMuch) && !stream.isBusy) {
      stream.isBusy = true;
      stream.nextMs = nowMs + intervalMs;
      thread.execute(() -> run(group, clusterId, stream));
    }
  }

  /** Drops the state of a group that this node does not serve, and that gets no more ticks. */
  public void remove(String groupId) {
    streams.remove(groupId);
    marks.remove(groupId);
  }

  private void run(Group group, String clusterId, Stream stream) {
    try {
      // Only a leader knows which changes are committed.
      long revision = group.readOwn(OwnKeys::revision).toCompletableFuture().join();
      if (stream.firstRevision < 0) {
        stream.firstRevision = revision;
      }
      Archive archive = new Archive(store, clusterId, group.groupId());
      store.run(() -> write(group, archive, stream));
    } catch (RuntimeException e) {
      if (!stopping.getAsBoolean()) {
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        LOG.warn(
            "changes not archived, retrying group={} error={}",
            group.groupId(),
            String.valueOf(cause));
        LOG.debug("changes not archived", e);
      }
    } finally {
      stream.isBusy = false;
    }
  }

  private void write(Group group, Archive archive, Stream stream) throws IOException {
    long nowMs = System.currentTimeMillis();
    try (StateView view = group.machine().view()) {
      Position position = view.position();
      if (stream.archived < 0) {
        List<Archive.Segment> segments = archive.timeline(Archive.LATEST).segments();
        if (segments.stream().anyMatch(stream::lacks)) {
          archive.beginTimeline(stream.startMs);
        } else {
          stream.archived = segments.stream().mapToLong(Archive.Segment::to).max().orElse(-1);
        }
      }
      if (stream.archived < position.compactRevision() || stream.archived > position.revision()) {
        LOG.warn(
            "archive restarted, restores to later moments need a later backup group={}"
                + " revision={}",
            group.groupId(),
            position.revision());
        stream.archived = position.revision();
        stream.gapAtMs = nowMs;
      }
      long from = stream.archived;
      group.keepHistoryFrom(READER, from);
      Archive.Segment segment = Archive.Segment.of(from, position.revision(), nowMs, nodeId);
      long clockLagMs = System.currentTimeMillis() - group.nowMs();
      write(view, archive, segment, stream.marks.timesOf(from, position.revision()), clockLagMs);
      if (!stream.empty.isEmpty()) {
        store.files().delete(archive.directory(), stream.empty);
      }
      stream.empty = segment.from() == segment.to() ? segment.name() : "";
      stream.archived = position.revision();
      stream.archivedMs = nowMs;
      stream.keptRevision = stream.archived;
      stream.marks.forgetUntil(nowMs - MARK_MS);
      group.keepHistoryFrom(READER, stream.archived);
      if (nowMs - stream.prunedMs > PRUNED_EVERY_MS) {
        archive.deleteBefore(nowMs - KEPT_MS);
        stream.prunedMs = nowMs;
      }
    }
  }

  /** Writes a segment. As in a backup, expiry times are converted from group time to Unix time. */
  private void write(
      StateView view,
      Archive archive,
      Archive.Segment segment,
      Map<Long, Long> marks,
      long clockLagMs)
      throws IOException {
    SnapshotMetadata info =
        new SnapshotMetadata(
            archive.clusterId(), archive.groupId(), segment.endMs(), view.position());
    try (BackupFile file = store.createFile(archive.directory(), segment.name());
        SnapshotWriter out = SnapshotWriter.create(file, info, true, throttle, stopping)) {
      NavigableMap<Long, Long> left = new TreeMap<>(marks);
      long after = segment.from();
      while (after < segment.to()) {
        ChangePage page = view.changes(TENANTS, after, PAGE);
        for (Change change : page.changes()) {
          mark(left, change.revision(), out);
          Version next =
              Optional.ofNullable(change.next()).orElse(Version.tombstone(change.revision()));
          out.add(
              Archive.key(change.revision(), change.key()),
              List.of(next.expiringLater(clockLagMs)));
        }
        after = page.upTo();
      }
      mark(left, segment.to(), out);
      var unused = out.finish();
    }
  }

  /** Writes the time marks up to a revision. */
  private static void mark(NavigableMap<Long, Long> marks, long upTo, SnapshotWriter out)
      throws IOException {
    while (!marks.isEmpty() && marks.firstKey() <= upTo) {
      Map.Entry<Long, Long> mark = marks.pollFirstEntry();
      byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(mark.getValue()).array();
      out.add(
          Archive.key(mark.getKey(), new byte[0]),
          List.of(new Version(mark.getKey(), mark.getKey(), 1, 0, 0, time)));
    }
  }

  /** The time of the last gap in a group's archive; 0 if there was none while this node led it. */
  public long gapAtMs(String groupId) {
    Stream stream = streams.get(groupId);
    return stream == null ? 0 : stream.gapAtMs;
  }

  /** The largest archiving lag among the groups that this node leads. */
  public double lagSeconds() {
    long nowMs = System.currentTimeMillis();
    return streams.values().stream().mapToLong(stream -> nowMs - stream.archivedMs).max().orElse(0)
        / 1e3;
  }

  public void stop() {
    thread.shutdown();
  }
}
