package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.mapdb.DBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores of the MapDB engine. Directories hold nothing but what this engine writes. */
public final class MapDbStores implements MvccStores {
  private static final Logger LOG = LoggerFactory.getLogger(MapDbStores.class);
  private static final String TREE_PREFIX = "current-";
  private static final String TREE_SUFFIX = ".mapdb";
  private static final String FIRST_TREE = TREE_PREFIX + 0 + TREE_SUFFIX;

  private final RebuildPolicy rebuilds;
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
    this(RebuildPolicy.of(pace), MergePolicy.DEFAULT);
  }

  MapDbStores(RebuildPolicy rebuilds, MergePolicy merges) {
    this.rebuilds = rebuilds;
    this.merges = merges;
  }

  @Override
  public Optional<MvccStore> openTrusted(Path directory) {
    if (!Files.exists(directory.resolve(CleanShutdownMarker.NAME))) {
      return Optional.empty();
    }
    try {
      CleanShutdownMarker marker = CleanShutdownMarker.read(directory);
      marker.verify(directory);
      CleanShutdownMarker.remove(directory);
      return Optional.of(reopen(directory, marker));
    } catch (IOException | MalformedException | StoreDamagedException e) {
      LOG.warn("{}: can't be trusted: {}", directory, e.getMessage());
      return Optional.empty();
    } catch (RuntimeException e) {
      LOG.warn("{}: can't be opened", directory, e);
      return Optional.empty();
    }
  }

  private MvccStore reopen(Path directory, CleanShutdownMarker marker) throws IOException {
    deleteOthers(
        directory,
        marker.files().stream().map(CleanShutdownMarker.Entry::name).collect(Collectors.toSet()));
    List<Path> logs = new ArrayList<>();
    CleanShutdownMarker.@Nullable Entry treeEntry = null;
    for (CleanShutdownMarker.Entry entry : marker.files()) {
      if (entry.name().startsWith(History.PREFIX)) {
        logs.add(directory.resolve(entry.name()));
      } else {
        treeEntry = entry;
      }
    }
    if (treeEntry == null) {
      throw new MalformedException("marker without a tree");
    }
    History history = History.open(directory, sealing, logs, Set.of());
    try {
      Path file = directory.resolve(treeEntry.name());
      CurrentTree tree = TreeFiles.reopen(file, treeEntry.bytes(), marker.position());
      return store(directory, marker.position(), tree, history);
    } catch (Throwable e) {
      history.discard();
      throw e;
    }
  }

  @Override
  public Optional<MvccStore> rollBack(Path directory) {
    if (!Files.exists(directory.resolve(UndoLog.NAME))) {
      LOG.warn("{}: was not closed cleanly, and has no savepoint", directory);
      return Optional.empty();
    }
    try {
      return Optional.of(reopen(directory, UndoLog.rollBack(directory)));
    } catch (IOException | MalformedException | StoreDamagedException e) {
      LOG.warn("{}: was not closed cleanly, and can't be rolled back: {}", directory, e.toString());
      return Optional.empty();
    } catch (RuntimeException | AssertionError | InternalError e) {
      LOG.warn("{}: was not closed cleanly, and can't be opened", directory, e);
      return Optional.empty();
    }
  }

  private MvccStore reopen(Path directory, Savepoint savepoint) throws IOException {
    List<HistoryFileList.Entry> files = HistoryFileList.read(directory, savepoint);
    Set<String> names = new HashSet<>(Set.of(savepoint.tree()));
    files.forEach(file -> names.add(file.name()));
    deleteOthers(directory, names);
    History history = HistoryRollback.run(directory, sealing, files, savepoint);
    try {
      CurrentTree tree = TreeFiles.reopen(directory.resolve(savepoint.tree()), savepoint);
      return store(directory, savepoint.position(), tree, history);
    } catch (RuntimeException | Error e) {
      history.discard();
      throw e;
    }
  }

  /** Releases the tree if its first records are damaged. */
  private MvccStore store(Path directory, Position position, CurrentTree tree, History history) {
    try {
      return new MapDbStore(directory, position, tree, history, rebuilds, merges);
    } catch (RuntimeException | Error e) {
      tree.release();
      throw e;
    }
  }

  /** The path of the file that will replace a tree's file. */
  static Path successor(CurrentTree tree) {
    String name = tree.file.getFileName().toString();
    long number =
        Long.parseLong(name.substring(TREE_PREFIX.length(), name.length() - TREE_SUFFIX.length()));
    return tree.file.resolveSibling(TREE_PREFIX + (number + 1) + TREE_SUFFIX);
  }

  @Override
  public MvccStore create(Path directory) {
    try {
      clear(directory);
      CurrentTree tree = TreeFiles.create(directory.resolve(FIRST_TREE));
      return store(directory, Position.EMPTY, tree, History.create(directory, sealing));
    } catch (IOException | DBException.VolumeIOError | InternalError e) {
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
        CurrentTree tree = TreeFiles.load(directory.resolve(FIRST_TREE), rows, past::add);
        try {
          past.finish();
          history.seal();
        } catch (Throwable e) {
          // A mapped file would keep its disk space after its deletion.
          tree.release();
          throw e;
        }
        return store(directory, position, tree, history);
      } catch (Throwable e) {
        history.discard();
        throw e;
      }
    } catch (UncheckedIOException | IOException | DBException.VolumeIOError | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      throw new StoreFailedException("can't load " + directory.getFileName(), e);
    }
  }

  private static void clear(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.deleteIfExists(directory.resolve(UndoLog.NAME));
    CleanShutdownMarker.remove(directory);
    deleteOthers(directory, Set.of());
  }

  private static void deleteOthers(Path directory, Set<String> keep) throws IOException {
    for (Path file : DurableFiles.list(directory)) {
      if (!keep.contains(file.getFileName().toString())) {
        Files.delete(file);
      }
    }
  }
}
