package io.quorate.cli.bulk;

import io.quorate.client.BulkAdvice;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.queue.QueueName;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Parses the lines of an import into windows, and reads the next window while the {@link
 * WindowWriter} writes the previous one. One thread calls {@link #run}; any thread may call {@link
 * #stop}.
 */
final class Importer {
  /**
   * The totals of an import.
   *
   * @param skipped the number of records that are attached to a lease
   */
  record Outcome(long imported, long skipped, long rejected) {}

  private final LineReader reader;
  private final WindowWriter writer;
  private final BulkAdvice advice;
  private final boolean keepGoing;
  private final int connections;
  private final RecordParser parser;
  private final CountDownLatch ended = new CountDownLatch(1);
  private ImportWindow window;

  /** The lines since the previous window that a resumed import must report as rejected. */
  private long unwritten;

  /** The first record that was skipped for its lease, and is no lock; 0 for none. */
  private long firstLeasedLine;

  private long skipped;
  private long expired;

  /**
   * Prepares an import.
   *
   * @param reader positioned after the last acknowledged line
   * @param progress receives each rejected line, with {@code keepGoing}
   * @param keepGoing whether to continue after a rejected line
   */
  Importer(
      LineReader reader,
      RecordParser parser,
      WindowWriter.Sender sender,
      BulkAdvice advice,
      ImportCheckpoint checkpoint,
      Progress progress,
      boolean keepGoing,
      int connections) {
    this.reader = reader;
    this.parser = parser;
    this.writer = new WindowWriter(sender, checkpoint, progress, keepGoing, connections);
    this.advice = advice;
    this.keepGoing = keepGoing;
    this.connections = connections;
    this.window = new ImportWindow(reader.position(), advice, connections);
  }

  /** Imports the rest of the input; returns when nothing is in flight any more. */
  Outcome run() throws IOException, InterruptedException {
    try (writer) {
      while (!writer.isStopping() && reader.next()) {
        take();
      }
      submit(reader.position(), true);
      writer.finish();
      return new Outcome(writer.imported(), skipped, writer.rejected());
    } finally {
      ended.countDown();
    }
  }

  /** Stops reading, and waits at most that long for the requests in flight. */
  void stop(Duration patience) throws InterruptedException {
    writer.stop();
    var _ = ended.await(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  long imported() {
    return writer.imported();
  }

  /** The number of records that were skipped because their deadline has passed. */
  long expired() {
    return expired;
  }

  long firstLeasedLine() {
    return firstLeasedLine;
  }

  private void take() throws IOException, InterruptedException {
    if (reader.blank()) {
      return;
    }
    RecordParser.ParsedRecord record;
    try {
      record = parser.parse(reader.buffer(), reader.offset(), reader.length());
    } catch (MalformedJsonException e) {
      if (!keepGoing) {
        // Write the valid lines before the malformed one first.
        submit(reader.positionBefore(), true);
        writer.finish();
      }
      unwritten++;
      writer.reject(reader.line(), String.valueOf(e.getMessage()));
      return;
    }
    if (record.expiresInMs() == RecordParser.ParsedRecord.EXPIRED) {
      expired++;
      return;
    } else if (record.isLeased()) {
      skipped++;
      if (!QueueName.isPlace(record.key())) {
        unwritten++;
        firstLeasedLine = firstLeasedLine == 0 ? reader.line() : firstLeasedLine;
      }
      return;
    }
    if (window.isFull()) {
      submit(reader.positionBefore(), false);
    }
    window.add(new NumberedRecord(reader.line(), record.key(), record.value(), record.ttlMs()));
  }

  private void submit(InputPosition end, boolean isLast) throws InterruptedException {
    if (window.size() > 0) {
      writer.submit(window, end.withRejected(unwritten), isLast);
      window = new ImportWindow(end, advice, connections);
      unwritten = 0;
    }
  }
}
