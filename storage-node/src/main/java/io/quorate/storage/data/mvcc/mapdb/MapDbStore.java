package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.ChangedKeySink;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.NextVersion;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store in one directory: the lifecycle around {@link CurrentTree}, {@link History}, {@link
 * RevisionReader} and {@link StoreCheckpoints}, which do the work.
 *
 * <p>The apply thread mutates; any thread reads. Each read holds a reference to the tree, so
 * closing during reads is safe: they finish or fail with a {@link StoreFailedException}, and the
 * files are unmapped after the last one.
 */
final class MapDbStore implements MvccStore {
  private static final Logger LOG = LoggerFactory.getLogger(MapDbStore.class);

  private static final ScanBudget PIN_CHUNK = new ScanBudget(1_024, 1 << 20, false, false);

  /** How long a close waits for background work, which ends at its next step. */
  private static final long CLOSE_TIMEOUT_MS = 10_000;

  /** Bounds one run of the cleaner. It is several times what a checkpoint usually writes. */
  private static final long MAX_CLEANED_BYTES = 512 << 20;

  private final Path directory;
  private final StoreGuard guard;
  private final CurrentTree current;
  private final History history;
  private final RevisionReader reader;
  private final ChangeReader changes;
  private final HistoryMaintenance maintenance;
  private final StoreCheckpoints checkpoints;
  private final BackgroundRateLimit pace;
  private final AtomicBoolean isMergePlanned = new AtomicBoolean();

  /** Its lock orders new pins and kept changes with compactions. */
  private final Set<StorePin> pins = ConcurrentHashMap.newKeySet();

  /** Written after the position, so that it is never above the position's revision. */
  private volatile CompactRevisions compact;

  /** The compact revisions with unpublished writes; for the apply thread. */
  private CompactRevisions nextCompact;

  private volatile Position position;

  /** Whether a compaction, a closed pin or the kept changes have changed what is needed. */
  private volatile boolean isRetentionStale = true;

  private volatile long keptAfter = Long.MAX_VALUE;

  /** Used by the closing thread only; other threads check the failure. */
  private boolean closed;

  MapDbStore(
      Path directory,
      Position position,
      CurrentTree current,
      History history,
      @Nullable Saved saved,
      BackgroundRateLimit pace,
      MergePolicy merges) {
    this.directory = directory;
    this.guard = new StoreGuard(directory);
    this.position = position;
    this.current = current;
    this.history = history;
    this.reader = new RevisionReader(history, position.revision());
    this.changes = new ChangeReader(history, reader);
    this.maintenance = new HistoryMaintenance(history, merges, directory.toFile()::getUsableSpace);

    this.pace = pace;
    this.compact = storedCompactRevisions(current, position);
    this.nextCompact = compact;
    this.checkpoints = new StoreCheckpoints(directory, guard, current, history, saved);
  }

  private static CompactRevisions storedCompactRevisions(CurrentTree tree, Position position) {
    KeyRange range = CompactRevisions.records();
    CurrentTree.Chunk records =
        tree.ascending(
            range.start(), range.end(), Integer.MAX_VALUE, Long.MAX_VALUE, CurrentTree.Values.ALL);
    // The group's revision comes first, so that the many records below it cost no copy.
    CompactRevisions stored = CompactRevisions.NONE.withGroup(position.compactRevision());
    for (KeyVersion record : records.rows()) {
      stored = stored.after(record.key(), record.version());
    }
    return stored;
  }

  @Override
  public CompactRevisions compactRevisions() {
    guard.requireUsable();
    return compact;
  }

  @Override
  public Position position() {
    guard.requireUsable();
    return position;
  }

  @Override
  public @Nullable Version latest(byte[] key) {
    return read(tree -> tree.find(key));
  }

  @Override
  public List<KeyVersion> latest(byte[] start, byte[] end, int limit) {
    return latest(start, end, limit, CurrentTree.Values.ALL);
  }

