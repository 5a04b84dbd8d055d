package io.quorate.cli.bulk;

import io.quorate.cli.ExitCode;
import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.Kv;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Sends a batch of puts until each is acknowledged or rejected.
 *
 * <p>It retries with exponential backoff, for as long as {@code retryFor}. After an unknown
 * outcome, it resends the whole batch under the same idempotency key, so that no put is applied
 * twice. Thread-safe.
 */
public record BatchSender(Kv kv, Duration retryFor) {
  /** Receives the lines that the server rejects. */
  public interface Rejections {
    void reject(long line, String why);
  }

  /**
   * Blocks until each put is acknowledged or rejected.
   *
   * @param numbers the input line number of each put, in order
   * @throws QuorateException if the whole batch is rejected, or the retry time has run out
   */
  public void send(Batch puts, long[] numbers, Rejections rejections) throws InterruptedException {
    Batch batch = puts;
    long[] lines = numbers;
    String idempotencyKey = UUID.randomUUID().toString();
    Backoff backoff = new Backoff(retryFor);
    while (true) {
      Batch attempt = batch;
      String key = idempotencyKey;
      List<BatchResult> results = backoff.retry(() -> kv.batch(attempt, key));
      int[] again =
          IntStream.range(0, results.size()).filter(i -> isTransient(results.get(i))).toArray();
      boolean isUnknown =
          results.stream().anyMatch(one -> one.error() == ErrorCode.OUTCOME_UNKNOWN);
      if (again.length == 0 || !(isUnknown || backoff.mayBeApplied())) {
        report(results, lines, rejections);
        if (again.length == 0) {
          return;
        } else if (again.length < batch.size()) {
          backoff.reset();
        }
        batch = batch.subset(again);
        long[] sent = lines;
        lines = Arrays.stream(again).mapToLong(index -> sent[index]).toArray();
        idempotencyKey = UUID.randomUUID().toString();
      }
      backoff.pause(
          isUnknown
              ? ErrorCode.OUTCOME_UNKNOWN.error("some puts of a batch may have been applied")
              : unavailable(results.get(again[0])));
    }
  }

  private static boolean isTransient(BatchResult result) {
    ErrorCode error = result.error();
    return error != null && error.isTransient();
  }

  private static void report(List<BatchResult> results, long[] lines, Rejections rejections) {
    for (int i = 0; i < results.size(); i++) {
      BatchResult result = results.get(i);
      ErrorCode error = result.error();
      if (error == null || error.isTransient()) {
        continue;
      }
      if (ExitCode.of(error) == ExitCode.NOT_ALLOWED) {
        // Every other line would be denied too.
        throw error.error(detail(error, result));
      }
      rejections.reject(lines[i], error.code() + ": " + detail(error, result));
    }
  }

  private static QuorateException unavailable(BatchResult result) {
    ErrorCode error = Objects.requireNonNull(result.error());
    return ErrorCode.UNAVAILABLE.error(
        "the cluster rejects writes: " + error.code() + ": " + detail(error, result));
  }

  private static String detail(ErrorCode error, BatchResult result) {
    return Objects.requireNonNullElse(result.detail(), error.title());
  }
}
