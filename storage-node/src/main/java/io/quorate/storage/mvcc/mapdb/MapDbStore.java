package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.file.DurableFiles;
import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.mvcc.MvccStore.ChangePage;
import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.MvccStore.KeySink;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.mvcc.RevisionException;
import io.quorate.storage.mvcc.StoreDamagedException;
import io.quorate.storage.mvcc.StoreFailedException;
import io.quorate.storage.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store in one directory: the lifecycle around {@link LiveTree}, {@link History} and {@link
 * RevisionReader}, which do the work.
 *
 * <p>The apply thread mutates; any thread reads. Each read holds a reference to the tree, so
 * closing during reads is safe: they finish or fail with a {@link StoreFailedException}, and the
 * files are unmapped after the last one.
 */
final class MapDbStore implements MvccStore {
  private static final Logger LOG = LoggerFactory.getLogger(MapDbStore.class);

  /** How long a close waits for reads in flight; after that the shutdown is not marked clean. */
  private static final long CLOSE_TIMEOUT_MS = 10_000;

  private final Path directory;
  private final LiveTree current;
  private final History history;
  private final RevisionReader reader;
  private final ChangeReader changes;
  private final Set<Pin> pins = ConcurrentHashMap.newKeySet();

  private volatile Position position;

  /** A pin was closed, or fewer changes are kept, since history was last dropped. */
  private volatile boolean unpinned;

  private volatile long keptAfter = Long.MAX_VALUE;

  private volatile @Nullable Throwable failure;

  /** Used by the closing thread only; other threads check the failure. */
  private boolean closed;

  MapDbStore(
      Path directory,
      Position position,
      CurrentTree current,
      History history,
      RebuildPolicy rebuilds) {
    this.directory = directory;
    this.position = position;
    this.current = new LiveTree(directory, current, rebuilds, () -> failure != null);
    this.history = history;
    this.reader = new RevisionReader(history, position.revision());
    this.changes = new ChangeReader(history, reader);
  }

