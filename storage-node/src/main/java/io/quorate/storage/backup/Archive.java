package io.quorate.storage.backup;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.file.NewFile;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One group's change archive for point-in-time restore, which applies it on top of a backup. Each
 * segment holds the changes after one revision up to another, and is named by both and its end
 * time: {@code <from>.<to>.<end>.<node>.qsnap}. Two leaders may archive some changes twice, which
 * is harmless. Methods block.
 *
 * <p>A group recovered without its quorum reuses revisions that are already archived. An empty file
 * {@code <time>.timeline} marks that point: the changes before and after it form two timelines, and
 * a restore follows the timeline of its backup.
 *
 * <p>A segment is a snapshot file whose keys begin with the revision, eight bytes, so that they
 * sort in change order. A key that is only a revision is a time mark: its value, eight bytes, is a
 * time in Unix milliseconds at which the group was at that revision.
 */
record Archive(BackupStore store, String clusterId, String groupId) {
  /** The timestamp that stands for the end of the archive. */
  static final long LATEST = Long.MAX_VALUE;

  private static final int CLUSTER_DIGITS = 6;
  private static final Pattern NAME =
      Pattern.compile("(\\d{19})\\.(\\d{19})\\.(\\d{19})\\.[a-z0-9-]+\\.qsnap");
  private static final Pattern TIMELINE = Pattern.compile("(\\d{19})\\.timeline");

  /**
   * One file of the archive.
   *
   * @param from the revision after which its changes start
   * @param to its last revision
   * @param endMs a time at which the group was still at {@code to}
   */
  record Segment(String name, long from, long to, long endMs) {
    static Segment of(long from, long to, long endMs, String nodeId) {
      return new Segment(
          String.format(Locale.ROOT, "%019d.%019d.%019d.%s.qsnap", from, to, endMs, nodeId),
          from,
          to,
          endMs);
    }

    /** Whether it has no changes and only advances the end time. The next segment replaces it. */
    boolean isEmpty() {
      return from == to;
    }
  }

  /**
   * The segments of one continuous history.
   *
   * @param endMs the start of the next timeline in Unix milliseconds, or {@link #LATEST}
   */
  record Timeline(List<Segment> segments, long endMs) {}

  /** The archive's directory, whose name can't collide with a backup id. */
  String directory() {
    return "archive."
        + clusterId.substring(0, Math.min(CLUSTER_DIGITS, clusterId.length()))
        + "."
        + groupId;
  }

  static byte[] key(long revision, byte[] storeKey) {
    return ByteBuffer.allocate(Long.BYTES + storeKey.length)
        .putLong(revision)
        .put(storeKey)
        .array();
  }

  /** All segments, ordered by last revision and then by end time. */
  List<Segment> segments() throws IOException {
    return segments(store.files().list(directory()));
  }

