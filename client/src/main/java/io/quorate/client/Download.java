package io.quorate.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A response body with an idle timeout, which the JDK's stream lacks. A large file may take any
 * time, so the client's timeout applies to each read. Only one thread at a time may read; any may
 * call {@link #close}.
 */
final class Download extends InputStream implements Flow.Subscriber<List<ByteBuffer>> {
  private record Chunk(List<ByteBuffer> buffers, boolean isLast) {}

  private static final Chunk END = new Chunk(List.of(), true);

  private final Duration timeout;
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /** At most the one requested chunk, and the end. */
  private final BlockingQueue<Chunk> received = new LinkedBlockingQueue<>();

  private final Queue<ByteBuffer> unread = new ArrayDeque<>();
  private boolean isAtEnd;
  private volatile boolean isReceived;
  private volatile @Nullable IOException failure;

  Download(Duration timeout) {
    this.timeout = timeout;
  }

  @Override
  public int read() throws IOException {
    ByteBuffer buffer = nextBuffer();
    return buffer == null ? -1 : Byte.toUnsignedInt(buffer.get());
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0) {
      return 0;
    }
    ByteBuffer buffer = nextBuffer();
    if (buffer == null) {
      return -1;
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(into, offset, count);
    return count;
  }

  /** Returns a buffer with unread bytes, or null at the end of the body. */
  private @Nullable ByteBuffer nextBuffer() throws IOException {
    while (true) {
      IOException failed = failure;
      if (failed != null) {
        throw failed;
      }
      unread.removeIf(buffer -> !buffer.hasRemaining());
      if (!unread.isEmpty() || isAtEnd) {
        return unread.peek();
      }
      awaitChunk();
    }
  }

  private void awaitChunk() {
    try {
      Chunk chunk = received.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (chunk == null) {
        abort(
            new HttpTimeoutException("the server sent no data for " + timeout.toMillis() + " ms"));
      } else if (chunk.isLast()) {
        isAtEnd = true;
      } else {
        unread.addAll(chunk.buffers());
        var _ = subscription.thenAccept(source -> source.request(1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      abort(new InterruptedIOException("interrupted while waiting for the server"));
    }
  }

  private void abort(IOException cause) {
    if (failure == null) {
      failure = cause;
      received.add(END);
      // After the whole body, another call may be using the connection.
      if (!isReceived) {
        var _ = subscription.thenAccept(Flow.Subscription::cancel);
      }
    }
  }

  @Override
  public void close() {
    abort(new IOException("the download was closed"));
  }

  @Override
  public void onSubscribe(Flow.Subscription source) {
    subscription.complete(source);
    source.request(1);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    received.add(new Chunk(buffers, false));
  }

  @Override
  public void onError(Throwable cause) {
    abort(new IOException("the download failed: " + cause.getMessage(), cause));
  }

  @Override
  public void onComplete() {
    isReceived = true;
    received.add(END);
  }
}
