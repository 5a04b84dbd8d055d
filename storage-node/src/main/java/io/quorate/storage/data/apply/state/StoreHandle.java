package io.quorate.storage.data.apply.state;

import io.quorate.storage.data.mvcc.MvccStore;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference-counted store with its tenants' usage. An installed snapshot replaces a store while
 * readers still use it; the last release closes it. Thread-safe.
 */
public final class StoreHandle {
  private final MvccStore store;
  private final Path directory;
  private final UsageCounts usage;
  private final AuthorNames authors;
  private final DeletedValues deleted = new DeletedValues();
  // One reference for the state machine until it retires the store, one per reader; 0 is final.
  private final AtomicInteger users = new AtomicInteger(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Runnable whenUnused = () -> {};

  public StoreHandle(MvccStore store, Path directory, UsageCounts usage) {
    this.store = store;
    this.directory = directory;
    this.usage = usage;
    this.authors = new AuthorNames(store);
  }

  public MvccStore store() {
    return store;
  }

  public DeletedValues deleted() {
    return deleted;
  }

  /** As {@link MvccStore#pin}; the view is cancelled if it needs a value that was discarded. */
  public MvccStore.PinnedView pin() {
    return deleted.checked(store.pin());
  }

  public Path directory() {
    return directory;
  }

  AuthorNames authors() {
    return authors;
  }

  public UsageCounts usage() {
    return usage;
  }

  /** False when the store is closed or about to be. */
  public boolean acquire() {
    return users.getAndUpdate(present -> present > 0 ? present + 1 : present) > 0;
  }

  public void release() {
    if (users.decrementAndGet() == 0) {
      try {
        whenUnused.run();
      } finally {
        closed.countDown();
      }
    }
  }

  /** Drops the state machine's reference; the last release runs the action. Call it once. */
  public void retire(Runnable action) {
    whenUnused = action;
    release();
  }

  /** Waits until a retired store's action has run; false on timeout. */
  public boolean awaitUnused(long timeoutMs) throws InterruptedException {
    return closed.await(timeoutMs, TimeUnit.MILLISECONDS);
  }
}
