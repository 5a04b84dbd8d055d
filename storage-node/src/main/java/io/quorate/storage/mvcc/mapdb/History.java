package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All superseded versions back to the compact revision, and all creations of keys, in {@link
 * Generation}s.
 *
 * <p>Example: five writes, and the record that each adds. The tree holds only the current versions,
 * so it ends with {@code a=3} and {@code b=1}.
 *
 * <pre>
 * revision  write      record in the history             generation
 * 1         put a=1    a absent until 1                  0
 * 2         put a=2    a=1 from 1 until 2                0
 * 3         put b=1    b absent until 3                  0, which is then sealed
 * 4         delete a   a=2 from 2 until 4                1
 * 5         put a=3    a absent until 5                  1
 * </pre>
 *
 * A read of {@code a} at revision 3 finds a newer version in the tree. It then takes the record of
 * {@code a} that was superseded first after 3, which is {@code a=2}. At revision 4 that record is
 * "absent until 5", so the key does not exist. Compaction rewrites nothing, and only drops whole
 * generations:
 *
 * <pre>
 * compact revision  generations left  readable revisions
 * 2                 0, 1              2 to 5; generation 0 is needed to read and watch after 2
 * 3                 1                 3 to 5
 * 5                 none              5, from the tree alone
 * </pre>
 *
 * <p>The apply thread adds, drops and closes; any thread reads the copy-on-write list. A reader
 * finds a generation dropped only if its revision was compacted meanwhile: it skips the generation,
 * and the store checks the revision again after the read.
 */
final class History {
  static final String PREFIX = "history-";
  static final String SUFFIX = ".log";

  private final Path directory;

  /** Ordered by superseding revision, except for those loaded from a snapshot. */
  private volatile List<Generation> generations;

  private @Nullable Generation newest;

  /** The last sealed generation, whose tail watchers may still be reading. */
  private @Nullable Generation sealed;

  private long nextNumber;

  private History(Path directory, List<Generation> generations, long nextNumber) {
    this.directory = directory;
    this.generations = List.copyOf(generations);
    this.nextNumber = nextNumber;
  }

  static History create(Path directory) {
    return new History(directory, List.of(), 0);
  }

  static History openVerified(Path directory, List<Path> files) throws IOException {
    List<Generation> opened = new ArrayList<>();
    long last = -1;
    try {
      for (Path file : files) {
        opened.add(Generation.openVerified(file));
        last = Math.max(last, number(file));
      }
    } catch (Throwable e) {
      for (Generation generation : opened) {
        generation.close(0);
      }
      throw e;
    }
    opened.sort(Comparator.comparingLong(Generation::minSupersededBy));
    return new History(directory, opened, last + 1);
  }

  private static long number(Path file) {
    String name = file.getFileName().toString();
    return Long.parseLong(name.substring(PREFIX.length(), name.length() - SUFFIX.length()));
  }

  /**
   * Adds a version that the revision {@code supersededBy} replaces or deletes.
   *
   * @param version null for an absent key that is created; only watches need these records
   */
  void add(byte[] key, @Nullable Version version, long supersededBy) throws IOException {
    int size = HistoryLog.recordBytes(key, version);
    @Nullable Generation target = newest;
    if (target == null || !target.fits(size)) {
      if (target != null) {
        target.seal();
        if (sealed != null) {
          sealed.forgetArrivals();
        }
        sealed = target;
      }
      Path file = directory.resolve(PREFIX + nextNumber++ + SUFFIX);
      target = Generation.create(file, size + 4 * Generation.MAX_RECORDS);
      List<Generation> more = new ArrayList<>(generations);
      more.add(target);
      generations = List.copyOf(more);
      newest = target;
    }
    target.add(key, supersededBy, version);
  }

  /** Seals the active generation; later records are newer than all in it. */
  void seal() throws IOException {
    if (newest != null) {
      newest.seal();
      newest.forgetArrivals();
      newest = null;
    }
  }

  /** Drops the generations that no read at or above a revision needs. */
  void dropUpTo(long revision) {
    List<Generation> now = generations;
    List<Generation> kept = new ArrayList<>(now.size());
    List<Generation> gone = new ArrayList<>();
    for (Generation generation : now) {
      (generation.maxSupersededBy() <= revision ? gone : kept).add(generation);
    }
    if (gone.isEmpty()) {
      return;
    }
    generations = List.copyOf(kept);
    if (newest != null && gone.contains(newest)) {
      newest = null;
    }
    gone.forEach(Generation::release);
  }

  /** The version of a key at a revision, if it was superseded since. */
  @Nullable Version find(byte[] key, long revision) {
    @Nullable Generation best = null;
    int bestOffset = -1;
    long bestSupersededBy = Long.MAX_VALUE;
    try {
      for (Generation generation : generations) {
        if (generation.maxSupersededBy() <= revision
            || generation.minSupersededBy() >= bestSupersededBy
            || !generation.tryRetain()) {
          continue;
        }
        int offset = generation.find(key, revision);
        if (offset >= 0 && generation.log.supersededBy(offset) < bestSupersededBy) {
          if (best != null) {
            best.release();
          }
          best = generation;
          bestOffset = offset;
          bestSupersededBy = generation.log.supersededBy(offset);
        } else {
          generation.release();
        }
      }
      return best != null && best.log.modRevision(bestOffset) <= revision
          ? best.log.version(bestOffset, false)
          : null;
    } finally {
      if (best != null) {
        best.release();
      }
    }
  }

  /**
   * Iterates over the records of a range that were superseded after one revision and written at or
   * before another, ordered by key and then by superseding revision.
   *
   * @param end empty for no end, else above start
   */
  HistoryCursor cursor(byte[] start, byte[] end, long supersededAfter, long writtenUpTo) {
    return HistoryCursor.open(generations, start, end, supersededAfter, writtenUpTo, false);
  }

  /** As {@link #cursor} for all keys, and with the records of creations. */
  HistoryCursor cursorWithCreations(long supersededAfter, long writtenUpTo) {
    byte[] open = new byte[0];
    return HistoryCursor.open(generations, open, open, supersededAfter, writtenUpTo, true);
  }

  /** The current generations, ordered by superseding revision except for loaded ones. */
  List<Generation> generations() {
    return generations;
  }

  long bytes() {
    long bytes = 0;
    for (Generation generation : generations) {
      bytes += generation.usedBytes();
    }
    return bytes;
  }

  /**
   * The revision for {@link #dropUpTo} that leaves at most {@code bytes}; 0 if the history fits.
   */
  long floorFor(long bytes) {
    List<Generation> now = generations;
    long left = bytes;
    long floor = 0;
    for (int i = now.size() - 1; i >= 0; i--) {
      left -= now.get(i).usedBytes();
      if (left < 0) {
        floor = Math.max(floor, now.get(i).maxSupersededBy());
      }
    }
    return floor;
  }

  List<Path> files() {
    return generations.stream().map(Generation::file).toList();
  }

  /** Closes all files and keeps them; false when a reader holds one past the timeout. */
  boolean close(long timeoutMs) throws IOException {
    boolean closed = true;
    for (Generation generation : generations) {
      closed &= generation.close(timeoutMs);
    }
    return closed;
  }

  /** Drops all files; each is deleted when its last reader releases it. */
  void discard() {
    List<Generation> all = generations;
    generations = List.of();
    newest = null;
    all.forEach(Generation::release);
  }
}
