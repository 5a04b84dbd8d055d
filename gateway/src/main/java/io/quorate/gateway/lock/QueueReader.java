package io.quorate.gateway.lock;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.scan.Scanner;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.Queue;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** Reads whole queues, linearizable and at one revision. On one event loop. */
record QueueReader(Dispatcher dispatcher) {
  /** Maximum queue length: longer queues are impractical, so further entries are rejected. */
  static final int MAX_PLACES = 10_000;

  private static final long BYTES = 8L << 20;

  /**
   * A queue as of a revision of its group.
   *
   * @param queue with the notes of a lock, but without the values of an election
   */
  record Snapshot(long revision, Queue queue) {}

  /** Reads a queue, retrying across leader changes and shard moves until the deadline. */
  Future<Snapshot> read(int tenantId, QueueName name, long deadlineNanos) {
    ScanRange range =
        ScanRange.ofPrefix(name.prefix(), name.kind() == QueueName.Kind.ELECTION, false);
    return dispatcher.retryStale(
        tenantId,
        deadlineNanos,
        () -> {
          Scanner scanner = Scanner.begin(dispatcher, tenantId, range, false);
          return rest(scanner, new ArrayList<>(), deadlineNanos)
              .map(entries -> {
                // The keys share a hash tag, so they are in one shard and one group.
                long revision = scanner.revisions().values().iterator().next();
                return new Snapshot(revision, Queue.of(name, entries));
              })
              .recover(Problems.handling(ErrorCode.REVISION_COMPACTED, QueueReader::compacted));
        });
  }

  /** Makes a compaction during a multi-page read retryable: the retry reads a newer revision. */
  private static Future<Snapshot> compacted(Throwable failure) {
    return Future.failedFuture(
        ErrorCode.STALE_EPOCH.error(
            "history was compacted while the lock or election was being read; retry", failure));
  }

  private Future<List<Entry>> rest(Scanner scanner, List<Entry> rows, long deadlineNanos) {
    long left = Math.max(1, deadlineNanos - dispatcher.timer().nanoTime());
    return scanner
        .next(new Scanner.Budget(Limits.MAX_SCAN_ROWS, BYTES, deadlineNanos, left))
        .compose(chunk -> {
          chunk.rows().forEach(row -> rows.add(withNoteOnly(row)));
          if (!chunk.more()) {
            return Future.succeededFuture(rows);
          } else if (rows.size() > 2 * MAX_PLACES) {
            return Future.failedFuture(full());
          }
          return rest(scanner, rows, deadlineNanos);
        });
  }

  /** Drops a large value that a user has written, which would only take memory. */
  private static Entry withNoteOnly(Entry row) {
    return row.value().length <= PlaceNote.MAX_BYTES
        ? row
        : new Entry(
            row.key(),
            new byte[0],
            row.modRevision(),
            row.createRevision(),
            row.version(),
            row.end(),
            row.modified());
  }

  static QuorateException full() {
    return ErrorCode.TOO_MANY_REQUESTS.error(
        "the queue is full: its limit is " + MAX_PLACES + "; retry later");
  }
}
