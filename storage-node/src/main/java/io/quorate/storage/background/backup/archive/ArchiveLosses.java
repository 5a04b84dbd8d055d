package io.quorate.storage.background.backup.archive;

import io.quorate.storage.background.backup.store.BackupLedger;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds and describes the files that an archive has lost. Pure. */
public final class ArchiveLosses {
  private ArchiveLosses() {}

  /**
   * The revisions at which a segment should end, although none does.
   *
   * @param segments all files of one group's archive since a backup, readable or not
   * @param savedRevision the group's revision in that backup; nothing needs the earlier changes
   * @param archivedRevision where the archive ended before it was listed, as the group's leader
   *     says
   */
  public static SortedSet<Long> missing(
      List<Segment> segments, long savedRevision, long archivedRevision) {
    SortedSet<Long> wanted = new TreeSet<>(List.of(archivedRevision));
    segments.stream()
        // A segment without a duration restarts the archive after a gap, which is reported as such.
        .filter(segment -> segment.startMs() < segment.endMs())
        .forEach(segment -> wanted.add(segment.from().getRevision()));
    wanted.headSet(savedRevision + 1).clear();
    for (Segment segment : segments) {
      if (segment.from().getRevision() < segment.to().getRevision()) {
        wanted.subSet(segment.from().getRevision() + 1, segment.to().getRevision() + 1).clear();
      }
    }
    return wanted;
  }

  /** The revision at which the file of a mark ends; 0 if its name is unknown to this version. */
  static long endRevision(BackupLedger.Mark mark) {
    String[] parts = mark.subject().split("\\.", 5);
    String name = parts[parts.length - 1];
    return name.matches("\\d{1,18}")
        ? Long.parseLong(name)
        : Segment.parse(name).map(one -> one.to().getRevision()).orElse(0L);
  }

  /** Describes a mark of an archive's file, as a clause. */
  public static String describe(BackupLedger.Mark mark) {
    // The directory has four parts, as in archive.v2.3f9a1c.g1.
    String[] parts = mark.subject().split("\\.", 5);
    String directory = String.join(".", Arrays.copyOf(parts, parts.length - 1));
    String name = parts[parts.length - 1];
    return switch (mark.state()) {
      case MISSING -> "%s lacks the file that ends at revision %s".formatted(directory, name);
      case ENCRYPTED -> "%s/%s needs the backup key %s".formatted(directory, name, mark.keyId());
      case DAMAGED, COMPLETE, PASSED -> "%s/%s is damaged".formatted(directory, name);
    };
  }
}
