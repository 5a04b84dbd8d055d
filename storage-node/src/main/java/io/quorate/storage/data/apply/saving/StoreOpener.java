package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.RowTotals;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens, loads and removes the stores of one replica. Methods block. */
public record StoreOpener(MvccStores stores, StoreDirectories directories, UsageFile usageFile) {

  private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);

  /**
   * Opens the newest store if it was closed cleanly or can be rolled back, else an empty one.
   * Removes all others: a store that a snapshot replaced is useless, even when it was closed
   * cleanly.
   */
  public StoreHandle open() {
    List<Path> existing = directories.newestFirst();
    Optional<StoreHandle> trusted = existing.stream().findFirst().flatMap(this::reopen);
    // Never reuse an old store's name: its last reader deletes the files under that name.
    Path fresh = directories.next();
    existing.stream()
        .filter(path -> trusted.isEmpty() || !path.equals(trusted.get().directory()))
        .forEach(StoreDirectories::delete);
    return trusted.orElseGet(() -> create(fresh));
  }

  private Optional<StoreHandle> reopen(Path directory) {
    return stores
        .openTrusted(directory)
        .map(store -> trusted(store, directory))
        .or(() -> stores.rollBack(directory).flatMap(store -> verified(store, directory)));
  }

  /** Reads all keys, since a disk that failed in between may have lost some writes. */
  private static Optional<StoreHandle> verified(MvccStore store, Path directory) {
    try {
      RowTotals totals = RowTotals.of(store);
      Optional<String> mismatch = totals.mismatch(store.position());
      if (mismatch.isPresent()) {
        throw new StoreDamagedException("the store has " + mismatch.get());
      }
      LOG.info(
          "{}: rolled back to index {}, and verified all keys",
          directory,
          store.position().appliedIndex());
      return Optional.of(StoreHandle.rolledBack(store, directory, totals.usage()));
    } catch (StoreDamagedException | StoreFailedException e) {
      LOG.warn("{}: was rolled back, but is damaged", directory, e);
      store.abandon();
      return Optional.empty();
    }
  }

  /** Makes an empty store in a directory of its own. */
  StoreHandle empty() {
    return create(directories.next());
  }

  private StoreHandle trusted(MvccStore store, Path directory) {
    try {
      UsageCounts usage =
          usageFile
              .read(store.position())
              .map(UsageCounts::of)
              .orElseGet(() -> RowTotals.of(store).usage());
      return new StoreHandle(store, directory, usage);
    } catch (StoreFailedException e) {
      store.abandon();
      throw e;
    }
  }

  private StoreHandle create(Path directory) {
    StoreDirectories.create(directory);
    return new StoreHandle(stores.create(directory), directory, new UsageCounts());
  }

  /** Builds a store from an open snapshot in a directory of its own. */
  StoreHandle load(SnapshotFiles.Contents contents) {
    VerifyingRows rows = new VerifyingRows(contents.position(), contents.rows());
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

  /** Closes a store cleanly, so that the next start can reopen it. */
  public void close(StoreHandle handle) {
    usageFile.write(handle.store().position(), handle.usage().byTenant());
    handle.store().close();
  }

  /** Closes a store that another one replaced, and removes its files. */
  public void discard(StoreHandle replaced) {
    replaced.store().abandon();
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
