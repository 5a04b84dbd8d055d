package io.quorate.storage.background.backup.store;

import io.quorate.storage.background.backup.files.BackupFiles;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the store must know about the names of the archive's files, in both of its layouts. */
final class ArchiveNames {
  /** The group has the revision at which the file ends. */
  private static final Pattern SEGMENT =
      Pattern.compile(
          "\\d{13}\\.\\d{13}\\.\\d+\\.[0-9a-f]{16}\\.(\\d{1,18})\\.[0-9a-f]{16}\\.qseg");

  private static final Pattern LEGACY = Pattern.compile("\\d{19}\\.0(\\d{18})\\..*\\.qsnap");

  /** More than the segments of a month, at one every three seconds. */
  private static final int MAX_LISTED = 1_000_000;

  private ArchiveNames() {}

  static boolean isOf(String directory, String clusterId) {
    String digits = BackupId.clusterDigits(clusterId);
    return directory.startsWith("archive.v2." + digits + ".")
        || directory.startsWith("archive." + digits + ".");
  }

  static boolean isLegacy(String directory) {
    return !directory.startsWith("archive.v2.");
  }

  /** The revision at which a file ends; empty if it has no changes. */
  static OptionalLong lastRevision(String name) {
    Matcher parts = (name.endsWith(".qseg") ? SEGMENT : LEGACY).matcher(name);
    return parts.matches() ? OptionalLong.of(Long.parseLong(parts.group(1))) : OptionalLong.empty();
  }

  /** The files with changes, oldest first. */
  static List<String> list(BackupFiles files, String directory, String after) throws IOException {
    return files.list(directory, after, MAX_LISTED).stream()
        .filter(name -> lastRevision(name).isPresent())
        .toList();
  }
}
