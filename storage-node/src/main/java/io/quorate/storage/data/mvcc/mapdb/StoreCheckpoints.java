package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the checkpoints of a store, and keeps the history files of the last one from being
 * deleted. Thread-safe, but only one checkpoint may be pending.
 */
final class StoreCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCheckpoints.class);

  private final Path directory;
  private final StoreGuard guard;
  private final CurrentTree tree;
  private final History history;

  private volatile MvccStore.@Nullable Saved saved;

  // Guarded by this.
  private Generations listed;
  private boolean isRevoked;

  /**
   * Begins with the history's current files as the listed ones.
   *
   * @param saved the checkpoint from which the store was opened; null for a new store
   */
  StoreCheckpoints(
      Path directory,
      StoreGuard guard,
      CurrentTree tree,
      History history,
      MvccStore.@Nullable Saved saved) {
    this.directory = directory;
    this.guard = guard;
    this.tree = tree;
    this.history = history;
    this.saved = saved;
    this.listed = saved == null ? new Generations(List.of()) : history.retain();
  }

  MvccStore.@Nullable Saved saved() {
    return saved;
  }

  /** The size of the history files that only the last checkpoint needs. */
  synchronized long droppedHistoryBytes() {
    Set<Generation> current = new HashSet<>(history.unretained());
    return listed.list().stream()
        .filter(file -> !current.contains(file))
        .mapToLong(Generation::usedBytes)
        .sum();
  }

  /** Verifies what only a start reads: the manifest, and the lists of the segments. */
  void verify(IntConsumer pace) throws IOException {
    if (saved != null) {
      try {
        var _ = StoreManifest.parse(Files.readAllBytes(directory.resolve(StoreManifest.NAME)));
      } catch (MalformedException e) {
        throw new StoreDamagedException(String.valueOf(e.getMessage()), e);
      }
    }
    for (Segment segment : tree.records.frozenSegments()) {
      if (segment.isSynced()) {
        pace.accept(0);
        tree.records.forEachListed(segment, (id, offset, size) -> {});
      }
    }
  }

  /** See {@link MvccStore#freeze}. */
  MvccStore.PendingCheckpoint freeze(Position position, byte[] attachment) {
    guard.mutate(history::endActive);
    guard.retain(tree);
    return new Pending(
        new MvccStore.Saved(position, attachment), tree.records.freeze(), history.retain());
  }

  private final class Pending implements MvccStore.PendingCheckpoint {
    private final MvccStore.Saved content;
    private final RecordStore.Frozen records;

    /** Changes places with the listed files when the checkpoint is durable. */
    private Generations files;

    Pending(MvccStore.Saved content, RecordStore.Frozen records, Generations files) {
      this.content = content;
      this.records = records;
      this.files = files;
    }

    @Override
    public Position position() {
      return content.position();
    }

    @Override
    public void commit(Runnable beforeStep) throws IOException {
      guard.mutate(history::awaitSealed);
      List<Segment.Listing> segments = new ArrayList<>();
      for (Segment segment : records.live()) {
        segments.add(segment.seal());
      }
      List<StoreManifest.HistoryFile> past = files.list().stream().map(History::listing).toList();
      StoreManifest manifest =
          new StoreManifest(position(), content.attachment(), segments, past, records.ids());
      Path next = directory.resolve(StoreManifest.NAME + ".tmp");
      DurableFiles.write(next, ByteBuffer.wrap(manifest.toBytes()));
      try {
        syncFiles(beforeStep);
        publish(next);
      } catch (IOException | UncheckedIOException e) {
        if (StoreGuard.isTransient(e)) {
          throw e;
        }
        // After a failed sync, the kernel may have dropped the pages, and a retry would succeed.
        throw guard.poison(e);
      }
      for (Segment dead : records.dead()) {
        tree.records.deleteSegment(dead);
      }
    }

    private void syncFiles(Runnable beforeStep) throws IOException {
      for (Segment segment : records.live()) {
        segment.sync(beforeStep);
      }
      for (Generation file : files.list()) {
        file.sync(beforeStep);
      }
      DurableFiles.syncDirectory(directory);
    }

    private void publish(Path manifest) throws IOException {
      synchronized (StoreCheckpoints.this) {
        if (isRevoked) {
          throw guard.poison(new StoreDamagedException("the store is not trusted any more"));
        }
        guard.requireUsable();
        Files.move(manifest, directory.resolve(StoreManifest.NAME), StandardCopyOption.ATOMIC_MOVE);
      }
      try {
        DurableFiles.syncDirectory(directory);
      } catch (IOException e) {
        // A start could find either manifest, and the files of only one are kept.
        revoke();
        throw guard.poison(e);
      }
      synchronized (StoreCheckpoints.this) {
        Generations previous = listed;
        listed = files;
        files = previous;
        saved = content;
      }
    }

    @Override
    public void close() {
      try {
        files.close();
      } finally {
        tree.release();
      }
    }
  }

  /** Deletes the last checkpoint, and prevents further ones. */
  void revoke() {
    try {
      synchronized (this) {
        isRevoked = true;
        if (!Files.deleteIfExists(directory.resolve(StoreManifest.NAME))) {
          return;
        }
      }
      DurableFiles.syncDirectory(directory);
    } catch (IOException e) {
      LOG.warn("{}: the checkpoint of the failed store was not removed", directory, e);
    }
  }

  /** Releases the listed files without deleting them. No checkpoint may be pending. */
  synchronized void close() {
    if (!isRevoked) {
      listed.list().forEach(Generation::keepFile);
    }
    listed.close();
    listed = new Generations(List.of());
  }
}
