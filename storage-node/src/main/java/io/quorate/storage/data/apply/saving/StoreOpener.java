package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, loads and removes the stores of one replica. A store of an earlier format is not read: the
 * replica builds a new one from its snapshot and log, and the old one stays until that has a
 * checkpoint. Methods block. Thread-safe.
 */
public final class StoreOpener {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);

  private final MvccStores stores;
  private final StoreDirectories directories;
  private final ToLongFunction<Path> usableBytes;
  private volatile @Nullable Path earlierFormat;
  private volatile StoreDisk disk = StoreDisk.UNLIMITED;

  public StoreOpener(MvccStores stores, StoreDirectories directories) {
    this(stores, directories, directory -> directory.toFile().getUsableSpace());
  }

  StoreOpener(MvccStores stores, StoreDirectories directories, ToLongFunction<Path> usableBytes) {
    this.stores = stores;
    this.directories = directories;
    this.usableBytes = usableBytes;
  }

  /**
   * Opens the newest store at its checkpoint, or else an empty one. Removes all others: a store
   * that a snapshot replaced is useless, even if it has a checkpoint.
   *
   * @throws StoreFailedException if the disk has no space beside a store of an earlier format
   */
  public StoreHandle open() {
    List<Path> existing = directories.newestFirst();
    Optional<StoreHandle> saved = existing.stream().findFirst().flatMap(this::reopen);
    // Never reuse an old store's name: its last reader deletes the files under that name.
    Path fresh = directories.next();
    Optional<Path> kept =
        saved
            .map(StoreHandle::directory)
            .or(() -> existing.stream().filter(this::isOfEarlierFormat).findFirst());
    existing.stream()
        .filter(path -> !kept.equals(Optional.of(path)))
        .forEach(StoreDirectories::delete);
    if (saved.isPresent()) {
      long index = saved.get().store().position().appliedIndex();
      LOG.info("store opened at its checkpoint directory={} index={}", kept.orElseThrow(), index);
      return saved.get();
    }
    kept.ifPresent(this::beginMigration);
    return create(fresh);
  }

  private Optional<StoreHandle> reopen(Path directory) {
    return stores
        .open(directory)
        .map(store -> new StoreHandle(store, directory, savedUsage(store)));
  }

  private static UsageCounts savedUsage(MvccStore store) {
    return UsageCounts.of(SavedUsage.parse(store.saved().orElseThrow().attachment()));
  }

  private boolean isOfEarlierFormat(Path directory) {
    return stores.earlierFormatBytes(directory) > 0;
  }

  private void beginMigration(Path old) {
    long bytes = stores.earlierFormatBytes(old);
    long needed = bytes + bytes / 4;
    long usable = usableBytes.applyAsLong(old);
    if (usable < needed) {
      String message =
          String.format(
              Locale.ROOT,
              "converting the store in %s needs %,d free bytes, and its disk has %,d; free some"
                  + " space, or delete that directory, which the snapshot and the log replace",
              old,
              needed,
              usable);
      throw new StoreFailedException(message, new IOException(message));
    }
    LOG.info("converting a store of an earlier format directory={} bytes={}", old, bytes);
    earlierFormat = old;
  }

  /** Ends a migration, once the new store has a checkpoint. An erasure depends on its success. */
  void deleteEarlierFormat() throws IOException {
    Path old = earlierFormat;
    if (old != null) {
      Files.deleteIfExists(directories.earlierUsageFile());
      DurableFiles.deleteTree(old);
      earlierFormat = null;
      LOG.info("store converted, and the earlier one deleted directory={}", old);
    }
  }

  /** Makes a load fail before it takes the last of a disk from the other replicas. */
  public void watch(StoreDisk ofStore) {
    disk = ofStore;
  }

  /** Makes an empty store in a directory of its own. */
  StoreHandle empty() {
    return create(directories.next());
  }

  private StoreHandle create(Path directory) {
    StoreDirectories.create(directory);
    return new StoreHandle(stores.create(directory), directory, new UsageCounts());
  }

  /** Builds a store from an open snapshot in a directory of its own. */
  StoreHandle load(SnapshotFiles.Contents contents) {
    VerifyingRows rows =
        new VerifyingRows(contents.position(), SpaceCheck.of(contents.rows(), disk::isExhausted));
    Path directory = directories.next();
    StoreDirectories.create(directory);

    try {
      return new StoreHandle(
          stores.load(directory, contents.position(), rows), directory, rows.usage());
    } catch (RuntimeException e) {
      // The next start would take this directory for the newest store.
      delete(directory);
      throw e;
    }
  }

  /** Closes a store. After an unfinished migration, the earlier release finds its own again. */
  public void close(StoreHandle handle) {
    if (earlierFormat == null || handle.store().saved().isPresent()) {
      handle.store().close();
    } else {
      discard(handle);
    }
  }

  /** Closes a store that was replaced or has failed, and removes its files. */
  public void discard(StoreHandle replaced) {
    replaced.store().close();
    delete(replaced.directory());
  }

  private static void delete(Path directory) {
    try {
      StoreDirectories.delete(directory);
    } catch (UncheckedIOException e) {
      // The files waste disk space until the next start, which keeps only one directory.
      LOG.warn("the unused store in {} was not removed", directory, e);
    }
  }
}
