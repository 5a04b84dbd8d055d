package io.quorate.cli.bulk;

import io.quorate.cli.bulk.BatchSender.Rejections;
import io.quorate.client.Batch;
import io.quorate.client.BulkAdvice;
import io.quorate.client.BulkResult;
import io.quorate.client.BulkWrite;
import io.quorate.client.Kv;
import io.quorate.client.PutOptions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Sends the requests of an import as bulk writes, and as batches of puts where those don't work.
 * Records that a bulk write rejects are sent again as puts: a quota rejects a whole block, while a
 * put gets the result of its own line. Thread-safe.
 */
record BulkSender(Kv kv, BulkAdvice advice, Duration retryFor) implements WindowWriter.Sender {
  /** The responses of an older gateway, or of a proxy that does not pass the request on. */
  private static final Set<ErrorCode> UNSUPPORTED =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.METHOD_NOT_ALLOWED,
          ErrorCode.PAYLOAD_TOO_LARGE,
          ErrorCode.UNSUPPORTED_MEDIA_TYPE);

  /** Asks the gateway for its advice, and returns a sender that follows it. */
  static BulkSender connect(Kv kv, Duration retryFor) throws InterruptedException {
    try {
      return new BulkSender(kv, new Backoff(retryFor).retry(kv::bulkAdvice), retryFor);
    } catch (QuorateException e) {
      if (!UNSUPPORTED.contains(e.code())) {
        throw e;
      }
      return new BulkSender(kv, BulkAdvice.UNAVAILABLE, retryFor);
    }
  }

  @Override
  public void send(ImportRequest request, String idempotencyKey, Rejections rejections)
      throws InterruptedException {
    List<NumberedRecord> rest =
        advice.available() ? sendBulk(request, idempotencyKey) : request.records();
    sendBatches(
        rest.stream().sorted(Comparator.comparingLong(NumberedRecord::line)).toList(), rejections);
  }

  /** Returns the records that were not written. */
  private List<NumberedRecord> sendBulk(ImportRequest request, String idempotencyKey)
      throws InterruptedException {
    BulkWrite write = new BulkWrite(request.bytes());
    for (NumberedRecord record : request.records()) {
      if (record.ttlMs() == 0) {
        write.put(record.key(), record.value());
      } else {
        write.put(record.key(), record.value(), Duration.ofMillis(record.ttlMs()));
      }
    }
    Backoff backoff = new Backoff(retryFor);
    BulkResult result;
    try {
      result = backoff.retry(() -> kv.bulk(write, idempotencyKey));
    } catch (QuorateException e) {
      if (!UNSUPPORTED.contains(e.code())) {
        throw e;
      }
      // During an upgrade, a load balancer may choose an older gateway for any request.
      return request.records();
    }
    for (BulkResult.Rejection rejection : result.rejected()) {
      // A put has another idempotency key, so it would write such a record a second time.
      if (rejection.error() == ErrorCode.OUTCOME_UNKNOWN || backoff.mayBeApplied()) {
        throw ErrorCode.OUTCOME_UNKNOWN.error(
            "a response was lost, and the retry was rejected; its records may have been written");
      }
    }
    return result.rejected().stream()
        .flatMap(rejection -> rejection.records().stream())
        .map(request.records()::get)
        .toList();
  }

  private void sendBatches(List<NumberedRecord> records, Rejections rejections)
      throws InterruptedException {
    for (int from = 0; from < records.size(); ) {
      Batch batch = new Batch();
      for (NumberedRecord record : records.subList(from, records.size())) {
        if (!batch.hasRoomFor(record.key(), record.value())) {
          break;
        }
        batch.put(record.key(), record.value(), options(record));
      }
      List<NumberedRecord> sent = records.subList(from, from + batch.size());
      long[] lines = sent.stream().mapToLong(NumberedRecord::line).toArray();
      new BatchSender(kv, retryFor).send(batch, lines, rejections);
      from += batch.size();
    }
  }

  private static PutOptions options(NumberedRecord record) {
    return record.ttlMs() == 0
        ? PutOptions.DEFAULT
        : PutOptions.DEFAULT.endsAfter(Duration.ofMillis(record.ttlMs()));
  }
}
