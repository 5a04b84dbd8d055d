package io.quorate.storage.backup;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a group's archive as versions before format level 3 wrote it. These files have no history
 * ids and no cuts, so they continue only the backups of those versions, and each group reaches a
 * time by its own clock. Methods block.
 *
 * <p>A file is named {@code <from>.<to>.<end>.<node>.qsnap} and has the format of a {@link
 * Segment}. A key that is only a revision is a time sample: its value, eight bytes, is a time in
 * Unix milliseconds at which the group was at that revision. An empty file {@code <time>.timeline}
 * says that the group was recovered then, and reused revisions.
 */
record LegacyArchive(ChangeArchive archive) {
  private static final Pattern NAME =
      Pattern.compile("(\\d{19})\\.(\\d{19})\\.(\\d{19})\\.[a-z0-9-]+\\.qsnap");
  private static final Pattern TIMELINE = Pattern.compile("(\\d{19})\\.timeline");

  /**
   * One file.
   *
   * @param from the revision after which its changes start
   * @param endMs a time at which the group was still at {@code to}
   */
  record LegacyFile(String name, long from, long to, long endMs) {
    static Optional<LegacyFile> parse(String name) {
      Matcher parts = NAME.matcher(name);
      return parts.matches()
          ? Optional.of(
              new LegacyFile(
                  name,
                  Long.parseLong(parts.group(1)),
                  Long.parseLong(parts.group(2)),
                  Long.parseLong(parts.group(3))))
          : Optional.empty();
    }
  }

  /**
   * The files that continue a backup without a gap; they may overlap.
   *
   * @param revision the last revision that they reach
   * @param endMs a time at which the group was at that revision
   * @param isRecovered whether the group later lost changes in a recovery
   * @param hasMore whether later files exist, beyond a gap or the limit of a listing
   */
  record Continuation(
      List<LegacyFile> files, long revision, long endMs, boolean isRecovered, boolean hasMore) {}

  /** A revision, and the time at which the group had it. */
  record Reached(long revision, long ms) {}

  String directory() {
    return "archive." + BackupId.clusterDigits(archive.clusterId()) + "." + archive.groupId();
  }

  /**
   * Finds the files after a backup.
   *
   * @param savedMs a time at which the group had that revision
   */
  Continuation after(long revision, long savedMs) throws IOException {
    List<LegacyFile> files = new ArrayList<>();
    long startMs = 0;
    long recoveredMs = PointInTime.LATEST;
    boolean hasMore = false;
    List<String> names = List.of("");
    do {
      String last = names.get(names.size() - 1);
      names = archive.store().files().list(directory(), last, ChangeArchive.MAX_LISTED);
      for (String name : names) {
        Matcher timeline = TIMELINE.matcher(name);
        Optional<LegacyFile> file = LegacyFile.parse(name).filter(one -> one.to() >= revision);
        if (timeline.matches()) {
          long ms = Long.parseLong(timeline.group(1));
          startMs = ms <= savedMs ? Math.max(startMs, ms) : startMs;
          recoveredMs = ms > savedMs ? Math.min(recoveredMs, ms) : recoveredMs;
        } else if (files.size() < ChangeArchive.MAX_LISTED) {
          file.ifPresent(files::add);
        } else {
          hasMore |= file.isPresent();
        }
      }
    } while (names.size() == ChangeArchive.MAX_LISTED);

    files.sort(Comparator.comparingLong(LegacyFile::to).thenComparingLong(LegacyFile::endMs));
    List<LegacyFile> path = new ArrayList<>();
    Reached reached = new Reached(revision, savedMs);
    for (LegacyFile file : files) {
      if (file.endMs() < startMs || file.endMs() >= recoveredMs) {
        continue;
      }
      if (file.from() > reached.revision()) {
        hasMore = true;
        break;
      }
      path.add(file);
      reached = new Reached(file.to(), Math.max(reached.ms(), file.endMs()));
    }
    return new Continuation(
        path, reached.revision(), reached.ms(), recoveredMs != PointInTime.LATEST, hasMore);
  }

