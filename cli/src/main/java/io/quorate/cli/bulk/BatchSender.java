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
import java.util.stream.IntStream;

/**
 * Sends a batch of puts until each is acknowledged or rejected.
 *
 * <p>Puts of fixed values are idempotent, so it also retries an unknown outcome, with exponential
 * backoff, for as long as {@code retryFor}. Thread-safe.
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
    Backoff backoff = new Backoff(retryFor);
    while (true) {
      Batch attempt = batch;
      List<BatchResult> results = backoff.retry(() -> kv.batchRepeatable(attempt));
      int[] again = judge(results, lines, rejections);
      if (again.length == 0) {
        return;
      }
      if (again.length < batch.size()) {
        backoff.reset();
      }
      batch = batch.subset(again);
      long[] sent = lines;
      lines = Arrays.stream(again).mapToLong(index -> sent[index]).toArray();
      backoff.pause(unavailable(results.get(again[0])));
    }
  }

  /** Reports rejected lines, and returns the indexes of the operations to retry. */
  private static int[] judge(List<BatchResult> results, long[] lines, Rejections rejections) {
    IntStream.Builder again = IntStream.builder();
    for (int i = 0; i < results.size(); i++) {
      BatchResult result = results.get(i);
      ErrorCode error = result.error();
      if (error == null) {
        continue;
      }
      if (error.isTransient()) {
        again.add(i);
      } else if (ExitCode.of(error) == ExitCode.NOT_ALLOWED) {
        // Every other line would be denied too.
        throw error.error(detail(error, result));
      } else {
        rejections.reject(lines[i], error.code() + ": " + detail(error, result));
      }
    }
    return again.build().toArray();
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
