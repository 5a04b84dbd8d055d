package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestorableRange;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.replay.ArchivedCuts.CutSpan;
import io.quorate.storage.background.backup.replay.SegmentRuns.Run;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.cut.CutRecorder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the times to which {@link PointInTime} can restore from one backup. It applies the same
 * rules, but to whole {@link SegmentRuns runs} of cuts, and it reads only the few segments of data
 * groups that decide where the times end. It therefore relies on the ledger to know damaged
 * segments. Blocks; not thread-safe.
 */
public final class ReachableTimes {
  private final ChangeArchive meta;
  private final ArchivedCuts cuts;
  private final ArchiveReplay replay;
  private final CutRuns runs;
  private final int tenantId;
  private final long savedMs;
  private final List<Segment> ownBranch;

  /**
   * A period that includes both ends.
   *
   * @param gapAfter why it ends, as in {@link RestorableRange#gapAfter}
   */
  public record Period(long fromMs, long toMs, String gapAfter) {}

  /** Usable cuts without a gap between them: a whole run, or one cut. */
  private record Piece(long fromMs, CutSpan last, Optional<Run> run) {}

  /**
   * @param backup must have a cut
   * @param tenantId by its id in the backup; 0 for all tenants
   * @param ownHistory as {@link PointInTime} has it
   */
  public ReachableTimes(
      BackupStore store,
      BackupInfo backup,
      int tenantId,
      Optional<HistoryPoint> ownHistory,
      CutRuns runs)
      throws IOException {
    BackupInfo narrowed = BackupCuts.narrowed(backup, tenantId);
    this.meta = new ChangeArchive(store, backup.clusterId(), CatalogKeys.GROUP);
    this.cuts = new ArchivedCuts(store, narrowed, tenantId);
    this.replay = new ArchiveReplay(store, narrowed);
    this.runs = runs;
    this.tenantId = tenantId;
    this.savedMs = BackupCuts.of(backup).orElseThrow().getAtMs();
    this.ownBranch = cuts.leadingTo(ownHistory);
  }

  /** The periods from the backup up to a time, in order. The first begins with the backup. */
  public List<Period> until(long endMs) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    for (Segment segment : ownBranch.isEmpty() ? cuts.chain().newestBranch() : ownBranch) {
      if (segment.startMs() - 2 * CutRecorder.UNCHANGED_INTERVAL_MS <= endMs) {
        for (Run run : runs.of(meta, segment).runsOf(tenantId)) {
          pieces.addAll(pieces(run, segment));
        }
      }
    }
    int count = countReached(pieces);
    List<Piece> reached = new ArrayList<>(pieces.subList(0, count));
    if (count == pieces.size()) {
      return joined(
          reached,
          endMs,
          ownBranch.isEmpty() ? gapAtEnd(List.of(cuts.chain())) : RestorableRange.PENDING);
    }
    Piece next = pieces.get(count);
    if (next.run().isPresent()) {
      List<Piece> single = singleCuts(next.run().get(), next.last().segment());
      int reachedSingle = countReached(single);
      reached.addAll(single.subList(0, reachedSingle));
      next = reachedSingle < single.size() ? single.get(reachedSingle) : next;
    }
    // A cut can last until the instant of the next one, which a restore to that instant prefers.
    return joined(
        reached,
        Math.min(endMs, next.fromMs() - 1),
        gapBefore(next.last()).orElse(RestorableRange.PENDING));
  }

  private List<Piece> pieces(Run run, Segment segment) throws IOException {
    Optional<CutSpan> first = cuts.usable(run.first(), segment);
    Optional<CutSpan> last = cuts.usable(run.last(), segment);
    if (first.isPresent() && last.isPresent()) {
      return List.of(new Piece(run.first().atMs(), last.get(), Optional.of(run)));
    }
    return first.isEmpty() && last.isEmpty() ? List.of() : singleCuts(run, segment);
  }

  private List<Piece> singleCuts(Run run, Segment segment) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    for (RecordedCut cut : RecordedCut.of(RecordedCut.read(meta, segment), tenantId)) {
      if (run.first().atMs() <= cut.atMs() && cut.atMs() <= run.last().atMs()) {
        cuts.usable(cut, segment)
            .ifPresent(span -> pieces.add(new Piece(cut.atMs(), span, Optional.empty())));
      }
    }
    return pieces;
  }

  /**
   * How many of the first pieces the groups' archives lead to. No chain leads past a break, and the
   * break is usually at the end, so the search doubles its steps from there.
   */
  private int countReached(List<Piece> pieces) throws IOException {
    int low = 0;
    int high = pieces.size();
    for (int step = 1; low < high; step = Math.min(2 * step, pieces.size())) {
      int probe = Math.max(high - step, (low + high) / 2);
      if (gapBefore(pieces.get(probe).last()).isEmpty()) {
        low = probe + 1;
      } else {
        high = probe;
      }
    }
    return low;
  }

  /** The kind of gap that keeps the groups' archives from a cut; empty if they lead to it. */
  private Optional<String> gapBefore(CutSpan span) throws IOException {
    try {
      if (ownBranch.isEmpty()) {
        cuts.requireNoRival(span);
      }
      List<SegmentChain> incomplete =
          replay.incomplete(span.cut()).stream().map(ArchivedChanges::chain).toList();
      return incomplete.isEmpty() ? Optional.empty() : Optional.of(gapAtEnd(incomplete));
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.ARCHIVE_INCOMPLETE) {
        return Optional.of(RestorableRange.MISSING);
      }
      throw e;
    }
  }

  private static String gapAtEnd(List<SegmentChain> chains) {
    return chains.stream().anyMatch(chain -> chain.isBroken() || chain.isTruncated())
        ? RestorableRange.MISSING
        : RestorableRange.PENDING;
  }

  /** A gap before a reached piece is a pause, because the archive has all changes up to there. */
  private List<Period> joined(List<Piece> pieces, long endMs, String lastGap) {
    List<Period> periods = new ArrayList<>();
    long fromMs = savedMs;
    long toMs = savedMs;
    pieces.sort(Comparator.comparingLong(Piece::fromMs));
    for (Piece piece : pieces) {
      if (piece.fromMs() > endMs) {
        periods.add(new Period(fromMs, toMs, RestorableRange.PAUSE));
        return periods;
      }
      long untilMs = Math.min(endMs, piece.last().untilMs());
      if (untilMs > toMs && piece.fromMs() - toMs > ChangeArchive.PRECISION_MS) {
        periods.add(new Period(fromMs, toMs, RestorableRange.PAUSE));
        fromMs = piece.fromMs();
      }
      toMs = Math.max(toMs, untilMs);
    }
    periods.add(new Period(fromMs, toMs, lastGap));
    return periods;
  }
}
