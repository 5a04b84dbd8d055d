package io.quorate.storage.background.backup.legacy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a group's archive as versions before format level 3 wrote it. These files have no history
 * ids and no cuts, so they continue only the backups of those versions, and each group reaches a
 * time by its own clock. Methods block.
 *
 * <p>A file is named {@code <from>.<to>.<end>.<node>.qsnap} and has the format of a segment. A key
 * that is only a revision is a time sample: its value, eight bytes, is a time in Unix milliseconds
 * at which the group was at that revision. An empty file {@code <time>.timeline} says that the
 * group was recovered then, and reused revisions.
 */
public record LegacyArchive(String groupId, Directory directory) {
  /** The most names that are held in memory. */
  private static final int MAX_LISTED = 100_000;

  private static final Pattern NAME =
      Pattern.compile("(\\d{19})\\.(\\d{19})\\.(\\d{19})\\.[a-z0-9-]+\\.qsnap");
  private static final Pattern TIMELINE = Pattern.compile("(\\d{19})\\.timeline");

  /**
   * One file.
   *
   * @param from the revision after which its changes start
   * @param endMs a time at which the group was still at {@code to}
   */
  public record LegacyFile(String name, long from, long to, long endMs) {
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
  public record Continuation(
      List<LegacyFile> files, long revision, long endMs, boolean isRecovered, boolean hasMore) {}

  /**
   * A revision, and the time at which the group had it.
   *
   * @param nextMs the next time whose revision is known, if the wanted time lies before that
   */
  public record Reached(long revision, long ms, long nextMs) {
    Reached(long revision, long ms) {
      this(revision, ms, ms);
    }
  }

  /** The group's directory in the backup store. */
  public interface Directory {
    /** One page of the names in ascending order; only the last has fewer than the limit. */
    List<String> list(String after, int limit) throws IOException;

    /** Verifies a file, and passes on its rows with their revisions. */
    void read(String name, long lastRevision, BiConsumer<Long, Row> sink) throws IOException;

    void delete(String name) throws IOException;
  }

  /**
   * Finds the files after a backup.
   *
   * @param savedMs a time at which the group had that revision
   */
  public Continuation after(long revision, long savedMs) throws IOException {
    List<LegacyFile> files = new ArrayList<>();
    long startMs = 0;
    long recoveredMs = Long.MAX_VALUE;
    boolean hasMore = false;
    List<String> names = List.of("");
    do {
      String last = names.get(names.size() - 1);
      names = directory.list(last, MAX_LISTED);
      for (String name : names) {
        Matcher timeline = TIMELINE.matcher(name);
        Optional<LegacyFile> file = LegacyFile.parse(name).filter(one -> one.to() >= revision);
        if (timeline.matches()) {
          long ms = Long.parseLong(timeline.group(1));
          startMs = ms <= savedMs ? Math.max(startMs, ms) : startMs;
          recoveredMs = ms > savedMs ? Math.min(recoveredMs, ms) : recoveredMs;
        } else if (files.size() < MAX_LISTED) {
          file.ifPresent(files::add);
        } else {
          hasMore |= file.isPresent();
        }
      }
    } while (names.size() == MAX_LISTED);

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
        path, reached.revision(), reached.ms(), recoveredMs != Long.MAX_VALUE, hasMore);
  }

  /**
   * Returns the group's last known revision at or before a time.
   *
   * @param revision the revision of the backup that the restore starts from
   * @param savedMs a time at which the group had that revision
   * @param untilMs not before {@code savedMs}; Long.MAX_VALUE for the end of the archive
   * @throws QuorateException ARCHIVE_INCOMPLETE
   */
  public Reached revisionAt(long revision, long savedMs, long untilMs) throws IOException {
    Continuation after = after(revision, savedMs);
    boolean isBroken = after.isRecovered() || after.hasMore();
    if (untilMs == Long.MAX_VALUE && !isBroken && !after.files().isEmpty()) {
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
                .formatted(groupId)
            : "the archive of group %s %s at %s: choose that time, an earlier one, or a later backup"
                .formatted(
                    groupId,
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
    directory.read(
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
    return new Reached(before.revision(), before.ms(), next.ms());
  }

  /** Passes on the changes after one revision up to another, each once. */
  public void forEachChange(
      List<LegacyFile> files, long after, long until, BiConsumer<Long, Row> sink)
      throws IOException {
    long reached = after;
    for (LegacyFile file : files) {
      long done = reached;
      if (done < Math.min(until, file.to())) {
        directory.read(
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
  public boolean deleteBefore(long ms, int limit) throws IOException {
    int deleted = 0;
    for (String name : directory.list("", limit)) {
      if (LegacyFile.parse(name).filter(file -> file.endMs() < ms).isPresent()) {
        directory.delete(name);
        deleted++;
      }
    }
    return deleted == limit;
  }
}
