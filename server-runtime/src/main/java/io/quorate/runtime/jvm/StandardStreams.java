package io.quorate.runtime.jvm;

import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts an {@link OutputQueue} before a server's standard output and standard error, so that a log
 * collector that stops reading blocks no thread. Unlike an asynchronous appender, this also covers
 * uncaught exceptions and libraries that print. The state is static, as that of the streams is.
 *
 * <p>Thread-safe.
 */
public final class StandardStreams {
  private static final Logger LOG = LoggerFactory.getLogger(StandardStreams.class);

  private static final int MAX_QUEUED_BYTES = 1 << 20;
  private static final long FLUSH_MS = 2_000;
  private static final List<OutputQueue> QUEUES = new CopyOnWriteArrayList<>();

  private StandardStreams() {}

  /** To be called once. Another shutdown hook that logs, and a halt, must call {@link #flush}. */
  public static void makeNonBlocking() {
    System.setOut(queued("stdout", System.out));
    System.setErr(queued("stderr", System.err));
    Runtime.getRuntime().addShutdownHook(new Thread(StandardStreams::flush, "flush"));
  }

  private static PrintStream queued(String name, PrintStream output) {
    OutputQueue queue =
        new OutputQueue(
            name,
            output,
            MAX_QUEUED_BYTES,
            lines ->
                LOG.warn("log output was blocked, lines dropped stream={} lines={}", name, lines));
    queue.start();
    QUEUES.add(queue);
    return new PrintStream(queue, false, Charset.defaultCharset());
  }

  /** Waits until the queued lines are written, but for at most two seconds. */
  public static void flush() {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FLUSH_MS);
    try {
      for (OutputQueue queue : QUEUES) {
        queue.awaitEmpty(deadlineNanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** For how long one of the streams has taken no pending write. */
  public static long blockedMs() {
    return QUEUES.stream().mapToLong(OutputQueue::blockedMs).max().orElse(0);
  }

  public static long droppedLines() {
    return QUEUES.stream().mapToLong(OutputQueue::droppedLines).sum();
  }
}
