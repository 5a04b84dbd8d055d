package io.quorate.storage.data.mvcc;

import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;

/** Stands for the state machine of a store. A thread that writes holds this object's lock. */
public final class DirectWriter implements MvccStore.Writer {
  private final MvccStore store;

  public DirectWriter(MvccStore store) {
    this.store = store;
  }

  public static void save(MvccStore store) {
    UncheckedIo.run("no checkpoint", new DirectWriter(store)::checkpoint);
  }

  public static void saveAndClose(MvccStore store) {
    save(store);
    store.close();
  }

  @Override
  public synchronized void betweenWrites(Runnable step) {
    step.run();
  }

  @Override
  public void checkpoint() throws IOException {
    try (MvccStore.PendingCheckpoint pending = freeze()) {
      pending.commit(() -> {});
    }
  }

  private synchronized MvccStore.PendingCheckpoint freeze() {
    return store.freeze(new byte[0]);
  }
}
