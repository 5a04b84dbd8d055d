package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.READ;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.quorate.storage.data.mvcc.DiskWaits;
import io.quorate.storage.data.mvcc.NotCachedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the accesses to a mapped file from waiting for the disk in a page fault. Such a fault reads
 * the device's whole read-ahead, and a garbage collection stops all other threads until it has
 * ended. So this class asks the kernel whether the pages are cached, and otherwise fetches them
 * with a positional read.
 *
 * <p>Asking is a system call, so a busy slice that is wholly cached is trusted for some seconds.
 * Thread-safe. The fields race, because a wrong one costs only a page fault or a system call.
 */
final class PageCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PageCache.class);

  /** A tick is about 134 ms. */
  private static final int TICK_SHIFT = 27;

  private static final int TRUSTED_TICKS = 64;
  private static final int COLD_TICKS = 16;

  /** So many questions about single records cost about as much as one about their slice. */
  private static final int HITS_BEFORE_TRUST = 32;

  private static final int HITS_AFTER_GAP = 8 * HITS_BEFORE_TRUST;

  /** All threads read into this buffer, since nobody looks at its content. */
  private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(64 << 10);

  /** A part of the mapped file. */
  static final class Slice {
    private final MappedByteBuffer bytes;
    private final long start;
    private long trustedUntil = Long.MIN_VALUE;
    private int hitsToGo = HITS_BEFORE_TRUST;

    Slice(MappedByteBuffer bytes, long start) {
      this.bytes = bytes;
      this.start = start;
    }
  }

  private final Path file;

  /** It reads on the caller's thread. Unlike a FileChannel, no interrupt closes it. */
  private final AsynchronousFileChannel channel;

  private long tick = currentTick();
  private volatile long coldUntil = Long.MIN_VALUE;

  PageCache(Path file) throws IOException {
    this.file = file;
    this.channel =
        AsynchronousFileChannel.open(file, Set.of(READ), MoreExecutors.newDirectExecutorService());
  }

  private static long currentTick() {
    return System.nanoTime() >> TICK_SHIFT;
  }

  /** Precedes each operation, whose many accesses then need not read the clock. */
  void readClock() {
    long now = currentTick();
    if (tick != now) {
      tick = now;
    }
  }

  /** Whether an access has missed the cache in the last two seconds. */
  boolean isCold() {
    return currentTick() < coldUntil;
  }

  /**
   * Returns a slice's bytes once a range of them is cached.
   *
   * @throws NotCachedException if it is not, and the thread must not wait
   */
  ByteBuffer cached(Slice slice, int at, int length) {
    if (tick >= slice.trustedUntil) {
      check(slice, at, length);
    }
    return slice.bytes;
  }

  private void check(Slice slice, int at, int length) {
    if (!slice.bytes.slice(at, length).isLoaded()) {
      slice.hitsToGo = HITS_AFTER_GAP;
      missed(slice.start + at, length);
    } else if (--slice.hitsToGo <= 0) {
      boolean isWhole = slice.bytes.isLoaded();
      slice.hitsToGo = isWhole ? HITS_BEFORE_TRUST : HITS_AFTER_GAP;
      slice.trustedUntil = isWhole ? tick + TRUSTED_TICKS : Long.MIN_VALUE;
    }
  }

  private void missed(long offset, int length) {
    coldUntil = currentTick() + COLD_TICKS;
    if (DiskWaits.areForbidden()) {
      throw new NotCachedException(() -> fetch(offset, length));
    }
    fetch(offset, length);
  }

  private void fetch(long offset, int length) {
    try {
      ByteBuffer target = DISCARDED.duplicate().limit(Math.min(length, DISCARDED.capacity()));
      var unused = Futures.getUnchecked(channel.read(target, offset));
    } catch (UncheckedExecutionException e) {
      // The access to the mapped file follows, and reports a closed store or a bad block.
      LOG.debug("pages not fetched file={} offset={}", file, offset, e);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
