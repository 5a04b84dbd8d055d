package io.quorate.storage.data.raft.log;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's single log, with the entries and votes of all its groups. Groups that write concurrently
 * share a sync, see {@link LogCommits}.
 *
 * <p>Entries stay where they were written until a snapshot covers them. Segments are freed oldest
 * first. When the entries of idle groups pin segments so that more than half of the space is
 * garbage, they are copied to the end of the log.
 *
 * <p>After a failed write, all writes are rejected: what a failed sync left on disk is unknown, and
 * a later write could be acknowledged on top of it. Thread-safe; a writing thread must not be
 * interrupted, since that can fail the node's whole log.
 */
public final class NodeLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLog.class);

  /** Segments of garbage that are tolerated before live entries are copied. */
  private static final int SLACK_SEGMENTS = 4;

  /** Bytes copied at a time; writers are blocked meanwhile. */
  private static final int COPY_BYTES = 256 << 10;

  private final LogIndex index;
  private final WalPool pool;
  private final LogCommits commits = new LogCommits(this::commit);
  private final ExecutorService cleaner =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("log-cleaner", true));
  private final List<Consumer<Throwable>> failureListeners = new CopyOnWriteArrayList<>();
  private final AtomicLong writtenBytes = new AtomicLong();
  private volatile long fileBytes;
  private final SyncTimes syncs = new SyncTimes();
  private volatile Runnable syncStartListener = () -> {};
  private volatile LongConsumer syncListener = nanos -> {};
  private volatile @Nullable Throwable failure;
  // Guards the log and the index; held while either is changed.
  private final Object writing = new Object();
  private final WriteAheadLog wal;
  private boolean cleaning;
  // After a failed cleanup: the log size at which it is retried.
  private long retryBytes;
  // The number of the newest damaged segment. It and all older ones are freed, whatever they hold.
  private long damagedSegment;
  // Likewise for an erasure, whose segments are not recycled. Written by the cleaner.
  private long erasedSegment;

  /** Opens the log in a directory, or creates it. */
  public static NodeLog open(Path directory) throws IOException {
    Files.createDirectories(directory);
    DurableFiles.syncDirectory(directory.resolveSibling(""));
    return new NodeLog(directory, WalFile::open, WalPool.segmentBytes(directory));
  }

  NodeLog(Path directory, WalFile.Opener opener, int segmentBytes) throws IOException {
    index = new LogIndex(new IndexBuffers(directory.resolveSibling("index.tmp"))::allocate);
    LogReplay replay = new LogReplay(directory);
    long last = replay.run(index, opener);
    pool =
        new WalPool(
            directory, opener, segmentBytes, replay.greatestNumber() + 1, WalPool.AMPLE_BYTES);
    // Not reused: they may hold records whose segment header was lost in a power failure.
    for (Path file : replay.unused()) {
      Files.delete(file);
    }
    wal = new WriteAheadLog(pool, index, replay.segments(), replay.greatestIncarnation() + 1, last);
    // Every start adds a segment, so short-lived processes would accumulate them.
    clean();
  }

  Collection<GroupIndex> groups() {
    return index.groups();
  }

  @Nullable GroupIndex find(String groupId) {
    return index.find(groupId);
  }

  /** Writes a change, which is durable on return. */
  public void write(LogChange change) throws IOException {
    throwIfFailed();
    commits.submit(new LogCommits.Write(change));
    // This write's commit may have failed, or a concurrent one.
    throwIfFailed();
  }

  private void commit(List<LogCommits.Write> writes) {
    syncs.began();
    try {
      syncStartListener.run();
      commit(writes, System.nanoTime());
    } finally {
      syncs.ended();
    }
  }

  private void commit(List<LogCommits.Write> writes, long start) {
    synchronized (writing) {
      if (failure != null) {
        return;
      }
      try {
        for (LogCommits.Write write : writes) {
          wal.append(write.change);
          writtenBytes.addAndGet(write.change.bytes());
        }
        wal.sync();
        fileBytes = wal.bytes();
        syncListener.accept(System.nanoTime() - start);
      } catch (Throwable e) {
        fail(e);
        return;
      }
      if (!cleaning && (isWasteful() || (pool.isEmpty() && wal.bytes() >= retryBytes))) {
        cleaning = true;
        cleaner.execute(this::clean);
      }
    }
  }

  /** The size of the segments in use, as of the last commit. */
  long fileBytes() {
    return fileBytes;
  }

  long writtenBytes() {
    return writtenBytes.get();
  }

  SyncTimes syncs() {
    return syncs;
  }

  void onSyncStart(Runnable listener) {
    syncStartListener = listener;
  }

  /**
   * Sets the listener that receives the duration of each sync, in nanoseconds. That includes the
   * writes before it, which can wait for a new segment or for the cleaner.
   */
  void onSync(LongConsumer listener) {
    syncListener = listener;
  }

  /** Throws if the log has failed or is closed. */
  void throwIfFailed() throws IOException {
    Throwable first = failure;
    if (first != null) {
      throw new IOException("the log failed before: " + first.getMessage(), first);
    }
  }

  private void fail(Throwable cause) {
    failure = cause;
    LOG.error("a write to the log failed; all groups of this node stop", cause);
    failureListeners.forEach(listener -> listener.accept(cause));
  }

  void onFailure(Consumer<Throwable> listener) {
    failureListeners.add(listener);
  }

  /** Reads an entry; null when the log does not have it. */
  byte @Nullable [] read(GroupIndex group, long entry) throws IOException {
    return wal.read(group, entry);
  }

  /**
   * Checks every record, and returns whether one was damaged. The next start would lose entries at
   * such a record, but the index in memory still knows them all. So the live entries of its segment
   * and of all older ones are copied to the end of the log, and these segments are freed. An entry
   * is copied as it is, and has a checksum of its own that shows whether the damage was in it.
   *
   * @param pace is called with the bytes that were read, and may throw to end the check
   */
  boolean scrub(IntConsumer pace) {
    WalSegment damaged = newestDamaged(pace);
    if (damaged == null) {
      return false;
    }
    LOG.error("{} is damaged; its entries are copied to a new segment", damaged.path());
    CompletableFuture<?> freed;
    synchronized (writing) {
      if (failure != null || cleaner.isShutdown()) {
        return true;
      }
      try {
        // Without a spare file, a full disk would fail the whole log when it begins a segment.
        pool.prepareAtOnce();
      } catch (IOException e) {
        LOG.warn("{} stays in use, since no new segment can be created", damaged.path(), e);
        return true;
      }
      try {
        wal.leave(damaged);
      } catch (IOException e) {
        fail(e);
        return true;
      }
      damagedSegment = Math.max(damagedSegment, damaged.number());
      retryBytes = 0;
      freed = CompletableFuture.runAsync(this::clean, cleaner);
    }
    freed.join();
    return true;
  }

  /** Copies the live entries to new files, and deletes all files with dropped entries; blocks. */
  void erase() {
    // On the cleaner's thread, so that no file is recycled meanwhile.
    CompletableFuture.runAsync(
            () -> UncheckedIo.run("the log was not rewritten", this::replaceFiles), cleaner)
        .join();
  }

  private void replaceFiles() throws IOException {
    pool.renewSpares();
    synchronized (writing) {
      throwIfFailed();
      pool.prepareAtOnce();
      WalSegment active = wal.newestFirst().get(0);
      try {
        wal.leave(active);
      } catch (IOException e) {
        fail(e);
        throw e;
      }
      erasedSegment = active.number();
      retryBytes = 0;
    }
    boolean released = cleanOldest();
    while (released) {
      released = cleanOldest();
    }
    throwIfFailed();
    pool.syncDirectory();
  }

  private @Nullable WalSegment newestDamaged(IntConsumer pace) {
    List<WalSegment> segments;
    long end;
    synchronized (writing) {
      // After a failure, the last records may never have been written.
      segments = failure == null ? wal.newestFirst() : List.of();
      end = wal.nextSequence();
    }
    for (WalSegment segment : segments) {
      try {
        OptionalLong first = segment.verify(end);
        if (first.isEmpty()) {
          return unlessFreed(segment);
        }
        end = first.getAsLong();
      } catch (IOException e) {
        if (!segment.isClosed()) {
          LOG.error("{} can't be read", segment.path(), e);
        }
        return unlessFreed(segment);
      }
      pace.accept(Math.toIntExact(segment.bytes()));
    }
    return null;
  }

  /** A segment may be freed while it is checked. All older ones were freed before it. */
  private static @Nullable WalSegment unlessFreed(WalSegment segment) {
    return segment.isClosed() ? null : segment;
  }

  private boolean isWasteful() {
    WalSegment oldest = wal.oldest();
    if (oldest == null) {
      return false;
    }
    long slack = (long) SLACK_SEGMENTS * pool.segmentBytes();
    return index.live(oldest.number()) == 0
        || (oldest.number() <= Math.max(damagedSegment, erasedSegment) && wal.bytes() >= retryBytes)
        || (wal.bytes() >= retryBytes
            && wal.bytes() > slack
            && wal.bytes() > slack + 2 * index.liveBytes());
  }

  private void clean() {
    try {
      boolean released = cleanOldest();
      while (released) {
        released = cleanOldest();
      }
      pool.prepare();
    } catch (IOException e) {
      synchronized (writing) {
        retryBytes = wal.bytes() + pool.segmentBytes();
      }
      // Otherwise the log is closed, or the failure is already logged.
      if (failure == null) {
        LOG.warn("no space of the log could be given back, or prepared", e);
      }
    } finally {
      synchronized (writing) {
        cleaning = false;
      }
    }
  }

  /** Frees the oldest segment if that is due, and returns whether it did. */
  private boolean cleanOldest() throws IOException {
    WalSegment oldest;
    List<Kept> kept = new ArrayList<>();
    synchronized (writing) {
      oldest = wal.oldest();
      if (failure != null || oldest == null || !isWasteful()) {
        return false;
      }
      boolean isEmpty = index.live(oldest.number()) == 0;
      for (GroupIndex group : isEmpty ? List.<GroupIndex>of() : index.groups()) {
        group.entriesIn(oldest.number()).forEach(entry -> kept.add(new Kept(group, entry)));
      }
    }
    for (int from = 0; from < kept.size(); ) {
      pool.prepare();
      from = copy(oldest.number(), kept, from);
    }
    synchronized (writing) {
      throwIfFailed();
      if (index.live(oldest.number()) > 0) {
        throw new IOException("entries in " + oldest.path() + " can't be copied");
      }
      try {
        oldest = wal.release();
      } catch (IOException e) {
        fail(e);
        throw e;
      }
      retryBytes = 0;
    }
    oldest.close();
    if (oldest.number() <= erasedSegment) {
      Files.delete(oldest.path());
    } else {
      pool.recycle(oldest.path());
    }
    return true;
  }

  private record Kept(GroupIndex group, long entry) {}

  /** Copies a batch of live entries. Returns the position in {@code kept} to continue at. */
  private int copy(long segment, List<Kept> kept, int from) throws IOException {
    synchronized (writing) {
      throwIfFailed();
      int next = from;
      for (int bytes = 0; next < kept.size() && bytes < COPY_BYTES; next++) {
        GroupIndex group = kept.get(next).group();
        long entry = kept.get(next).entry();
        GroupIndex.EntryLocation place = group.place(entry);
        byte[] read = place != null && place.segment() == segment ? wal.read(group, entry) : null;
        if (read == null) {
          continue; // Dropped or replaced meanwhile.
        }
        GroupLog.Entry copied = new GroupLog.Entry(read, group.isConfiguration(entry));
        try {
          wal.append(LogChange.copy(group.number, entry, copied));
        } catch (IOException e) {
          fail(e);
          throw e;
        }
        bytes += read.length;
      }
      return next;
    }
  }

  /** Closes the log; later reads by replicas fail. */
  @Override
  public void close() {
    cleaner.shutdown();
    synchronized (writing) {
      if (failure == null) {
        failure = new IOException("it is closed");
      }
      try {
        wal.close();
      } catch (IOException e) {
        LOG.warn("the log was not closed cleanly", e);
      }
    }
    awaitCleaner();
  }

  private void awaitCleaner() {
    boolean interrupted = false;
    while (true) {
      try {
        if (cleaner.awaitTermination(1, TimeUnit.MINUTES)) {
          break;
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
