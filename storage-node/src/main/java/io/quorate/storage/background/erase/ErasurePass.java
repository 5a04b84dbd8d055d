package io.quorate.storage.background.erase;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.apply.saving.SnapshotErasure;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.group.Group;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Removes what one round has dropped from the files of one replica, except the shared log's. A step
 * that has succeeded is not repeated when a later one must wait. For one thread.
 */
final class ErasurePass {
  private final Group group;
  private final ErasureState round;
  private final Eraser.Host host;
  private @Nullable CompletableFuture<Void> snapshot;

  /**
   * The index of a verified full snapshot since the round, or 0. Earlier ones may be incremental.
   */
  private long baseIndex;

  private boolean hasFailed;
  private boolean isLogDropped;
  private boolean isLogRewritten;
  private boolean isDone;

  ErasurePass(Group group, ErasureState round, Eraser.Host host) {
    this.group = group;
    this.round = round;
    this.host = host;
  }

  long round() {
    return round.finishedIndex();
  }

  /** The space that a requested snapshot may still take. */
  long pendingBytes() {
    return snapshot == null || snapshot.isDone() ? 0 : group.machine().upkeep().sizeBytes();
  }

  boolean awaitsSnapshot() {
    return snapshot != null;
  }

  /** Whether a pass of a later round should take over. One that awaits its snapshot goes on. */
  boolean isReplaceable() {
    return snapshot == null && (hasFailed || isLogDropped);
  }

  boolean awaitsLogRewrite() {
    return isLogDropped && !isLogRewritten;
  }

  void logRewritten() {
    isLogRewritten = isLogDropped;
  }

  boolean isComplete() {
    return isDone && isLogRewritten;
  }

  /** Continues as far as possible, and blocks. Returns why it must wait; empty once it is done. */
  Optional<String> proceed(long freeBytes) throws IOException {
    hasFailed = true;
    Optional<String> wait = runSteps(freeBytes);
    hasFailed = false;
    return wait;
  }

  private Optional<String> runSteps(long freeBytes) throws IOException {
    if (isDone) {
      return Optional.empty();
    }
    if (baseIndex == 0) {
      if (isWritingSnapshot()) {
        return Optional.of("a full snapshot is being written");
      }
      long newestBase = newestBaseIndex();
      if (newestBase < round()) {
        return Optional.of(requestSnapshot(freeBytes));
      }
      // The older snapshots and the log are all that could replace it.
      if (!group.replica().isSnapshotIntact()) {
        throw new IOException("the newest snapshot is damaged");
      }
      baseIndex = newestBase;
    }
    host.archiveOf(group.groupId()).deleteBefore(baseIndex);
    if (!group.replica().dropUpTo(baseIndex)) {
      return Optional.of("an older snapshot or log is still needed, such as by a lagging follower");
    }
    isLogDropped = true;
    isDone = group.machine().upkeep().erase(round.finishedRevision());
    return isDone ? Optional.empty() : Optional.of("other background work uses the store's files");
  }

  private boolean isWritingSnapshot() {
    CompletableFuture<Void> requested = snapshot;
    if (requested != null) {
      if (!requested.isDone()) {
        return true;
      }
      snapshot = null;
      try {
        requested.join();
      } catch (CompletionException e) {
        // A busy group is often writing another snapshot, so the request is simply repeated.
        if (!(e.getCause() instanceof QuorateException busy && busy.code() == ErrorCode.CONFLICT)) {
          throw e;
        }
      }
    }
    return false;
  }

  private long newestBaseIndex() {
    return group.replica().status().snapshotIndex() < round()
        ? 0
        : group.machine().saver().erasure().baseIndex(group.replica().snapshotDirectory());
  }

  /** Returns what the pass now waits for. */
  private String requestSnapshot(long freeBytes) throws IOException {
    long neededBytes = SnapshotErasure.neededBytes(group.machine().upkeep().sizeBytes());
    if (freeBytes < neededBytes) {
      throw new IOException("a full snapshot needs " + neededBytes + " free bytes on the disk");
    }
    if (group.replica().status().snapshotIndex() >= group.machine().appliedIndex()) {
      host.appendEntry(group); // Raft takes no second snapshot at the same index.
      return "a full snapshot needs a new log entry from the group's leader";
    }
    group.machine().saver().erasure().requireFullSnapshotSince(round());
    snapshot = group.replica().snapshot().toCompletableFuture();
    return "a full snapshot is being written";
  }
}
