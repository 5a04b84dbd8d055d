package io.quorate.cli.bulk;

import io.quorate.client.Kv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Sends only the records that differ from the stored keys, and counts the others. Thread-safe. */
record EqualValueFilter(WindowWriter.Sender next, Kv kv, Duration retryFor, AtomicLong unchanged)
    implements WindowWriter.Sender {
  @Override
  public void send(ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections)
      throws InterruptedException {
    List<NumberedRecord> different = new Backoff(retryFor).retry(() -> different(request));
    if (!different.isEmpty()) {
      // A resumed import may select other records, so it can't reuse the idempotency key.
      next.send(
          new ImportRequest(different, different.stream().mapToInt(NumberedRecord::bytes).sum()),
          UUID.randomUUID().toString(),
          rejections);
    }
    unchanged.addAndGet(request.records().size() - different.size());
  }

  private List<NumberedRecord> different(ImportRequest request) {
    List<NumberedRecord> different = new ArrayList<>();
    StoredValues.read(
        kv,
        request.records(),
        (record, stored) -> {
          if (!StoredValues.isEqual(record, stored)) {
            different.add(record);
          }
        });
    return different;
  }
}
