package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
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
 * {@code a} that was valid at 3, which is {@code a=2}. No record was valid at revision 4, so the
 * key did not exist then. A compaction of the whole group rewrites nothing, and only drops whole
 * generations:
 *
 * <pre>
 * compact revision  generations left  readable revisions
 * 2                 0, 1              2 to 5; generation 0 is needed to read and watch after 2
 * 3                 1                 3 to 5
 * 5                 none              5, from the tree alone
 * </pre>
 *
 * <p>Adjacent keys that one sorted block creates share a record: see {@link CreationRun}.
 *
 * <p>{@link HistoryMaintenance} frees the space of a single compacted tenant.
 *
 * <p>Changes take this object's lock. The apply thread adds and closes, and any thread drops. Any
 * thread reads, without locks, from the {@link Generations} that it retains. A reader misses a
 * record only if its revision was compacted meanwhile, so the store checks the revision again after
 * the read.
 */
final class History {
  static final String PREFIX = "history-";
  static final String SUFFIX = ".log";

  private final Path directory;
  private final Sealer sealer;
  private final AtomicLong nextNumber;

  /** Replaced under this object's lock; empty once the history is closed. */
  private volatile Generations generations;

  private volatile HistoryRetention retention = HistoryRetention.EVERYTHING;

  // Guarded by this.
  private boolean isClosed;
  private @Nullable Generation active;

  private History(Path directory, Executor sealing, List<Generation> opened, long nextNumber) {
    this.directory = directory;
    this.sealer = new Sealer(sealing);
    this.generations = new Generations(opened);
    this.nextNumber = new AtomicLong(nextNumber);
  }

  /**
   * Creates an empty history.
   *
   * @param sealing writes the indexes of full files
   */
  static History create(Path directory, Executor sealing) {
    return new History(directory, sealing, List.of(), 0);
  }

  /** Opens the files of a checkpoint, and reads only their footers. */
  static History open(Path directory, Executor sealing, List<StoreManifest.HistoryFile> files)
      throws IOException {
    List<Generation> opened = new ArrayList<>();
    try {
      long last = -1;
      for (StoreManifest.HistoryFile listed : files) {
        Path file = path(directory, listed.number());
        if (Files.size(file) != listed.bytes()) {
          throw new StoreDamagedException(file.getFileName() + " has another size than is listed");
        }
        opened.add(Generation.open(file));
        last = Math.max(last, listed.number());
      }
      return new History(directory, sealing, opened, last + 1);
    } catch (Throwable e) {
      opened.forEach(Generation::keepFile);
      throw e;
    } finally {
      opened.forEach(Generation::release);
    }
  }

  static Path path(Path directory, long number) {
    return directory.resolve(PREFIX + number + SUFFIX);
  }

  /** The entry of a sealed file in a manifest. */
  static StoreManifest.HistoryFile listing(Generation sealed) {
    String name = sealed.file().getFileName().toString();
    long number = Long.parseLong(name.substring(PREFIX.length(), name.length() - SUFFIX.length()));
    return new StoreManifest.HistoryFile(number, sealed.usedBytes());
  }

  Path nextFile() {
    return path(directory, nextNumber.getAndIncrement());
  }

  /**
   * Adds a version that the revision {@code supersededBy} replaces or deletes.
   *
   * @param version null for an absent key that is created; only watches need these records
   * @param deletion {@link Stamp#NONE} unless that revision deletes the key
   */
  synchronized void add(byte[] key, @Nullable Version version, long supersededBy, Stamp deletion)
      throws IOException {
    activeFor(HistoryLog.recordBytes(key, version)).add(key, supersededBy, version, deletion);
  }

  /** Adds the record of a {@link CreationRun}. */
  synchronized void addRun(byte[] firstKey, byte[] otherKeys, long revision) throws IOException {
    activeFor(HistoryLog.recordBytes(firstKey, null) + otherKeys.length)
        .addRun(firstKey, revision, otherKeys);
  }

