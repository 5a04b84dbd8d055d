package io.quorate.storage.background.backup.archive;

import io.quorate.storage.background.backup.store.BackupLedger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
  public static long endRevision(BackupLedger.Mark mark) {
    String name = name(mark);
    return name.matches("\\d{1,18}")
        ? Long.parseLong(name)
        : segment(mark).map(one -> one.to().getRevision()).orElse(0L);
  }

  /** The file of a mark; empty for a missing one, of which only the end revision is known. */
  public static Optional<Segment> segment(BackupLedger.Mark mark) {
    return Segment.parse(name(mark));
  }

  public static String groupId(BackupLedger.Mark mark) {
    return parts(mark)[3];
  }

  private static String name(BackupLedger.Mark mark) {
    String[] parts = parts(mark);
    return parts[parts.length - 1];
  }

  /** The four parts of the directory, as in archive.v2.3f9a1c.g1, and the name in it. */
  private static String[] parts(BackupLedger.Mark mark) {
    return mark.subject().split("\\.", 5);
  }

  /** Describes a mark of an archive's file, as a clause. */
  public static String describe(BackupLedger.Mark mark) {
    String[] parts = parts(mark);
    String directory = String.join(".", Arrays.copyOf(parts, parts.length - 1));
    String name = parts[parts.length - 1];
    return switch (mark.state()) {
      case MISSING -> "%s lacks the file that ends at revision %s".formatted(directory, name);
      case ENCRYPTED -> "%s/%s needs the backup key %s".formatted(directory, name, mark.keyId());
      case DAMAGED, COMPLETE, PASSED -> "%s/%s is damaged".formatted(directory, name);
    };
  }
}
