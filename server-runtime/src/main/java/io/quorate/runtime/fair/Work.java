package io.quorate.runtime.fair;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;

/**
 * The measure by which tenants share a cluster. One unit is the cost of one byte that is read or
 * written. Operations and rows add fixed costs, so a put of 256 bytes is about 4,000 units.
 *
 * <p>Work only decides when a request is served. No replicated result depends on it, so the weights
 * may differ between releases.
 */
public final class Work {
  public static final int OPERATION = 1 << 10;
  public static final int VISITED_ROW = 128;
  public static final int WRITTEN_ROW = 2 << 10;

  /** A row of a sorted block, which shares its leaf with others, or a step of a transaction. */
  public static final int BATCHED_ROW = 512;

  /** A row that is visited, encoded for a gateway, and encoded again for the client. */
  public static final int RETURNED_ROW = 384;

  /** A read from disk, which fetches about one leaf. */
  public static final int DISK_READ = 16 << 10;

  /**
   * What one tenant may have ahead of another's request in one place. It takes a few milliseconds.
   * A request of at most one turn is light, and any other is costly.
   */
  public static final int TURN = 256 << 10;

  private static final long MAX_PAUSE_NANOS = 2_000_000_000;

  private Work() {}

  /**
   * How long a resource stays free for light requests after a task that could not be interrupted.
   * The larger the task, the more it harms a request that meets it. So the pause equals its
   * duration at three turns, and grows to at most three times its duration.
   */
  public static long pauseNanos(long work, long tookNanos) {
    double factor = work <= TURN ? 0 : Math.min(3, Math.log((double) work / TURN) / Math.log(3));
    return Math.min(MAX_PAUSE_NANOS, Math.round(factor * tookNanos));
  }

  /** The part of a write's work that shows in its request. */
  public static long declared(Operation write) {
    Operation plain = write.plain();
    return switch (plain) {
      case Operation.Put put ->
          (long) OPERATION + WRITTEN_ROW + put.key().length + put.value().length;
      case Operation.OfTxn of ->
          OPERATION + (long) BATCHED_ROW * of.txn().size() + of.txn().bytes();
      case Operation.Ingest ingest ->
          OPERATION + (long) BATCHED_ROW * ingest.weight() + ingest.block().encodedBytes();
      default -> OPERATION + WRITTEN_ROW;
    };
  }

  /** The part of a read's work that shows in its request. A scan searches each of its shards. */
  public static long declared(ReadOperation read) {
    return read.plain() instanceof ReadOperation.Scan scan
        ? OPERATION + (long) RETURNED_ROW * scan.shards().length
        : OPERATION;
  }
}
