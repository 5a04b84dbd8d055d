package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.diff.DiffOption;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.proto.error.QuorateException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that a dry run would change, and counts those that it would overwrite. A dry run
 * needs no cluster, so a failure only leaves them unknown. Thread-safe.
 */
final class ImportPreview implements WindowWriter.Sender {
  private static final int MAX_KEYS = 10_000;
  private static final int MAX_BYTES = 16 << 20;

  private final Map<byte[], NumberedRecord> records = new TreeMap<>(Arrays::compareUnsigned);
  private final Shell shell;
  private final DiffOption diff;
  private final boolean skipsEqual;
  private long bytes;
  private long overwritten;
  private long unchanged;

  ImportPreview(Shell shell, DiffOption diff, boolean skipsEqual) {
    this.shell = shell;
    this.diff = diff;
    this.skipsEqual = skipsEqual;
  }

  @Override
  public synchronized void send(
      ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections) {
    for (NumberedRecord record : request.records()) {
      if (records.size() <= MAX_KEYS) {
        bytes += record.value().length;
        records.put(
            record.key(),
            hasValues() ? record : new NumberedRecord(record.line(), record.key(), new byte[0], 0));
      }
    }
  }

  private boolean hasValues() {
    return bytes <= MAX_BYTES;
  }

  /** Prints the changes, and returns the number of overwritten keys; null if they can't be read. */
  synchronized @Nullable Long read(Supplier<Kv> connection) {
    String reason = "the file has more than " + Units.count(MAX_KEYS, "key");
    try {
      if (records.size() <= MAX_KEYS) {
        StoredValues.read(connection.get(), List.copyOf(records.values()), this::compare);
        diff.explain(shell);
        if (!hasValues()) {
          shell.say("the values were not compared: they exceed " + Units.bytes(MAX_BYTES));
        }
        return overwritten;
      }
    } catch (QuorateException | CliException e) {
      reason = String.valueOf(e.getMessage());
    }
    shell.say("the keys that would be overwritten were not counted: " + reason);
    return null;
  }

  /** The number of keys that {@code --skip-equal} would leave alone. */
  synchronized long unchanged() {
    return unchanged;
  }

  private void compare(NumberedRecord record, Optional<KeyValue> stored) {
    boolean isEqual = hasValues() && StoredValues.isEqual(record, stored);
    if (isEqual && skipsEqual) {
      unchanged++;
      return;
    }
    overwritten += stored.isPresent() ? 1 : 0;
    shell.say(
        (stored.isEmpty() ? "create " : "update ")
            + RecordFormatter.text(record.key())
            + (isEqual ? " (the same value)" : ""));
    String lines =
        hasValues() && !isEqual
            ? diff.of(shell, stored.map(KeyValue::requireValue).orElse(new byte[0]), record.value())
            : null;
    if (lines != null) {
      shell.err().print(lines.indent(2));
    }
  }
}