  /**
   * Returns the group's revision at a time, to within a second.
   *
   * @param revision the revision of the backup that the restore starts from
   * @param savedMs a time at which the group had that revision
   * @throws QuorateException ARCHIVE_INCOMPLETE
   */
  Reached revisionAt(long revision, long savedMs, long untilMs) throws IOException {
    if (untilMs < savedMs) {
      throw PointInTime.beforeBackup(untilMs);
    }
    Continuation after = after(revision, savedMs);
    boolean isBroken = after.isRecovered() || after.hasMore();
    if (untilMs == PointInTime.LATEST && !isBroken && !after.files().isEmpty()) {
      return new Reached(after.revision(), after.endMs());
    }
    Reached before = new Reached(revision, savedMs);
    for (LegacyFile file : after.files()) {
      if (file.endMs() > untilMs) {
        return within(file, before, untilMs);
      }
      before = new Reached(file.to(), Math.max(before.ms(), file.endMs()));
    }
    if (before.ms() == untilMs) {
      return before;
    }
    throw ErrorCode.ARCHIVE_INCOMPLETE.error(
        after.files().isEmpty()
            ? "the archive has no changes of group %s after this backup: restore it without a time, or choose another backup"
                .formatted(archive.groupId())
            : "the archive of group %s %s at %s: choose that time, an earlier one, or a later backup"
                .formatted(
                    archive.groupId(),
                    isBroken ? "has a gap that begins" : "ends",
                    Instant.ofEpochMilli(after.endMs())));
  }

  /**
   * Finds a time among a file's samples. They begin when its writer started, so the times of
   * changes before the first one are unknown.
   */
  private Reached within(LegacyFile file, Reached before, long untilMs) throws IOException {
    if (file.to() == before.revision()) {
      return new Reached(before.revision(), untilMs);
    }
    List<Reached> samples = new ArrayList<>();
    archive.read(
        directory(),
        file.name(),
        file.to(),
        (revision, row) -> {
          if (row.key().length == 0) {
            long ms = ByteBuffer.wrap(row.versions().get(0).value()).getLong();
            samples.add(new Reached(revision, ms));
          }
        });
    OptionalLong sampled =
        samples.stream().filter(one -> one.ms() <= untilMs).mapToLong(Reached::revision).max();
    if (sampled.isPresent()) {
      return new Reached(Math.max(before.revision(), sampled.getAsLong()), untilMs);
    }
    Reached next = samples.isEmpty() ? new Reached(file.to(), file.endMs()) : samples.get(0);
    if (next.revision() <= before.revision()) {
      return new Reached(before.revision(), untilMs);
    }
    if (untilMs - before.ms() > PointInTime.PRECISION_MS) {
      throw PointInTime.unknownBetween(before.ms(), next.ms());
    }
    return before;
  }

  /** Passes on the changes after one revision up to another, each once. */
  void forEachChange(List<LegacyFile> files, long after, long until, ChangeArchive.ChangeSink sink)
      throws IOException {
    long reached = after;
    for (LegacyFile file : files) {
      long done = reached;
      if (done < Math.min(until, file.to())) {
        archive.read(
            directory(),
            file.name(),
            file.to(),
            (revision, row) -> {
              if (row.key().length > 0 && revision > done && revision <= until) {
                sink.accept(revision, row);
              }
            });
        reached = file.to();
      }
    }
  }

  /**
   * Deletes files that ended before a time.
   *
   * @return whether more are left to delete
   */
  boolean deleteBefore(long ms) throws IOException {
    int deleted = 0;
    for (String name : archive.store().files().list(directory(), "", ChangeArchive.MAX_DELETED)) {
      if (LegacyFile.parse(name).filter(file -> file.endMs() < ms).isPresent()) {
        archive.store().files().delete(directory(), name);
        deleted++;
      }
    }
    return deleted == ChangeArchive.MAX_DELETED;
  }
}
