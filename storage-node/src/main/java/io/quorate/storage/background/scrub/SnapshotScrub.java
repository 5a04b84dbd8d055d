package io.quorate.storage.background.scrub;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.apply.saving.StateSaver;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a replica's newest snapshot and its increments. If they are damaged, the replica writes a
 * full snapshot of its store. Blocks.
 */
record SnapshotScrub(Group group, PeerScrubs peers) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScrub.class);

  /** After these, the schedule of the increments requests the snapshot once a minute. */
  private static final int ATTEMPTS = 20;

  private static final long PAUSE_MS = 250;

  /**
   * Returns whether a file was damaged.
   *
   * @param pace throws when the scrub is cancelled
   */
  boolean run(IntConsumer pace) {
    StateSaver saver = group.machine().saver();
    if (group.replica().isSnapshotIntact() && saver.scrubIncrements()) {
      return false;
    }
    LOG.error("snapshot damaged, writing a new one group={}", group.groupId());
    saver.requireFullSnapshot();
    for (int attempt = 0; attempt < ATTEMPTS && isPending(saver); attempt++) {
      RaftReplica.Status status = group.replica().status();
      if (status.appliedIndex() <= status.snapshotIndex()) {
        peers.appendEntry(group); // Raft takes no second snapshot at the same index.
      }
      CompletableFuture<Void> snapshot = group.replica().snapshot().toCompletableFuture();
      do {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
        pace.accept(0);
      } while (!snapshot.isDone() && group.machine().failure() == null);
      if (hasFailed(snapshot)) {
        break; // On a full disk, each further attempt would take the space that the log needs.
      }
    }
    return true;
  }

  /** A conflict is no failure: another snapshot was being written. */
  private static boolean hasFailed(CompletableFuture<Void> snapshot) {
    return snapshot
        .handle((done, error) ->
            error != null
                && !(error instanceof QuorateException e && e.code() == ErrorCode.CONFLICT))
        .getNow(false);
  }

  private boolean isPending(StateSaver saver) {
    return saver.needsFullSnapshot() && group.machine().failure() == null;
  }
}