  private Generation activeFor(int recordBytes) throws IOException {
    Generation target = active;
    if (target == null || !target.fits(recordBytes)) {
      endActive();
      target = Generation.create(nextFile(), recordBytes);
      replace(List.of(), target);
      active = target;
    }
    return target;
  }

  /** Begins to seal the active file; later records go to a new one. */
  synchronized void endActive() throws IOException {
    Generation full = active;
    active = null;
    if (full != null) {
      sealer.start(full);
    }
  }

  /** Seals all files; later records go to a new one. */
  synchronized void seal() throws IOException {
    endActive();
    sealer.finish();
  }

  /** Waits until the files that are not active are sealed. Writes continue meanwhile. */
  void awaitSealed() throws IOException {
    Sealer.@Nullable Task last;
    synchronized (this) {
      last = sealer.pending();
    }
    if (last != null) {
      last.finish();
    }
  }

  /**
   * Removes some generations and adds one, as one step for readers.
   *
   * @param added its reference passes to the history
   */
  void replace(List<Generation> removed, @Nullable Generation added) {
    Generations old;
    try {
      synchronized (this) {
        if (isClosed) {
          throw new CancellationException("the history is closed");
        }
        old = generations;
        List<Generation> members = new ArrayList<>(old.list());
        members.removeAll(removed);
        if (added != null) {
          members.add(added);
        }
        generations = new Generations(members);
      }
    } finally {
      if (added != null) {
        added.release();
      }
    }
    old.close();
  }

  /** Sets which records are needed, and drops the generations that are older than all of them. */
  synchronized void keep(HistoryRetention needed) throws IOException {
    retention = needed;
    long floor = needed.lowestFloor();
    List<Generation> gone =
        unretained().stream().filter(old -> old.maxSupersededBy() <= floor).toList();
    if (gone.isEmpty()) {
      return;
    }
    if (gone.stream().anyMatch(sealer::isSealing)) {
      sealer.finish();
    }
    if (active != null && gone.contains(active)) {
      active = null;
    }
    replace(gone, null);
  }

  HistoryRetention retention() {
    return retention;
  }

  /** The current generations, which the caller must close. */
  Generations retain() {
    while (true) {
      Generations now = generations;
      if (now.tryRetain()) {
        return now;
      }
    }
  }

  /** Those of some generations that are still current, which the caller must close. */
  Generations retain(List<Generation> wanted) {
    try (Generations all = retain()) {
      return new Generations(all.list().stream().filter(wanted::contains).toList());
    }
  }

  /** The current generations; one must be retained before its file is read. */
  List<Generation> unretained() {
    return generations.list();
  }

  /** The version of a key at a revision, if it was superseded since. */
  @Nullable Version find(byte[] key, long revision) {
    int hash = HistoryRecord.hash(key);
    try (Generations all = retain()) {
      for (Generation generation : all.list()) {
        HistoryIndex index = generation.index();
        HistoryRecord found =
            index.maxSupersededBy() > revision ? index.find(key, hash, revision) : null;
        if (found != null) {
          return found.version(false);
        }
      }
      return null;
    }
  }

  long bytes() {
    return unretained().stream().mapToLong(Generation::usedBytes).sum();
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#historyUsage}. */
  SortedMap<Long, HistoryUsage> usage() {
    SortedMap<Long, List<HistoryUsage.Span>> spans = new TreeMap<>();
    try (Generations all = retain()) {
      for (Generation generation : all.list()) {
        for (KeyspaceSection section : generation.index().sections()) {
          spans.computeIfAbsent(section.keyspace(), id -> new ArrayList<>()).add(section.span());
        }
      }
    }
    SortedMap<Long, HistoryUsage> usage = new TreeMap<>();
    spans.forEach((keyspace, list) -> usage.put(keyspace, new HistoryUsage(list)));
    return usage;
  }

  /** Drops all files. Each is deleted when its last reader releases it, unless it is kept. */
  synchronized void close() {
    active = null;
    sealer.cancel();
    Generations last = generations;
    generations = new Generations(List.of());
    isClosed = true;
    last.close();
  }
}
