package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The reads of one run of a transaction's function, and the comparisons that hold while they are
 * current. Not thread-safe.
 */
final class ReadSet {
  /**
   * A range that was read.
   *
   * @param rows all its keys
   */
  record Range(KeyRange keys, List<KeyValue> rows) {}

  private final Kv kv;
  private final Map<byte[], Optional<KeyValue>> gets = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Range> ranges = new ArrayList<>();
  private int rangeKeys;
  private long rangeBytes;

  ReadSet(Kv kv) {
    this.kv = kv;
  }

  /** Reads a key, unless an earlier read has covered it. */
  Optional<KeyValue> get(byte[] key) {
    if (!gets.containsKey(key)) {
      for (Range range : ranges) {
        if (range.keys().contains(key)) {
          return range.rows().stream().filter(row -> Arrays.equals(row.key(), key)).findFirst();
        }
      }
    }
    return gets.computeIfAbsent(
        key.clone(),
        unread -> {
          requireRoom();
          return kv.get(unread);
        });
  }

  /**
   * Reads the first keys of a range. If the limit is reached, the result's range ends after the
   * last of them.
   */
  Range range(KeyRange keys, long limit) {
    requireRoom();
    int room = Limits.MAX_TXN_RANGE_KEYS - rangeKeys;
    ScanRequest request =
        ScanRequest.range(keys.start(), keys.end()).withLimit(Math.min(limit, room + 1L));
    List<KeyValue> rows = new ArrayList<>();
    long bytes = rangeBytes;
    for (Scan scan = kv.scan(request); scan.hasNext(); ) {
      KeyValue row = scan.next();
      rows.add(row);
      bytes += row.key().length + row.requireValue().length;
      if (rows.size() > room || bytes > Limits.MAX_ENTRY_READ_BYTES) {
        throw ErrorCode.RANGE_TOO_LARGE.error(
            "the ranges of a transaction can have at most %s keys and %s MiB; read a smaller range, or give a limit"
                .formatted(Limits.MAX_TXN_RANGE_KEYS, Limits.MAX_ENTRY_READ_BYTES >> 20));
      }
    }
    byte[] end =
        rows.size() < limit ? keys.end().clone() : Keys.endAfter(rows.get(rows.size() - 1).key());
    Range range = new Range(new KeyRange(keys.start().clone(), end), rows);
    ranges.add(range);
    rangeKeys += rows.size();
    rangeBytes = bytes;
    return range;
  }

  private void requireRoom() {
    if (gets.size() + ranges.size() == Limits.MAX_TXN_OPERATIONS) {
      throw ErrorCode.TOO_MANY_OPERATIONS.error(
          "a transaction can read at most %s keys and ranges, because each needs a comparison; read neighboring keys as one range"
              .formatted(Limits.MAX_TXN_OPERATIONS));
    }
  }

  /** Whether the reads may not show one instant. A single get is linearizable by itself. */
  boolean needsValidation() {
    return gets.size() > 1 || !ranges.isEmpty();
  }

  /** Starts a transaction that succeeds only if nothing that was read has changed. */
  Operations ifUnchanged() {
    Comparisons comparisons = Transaction.when();
    gets.forEach((key, found) ->
        comparisons.modRevision(key, Relation.EQUAL, found.map(KeyValue::modRevision).orElse(0L)));
    for (Range range : ranges) {
      comparisons.digest(
          range.keys(), Relation.EQUAL, TransactionResult.Rows.digestOf(range.rows()));
    }
    return comparisons.then();
  }
}