  @Override
  public Position position() {
    requireUsable();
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
  public List<byte[]> latestKeys(byte[] start, byte[] end, int limit) {
    return latest(start, end, limit, CurrentTree.Values.NONE).stream()
        .map(KeyVersion::key)
        .toList();
  }

  private List<KeyVersion> latest(byte[] start, byte[] end, int limit, CurrentTree.Values values) {
    return read(
        tree ->
            limit > 0 && RevisionReader.isBefore(start, end)
                ? tree.ascending(start, end, limit, Long.MAX_VALUE, values).rows()
                : List.of());
  }

  @Override
  public void put(byte[] key, @Nullable Version previous, Version next) {
    if (previous == null && next.isDeleted()) {
      return;
    }
    mutate(
        () -> {
          archive(key, previous, next.modRevision());
          if (next.isDeleted()) {
            reader.deleting(next.modRevision());
          }
          current.put(key, previous, next);
        });
  }

  @Override
  public void putSorted(List<byte[]> keys, NextVersion versions) {
    NextVersion archiving =
        (key, previous) -> {
          Version next = versions.of(key, previous);
          if (next != null) {
            try {
              archive(key, previous, next.modRevision());
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
          return next;
        };
    mutate(() -> current.putSorted(keys, archiving));
  }

  /** Adds the version that a revision supersedes to the history. */
  private void archive(byte[] key, @Nullable Version previous, long revision) throws IOException {
    if (revision <= position.revision()
        || (previous != null && revision <= previous.modRevision())) {
      throw new IllegalArgumentException("revision " + revision + " is not a new one");
    }
    history.add(key, previous, revision);
  }

  @Override
  public void publish(Position next) {
    mutate(
        () -> {
          boolean compacts = next.compactRevision() > position.compactRevision();
          position = next;
          if (compacts || unpinned) {
            unpinned = false;
            long floor = Math.min(next.compactRevision(), keptAfter);
            for (Pin pin : pins) {
              floor = Math.min(floor, pin.position.compactRevision());
            }
            history.dropUpTo(floor);
          }
        });
  }

  @Override
  public @Nullable Version get(byte[] key, long revision) {
    return readAt(revision, tree -> reader.get(tree, key, revision));
  }

  @Override
  public List<KeyVersion> scan(byte[] start, byte[] end, long revision, ScanBudget budget) {
    return readAt(revision, tree -> reader.scan(tree, start, end, revision, budget));
  }

  @Override
  public ChangePage changes(List<KeyRange> ranges, long after, ChangeBudget budget) {
    // All changes up to the revision published now stay readable during this read.
    long published = position().revision();
    return readAt(after, tree -> changes.read(tree, ranges, after, published, budget));
  }

  @Override
  public PinnedView pin() {
    requireUsable();
    while (true) {
      Pin pin = new Pin(position);
      pins.add(pin);
      // The writer publishes a compaction before it looks at the pins.
      if (pin.position.compactRevision() == position.compactRevision()) {
        return pin;
      }
      pin.close();
    }
  }

  @Override
  public void verifyFiles(IntConsumer pace) {
    IntConsumer whileUsable =
        bytes -> {
          requireUsable();
          pace.accept(bytes);
        };
    CurrentTree tree = retained();
    try {
      tree.verifyDirectories(whileUsable);
    } catch (StoreDamagedException | InternalError e) {
      throw poison(e);
    } finally {
      tree.release();
    }
  }

  @Override
  public void keepChangesAfter(long revision) {
    keptAfter = revision;
    unpinned = true;
  }

  @Override
  public void forEachChanged(long after, long upTo, ChangedKeySink sink) {
    CurrentTree tree = retained();
    try {
      new ChangedRows(tree, reader, after, upTo).forEach(history, sink);
      // A concurrent close may have hidden history that the rows needed.
      requireUsable();
    } catch (StoreDamagedException e) {
      throw poison(e);
    } finally {
      tree.release();
    }
  }

  @Override
  public long sizeBytes() {
    return read(CurrentTree::fileBytes) + history.bytes();
  }

  @Override
  public long compactRevisionFor(long historyBytes) {
    requireUsable();
    return history.floorFor(historyBytes);
  }

  @Override
  public Optional<Runnable> reclaim() {
    return read(current::reclaim);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    boolean isSound = failure == null;
    poison(new IllegalStateException("closed"));
    boolean isAlone = current.endRebuilds(CLOSE_TIMEOUT_MS);
    if (isSound && isAlone) {
      closeCleanly();
    } else {
      release();
    }
  }

  @Override
  public void abandon() {
    if (!closed) {
      closed = true;
      poison(new IllegalStateException("abandoned"));
      current.endRebuilds(CLOSE_TIMEOUT_MS);
      release();
    }
  }

  private void closeCleanly() {
    try {
      boolean isTreeClosed;
      boolean isHistoryClosed;
      try {
        isTreeClosed = current.close(position, CLOSE_TIMEOUT_MS);
      } finally {
        isHistoryClosed = history.close(CLOSE_TIMEOUT_MS);
      }
      if (isTreeClosed && isHistoryClosed) {
        writeMarker();
      } else {
        LOG.warn("{}: a read is still in flight, so the shutdown is not marked clean", directory);
      }
    } catch (IOException | RuntimeException e) {
      throw new StoreFailedException("can't close " + directory.getFileName() + " cleanly", e);
    }
  }

  /** Releases the files of a failed store, which cannot be reused. */
  private void release() {
    try {
      history.discard();
      current.release();
    } catch (RuntimeException | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      LOG.warn("{}: the files of the failed store can't be closed", directory, e);
    }
  }

  private void writeMarker() throws IOException {
    List<String> names = new ArrayList<>();
    names.add(current.file().getFileName().toString());
    history.files().forEach(file -> names.add(file.getFileName().toString()));
    CleanShutdownMarker.syncFile(current.file());
    DurableFiles.syncDirectory(directory);
    CleanShutdownMarker.of(position, directory, names).write(directory);
  }

  private <T extends @Nullable Object> T readAt(long revision, Function<CurrentTree, T> read) {
    check(revision);
    T result = read(read);
    // The result is valid only if the revision was not compacted during the read.
    if (revision < position.compactRevision()) {
      throw new RevisionException(revision, position);
    }
    return result;
  }

  private void check(long revision) {
    requireUsable();
    Position now = position;
    if (revision < now.compactRevision() || revision > now.revision()) {
      throw new RevisionException(revision, now);
    }
  }

  private <T extends @Nullable Object> T read(Function<CurrentTree, T> read) {
    CurrentTree tree = retained();
    try {
      T result = read.apply(tree);
      // A concurrent close may have hidden history that the read needed.
      requireUsable();
      return result;
    } catch (StoreFailedException e) {
      throw e;
    } catch (RuntimeException | AssertionError | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      throw poison(e);
    } finally {
      tree.release();
    }
  }

  /** Retains the current tree, which the caller must release. */
  private CurrentTree retained() {
    requireUsable();
    @Nullable CurrentTree tree = current.tryRetain();
    if (tree == null) {
      throw failed();
    }
    return tree;
  }

  private interface Mutation {
    void run() throws IOException;
  }

  private void mutate(Mutation mutation) {
    requireUsable();
    try {
      mutation.run();
    } catch (Throwable e) {
      throw poison(e);
    }
  }

  /** Marks the store as failed, keeping the first cause. */
  private StoreFailedException poison(Throwable cause) {
    synchronized (this) {
      if (failure == null) {
        failure = cause;
      }
    }
    return failed();
  }

  private void requireUsable() {
    if (failure != null) {
      throw failed();
    }
  }

  private StoreFailedException failed() {
    Throwable cause = failure;
    return new StoreFailedException(
        "the store in " + directory.getFileName() + " is not usable",
        cause == null ? new IllegalStateException("closed") : cause);
  }

  private final class Pin implements PinnedView {
    private final Position position;
    private final PinnedRows rows;

    Pin(Position position) {
      this.position = position;
      this.rows = new PinnedRows(history, position);
    }

    @Override
    public Position position() {
      return position;
    }

    @Override
    public void forEach(KeySink sink) {
      byte @Nullable [] from = new byte[0];
      while (from != null) {
        byte[] start = from;
        from =
            chunk(
                start,
                (key, versions) -> {
                  requireHeld();
                  return sink.accept(key, versions);
                });
      }
      requireHeld();
    }

    /** After a failure or an unpin, the row may have been read from incomplete history. */
    private void requireHeld() {
      requireUsable();
      if (!pins.contains(this)) {
        throw new IllegalStateException("the view was closed");
      }
    }

    private byte @Nullable [] chunk(byte[] start, KeySink sink) {
      CurrentTree tree = retained();
      try {
        return rows.chunk(tree, start, sink);
      } catch (StoreDamagedException | InternalError e) {
        throw poison(e);
      } finally {
        tree.release();
      }
    }

    @Override
    public void close() {
      if (pins.remove(this)) {
        unpinned = true;
      }
    }
  }
}
