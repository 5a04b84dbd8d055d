package io.quorate.storage.cluster.health;

import io.quorate.storage.data.apply.saving.StoreDisk;
import io.quorate.storage.data.group.DeletionSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors free space on a directory's file system. A mapped file on a full disk crashes the
 * process, so writes are rejected while a reserve remains for those in flight. They are accepted
 * again when free space exceeds the reserve by a quarter.
 *
 * <p>The reserve must hold what is written between two checks, so reading a stale state triggers a
 * check in the background. Thread-safe; only {@link #refresh} and the methods of {@link StoreDisk}
 * block.
 */
public final class DiskSpace implements BooleanSupplier, StoreDisk {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  private static final long MIN_RESERVE = 16L << 20;
  private static final long MAX_RESERVE = 512L << 20;

  private static final long MAX_AGE_NANOS = 20_000_000;

  private final Path directory;
  private final Executor executor;
  private final AtomicLong refreshedNanos = new AtomicLong(System.nanoTime());
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile long totalBytes;
  private volatile boolean full;

  /** Cached: finding it reads the whole mount table, while a query is one system call. */
  private @Nullable FileStore store;

  public DiskSpace(Path directory, Executor executor) {
    this.directory = directory;
    this.executor = executor;
  }

  public synchronized void refresh() {
    try {
      FileStore disk = store;
      if (disk == null) {
        disk = Files.getFileStore(directory);
        store = disk;
      }
      update(disk.getUsableSpace(), disk.getTotalSpace());
    } catch (IOException e) {
      LOG.warn("free disk space can't be read", e);
    }
  }

  synchronized void update(long free, long total) {
    totalBytes = total;
    freeBytes = free;
    if (!full && freeBytes < reserveBytes()) {
      full = true;
      LOG.error(
          "{} bytes are free on disk: writes that add data are rejected path={}",
          freeBytes,
          directory);
    } else if (full && freeBytes > resumeBytes()) {
      full = false;
      LOG.info(
          "{} bytes are free on disk: writes are accepted again path={}", freeBytes, directory);
    }
  }

  /**
   * A group's part of the free space without half of the reserve. Above the reserve, it may exceed
   * its share up to a quarter of that space, because groups rarely need their shares at once.
   */
  static DeletionSpace spaceForDeletions(long freeBytes, long totalBytes, int groups) {
    long space = Math.max(0, freeBytes - reserveBytes(totalBytes) / 2);
    long share = space / Math.max(1, groups);
    boolean isFull = freeBytes < reserveBytes(totalBytes);
    return new DeletionSpace(share, isFull ? share : Math.max(share, space / 4), isFull);
  }

  DeletionSpace spaceForDeletions(int groups) {
    return spaceForDeletions(freeBytes, totalBytes, groups);
  }

  @Override
  public boolean isInReserve() {
    if (getAsBoolean() || isNearlyFull()) {
      refresh();
    }
    return freeBytes < reserveBytes();
  }

  @Override
  public boolean isExhausted() {
    refresh();
    return freeBytes < reserveBytes() / 4;
  }

  /** The free space without half of the reserve; can be negative. */
  long spareBytes() {
    return freeBytes - reserveBytes() / 2;
  }

  private long reserveBytes() {
    return reserveBytes(totalBytes);
  }

  /** A twentieth of the disk, within bounds. */
  static long reserveBytes(long totalBytes) {
    return Math.max(MIN_RESERVE, Math.min(MAX_RESERVE, totalBytes / 20));
  }

  /** The free space above which writes are accepted again. */
  long resumeBytes() {
    return reserveBytes() + reserveBytes() / 4;
  }

  /** Whether writes will soon be rejected. */
  public boolean isNearlyFull() {
    return freeBytes < 2 * reserveBytes();
  }

  public long freeBytes() {
    return freeBytes == Long.MAX_VALUE ? 0 : freeBytes;
  }

  public long totalBytes() {
    return totalBytes;
  }

  /** Whether writes that add data are rejected. */
  @Override
  public boolean getAsBoolean() {
    long now = System.nanoTime();
    long last = refreshedNanos.get();
    if (now - last > MAX_AGE_NANOS && refreshedNanos.compareAndSet(last, now)) {
      try {
        executor.execute(this::refresh);
      } catch (RejectedExecutionException e) {
        LOG.debug("shutting down", e);
      }
    }
    return full;
  }
}
