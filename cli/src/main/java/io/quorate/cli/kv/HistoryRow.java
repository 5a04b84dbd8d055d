package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Browse;
import io.quorate.client.KeyValue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * An entry of a key's history with its position. Commands select versions by position, because the
 * revisions of a restored tenant's kept versions can repeat.
 *
 * @param number 1 for the newest
 */
record HistoryRow(long number, Browse.HistoryEntry entry) {
  /** The rows of a key, which are read while they are consumed. */
  static Stream<HistoryRow> of(Browse browse, byte[] key) {
    AtomicLong count = new AtomicLong();
    return browse.history(key).map(entry -> new HistoryRow(count.incrementAndGet(), entry));
  }

  static CliException missing(long number) {
    return CliException.notFound(
        "the key's history has no row " + number + "; `quorate kv history` lists its rows");
  }

  /** Whether this is the value that the key has now. */
  boolean isCurrent() {
    return number == 1 && entry.record() != null && !entry.isKept();
  }

  /** Whether this is a value whose TTL or lease has ended. */
  boolean hasEnded() {
    KeyValue record = entry.record();
    return record != null && record.end().expiresInMs() == 0;
  }

  /** Such as {@code row 2: revision 41 at 2026-12-31T14:05:00Z by ada}. */
  String label() {
    return "row %s: %srevision %s%s"
        .formatted(
            number,
            entry.record() == null ? "deleted in " : "",
            entry.revision(),
            RecordFormatter.modification(entry.time(), entry.author()));
  }
}
