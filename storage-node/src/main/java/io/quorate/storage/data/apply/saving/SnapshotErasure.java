package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.platform.file.UncheckedIo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;

/**
 * Tells which snapshots may have purged data: all that do not begin with a full snapshot since the
 * last round of erasure. A replica that waits for its turn or is short of space still writes them,
 * so that its log is truncated, and its followers may install them. Thread-safe.
 */
public final class SnapshotErasure {
  private final SnapshotFiles files;
  private final AtomicBoolean hasLoadedPurgedData = new AtomicBoolean();
  private volatile long requiredRound;
  private volatile ToLongFunction<Path> freeBytes =
      directory ->
          UncheckedIo.get(
              "free disk space can't be read",
              () -> Files.getFileStore(directory).getUsableSpace());

  SnapshotErasure(SnapshotFiles files) {
    this.files = files;
  }

  /** The free space that a full snapshot for an erasure waits for. */
  public static long neededBytes(long storeBytes) {
    return 2 * storeBytes;
  }

  private static long lastRound(MvccStore store) {
    return ErasureState.of(store.get(ErasureState.storeKey(), store.position().revision()))
        .map(ErasureState::finishedIndex)
        .orElse(0L);
  }

  void measureSpaceBy(ToLongFunction<Path> freeBytes) {
    this.freeBytes = freeBytes;
  }

  /**
   * Makes the next snapshot a full one if there is space, unless one follows that round already.
   */
  public void requireFullSnapshotSince(long round) {
    requiredRound = round;
  }

  boolean isFullSnapshotDue(long index, long storeBytes, Path directory) {
    long round = requiredRound;
    return round > 0
        && index >= round
        && !files.increments().hasFullSnapshotSince(round)
        && freeBytes.applyAsLong(directory) >= neededBytes(storeBytes);
  }

  /** See {@link SnapshotFiles#baseIndex}. */
  public long baseIndex(Path snapshot) {
    return files.baseIndex(snapshot);
  }

  void loaded(Path snapshot, MvccStore store) {
    long round = lastRound(store);
    if (round > 0 && baseIndex(snapshot) < round) {
      hasLoadedPurgedData.set(true);
    }
  }

  /** Whether the replica has installed or started from such a snapshot since the last call. */
  public boolean pollLoadedPurgedData() {
    return hasLoadedPurgedData.getAndSet(false);
  }
}
