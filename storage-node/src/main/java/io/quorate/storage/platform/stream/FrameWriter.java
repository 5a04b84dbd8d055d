package io.quorate.storage.platform.stream;

import io.quorate.proto.frame.CallFrames;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Outbound frame queue of one stream, with batching and backpressure. Threads of many groups offer
 * frames; all that are pending when the event loop runs are written as one message.
 *
 * <p>Batching uses no timer: an idle stream sends at once, and a busy one batches for as long as
 * its event loop is busy anyway. The queue is bounded in bytes; a slow peer's frames are rejected
 * rather than buffered. Urgent frames are small and overtake all others: a leader whose heartbeats
 * queued behind megabytes of entries would lose its lease.
 */
public final class FrameWriter {
  /** Frames are batched up to this size; a larger one is sent alone. */
  private static final int MAX_BATCH_BYTES = 256 << 10;

  private static final int MAX_BATCH_FRAMES = 1024;

  private final Context context;
  private final WriteStream<Buffer> stream;
  private final long maxQueuedBytes;
  private final Consumer<Throwable> onFailure;
  private IntConsumer onDequeued = bytes -> {};
  private final Queue<byte[]> urgent = new ConcurrentLinkedQueue<>();
  private final Queue<byte[]> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  // True from the first offer until the queue was seen empty on the event loop.
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean closed;

  /** On the event loop only. */
  private @Nullable Runnable whenEmpty;

  public FrameWriter(
      Context context,
      WriteStream<Buffer> stream,
      long maxQueuedBytes,
      Consumer<Throwable> onFailure) {
    this.context = context;
    this.stream = stream;
    this.maxQueuedBytes = maxQueuedBytes;
    this.onFailure = onFailure;
    stream.drainHandler(_ -> drain());
  }

  /** Sets the listener for the bytes that leave the queue for the stream. On the event loop. */
  public void onDequeued(IntConsumer listener) {
    onDequeued = listener;
  }

  /** Queues a frame; false when the stream is closed or the queue is full. For any thread. */
  public boolean offer(byte[] frame) {
    if (closed) {
      return false;
    }
    if (queuedBytes.addAndGet(frame.length) > maxQueuedBytes) {
      queuedBytes.addAndGet(-frame.length);
      return false;
    }
    queue.add(frame);
    schedule();
    return true;
  }

  /** As {@link #offer}, but the frame is sent first, and accepted even when the queue is full. */
  public boolean offerUrgent(byte[] frame) {
    if (closed) {
      return false;
    }
    queuedBytes.addAndGet(frame.length);
    urgent.add(frame);
    schedule();
    return true;
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      context.runOnContext(_ -> drain());
    }
  }

  private boolean isEmpty() {
    return urgent.isEmpty() && queue.isEmpty();
  }

  /** Runs a task once, when all queued frames have been written. On the event loop. */
  public void whenEmpty(Runnable task) {
    whenEmpty = task;
    if (scheduled.compareAndSet(false, true)) {
      drain();
    }
  }

  public void close() {
    closed = true;
    urgent.clear();
    queue.clear();
  }

  private void drain() {
    if (closed) {
      close();
      return;
    }
    try {
      do {
        while (!isEmpty()) {
          if (stream.writeQueueFull()) {
            return; // Stays scheduled: the drain handler resumes.
          }
          var _ = stream.write(CallFrames.batch(gather()));
        }
        scheduled.set(false);
      } while (!isEmpty() && scheduled.compareAndSet(false, true));
      Runnable task = whenEmpty;
      if (task != null && isEmpty()) {
        whenEmpty = null;
        task.run();
      }
    } catch (RuntimeException e) {
      onFailure.accept(e);
    }
  }

  private List<byte[]> gather() {
    List<byte[]> frames = new ArrayList<>();
    int bytes = 0;
    while (frames.size() < MAX_BATCH_FRAMES && !isEmpty()) {
      Queue<byte[]> from = urgent.isEmpty() ? queue : urgent;
      int length = from.element().length;
      if (!frames.isEmpty() && bytes + length > MAX_BATCH_BYTES) {
        break;
      }
      frames.add(from.remove());
      bytes += length;
    }
    queuedBytes.addAndGet(-bytes);
    onDequeued.accept(bytes);
    return frames;
  }
}
