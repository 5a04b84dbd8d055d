package io.quorate.storage.background.backup.transfer;

import com.google.protobuf.ByteString;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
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
 * it as a stream, which fails when the other side stays silent. Thread-safe.
 */
final class Pipe {
  private final Duration idleTimeout;
  private @Nullable ByteString piece;
  private long offered;
  private boolean isClosed;

  Pipe(Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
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

  private RuntimeException stalled() {
    QuorateException idle =
        ErrorCode.DEADLINE_EXCEEDED.error(
            "the transfer was idle for %s seconds; start it again"
                .formatted(idleTimeout.toSeconds()));
    return isClosed() ? new CancellationException("cancelled") : idle;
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
          ByteString next = poll(idleTimeout);
          if (next == null) {
            throw stalled();
          }
          unread = next;
          pace.accept(next.size());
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
            if (!offer(offered(), ByteString.copyFrom(bytes, offset, length), idleTimeout)) {
              throw stalled();
            }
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
