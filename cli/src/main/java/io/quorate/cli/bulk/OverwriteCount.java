package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.output.Units;
import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.Kv;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the existing keys that a dry run would overwrite. A dry run needs no cluster, so a failure
 * only leaves the number unknown. Thread-safe.
 */
final class OverwriteCount implements WindowWriter.Sender {
  private static final int MAX_KEYS = 10_000;
  private static final int BATCH_KEYS = 100;

  private final Set<ByteString> keys = new LinkedHashSet<>();

  @Override
  public synchronized void send(
      ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections) {
    for (NumberedRecord record : request.records()) {
      if (keys.size() <= MAX_KEYS) {
        keys.add(ByteString.copyFrom(record.key()));
      }
    }
  }

  /** Reads the keys; null if that is not possible. */
  synchronized @Nullable Long read(Supplier<Kv> connection, Shell shell) {
    String reason = "the file has more than " + Units.count(MAX_KEYS, "key");
    try {
      if (keys.size() <= MAX_KEYS) {
        return existing(connection.get(), keys.stream().map(ByteString::toByteArray).toList());
      }
    } catch (QuorateException | CliException e) {
      reason = String.valueOf(e.getMessage());
    }
    shell.say("the keys that would be overwritten were not counted: " + reason);
    return null;
  }

  private static long existing(Kv kv, List<byte[]> keys) {
    long existing = 0;
    for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
      Batch batch = new Batch();
      keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS)).forEach(batch::get);
      int index = from;
      for (BatchResult result : kv.batch(batch)) {
        // A response has room for only some large values, so other errors are tried alone.
        if (result.ok()
            || (result.error() != ErrorCode.NOT_FOUND && kv.get(keys.get(index)).isPresent())) {
          existing++;
        }
        index++;
      }
    }
    return existing;
  }
}
