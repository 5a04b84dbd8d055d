package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.StoreFailedException;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures, checks and defragments the store of a {@link GroupStateMachine}. A store that turns out
 * to have failed stops the replica. Thread-safe.
 */
public record StoreUpkeep(
    String groupId, StoreOwner owner, CheckpointWriter checkpoints, Executor background) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);

  /** Bounds the time for which the apply thread waits. */
  private static final int MAX_COLLECTION_ROUNDS = 16;

  /** The highest compact revision of the group or of one of its tenants; 0 when it is not open. */
  public long highestCompactRevision() {
    return measure(store -> store.compactRevisions().highest());
  }

  /** The store's size in bytes; 0 when it is not open. A failed store stops the replica. */
  public long sizeBytes() {
    return measure(MvccStore::sizeBytes);
  }

  private long measure(ToLongFunction<MvccStore> measurement) {
    AtomicLong result = new AtomicLong();
    useStore(handle -> result.set(measurement.applyAsLong(handle.store())));
    return result.get();
  }

  /** Stops the replica if a reader in the background, such as a backup, has failed its store. */
  public void checkStore() {
    useStore(handle -> handle.store().position());
  }

  /**
   * Runs a {@link StoreScrub} on the caller's thread. Damage stops the replica.
   *
   * @throws CancellationException if the store is closed or replaced meanwhile
   */
  public void scrubStore(IntConsumer pace) {
    useStore(handle ->
        StoreScrub.run(
            handle,
            bytes -> {
              owner.requireInUse(handle);
              pace.accept(bytes);
            }));
  }

  private void useStore(Consumer<StoreHandle> use) {
    StoreHandle handle = owner.handle();
    if (owner.hasFailed() || !handle.acquire()) {
      return;
    }
    try {
      use.accept(handle);
    } catch (StoreFailedException e) {
      owner.fail(e);
    } finally {
      handle.release();
    }
  }

  /** As {@link MvccStore#clean}, on the caller's thread. Closing the store ends the work. */
  public void clean() throws IOException {
    StoreHandle handle = owner.handle();
    if (owner.hasFailed() || !handle.acquire()) {
      return;
    }
    try {
      handle.store().clean(() -> owner.requireInUse(handle));
    } catch (CancellationException e) {
      LOG.debug("group {}: the store is closed, so it is not cleaned", groupId, e);
    } catch (StoreFailedException e) {
      owner.fail(e);
    } finally {
      handle.release();
    }
  }

  /**
   * Writes checkpoints and cleans in turn, until that frees nothing more. Each round copies only
   * what fits beside the segments that the next checkpoint deletes.
   */
  public void collectGarbage() {
    try {
      int rounds = 0;
      do {
        checkpoints.checkpoint();
        clean();
      } while (++rounds < MAX_COLLECTION_ROUNDS && checkpoints.backlog().freedBytes() > 0);
    } catch (IOException e) {
      LOG.warn("garbage not collected group={} error={}", groupId, e.toString());
    }
  }

  /**
   * Reclaims the store's unused disk space in the background; closing the store cancels the work.
   * For any thread.
   */
  public void reclaimSpace() {
    try {
      useStore(handle -> handle.store().reclaim().ifPresent(background::execute));
    } catch (RejectedExecutionException e) {
      LOG.debug("group {}: the node stops, so no space is reclaimed", groupId, e);
    }
  }

  /**
   * As {@link io.quorate.storage.data.mvcc.MvccStore#erase}; also false if the store was replaced.
   */
  public boolean erase(long revision) throws IOException {
    // The handle is not acquired, so that closing the store cancels the work instead of awaiting
    // it.
    StoreHandle handle = owner.handle();
    return handle.store().erase(revision, checkpoints.patient()) && owner.handle() == handle;
  }
}
