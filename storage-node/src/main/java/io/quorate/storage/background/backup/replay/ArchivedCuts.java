package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.cut.CutRecorder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The periodic cuts after a backup, from the archive of {@code meta}. They map a time to a state of
 * all groups, and they exist only for times at which that history was running. Blocks; not
 * thread-safe.
 */
final class ArchivedCuts {
  /** Two leaders of one history may seem to overlap by the difference of their clocks. */
  private static final long HANDOVER_MS = 2_000;

  private final ChangeArchive archive;
  private final SegmentChain chain;
  private final ArchivedMoves moves;
  private final int tenantId;

  /**
   * A cut that the groups were seen at from its own time until a later one.
   *
   * @param segment where it is recorded
   */
  record CutSpan(Cut cut, long untilMs, Segment segment) {}

  /** A test of a cut, which may read files. */
  interface CutTest {
    boolean test(Cut cut) throws IOException;
  }

  ArchivedCuts(BackupStore store, BackupInfo backup, int tenantId) throws IOException {
    archive = new ChangeArchive(store, backup.clusterId(), CatalogKeys.GROUP);
    long savedMs = Instant.parse(backup.createdAt()).toEpochMilli();
    Optional<Cut> cut = BackupCuts.of(backup);
    chain =
        cut.isPresent()
            ? SegmentChain.after(archive, cut.get().getGroupsOrThrow(CatalogKeys.GROUP), savedMs)
            : SegmentChain.afterUpgrade(archive, savedMs);
    this.tenantId = tenantId;
    moves = new ArchivedMoves(archive, chain, backup, tenantId);
  }

  SegmentChain chain() {
    return chain;
  }

  /** The segments that lead to a point, such as the one that this cluster has archived last. */
  List<Segment> leadingTo(Optional<HistoryPoint> point) throws IOException {
    return point.isEmpty() ? List.of() : chain.pathTo(point.get()).orElse(List.of());
  }

  /**
   * Returns the cut that was seen last among those that are taken at or before a time.
   *
   * @param segments in the order of their end times
   */
  Optional<CutSpan> last(List<Segment> segments, long ms) throws IOException {
    Optional<CutSpan> best = Optional.empty();
    for (int i = Math.min(segments.size(), endOfSearch(segments, ms)) - 1; i >= 0; i--) {
      long seenMs = best.map(span -> Math.min(ms, span.untilMs())).orElse(0L);
      if (segments.get(i).endMs() < seenMs || seenMs == ms) {
        break;
      }
      for (CutSpan span : read(segments.get(i))) {
        if (span.cut().getAtMs() <= ms
            && best.filter(known -> known.untilMs() >= span.untilMs()).isEmpty()) {
          best = Optional.of(span);
        }
      }
    }
    return best;
  }

