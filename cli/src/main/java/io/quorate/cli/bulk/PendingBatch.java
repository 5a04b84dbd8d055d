package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import io.quorate.client.Batch;
import io.quorate.proto.op.Limits;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records that are sent together. The reader fills the batch, then hands it to a sender and no
 * longer changes it. Its keys are distinct, so its operations can be retried individually.
 */
final class PendingBatch {
  /** Small enough that several in flight keep both sides busy. */
  private static final int ENOUGH_BYTES = 1 << 20;

  final Batch batch = new Batch();
  final Set<ByteString> keys = new HashSet<>();
  final CountDownLatch done = new CountDownLatch(1);

  /** Lines rejected: its own, and malformed ones between the last batch and this one. */
  final AtomicInteger rejections = new AtomicInteger();

  private final long[] lines = new long[Limits.MAX_BATCH_OPERATIONS];

  boolean hasRoomFor(RecordParser.ParsedRecord put) {
    return batch.bytes() < ENOUGH_BYTES && batch.hasRoomFor(put.key(), put.value());
  }

  void add(RecordParser.ParsedRecord put, ByteString key, long line) {
    keys.add(key);
    lines[batch.size()] = line;
    batch.put(put.key(), put.value(), put.options());
  }

  /** The input line number of each operation, in order. */
  long[] lines() {
    return Arrays.copyOf(lines, batch.size());
  }
}
