package io.quorate.storage.background.backup.replay;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.legacy.LegacyArchive;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.util.List;

/**
 * Makes up a cut for a backup of an earlier version, whose archive has none. It is not consistent
 * across groups. Blocks.
 */
final class ClockCuts {
  private ClockCuts() {}

  /**
   * Each group's revision by its own clock, at the earliest of the times that they reach.
   *
   * @param isUpgraded whether all nodes that may apply the changes can read segments
   */
  static Cut at(BackupStore store, BackupInfo backup, long ms, boolean isUpgraded)
      throws IOException {
    Cut.Builder cut = Cut.newBuilder().setAtMs(ms);
    for (BackupInfo.Part part : BackupCuts.dataParts(backup)) {
      // During an upgrade, upgraded leaders write segments before there are cuts.
      ArchivedChanges changes = new ArchivedChanges(store, backup, part);
      List<Segment> later = ms == PointInTime.LATEST ? changes.chain().newestBranch() : List.of();
      if (ms == PointInTime.LATEST && changes.chain().isBroken()) {
        throw changes.unreachable();
      } else if (later.isEmpty()) {
        LegacyArchive.Reached reached =
            reached(
                new ChangeArchive(store, backup.clusterId(), part.groupId()).legacy(),
                part.revision(),
                store.savedMs(backup, part),
                ms);
        cut.putGroups(part.groupId(), MoveCodec.point(reached.revision(), 0))
            .setAtMs(Math.min(cut.getAtMs(), reached.ms()));
      } else if (isUpgraded) {
        Segment last = later.get(later.size() - 1);
        cut.putGroups(part.groupId(), last.to()).setAtMs(Math.min(cut.getAtMs(), last.endMs()));
      } else {
        throw ErrorCode.ARCHIVE_INCOMPLETE.error(
            "some nodes can't read the newest changes of group %s: finish the upgrade, or choose a time before it"
                .formatted(part.groupId()));
      }
    }
    return cut.build();
  }

  /** A group's revision at a time, to within the precision of a restore. */
  static LegacyArchive.Reached reached(LegacyArchive archive, long revision, long savedMs, long ms)
      throws IOException {
    if (ms < savedMs) {
      throw PointInTime.beforeBackup(ms);
    }
    LegacyArchive.Reached reached = archive.revisionAt(revision, savedMs, ms);
    if (ms != PointInTime.LATEST && ms - reached.ms() > PointInTime.PRECISION_MS) {
      throw PointInTime.unknownBetween(
          reached.ms(), reached.nextMs(), "the earlier release recorded no time then");
    }
    return reached;
  }
}