  /**
   * Returns the last cut of a branch that passes a test, in the order of the log, not of clocks.
   * The test also gets the cuts that exclude a restored tenant.
   */
  Optional<CutSpan> newest(List<Segment> branch, CutTest isUsable) throws IOException {
    for (int i = branch.size() - 1; i >= 0; i--) {
      List<CutSpan> spans = readWithExclusions(branch.get(i));
      Collections.reverse(spans);
      for (CutSpan span : spans) {
        if (isUsable.test(span.cut())) {
          return Optional.of(span);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The last time of a branch before the first cut that is not reached. No chain leads past a gap,
   * so it is a binary search.
   */
  OptionalLong lastReachedMs(List<Segment> branch, CutTest isReached) throws IOException {
    int low = 0;
    int high = branch.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Optional<CutSpan> probe = newest(branch.subList(0, middle), ArchivedCuts::isWhole);
      if (probe.isEmpty() || isReached.test(probe.get().cut())) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    CutSpan last =
        newest(branch.subList(0, high), cut -> isWhole(cut) && isReached.test(cut)).orElse(null);
    if (last == null) {
      return OptionalLong.empty();
    }
    // A cut can last until the instant of the next one, which a restore to that instant prefers.
    return OptionalLong.of(
        Math.min(last.untilMs(), firstAfter(last.cut().getAtMs()).orElse(Long.MAX_VALUE) - 1));
  }

  /**
   * The index after the last segment that may say something about a time. A cut is confirmed by the
   * next record, which is at most a few seconds later if the same leader writes it.
   */
  private static int endOfSearch(List<Segment> segments, long ms) {
    int end = 0;
    while (end < segments.size()
        && segments.get(end).endMs() - CutRecorder.UNCHANGED_INTERVAL_MS * 2 <= ms) {
      end++;
    }
    return end + 1;
  }

  /** The time of the first cut after a time; empty if there is none. */
  OptionalLong firstAfter(long ms) throws IOException {
    for (Segment segment : chain.segments()) {
      if (segment.endMs() > ms) {
        OptionalLong first =
            read(segment).stream()
                .mapToLong(span -> span.cut().getAtMs())
                .filter(atMs -> atMs > ms)
                .min();
        if (first.isPresent()) {
          return first;
        }
      }
    }
    return OptionalLong.empty();
  }

  /** Why there is no usable cut between two times, as the records of that period show it. */
  String reasonOfPause(long beforeMs, long afterMs) throws IOException {
    for (Segment segment : chain.segments()) {
      if (segment.endMs() <= beforeMs) {
        continue;
      }
      for (RecordedCut.Entry entry : RecordedCut.read(archive, segment)) {
        CutRecord record = entry.record();
        if (record.getCut().getAtMs() > beforeMs) {
          return record.getCut().getAtMs() < afterMs
              ? reasonToSkip(record, segment)
              : reasonOfDelay(record);
        }
      }
    }
    return "the cluster recorded none";
  }

  private String reasonToSkip(CutRecord record, Segment segment) throws IOException {
    List<Integer> excluded =
        moves.narrow(record, segment).orElse(record.getCut()).getExcludedTenantsList().stream()
            .filter(id -> tenantId == 0 || id == tenantId)
            .toList();
    if (excluded.isEmpty()) {
      return "a group had no leader, or replied too slowly";
    }
    return record.getBusyTenantsList().containsAll(excluded)
        ? "keys were written during the attempts to record one"
        : "a committed transaction had not reached all its groups";
  }

  /** Only a leader that begins a new series does not know until when the previous cut held. */
  private static String reasonOfDelay(CutRecord next) {
    return next.getPreviousUntilMs() == 0
        ? "the cluster was restarting or electing a leader"
        : "the nodes replied too slowly to record one, or a leader changed";
  }

  /**
   * A segment's cuts that have all groups with the backup's keys, and are not older than the
   * backup.
   */
  private List<CutSpan> read(Segment segment) throws IOException {
    return readWithExclusions(segment).stream().filter(span -> isWhole(span.cut())).toList();
  }

  /** Whether a cut has only whole transactions of the restored tenants. */
  static boolean isWhole(Cut cut) {
    return cut.getExcludedTenantsCount() == 0;
  }

  private List<CutSpan> readWithExclusions(Segment segment) throws IOException {
    List<CutSpan> spans = new ArrayList<>();
    for (RecordedCut recorded : RecordedCut.of(RecordedCut.read(archive, segment), tenantId)) {
      add(recorded.record(), recorded.untilMs(), segment, spans);
    }
    return spans;
  }

  /** A recorded cut as a restore would use it; empty if the restore would skip it. */
  Optional<CutSpan> usable(RecordedCut recorded, Segment segment) throws IOException {
    List<CutSpan> spans = new ArrayList<>();
    add(recorded.record(), recorded.untilMs(), segment, spans);
    return spans.stream().filter(span -> isWhole(span.cut())).findFirst();
  }

  private void add(CutRecord record, long untilMs, Segment segment, List<CutSpan> spans)
      throws IOException {
    moves.narrow(record, segment).ifPresent(cut -> spans.add(new CutSpan(cut, untilMs, segment)));
  }

  /**
   * Fails if another copy of the cluster ran at the same time as the history that leads to a cut,
   * since the store can't say which of them is wanted. A branch that ran before or after it, as
   * with a rolled-back disk, is no rival: only one of them has cuts for any time.
   */
  void requireNoRival(CutSpan span) throws IOException {
    List<Segment> path = chain.pathTo(span.segment());
    Set<Segment> own = new HashSet<>(path);
    NavigableMap<Long, Segment> byEnd = new TreeMap<>();
    path.forEach(segment -> byEnd.put(segment.endMs(), segment));
    for (Segment other : chain.segments()) {
      if (own.contains(other) || other.startMs() > span.untilMs()) {
        continue;
      }
      boolean isConcurrent =
          byEnd.tailMap(other.startMs(), true).values().stream()
              .takeWhile(segment -> segment.startMs() < other.endMs())
              .anyMatch(segment -> segment.overlapMs(other) > HANDOVER_MS);
      if (isConcurrent && !isSameHistory(path, other)) {
        throw ErrorCode.ARCHIVE_INCOMPLETE.error(
            ("two copies of the cluster have archived different changes since about %s: choose an"
                    + " earlier time, or a later backup of the copy that you want")
                .formatted(Instant.ofEpochMilli(other.startMs())));
      }
    }
  }

  /** Whether a segment only repeats changes of a path, as after a write whose response was lost. */
  private boolean isSameHistory(List<Segment> path, Segment other) throws IOException {
    for (Segment segment : path) {
      if (archive.contains(segment, other.to())) {
        return true;
      }
    }
    return archive.contains(other, path.get(path.size() - 1).to());
  }
}
