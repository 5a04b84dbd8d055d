package io.quorate.runtime.jvm;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A bounded queue before an output that can block. A write never waits: if the queue is full, the
 * write is dropped as a whole, and its lines are counted. Each write reaches the output as one
 * write, so lines stay whole in a pipe that has other writers.
 *
 * <p>Thread-safe. A daemon thread writes to the output.
 */
final class OutputQueue extends OutputStream {
  /** The heap that a queued write takes besides its bytes. */
  private static final int OVERHEAD_BYTES = 24;

  private final PrintStream output;
  private final int maxBytes;
  private final LongConsumer report;
  private final Thread writer;
  private final AtomicLong droppedLines = new AtomicLong();

  // Guarded by this. A write stays in the queue until the output has taken it.
  private final Queue<byte[]> pending = new ArrayDeque<>();
  private long pendingBytes;

  /** When the first pending write became the first. */
  private long firstSinceNanos;

  /**
   * @param maxBytes the last write that is accepted may exceed it
   * @param report gets the number of dropped lines once the output flows again; what it writes to
   *     this queue is never dropped
   */
  OutputQueue(String name, PrintStream output, int maxBytes, LongConsumer report) {
    this.output = output;
    this.maxBytes = maxBytes;
    this.report = report;
    this.writer = new Thread(this::drain, name);
    writer.setDaemon(true);
  }

  void start() {
    writer.start();
  }

  long droppedLines() {
    return droppedLines.get();
  }

  /** For how long the output has not taken the next write; 0 if none is pending. */
  synchronized long blockedMs() {
    return pending.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - firstSinceNanos);
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (pendingBytes < maxBytes || Thread.currentThread().equals(writer)) {
      if (pending.isEmpty()) {
        firstSinceNanos = System.nanoTime();
      }
      pending.add(Arrays.copyOfRange(bytes, offset, offset + length));
      pendingBytes += length + OVERHEAD_BYTES;
      notifyAll();
      return;
    }
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        droppedLines.incrementAndGet();
      }
    }
  }

  /** Waits until the output has taken everything, or until a time of {@link System#nanoTime}. */
  synchronized void awaitEmpty(long deadlineNanos) throws InterruptedException {
    while (!pending.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
  }

  private void drain() {
    long reportedLines = 0;
    long bytesSinceReport = maxBytes;
    try {
      while (true) {
        byte[] next = awaitNext();
        output.write(next, 0, next.length);
        output.flush();
        bytesSinceReport += next.length;
        long dropped = droppedLines.get();
        // An output that is only slow must not get a report after each line.
        if (dropped > reportedLines && (bytesSinceReport >= maxBytes || isAtLastWrite())) {
          report.accept(dropped - reportedLines);
          reportedLines = dropped;
          bytesSinceReport = 0;
        }
        removeNext();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized byte[] awaitNext() throws InterruptedException {
    while (pending.isEmpty()) {
      wait();
    }
    return pending.element();
  }

  private synchronized boolean isAtLastWrite() {
    return pending.size() == 1;
  }

  private synchronized void removeNext() {
    pendingBytes -= pending.remove().length + OVERHEAD_BYTES;
    firstSinceNanos = System.nanoTime();
    notifyAll();
  }
}