  @Override
  public List<KeyVersion> latestWithoutValues(byte[] start, byte[] end, int limit) {
    return latest(start, end, limit, CurrentTree.Values.NONE);
  }

  private List<KeyVersion> latest(byte[] start, byte[] end, int limit, CurrentTree.Values values) {
    return read(tree ->
        limit > 0 && RevisionReader.isBefore(start, end)
            ? tree.ascending(start, end, limit, Long.MAX_VALUE, values).rows()
            : List.of());
  }

  @Override
  public void put(byte[] key, @Nullable Version previous, Version next) {
    if (previous == null && next.isDeleted()) {
      return;
    }
    guard.mutate(() -> {
      archive(key, previous, next);
      // A transaction that deletes a key and creates it again writes only the new version.
      boolean isCreatedAgain =
          previous != null && next.createRevision() > previous.createRevision();
      if (next.isDeleted() || isCreatedAgain) {
        reader.deleting(next.modRevision());
      }
      current.put(key, previous, next);
      nextCompact = nextCompact.after(key, next);
    });
  }

  @Override
  public void putSorted(List<byte[]> keys, NextVersion versions) {
    guard.mutate(() -> {
      CreationRun created = new CreationRun(history);
      current.putSorted(keys, archiving(versions, created));
      created.end();
    });
  }

