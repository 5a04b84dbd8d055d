package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.NotCachedException;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads and writes of a {@link MapDbStore} until one of them fails or the store is closed.
 * From then on, each throws a {@link StoreFailedException} with the first cause. Thread-safe.
 */
final class StoreGuard {
  private final Path directory;
  private volatile @Nullable Throwable failure;

  StoreGuard(Path directory) {
    this.directory = directory;
  }

  /** Whether the store has failed or is closed. */
  boolean hasFailed() {
    return failure != null;
  }

  <T extends @Nullable Object> T read(CurrentTree tree, Function<CurrentTree, T> read) {
    retain(tree);
    try {
      T result = read.apply(tree);
      // A concurrent close may have hidden history that the read needed.
      requireUsable();
      return result;
    } catch (StoreFailedException | NotCachedException e) {
      throw e;
    } catch (RuntimeException | AssertionError | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      throw poison(e);
    } finally {
      tree.release();
    }
  }

  /** Retains the tree, which the caller must release. */
  void retain(CurrentTree tree) {
    requireUsable();
    if (!tree.tryRetain()) {
      throw failed();
    }
  }

  /** Runs background work on the files. A lack of space leaves the store usable. */
  void maintain(CurrentTree tree, UncheckedIo.Action work) throws IOException {
    retain(tree);
    try {
      work.run();
    } catch (StoreDamagedException | InternalError e) {
      throw poison(e);
    } finally {
      tree.release();
    }
  }

  /** Whether an existing file could not be opened or mapped, which says nothing of its content. */
  static boolean isTransient(Throwable error) {
    return (error instanceof FileSystemException && !(error instanceof NoSuchFileException))
        || error.getCause() instanceof OutOfMemoryError;
  }

  void mutate(UncheckedIo.Action mutation) {
    requireUsable();
    try {
      mutation.run();
    } catch (Throwable e) {
      // Any error, even a lack of memory, may have left the tree half changed.
      throw poison(e);
    }
  }

  /** Marks the store as failed, keeping the first cause. */
  StoreFailedException poison(Throwable cause) {
    synchronized (this) {
      if (failure == null) {
        failure = cause;
      }
    }
    return failed();
  }

  void requireUsable() {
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
}