  private static List<Segment> segments(List<String> names) {
    List<Segment> segments = new ArrayList<>();
    for (String name : names) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()) {
        segments.add(
            new Segment(
                name,
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3))));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::to).thenComparingLong(Segment::endMs));
    return segments;
  }

  /** The group's timeline at a point in time. */
  Timeline timeline(long ms) throws IOException {
    List<String> names = store.files().list(directory());
    List<Long> starts =
        names.stream()
            .map(TIMELINE::matcher)
            .filter(Matcher::matches)
            .map(found -> Long.parseLong(found.group(1)))
            .sorted()
            .toList();
    long startMs = starts.stream().filter(at -> at <= ms).reduce(0L, Math::max);
    long endMs = starts.stream().filter(at -> at > ms).findFirst().orElse(LATEST);
    return new Timeline(
        segments(names).stream()
            .filter(segment -> segment.endMs() >= startMs && segment.endMs() < endMs)
            .toList(),
        endMs);
  }

  /** Starts a new timeline, after the group has lost changes that are archived. */
  void beginTimeline(long ms) throws IOException {
    String name = String.format(Locale.ROOT, "%019d.timeline", ms);
    try (NewFile file = store.files().create(directory(), name)) {
      file.commit();
    }
  }

  /**
   * The segments that lead from a revision to a point in time, without gaps; they may overlap.
   *
   * @param savedMs a time at which the group had that revision
   * @throws QuorateException ARCHIVE_INCOMPLETE
   */
  private List<Segment> path(long revision, long savedMs, long untilMs) throws IOException {
    Timeline timeline = timeline(savedMs);
    if (timeline.endMs() <= untilMs && timeline.endMs() != LATEST) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "group %s lost changes in a recovery, and its archive restarts at %s: choose a time before the recovery, or a later backup"
              .formatted(groupId, Instant.ofEpochMilli(timeline.endMs())));
    }
    List<Segment> path = new ArrayList<>();
    long reached = revision;
    long reachedMs = 0;
    for (Segment next : timeline.segments()) {
      if (next.to() < reached || reachedMs >= untilMs) {
        continue;
      }
      if (next.from() > reached) {
        throw ErrorCode.ARCHIVE_INCOMPLETE.error(
            path.isEmpty()
                ? "the archive of group %s has a gap right after this backup: restore it without a time, or choose a later backup"
                    .formatted(groupId)
                : "the archive of group %s has a gap after %s: choose an earlier time, or a later backup"
                    .formatted(groupId, Instant.ofEpochMilli(reachedMs)));
      }
      path.add(next);
      reached = next.to();
      reachedMs = next.endMs();
    }
    if (path.isEmpty() || (reachedMs < untilMs && untilMs != LATEST)) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          path.isEmpty()
              ? "the archive has no changes of group %s after this backup: restore it without a time, or choose an earlier backup"
                  .formatted(groupId)
              : "the archive of group %s ends at %s: choose that time, an earlier one, or latest"
                  .formatted(groupId, Instant.ofEpochMilli(reachedMs)));
    }
    return path;
  }

  /**
   * Returns the group's revision at a point in time, to within half a second, and verifies all
   * changes up to it.
   *
   * @param revision the revision of the backup that the restore starts from
   * @param savedMs a time at which the group had that revision
   */
  long revisionAt(long revision, long savedMs, long untilMs, BooleanSupplier cancelled)
      throws IOException {
    long found = untilMs >= savedMs ? revision : -1;
    for (Segment segment : path(revision, savedMs, untilMs)) {
      BackupStore.throwIfCancelled(cancelled);
      if (segment.isEmpty() && found == segment.to()) {
        continue;
      }
      try (SnapshotReader reader = open(segment)) {
        reader.verify();
        if (segment.endMs() <= untilMs) {
          found = Math.max(found, segment.to());
          continue;
        }
        Iterator<Row> rows = reader.rows();
        while (rows.hasNext()) {
          Row row = rows.next();
          if (row.key().length == Long.BYTES
              && ByteBuffer.wrap(row.versions().get(0).value()).getLong() <= untilMs) {
            found = Math.max(found, ByteBuffer.wrap(row.key()).getLong());
          }
        }
      }
    }
    if (found < revision) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "this backup is of a later time than %s: choose an earlier backup"
              .formatted(Instant.ofEpochMilli(untilMs)));
    }
    return found;
  }

  private SnapshotReader open(Segment segment) throws IOException {
    SnapshotReader reader = store.open(directory(), segment.name());
    if (!reader.info().groupId().equals(groupId)
        || !reader.info().clusterId().equals(clusterId)
        || reader.position().revision() != segment.to()) {
      reader.close();
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the archive can't be used: %s/%s has the wrong cluster, group or revision"
              .formatted(directory(), segment.name()));
    }
    return reader;
  }

  /**
   * Passes the changes to the sink in order, with their store keys.
   *
   * @param after the revision after which the changes start
   * @param savedMs a time at which the group had that revision
   * @param until the last revision, as found by {@link #revisionAt}
   */
  void forEachChange(long after, long savedMs, long until, long untilMs, Consumer<Row> sink)
      throws IOException {
    for (Segment segment : path(after, savedMs, untilMs)) {
      if (segment.isEmpty()) {
        continue;
      }
      try (SnapshotReader reader = open(segment)) {
        Iterator<Row> rows = reader.rows();
        while (rows.hasNext()) {
          Row row = rows.next();
          long revision = ByteBuffer.wrap(row.key()).getLong();
          if (row.key().length > Long.BYTES && revision > after && revision <= until) {
            byte[] storeKey = Arrays.copyOfRange(row.key(), Long.BYTES, row.key().length);
            sink.accept(new Row(storeKey, row.versions()));
          }
        }
      }
    }
  }

  /** Deletes the segments that ended before the given time. */
  void deleteBefore(long ms) throws IOException {
    for (Segment segment : segments()) {
      if (segment.endMs() < ms) {
        store.files().delete(directory(), segment.name());
      }
    }
  }
}
