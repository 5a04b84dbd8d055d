package io.quorate.cli.bulk;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.proto.error.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Reads the stored keys that records would overwrite. */
final class StoredValues {
  private static final int BATCH_KEYS = 100;

  private StoredValues() {}

  /** Passes each record on, in order, with what is stored under its key. */
  static void read(
      Kv kv, List<NumberedRecord> records, BiConsumer<NumberedRecord, Optional<KeyValue>> action) {
    for (int from = 0; from < records.size(); from += BATCH_KEYS) {
      Batch batch = new Batch();
      records
          .subList(from, Math.min(records.size(), from + BATCH_KEYS))
          .forEach(record -> batch.get(record.key()));
      int index = from;
      for (BatchResult result : kv.batch(batch)) {
        NumberedRecord record = records.get(index++);
        // A response has room for only some large values, so other errors are tried alone.
        action.accept(
            record,
            result.ok() || result.error() == ErrorCode.NOT_FOUND
                ? Optional.ofNullable(result.item())
                : kv.get(record.key()));
      }
    }
  }

  /** Whether writing the record would change neither the value nor the expiry. */
  static boolean isEqual(NumberedRecord record, Optional<KeyValue> stored) {
    return record.ttlMs() == 0
        && stored
            .filter(row ->
                !row.end().hasTtl()
                    && row.end().leaseId() == 0
                    && Arrays.equals(row.value(), record.value()))
            .isPresent();
  }
}
