package io.quorate.storage.background.erase;

import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Removes what one round has dropped from the files of one replica, except the shared log's. A step
 * that has succeeded is not repeated when a later one must wait. For one thread.
 */
final class ErasurePass {
  private final Group group;
  private final ErasureState round;
  private final SnapshotArchive archive;
  private @Nullable CompletableFuture<Void> snapshot;
  private boolean isSnapshotVerified;
  private boolean isDone;

  ErasurePass(Group group, ErasureState round, SnapshotArchive archive) {
    this.group = group;
    this.round = round;
    this.archive = archive;
  }

  long round() {
    return round.finishedIndex();
  }

  /** The space that a requested snapshot may still take. */
  long pendingBytes() {
    return snapshot == null || snapshot.isDone() ? 0 : group.machine().upkeep().sizeBytes();
  }

  /** Continues as far as possible, and blocks. Returns why it must wait; empty once it is done. */
  Optional<String> proceed(long freeBytes) throws IOException {
    if (isDone) {
      return Optional.empty();
    }
    if (!hasSnapshot(freeBytes)) {
      return Optional.of("a full snapshot is being written");
    }
    // The older snapshots and the log are all that could replace it.
    if (!isSnapshotVerified && !group.replica().isSnapshotIntact()) {
      throw new IOException("the newest snapshot is damaged");
    }
    isSnapshotVerified = true;
    archive.deleteBefore(round());
    if (!group.replica().dropUpTo(round())) {
      return Optional.of("an older snapshot or log is still needed, such as by a lagging follower");
    }
    isDone = group.machine().upkeep().erase(round.finishedRevision());
    return isDone ? Optional.empty() : Optional.of("other background work uses the store's files");
  }

  private boolean hasSnapshot(long freeBytes) throws IOException {
    CompletableFuture<Void> requested = snapshot;
    if (requested != null) {
      if (!requested.isDone()) {
        return false;
      }
      snapshot = null;
      requested.join();
    }
    if (group.replica().status().snapshotIndex() >= round()) {
      return true;
    }
    long neededBytes = 2 * group.machine().upkeep().sizeBytes();
    if (freeBytes < neededBytes) {
      throw new IOException("a full snapshot needs " + neededBytes + " free bytes on the disk");
    }
    snapshot = group.replica().snapshot().toCompletableFuture();
    return false;
  }
}
