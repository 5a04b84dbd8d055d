package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.Batch;
import io.quorate.client.MalformedJsonException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines, batches them, and keeps a bounded number of batches in flight (backpressure).
 *
 * <p>Batches complete in any order, but two lines of one key must apply in file order. So a line
 * waits while its key is in flight; files without repeated keys, such as exports, never wait. One
 * thread reads and calls {@link #run}, a few send; any thread may call {@link #stop}.
 */
final class Importer {
  /**
   * The totals of an import.
   *
   * @param skipped the number of records that are attached to a lease
   */
  record Outcome(long imported, long skipped, long rejected) {}

  /** Sends a batch, and blocks until each put is acknowledged or rejected. */
  interface Sender {
    void send(Batch puts, long[] lines, BatchSender.Rejections rejections)
        throws InterruptedException;
  }

  private final LineReader reader;
  private final Sender sender;
  private final ImportCheckpoint resumption;
  private final Progress progress;
  private final boolean keepGoing;
  private final int connections;
  private final RecordParser parser = new RecordParser();
  private final List<PendingBatch> inFlight = new ArrayList<>();
  private final Semaphore slots;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicLong imported = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private PendingBatch current = new PendingBatch();
  private long batches;
  private long skipped;

  /**
   * Prepares an import.
   *
   * @param reader positioned after the last acknowledged line
   * @param progress receives each rejected line, with {@code keepGoing}
   * @param keepGoing whether to continue after a rejected line
   */
  Importer(
      LineReader reader,
      Sender sender,
      ImportCheckpoint resumption,
      Progress progress,
      boolean keepGoing,
      int connections) {
    this.reader = reader;
    this.sender = sender;
    this.resumption = resumption;
    this.progress = progress;
    this.keepGoing = keepGoing;
    this.connections = connections;
    this.slots = new Semaphore(connections);
  }

  /** Imports the rest of the input; returns when nothing is in flight any more. */
  Outcome run() throws IOException, InterruptedException {
    ExecutorService senders = Executors.newFixedThreadPool(connections);
    try {
      while (!stopping.get() && reader.next()) {
        take(senders);
      }
      dispatch(senders, reader.position());
    } finally {
      stopping.set(true);
      senders.shutdown();
      // Each sender is bounded by its own deadline.
      boolean unused = senders.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      ended.countDown();
    }
    RuntimeException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    return new Outcome(imported.get(), skipped, rejected.get());
  }

  /** Stops reading, and waits at most that long for the batches in flight. */
  void stop(Duration patience) throws InterruptedException {
    stopping.set(true);
    boolean unused = ended.await(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  long imported() {
    return imported.get();
  }

  private void take(ExecutorService senders) throws IOException, InterruptedException {
    if (reader.blank()) {
      return;
    }
    RecordParser.ParsedRecord put;
    try {
      put = parser.parse(reader.buffer(), reader.offset(), reader.length());
    } catch (MalformedJsonException e) {
      // Send the valid lines before the malformed one first.
      dispatch(senders, reader.positionBefore());
      reject(current, reader.line(), String.valueOf(e.getMessage()));
      return;
    }
    if (put.isLeased()) {
      skipped++;
      return;
    }
    ByteString key = UnsafeByteOperations.unsafeWrap(put.key());
    if (current.keys.contains(key) || !current.hasRoomFor(put)) {
      dispatch(senders, reader.positionBefore());
    }
    for (PendingBatch batch : inFlight) {
      if (batch.keys.contains(key)) {
        batch.done.await();
      }
    }
    current.add(put, key, reader.line());
  }

  private void dispatch(ExecutorService senders, InputPosition end) throws InterruptedException {
    if (current.batch.isEmpty()) {
      return;
    }
    PendingBatch batch = current;
    current = new PendingBatch();
    slots.acquire();
    if (stopping.get()) {
      // Never sent and never acknowledged: the next run begins at or before it.
      slots.release();
      return;
    }
    inFlight.removeIf(sent -> sent.done.getCount() == 0);
    inFlight.add(batch);
    long number = batches++;
    senders.execute(() -> send(batch, number, end));
  }

  private void send(PendingBatch batch, long number, InputPosition end) {
    try {
      int before = batch.rejections.get();
      sender.send(batch.batch, batch.lines(), (line, why) -> reject(batch, line, why));
      int refused = batch.rejections.get() - before;
      imported.addAndGet(batch.batch.size() - refused);
      // Without --keep-going, the next run resumes at the rejected line.
      if (refused == 0 || keepGoing) {
        resumption.done(number, end, batch.rejections.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(new CliException(ExitCode.INTERRUPTED, "interrupted"));
    } catch (RuntimeException e) {
      fail(e);
    } catch (Error e) {
      // Such as OutOfMemoryError: otherwise the batch would be lost silently.
      fail(new IllegalStateException("a batch was not sent: " + e, e));
    } finally {
      batch.done.countDown();
      slots.release();
    }
  }

  private void reject(PendingBatch batch, long line, String why) {
    rejected.incrementAndGet();
    batch.rejections.incrementAndGet();
    if (keepGoing) {
      progress.reject(line, why);
    } else {
      fail(new CliException(ExitCode.ERROR, "line " + line + ": " + why));
    }
  }

  /** Stops the import. Only the first failure is reported; later ones follow from it. */
  private void fail(RuntimeException cause) {
    failure.compareAndSet(null, cause);
    stopping.set(true);
  }
}
