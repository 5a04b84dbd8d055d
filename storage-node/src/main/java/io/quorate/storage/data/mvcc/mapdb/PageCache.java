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
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the accesses to the mapped files of a tree from waiting for the disk in a page fault. Such
 * a fault reads the device's whole read-ahead, and a garbage collection stops all other threads
 * until it has ended. So this class asks the kernel whether the pages are cached, and otherwise
 * fetches them with a positional read.
 *
 * <p>Asking is a system call, so a busy slice that is wholly cached is trusted for some seconds.
 * Thread-safe. The fields race, because a wrong one costs only a page fault or a system call.
 */
final class PageCache {
  private static final Logger LOG = LoggerFactory.getLogger(PageCache.class);

  /** A tick is about 134 ms. */
  private static final int TICK_SHIFT = 27;

  private static final int TRUSTED_TICKS = 64;
  private static final int COLD_TICKS = 16;
  private static final int SLICE_BITS = 22;

  /** So many questions about single records cost about as much as one about their slice. */
  private static final int HITS_BEFORE_TRUST = 32;

  private static final int HITS_AFTER_GAP = 8 * HITS_BEFORE_TRUST;

  /** All threads read into this buffer, since nobody looks at its content. */
  private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(128 << 10);

  private long tick = currentTick();
  private volatile long coldUntil = Long.MIN_VALUE;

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

  /** Whether an access has missed the cache in the two seconds before the clock was read. */
  boolean isCold() {
    return tick < coldUntil;
  }

  /**
   * Begins to track a file.
   *
   * @param usedBytes the part of the mapping that has content
   */
  MappedFile of(Path file, MappedByteBuffer map, IntSupplier usedBytes) {
    return new MappedFile(file, map, usedBytes);
  }

  /** What is known of the pages of one file. */
  final class MappedFile implements AutoCloseable {
    private final Path file;
    private final MappedByteBuffer map;
    private final IntSupplier usedBytes;

    // By slice.
    private final long[] trustedUntil;
    private final int[] hitsToGo;

    /** Opened at the first miss. Unlike a FileChannel, no interrupt closes it. */
    private @Nullable AsynchronousFileChannel channel;

    private boolean isClosed;

    private MappedFile(Path file, MappedByteBuffer map, IntSupplier usedBytes) {
      this.file = file;
      this.map = map;
      this.usedBytes = usedBytes;
      this.trustedUntil = new long[(map.capacity() >> SLICE_BITS) + 1];
      this.hitsToGo = new int[trustedUntil.length];
      Arrays.fill(trustedUntil, Long.MIN_VALUE);
      Arrays.fill(hitsToGo, HITS_BEFORE_TRUST);
    }

    /** Whether a range can be accessed without the disk. The file must be mapped. */
    boolean isCached(int offset, int length) {
      int slice = offset >> SLICE_BITS;
      return tick < trustedUntil[slice] || ask(slice, offset, length);
    }

    private boolean ask(int slice, int offset, int length) {
      if (!map.slice(offset, length).isLoaded()) {
        hitsToGo[slice] = HITS_AFTER_GAP;
        return false;
      }
      if (--hitsToGo[slice] <= 0) {
        int start = slice << SLICE_BITS;
        int bytes = Math.min(1 << SLICE_BITS, usedBytes.getAsInt() - start);
        boolean isWhole = map.slice(start, bytes).isLoaded();
        hitsToGo[slice] = isWhole ? HITS_BEFORE_TRUST : HITS_AFTER_GAP;
        trustedUntil[slice] = isWhole ? tick + TRUSTED_TICKS : Long.MIN_VALUE;
      }
      return true;
    }

    /**
     * Brings a range into the cache. The file may have been closed.
     *
     * @throws NotCachedException if the thread must not wait
     */
    void await(int offset, int length) {
      coldUntil = currentTick() + COLD_TICKS;
      DiskWaits.begin();
      try {
        ByteBuffer target = DISCARDED.duplicate().limit(Math.min(length, DISCARDED.capacity()));
        var _ = Futures.getUnchecked(channel().read(target, offset));
      } catch (IOException | UncheckedExecutionException e) {
        // The access to the mapped file follows, and reports a bad block.
        LOG.debug("pages not fetched file={} offset={}", file, offset, e);
      }
    }

    private synchronized AsynchronousFileChannel channel() throws IOException {
      if (isClosed) {
        throw new ClosedChannelException();
      } else if (channel == null) {
        channel =
            AsynchronousFileChannel.open(
                file, Set.of(READ), MoreExecutors.newDirectExecutorService());
      }
      return channel;
    }

    @Override
    public synchronized void close() throws IOException {
      isClosed = true;
      if (channel != null) {
        channel.close();
      }
    }
  }
}
