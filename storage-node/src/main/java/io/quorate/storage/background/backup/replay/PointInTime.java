package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.archive.SegmentChain;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Finds the state that a point-in-time restore reaches: the last archived cut at or before the
 * wanted time. It reads and verifies all changes up to there, and refuses unless one unbroken chain
 * leads to a cut within a second of that time. Blocks; not thread-safe.
 *
 * @param ownHistory the point of {@code meta} that the restoring cluster has archived last; its
 *     history is preferred to those of other copies
 * @param cancelled checked while files are read
 */
public record PointInTime(
    BackupStore store,
    BackupInfo backup,
    Optional<HistoryPoint> ownHistory,
    BooleanSupplier cancelled) {
  /** The timestamp that stands for the end of the archive. */
  public static final long LATEST = Long.MAX_VALUE;

  /** How much older than the wanted time the restored state may be. */
  static final long PRECISION_MS = ChangeArchive.PRECISION_MS;

  /**
   * What a restore reaches.
   *
   * @param cut the groups' points, and the time at which they were there
   * @param isConsistent false if the files are an earlier version's, which have no cuts
   */
  public record Target(Cut cut, boolean isConsistent) {}

  /**
   * Returns the state at a time, or at {@link #LATEST}.
   *
   * @param tenantId the one tenant that is restored, by its id in the backup; 0: all
   * @param isUpgraded whether all nodes that may apply the changes can read segments
   * @throws QuorateException ARCHIVE_INCOMPLETE, or a failure of the store
   */
  public Target find(long ms, int tenantId, boolean isUpgraded) {
    return store.access(() -> {
      ArchivedCuts cuts = new ArchivedCuts(store, backup, tenantId);
      Optional<Cut> cut = cutFor(cuts, ms);
      return cut.isPresent()
          ? new Target(verified(cut.get(), ms, tenantId), true)
          : new Target(
              verified(ClockCuts.at(store, backup, ms, isUpgraded), ms, tenantId), isOfOneGroup());
    });
  }

  /** Fails as {@link #find} does for a time that the archive lacks, but verifies no changes. */
  public void requireState(long ms, int tenantId) {
    store.run(() -> {
      var _ = cutFor(new ArchivedCuts(store, backup, tenantId), ms);
    });
  }

  /** Fails if a group has a gap before a time, which the archive need not have reached yet. */
  public void requireNoGap(long ms, int tenantId) {
    store.run(() -> {
      ArchivedCuts cuts = new ArchivedCuts(store, backup, tenantId);
      Optional<ArchivedCuts.CutSpan> last =
          cuts.newest(branch(cuts), cut -> ArchivedCuts.isWhole(cut) && cut.getAtMs() <= ms);
      if (last.isPresent()) {
        var _ = isReached(last.get().cut(), cuts, new ArchiveReplay(store, backup));
      }
    });
  }

  private Optional<Cut> cutFor(ArchivedCuts cuts, long ms) throws IOException {
    if (ms == LATEST) {
      return latest(cuts, true);
    }
    Optional<Cut> cut = at(cuts, ms);
    if (cut.isPresent()) {
      ArchiveReplay replay = new ArchiveReplay(store, backup);
      List<ArchivedChanges> incomplete = replay.incomplete(cut.get());
      if (!incomplete.isEmpty()) {
        throw unreachable(incomplete.get(0), cuts, replay);
      }
    }
    return cut;
  }

  /**
   * Whether waiting can't help to reach a time: the backup's groups have archived it, or a gap
   * follows.
   */
  public boolean isArchived(long ms, int tenantId) {
    return store.access(() -> {
      ArchivedCuts cuts = new ArchivedCuts(store, backup, tenantId);
      try {
        return cuts.chain().isBroken()
            || latest(cuts, false).filter(cut -> cut.getAtMs() >= ms).isPresent();
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.ARCHIVE_INCOMPLETE) {
          throw e;
        }
        // A group has a gap. That decides the matter once the other groups are past the time.
        return cuts.firstAfter(ms + 2 * PRECISION_MS).isPresent();
      }
    });
  }

  /**
   * Fails if the store has no archived changes that could follow a backup. It reads no segment, so
   * it is quick enough for a request, and {@link #find} may still fail.
   *
   * @param archivingClusterId the cluster that archives now, whose first files may be yet to come;
   *     empty if there is none
   * @throws QuorateException ARCHIVE_INCOMPLETE, or a failure of the store
   */
  public static void requireArchive(BackupStore store, String backupId, String archivingClusterId) {
    store.requireIdentity();
    BackupInfo backup = store.read(backupId);
    if (!backup.clusterId().equals(archivingClusterId)
        && !store.access(() -> hasArchive(store, backup))) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "no changes were archived after backup %s: restore it without a time, or a cluster with --at backup; to archive future changes, set backup.archive_interval_ms on all nodes"
              .formatted(backupId));
    }
  }

  private static boolean hasArchive(BackupStore store, BackupInfo backup) throws IOException {
    long fromMs = Instant.parse(backup.createdAt()).toEpochMilli() - ChangeArchive.CLOCK_SLACK_MS;
    List<String> groupIds = new ArrayList<>(List.of(CatalogKeys.GROUP));
    BackupCuts.dataParts(backup).forEach(part -> groupIds.add(part.groupId()));
    for (String groupId : groupIds) {
      if (new ChangeArchive(store, backup.clusterId(), groupId).hasFiles(fromMs)) {
        return true;
      }
    }
    return false;
  }

  private boolean isOfOneGroup() {
    return BackupCuts.dataParts(backup).size() == 1;
  }

  /** Returns empty for an earlier version's backup, if the cuts begin after that time. */
  private Optional<Cut> at(ArchivedCuts cuts, long ms) throws IOException {
    Optional<Cut> saved = BackupCuts.of(backup);
    if (saved.isPresent() && ms < saved.get().getAtMs()) {
      throw beforeBackup(ms);
    }
    Optional<ArchivedCuts.CutSpan> span =
        cuts.last(cuts.leadingTo(ownHistory), ms).filter(own -> ms - own.untilMs() <= PRECISION_MS);
    if (span.isEmpty()) {
      var _ = cuts.chain().searchEarlier();
      span = cuts.last(cuts.chain().segments(), ms);
      if (span.isPresent()) {
        cuts.requireNoRival(span.get());
      } else if (saved.isEmpty()) {
        return Optional.empty();
      }
    }
    Cut last =
        span.map(found -> reachedAt(found.cut(), Math.min(ms, found.untilMs())))
            .filter(found -> saved.isEmpty() || found.getAtMs() >= saved.get().getAtMs())
            .orElseGet(saved::orElseThrow);
    if (ms - last.getAtMs() > PRECISION_MS) {
      OptionalLong next = cuts.firstAfter(ms);
      if (next.isEmpty()) {
        throw notArchivedAfter(cuts.chain(), last.getAtMs());
      }
      throw unknownBetween(
          last.getAtMs(), next.getAsLong(), cuts.reasonOfPause(last.getAtMs(), next.getAsLong()));
    }
    return Optional.of(last);
  }

  /**
   * Returns empty for an earlier version's backup, if no archived cut follows it.
   *
   * @param mustBeCurrent whether to fail if the archive has later writes, which a stuck transaction
   *     makes unusable
   */
  private Optional<Cut> latest(ArchivedCuts cuts, boolean mustBeCurrent) throws IOException {
    if (cuts.chain().isTruncated()) {
      throw tooFar();
    }
    List<Segment> own = cuts.leadingTo(ownHistory);
    if (own.isEmpty()) {
      var _ = cuts.chain().searchEarlier();
    }
    List<Segment> segments = own.isEmpty() ? cuts.chain().newestBranch() : own;
    Optional<ArchivedCuts.CutSpan> newest = newestArchived(cuts, segments, cut -> true);
    Optional<Cut> torn =
        newest
            .map(found -> reachedAt(found.cut(), found.untilMs()))
            .filter(cut -> !ArchivedCuts.isWhole(cut));
    Optional<ArchivedCuts.CutSpan> span =
        torn.isEmpty() ? newest : newestArchived(cuts, segments, ArchivedCuts::isWhole);
    if (span.isPresent() && own.isEmpty()) {
      cuts.requireNoRival(span.get());
    }
    Optional<Cut> saved = BackupCuts.of(backup);
    Optional<Cut> last = span.map(found -> reachedAt(found.cut(), found.untilMs()));
    if (last.isEmpty() && saved.isEmpty()) {
      return Optional.empty();
    }
    Cut reached = last.orElseGet(saved::orElseThrow);
    if (segments.isEmpty() || (own.isEmpty() && cuts.chain().isBroken())) {
      throw notArchivedAfter(cuts.chain(), reached.getAtMs());
    }
    if (mustBeCurrent
        && torn.isPresent()
        && Math.abs(torn.get().getAtMs() - reached.getAtMs()) > PRECISION_MS) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "the archive has no consistent state after %s, because a committed transaction had not reached all its groups: choose that time to restore without the later writes, or retry when the cluster is healthy"
              .formatted(Instant.ofEpochMilli(reached.getAtMs())));
    }
    return Optional.of(reached);
  }

  /** Groups archive at different moments, so the newest cuts may be ahead of some of them. */
  private Optional<ArchivedCuts.CutSpan> newestArchived(
      ArchivedCuts cuts, List<Segment> branch, ArchivedCuts.CutTest isWanted) throws IOException {
    ArchiveReplay replay = new ArchiveReplay(store, backup);
    return cuts.newest(branch, cut -> isWanted.test(cut) && isReached(cut, cuts, replay));
  }

  /** Whether all groups have archived a cut. Fails if one of them never will. */
  private boolean isReached(Cut cut, ArchivedCuts cuts, ArchiveReplay replay) throws IOException {
    List<ArchivedChanges> incomplete = replay.incomplete(cut);
    for (ArchivedChanges changes : incomplete) {
      if (changes.chain().isBroken() || changes.chain().isTruncated()) {
        throw unreachable(changes, cuts, replay);
      }
    }
    return incomplete.isEmpty();
  }

  /** A gap begins with the group's first lost change, which can be long after its last file. */
  private QuorateException unreachable(
      ArchivedChanges changes, ArchivedCuts cuts, ArchiveReplay replay) throws IOException {
    Optional<Cut> saved = BackupCuts.of(backup);
    if (saved.isEmpty() || !changes.chain().isBroken()) {
      return changes.unreachable();
    }
    long lastMs =
        cuts.lastReachedMs(branch(cuts), cut -> replay.incomplete(cut).isEmpty()).orElse(0);
    return changes.unreachableAfter(Math.max(lastMs, saved.get().getAtMs()));
  }

  private List<Segment> branch(ArchivedCuts cuts) throws IOException {
    List<Segment> own = cuts.leadingTo(ownHistory);
    return own.isEmpty() ? cuts.chain().newestBranch() : own;
  }

  /** Reads all changes up to a cut. A tenant that was purged before it ends at that time. */
  private Cut verified(Cut cut, long ms, int tenantId) throws IOException {
    ArchiveReplay replay = new ArchiveReplay(store, backup);
    replay.forEach(cut, cancelled, row -> {});
    long reachedMs = Math.min(cut.getAtMs(), replay.removedAtMs(tenantId).orElse(Long.MAX_VALUE));
    if (ms != LATEST && ms - reachedMs > PRECISION_MS) {
      throw ErrorCode.ARCHIVE_INCOMPLETE.error(
          "the tenant was deleted at %s: choose an earlier time, or latest for its last state"
              .formatted(Instant.ofEpochMilli(reachedMs)));
    }
    return reachedAt(cut, reachedMs);
  }

  private static Cut reachedAt(Cut cut, long ms) {
    return cut.toBuilder().setAtMs(ms).build();
  }

  private static QuorateException notArchivedAfter(SegmentChain cuts, long lastMs) {
    if (cuts.isTruncated()) {
      return tooFar();
    }
    String message;
    if (cuts.isBroken()) {
      message =
          "the archive has a gap after %s, or continues another history: choose that time, an earlier one, or a later backup";
    } else if (cuts.segments().isEmpty()) {
      message =
          "the archive has nothing after this backup of %s: restore it without a time, and check backup.archive_interval_ms";
    } else {
      message = "the archive ends at %s: choose that time, an earlier one, or latest";
    }
    return ErrorCode.ARCHIVE_INCOMPLETE.error(
        message.formatted(Instant.ofEpochMilli(lastMs)) + cuts.lossNote());
  }

  static QuorateException beforeBackup(long ms) {
    return ErrorCode.ARCHIVE_INCOMPLETE.error(
        "this backup is of a later time than %s: choose an earlier backup"
            .formatted(Instant.ofEpochMilli(ms)));
  }

  static QuorateException unknownBetween(long beforeMs, long afterMs, String reason) {
    return ErrorCode.ARCHIVE_INCOMPLETE.error(
        "the archive has no state between %s and %s, because %s: choose one of these two times"
            .formatted(Instant.ofEpochMilli(beforeMs), Instant.ofEpochMilli(afterMs), reason));
  }

  static QuorateException tooFar() {
    return ErrorCode.ARCHIVE_INCOMPLETE.error(
        "a group has archived more than %s files between this backup and that time: choose a later backup"
            .formatted(ChangeArchive.MAX_LISTED));
  }
}
