package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.quorate.storage.data.raft.log.GroupLog;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the stored entries of one replica. A damaged entry that the replica has applied is no
 * loss: snapshots take its place, and the log is truncated. If that fails, such as on a full disk,
 * the replica continues to serve, because its store may be the only good copy. It stops only if it
 * needs the entry before a later snapshot has replaced it.
 *
 * <p>Blocks; for a background thread.
 *
 * @param closed whether the replica is closed, which cancels the work
 */
record EntryScrub(Node node, GroupLog log, BooleanSupplier closed) {
  private static final Logger LOG = LoggerFactory.getLogger(EntryScrub.class);

  /** JRaft keeps the log back to the previous snapshot, so two are needed. A third is spare. */
  private static final int SNAPSHOTS = 3;

  private static final long POLL_MS = 20;

  /** JRaft truncates the log on another thread, after it has reported the snapshot. */
  private static final int TRUNCATION_POLLS = 100;

  /** Returns whether an entry was damaged. */
  boolean run(IntConsumer pace) {
    long damaged = lastDamaged(pace);
    if (damaged == 0) {
      return false;
    }
    LOG.error(
        "log entry damaged, replacing it by a snapshot group={} index={}",
        node.getGroupId(),
        damaged);
    for (int taken = 0; taken < SNAPSHOTS && log.firstIndex() <= damaged; taken++) {
      if (!snapshot()) {
        break;
      }
      for (int i = 0; taken > 0 && i < TRUNCATION_POLLS && log.firstIndex() <= damaged; i++) {
        pause();
      }
    }
    if (log.firstIndex() <= damaged) {
      LOG.error("damaged log entry not replaced group={} index={}", node.getGroupId(), damaged);
    }
    return true;
  }

  /** The index of the last damaged entry; 0 for none. */
  private long lastDamaged(IntConsumer pace) {
    for (long index = log.lastIndex(); index >= log.firstIndex(); index--) {
      requireOpen();
      byte[] stored = log.get(index);
      if (stored != null) {
        if (SealedEntries.open(stored) == null) {
          return index;
        }
        pace.accept(stored.length);
      }
    }
    return 0;
  }

  /**
   * Takes a snapshot, after the one that may be running, and returns whether that succeeded. If
   * there are no new entries, JRaft only truncates the log.
   */
  private boolean snapshot() {
    while (true) {
      CompletableFuture<Status> done = new CompletableFuture<>();
      node.snapshot(done::complete);
      do {
        pause();
      } while (!done.isDone());
      Status status = done.join();
      if (status.getRaftError() != RaftError.EBUSY) {
        if (!status.isOk()) {
          LOG.warn("snapshot failed group={} error={}", node.getGroupId(), status);
        }
        return status.isOk();
      }
    }
  }

  private void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    requireOpen();
  }

  private void requireOpen() {
    if (closed.getAsBoolean()) {
      throw new CancellationException("the replica was closed");
    }
  }
}
