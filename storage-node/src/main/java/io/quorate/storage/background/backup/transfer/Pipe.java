package io.quorate.storage.background.backup.transfer;

import com.google.protobuf.ByteString;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.ErrorCode;
import java.io.BufferedOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A buffer of one piece between a transfer's thread and the calls of its gateway. The thread uses
 * it as a stream, which fails when the other side stays silent or is too slow. Thread-safe.
 */
final class Pipe {
  private final Duration idleTimeout;

  /** Only the transfer's thread uses it. */
  private final MinimumRate rate;

  private @Nullable ByteString piece;
  private long offered;
  private boolean isClosed;

  Pipe(Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
    this.rate = new MinimumRate(idleTimeout.multipliedBy(2));
  }

  /** The bytes of all pieces that were accepted. */
  synchronized long offered() {
    return offered;
  }

  /** Adds a piece, unless it is not the next one, or the buffer stays full for this time. */
  synchronized boolean offer(long offset, ByteString next, Duration wait) {
    await(() -> piece == null || offset != offered, wait);
    if (isClosed || piece != null || offset != offered) {
      return false;
    }
    piece = next;
    offered += next.size();
    notifyAll();
    return true;
  }

  /** Takes the piece; null if there is none within this time. */
  synchronized @Nullable ByteString poll(Duration wait) {
    await(() -> piece != null, wait);
    ByteString taken = piece;
    piece = null;
    notifyAll();
    return taken;
  }

  synchronized void close() {
    isClosed = true;
    piece = null;
    notifyAll();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  private synchronized void await(BooleanSupplier isReady, Duration wait) {
    long untilNanos = System.nanoTime() + wait.toNanos();
    try {
      while (!isClosed && !isReady.getAsBoolean() && untilNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, untilNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      close();
    }
  }

  private ByteString receive() {
    long startNanos = System.nanoTime();
    ByteString next = poll(allowedWait());
    if (next == null) {
      throw stalled();
    }
    rate.transferred(next.size(), Duration.ofNanos(System.nanoTime() - startNanos));
    return next;
  }

  private void send(ByteString next) {
    long startNanos = System.nanoTime();
    if (!offer(offered(), next, allowedWait())) {
      throw stalled();
    }
    rate.transferred(next.size(), Duration.ofNanos(System.nanoTime() - startNanos));
  }

  private boolean isBehind() {
    return rate.allowedWait().compareTo(idleTimeout) < 0;
  }

  private Duration allowedWait() {
    return isBehind() ? rate.allowedWait() : idleTimeout;
  }

  private RuntimeException stalled() {
    if (isClosed()) {
      return new CancellationException("cancelled");
    }
    return ErrorCode.DEADLINE_EXCEEDED.error(
        isBehind()
            ? "the transfer was slower than %s KiB per second; start it again over a faster link"
                .formatted(MinimumRate.BYTES_PER_SECOND >> 10)
            : "the transfer was idle for %s seconds; start it again"
                .formatted(idleTimeout.toSeconds()));
  }

  /**
   * The stream of an upload.
   *
   * @param pace gets the size of each piece
   */
  InputStream input(long size, IntConsumer pace) {
    return new InputStream() {
      private ByteString unread = ByteString.EMPTY;
      private long left = size;

      @Override
      public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] into, int offset, int length) {
        if (left == 0) {
          return -1;
        }
        if (unread.isEmpty()) {
          unread = receive();
          pace.accept(unread.size());
        }
        int count = Math.min(length, unread.size());
        unread.substring(0, count).copyTo(into, offset);
        unread = unread.substring(count);
        left -= count;
        return count;
      }
    };
  }

  /**
   * The stream of a download. Flushing it waits until the last piece is taken.
   *
   * @param pace gets the size of each piece
   */
  OutputStream output(IntConsumer pace) {
    OutputStream pieces =
        new OutputStream() {
          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            send(ByteString.copyFrom(bytes, offset, length));
            pace.accept(length);
          }

          @Override
          public void flush() {
            write(new byte[0], 0, 0);
          }
        };
    return new BufferedOutputStream(pieces, BackupEnvelope.PIECE_BYTES);
  }
}