  private CurrentTree.SortedWrites archiving(NextVersion versions, CreationRun created) {
    return (key, previous, isAdjacent) -> {
      try {
        if (!isAdjacent || previous != null) {
          created.end();
        }
        Version next = versions.of(key, previous);
        if (next != null && previous == null) {
          requireNew(null, next.modRevision());
          created.add(key, next.modRevision());
        } else if (next != null) {
          archive(key, previous, next);
        }
        return next;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  /** Adds the version that the next one supersedes to the history. */
  private void archive(byte[] key, @Nullable Version previous, Version next) throws IOException {
    requireNew(previous, next.modRevision());
    history.add(key, previous, next.modRevision(), next.isDeleted() ? next.stamp() : Stamp.NONE);
  }

  private void requireNew(@Nullable Version previous, long revision) {
    if (revision <= position.revision()
        || (previous != null && revision <= previous.modRevision())) {
      throw new IllegalArgumentException("revision " + revision + " is not a new one");
    }
  }

  @Override
  public void publish(Position next) {
    guard.mutate(() -> {
      nextCompact = nextCompact.withGroup(next.compactRevision());
      if (nextCompact.equals(compact)) {
        position = next;
      } else {
        synchronized (pins) {
          position = next;
          compact = nextCompact;
          isRetentionStale = true;
        }
      }
      dropUnneededHistory();
    });
  }

  private void dropUnneededHistory() throws IOException {
    if (isRetentionStale) {
      // The lock keeps an older retention from replacing a newer one.
      synchronized (history) {
        history.keep(retention());
      }
    }
  }

  /** What the store, its pins and the next increment still need. */
  private HistoryRetention retention() {
    synchronized (pins) {
      isRetentionStale = false;
      List<CompactRevisions> readers = new ArrayList<>(List.of(compact));
      pins.forEach(pin -> readers.add(pin.compactRevisions()));
      return new HistoryRetention(readers, keptAfter);
    }
  }

  @Override
  public @Nullable Version get(byte[] key, long revision) {
    return readAt(
        revision, now -> now.of(Keyspaces.of(key)), tree -> reader.get(tree, key, revision));
  }

  @Override
  public List<KeyVersion> scan(byte[] start, byte[] end, long revision, ScanBudget budget) {
    return readAt(
        revision,
        now -> now.of(List.of(new KeyRange(start, end))),
        tree -> reader.scan(tree, start, end, revision, budget));
  }

  @Override
  public ChangePage changes(List<KeyRange> ranges, long after, ChangeBudget budget) {
    // All changes up to the revision published now stay readable during this read.
    long published = position().revision();
    return readAt(
        after, now -> now.of(ranges), tree -> changes.read(tree, ranges, after, published, budget));
  }

  @Override
  public BitSet supersededAfter(List<byte[]> keys, long revision) {
    if (keys.isEmpty()) {
      return new BitSet();
    }
    return readAt(
        Math.min(revision, position().revision()),
        now -> now.of(Keyspaces.of(keys.get(0))),
        tree -> {
          try (Generations generations = history.retain()) {
            return generations.supersededAfter(keys, revision);
          }
        });
  }

  @Override
  public long lastSuperseded(byte[] key, long after, long upTo) {
    RecordFilter filter = new RecordFilter(keyspace -> after, after, upTo, upTo, false);
    return readAt(
        after,
        now -> now.of(Keyspaces.of(key)),
        tree -> {
          try (Generations generations = history.retain()) {
            HistoryRecord newest = generations.cursor(key, Keys.successor(key), filter).peek();
            return newest == null ? 0L : newest.supersededBy();
          }
        });
  }

  @Override
  public PinnedView pin() {
    guard.requireUsable();
    synchronized (pins) {
      // The position is read once, because most are published without this lock.
      Position pinned = position;
      long revision = pinned.revision();
      PinnedRows rows =
          new PinnedRows(history, revision, compact, from -> liveKeys(from, revision));
      StorePin pin = new StorePin(pinned, rows, guard, pins, () -> isRetentionStale = true);
      pins.add(pin);
      return pin;
    }
  }

  private List<KeyVersion> liveKeys(byte[] from, long revision) {
    return read(tree -> reader.scan(tree, from, RevisionReader.NO_END, revision, PIN_CHUNK));
  }

  @Override
  public void verifyFiles(IntConsumer pace) {
    IntConsumer whileUsable =
        bytes -> {
          guard.requireUsable();
          pace.accept(bytes);
        };
    guard.retain(current);
    try {
      current.verifyDirectories(whileUsable);
      maintenance.verify(whileUsable);
      checkpoints.verify(whileUsable);
    } catch (IOException e) {
      if (StoreGuard.isTransient(e)) {
        throw new UncheckedIOException(e);
      }
      throw guard.poison(e);
    } catch (StoreDamagedException | InternalError e) {
      throw guard.poison(e);
    } finally {
      current.release();
    }
  }

  @Override
  public void keepChangesAfter(long revision) {
    synchronized (pins) {
      keptAfter = revision;
      isRetentionStale = true;
    }
  }

  @Override
  public void forEachChanged(long after, long upTo, ChangedKeySink sink) {
    guard.retain(current);
    try {
      new ChangedRows(current, reader, after, upTo).forEach(history, sink);
      // A concurrent close may have hidden history that the rows needed.
      guard.requireUsable();
    } catch (StoreDamagedException e) {
      throw guard.poison(e);
    } finally {
      current.release();
    }
  }

  @Override
  public boolean isCold() {
    current.records.pages.readClock();
    return current.records.pages.isCold();
  }

  @Override
  public long sizeBytes() {
    return read(tree -> tree.records.liveBytes()) + history.bytes();
  }

  @Override
  public SortedMap<Long, HistoryUsage> historyUsage() {
    return read(tree -> history.usage());
  }

  @Override
  public Optional<Runnable> reclaim() {
    // An idle store publishes nothing after a pin or an increment has released its history.
    guard.mutate(this::dropUnneededHistory);
    boolean merges = read(tree -> maintenance.isMergeDue()) && !isMergePlanned.getAndSet(true);
    return merges ? Optional.of(this::mergeHistory) : Optional.empty();
  }

  @Override
  public Optional<Saved> saved() {
    return Optional.ofNullable(checkpoints.saved());
  }

  @Override
  public Unsaved unsaved() {
    Unsaved tree = read(any -> current.records.unsaved());
    return new Unsaved(
        tree.writtenBytes(), tree.obsoleteBytes() + checkpoints.droppedHistoryBytes());
  }

  @Override
  public PendingCheckpoint freeze(byte[] attachment) {
    return checkpoints.freeze(position(), attachment);
  }

  @Override
  public void clean(Runnable beforeStep) throws IOException {
    IntConsumer progress =
        bytes -> {
          guard.requireUsable();
          beforeStep.run();
        };
    guard.maintain(
        current,
        () ->
            new SegmentCleaner(current.records, directory.toFile()::getUsableSpace, progress)
                .clean(MAX_CLEANED_BYTES));
  }

  @Override
  public boolean erase(long revision, Writer writer) throws IOException {
    if (isNeededBefore(revision) || isMergePlanned.getAndSet(true)) {
      return false;
    }
    try {
      guard.mutate(() -> {
        isRetentionStale = true;
        dropUnneededHistory();
        history.seal();
      });
      HistoryRetention retention = history.retention();
      if (retention.ceiling() < revision) {
        return false;
      }
      IntConsumer progress = HistoryMaintenance.inSteps(this::pace);
      guard.maintain(current, () -> maintenance.erase(retention, revision, this::pace));
      new TreeErasure(directory, current, guard, writer, progress).run();
      return true;
    } catch (CancellationException e) {
      throw new IOException("the store was not rewritten: " + e.getMessage(), e);
    } finally {
      isMergePlanned.set(false);
    }
  }

  private boolean isNeededBefore(long revision) {
    synchronized (pins) {
      return keptAfter < revision
          || pins.stream().anyMatch(pin -> pin.position().revision() < revision);
    }
  }

  private void pace(int bytes) {
    guard.requireUsable();
    pace.pass(bytes, guard::hasFailed);
  }

  private void mergeHistory() {
    try {
      guard.requireUsable();
      maintenance.merge(this::pace);
    } catch (StoreDamagedException e) {
      var _ = guard.poison(e);
    } catch (CancellationException | StoreFailedException e) {
      LOG.debug("{}: the history is not merged, because the store is closed", directory, e);
    } catch (IOException | RuntimeException | InternalError e) {
      // For example a full disk. The old files are still correct, only larger.
      LOG.warn("{}: the history can't be merged, continuing with the old files", directory, e);
    } finally {
      isMergePlanned.set(false);
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    guard.poison(new IllegalStateException("closed"));
    try {
      current.release();
      // The next user of this directory must not find a file that is still being written.
      if (!current.awaitClosed(CLOSE_TIMEOUT_MS)) {
        LOG.warn("{}: is still in use after its close", directory);
      }
      checkpoints.close();
      history.close();
    } catch (UncheckedIOException | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      LOG.warn("{}: its files can't be closed", directory, e);
    }
  }

  @Override
  public void distrust() {
    checkpoints.revoke();
  }

  /**
   * Runs a read at a revision.
   *
   * @param oldest selects the compact revision of the keys that are read
   */
  private <T extends @Nullable Object> T readAt(
      long revision, ToLongFunction<CompactRevisions> oldest, Function<CurrentTree, T> read) {
    guard.requireUsable();
    requireReadable(revision, oldest);
    T result = read(read);
    // The result is valid only if the revision was not compacted during the read.
    requireReadable(revision, oldest);
    return result;
  }

  private void requireReadable(long revision, ToLongFunction<CompactRevisions> oldest) {
    CompactRevisions now = compact;
    if (revision < now.highest() || revision > position.revision()) {
      Position seen = position.withCompactRevision(oldest.applyAsLong(now));
      if (revision < seen.compactRevision() || revision > seen.revision()) {
        throw new RevisionException(revision, seen);
      }
    }
  }

  private <T extends @Nullable Object> T read(Function<CurrentTree, T> read) {
    return guard.read(current, read);
  }
}
