package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores of the MapDB engine. Directories hold nothing but what this engine writes. */
public final class MapDbStores implements MvccStores {
  private static final Logger LOG = LoggerFactory.getLogger(MapDbStores.class);

  /** Releases up to 0.7.0 kept a tree in one file, whose name begins like this. */
  private static final String EARLIER_TREE_PREFIX = "current-";

  private final BackgroundRateLimit pace;
  private final SegmentPolicy segments;
  private final MergePolicy merges;

  /** Has one thread while there is work. A store waits for its last task before it adds one. */
  private final Executor sealing =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          task -> {
            Thread thread = new Thread(task, "history-sealer");
            thread.setDaemon(true);
            return thread;
          });

  /**
   * Creates stores that share a rate limit.
   *
   * @param pace the rate limit of the stores' background work
   */
  public MapDbStores(BackgroundRateLimit pace) {
    this(pace, SegmentPolicy.DEFAULT, MergePolicy.DEFAULT);
  }

  MapDbStores(BackgroundRateLimit pace, SegmentPolicy segments, MergePolicy merges) {
    this.pace = pace;
    this.segments = segments;
    this.merges = merges;
  }

  @Override
  public Optional<MvccStore> open(Path directory) {
    Path file = directory.resolve(StoreManifest.NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(open(directory, StoreManifest.parse(Files.readAllBytes(file))));
    } catch (IOException | MalformedException | StoreDamagedException e) {
      if (StoreGuard.isTransient(e)) {
        throw new StoreFailedException("can't open " + directory.getFileName() + ": " + e, e);
      }
      LOG.warn("{}: can't be opened at its checkpoint: {}", directory, e.toString());
      return Optional.empty();
    } catch (RuntimeException | InternalError e) {
      // InternalError: a page of a mapped file can't be read.
      LOG.warn("{}: can't be opened at its checkpoint", directory, e);
      return Optional.empty();
    }
  }

  private MvccStore open(Path directory, StoreManifest manifest) throws IOException {
    // A killed process may have replaced the manifest without a sync. A power loss would then
    // bring back the previous one, whose files are about to be deleted.
    DurableFiles.syncDirectory(directory);
    Set<Path> listed = new HashSet<>(Set.of(directory.resolve(StoreManifest.NAME)));
    manifest.segments().forEach(one -> listed.add(Segment.path(directory, one.number())));
    manifest.history().forEach(one -> listed.add(History.path(directory, one.number())));
    deleteOthers(directory, listed);
    CurrentTree tree = TreeFiles.open(RecordStore.open(directory, policyFor(directory), manifest));
    History history;
    try {
      history = History.open(directory, sealing, manifest.history());
    } catch (Throwable e) {
      tree.release();
      throw e;
    }
    MvccStore.Saved saved = new MvccStore.Saved(manifest.position(), manifest.attachment());
    return store(directory, manifest.position(), tree, history, saved);
  }

  /** Releases the files if the tree's first records are damaged. */
  private MvccStore store(
      Path directory,
      Position position,
      CurrentTree tree,
      History history,
      MvccStore.@Nullable Saved saved) {
    try {
      return new MapDbStore(directory, position, tree, history, saved, pace, merges);
    } catch (RuntimeException | Error e) {
      tree.release();
      history.close();
      throw e;
    }
  }

  @Override
  public long earlierFormatBytes(Path directory) {
    return UncheckedIo.get(
        directory + " can't be listed",
        () -> {
          List<Path> files = DurableFiles.list(directory);
          long bytes = 0;
          if (files.stream().anyMatch(MapDbStores::isEarlierTree)) {
            for (Path file : files) {
              bytes += Files.size(file);
            }
          }
          return bytes;
        });
  }

  private static boolean isEarlierTree(Path file) {
    return file.getFileName().toString().startsWith(EARLIER_TREE_PREFIX);
  }

  @Override
  public MvccStore create(Path directory) {
    try {
      clear(directory);
      CurrentTree tree = TreeFiles.create(RecordStore.create(directory, policyFor(directory)));
      return store(directory, Position.EMPTY, tree, History.create(directory, sealing), null);
    } catch (UncheckedIOException | IOException | InternalError e) {
      throw new StoreFailedException("can't create " + directory.getFileName(), e);
    }
  }

  @Override
  public MvccStore load(Path directory, Position position, Iterator<Row> rows) {
    try {
      clear(directory);
      History history = History.create(directory, sealing);
      try {
        HistoryLoader past = new HistoryLoader(history, position);
        CurrentTree tree =
            TreeFiles.load(RecordStore.create(directory, policyFor(directory)), rows, past::add);
        try {
          past.finish();
          history.seal();
        } catch (Throwable e) {
          // A mapped file would keep its disk space after its deletion.
          tree.release();
          throw e;
        }
        return store(directory, position, tree, history, null);
      } catch (Throwable e) {
        history.close();
        throw e;
      }
    } catch (UncheckedIOException | IOException | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      throw new StoreFailedException("can't load " + directory.getFileName(), e);
    }
  }

  private SegmentPolicy policyFor(Path directory) {
    return segments.onDiskOf(directory.toFile().getTotalSpace());
  }

  private static void clear(Path directory) throws IOException {
    DurableFiles.createDirectory(directory);
    if (Files.deleteIfExists(directory.resolve(StoreManifest.NAME))) {
      DurableFiles.syncDirectory(directory);
    }
    deleteOthers(directory, Set.of());
  }

  private static void deleteOthers(Path directory, Set<Path> kept) throws IOException {
    for (Path file : DurableFiles.list(directory)) {
      if (!kept.contains(file)) {
        Files.delete(file);
      }
    }
  }
}
