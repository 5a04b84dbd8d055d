package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Removes all that is not a current record from the files of a tree, which stays in use. It blocks
 * a background thread.
 *
 * @param pace is called with the bytes that were read, and may throw to end the work
 */
record TreeErasure(
    Path directory, CurrentTree tree, StoreGuard guard, MvccStore.Writer writer, IntConsumer pace) {
  /** Writes wait while so many bounds are replaced. */
  private static final int BOUNDS_PER_STEP = 32;

  /** A checkpoint after so many copied bytes frees their old segments. */
  private static final long BYTES_PER_CHECKPOINT = 128 << 20;

  void run() throws IOException {
    // The tree is not retained during a checkpoint, whose end may have to close the store.
    guard.maintain(tree, this::replaceSeparators);
    SegmentCleaner cleaner =
        new SegmentCleaner(tree.records, directory.toFile()::getUsableSpace, pace);
    long copied = 0;
    for (Segment segment : tree.records.freeze().live()) {
      if (copied >= BYTES_PER_CHECKPOINT || (copied > 0 && !cleaner.hasSpaceFor(segment))) {
        writer.checkpoint();
        copied = 0;
      }
      if (!cleaner.hasSpaceFor(segment)) {
        throw new IOException("the disk lacks the space to copy " + segment.file.getFileName());
      }
      copied += tree.records.liveBytes(segment);
      guard.maintain(tree, () -> cleaner.empty(segment));
    }
    writer.checkpoint();
    DurableFiles.syncDirectory(directory);
  }

  private void replaceSeparators() throws IOException {
    // Only the size at the start is paced, so that new keys can't keep ahead of the search.
    AtomicLong pacedBytes = new AtomicLong(tree.records.liveBytes());
    IntConsumer progress =
        bytes -> {
          guard.requireUsable();
          pace.accept(pacedBytes.addAndGet(-bytes) < 0 ? 0 : bytes);
        };
    for (byte @Nullable [] from = new byte[0]; from != null; ) {
      SeparatorErasure.Found found = tree.separators.find(from, BOUNDS_PER_STEP, progress);
      List<byte[]> bounds = found.bounds();
      if (!bounds.isEmpty()) {
        writer.betweenWrites(() -> guard.mutate(() -> tree.replaceSeparators(bounds)));
      }
      from = found.next();
    }
  }
}
