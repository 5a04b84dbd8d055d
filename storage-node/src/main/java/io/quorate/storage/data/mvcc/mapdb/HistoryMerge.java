package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Copies the needed records of some generations into a new one, in key order. Every record is
 * verified before it is copied, so damage ends the merge and never gets a new checksum.
 */
final class HistoryMerge {
  private HistoryMerge() {}

  /**
   * Returns the sealed generation, or null if no record is needed.
   *
   * @param maxRecords an upper bound of the needed records
   * @param isPurged selects the records that are copied without their values
   * @param progress receives the size of each copied record, and may block or throw
   */
  static @Nullable Generation merge(
      Generations sources,
      int maxRecords,
      RecordFilter needed,
      Predicate<HistoryRecord> isPurged,
      Path file,
      IntConsumer progress)
      throws IOException {
    HistoryCursor records = sources.cursor(new byte[0], RevisionReader.NO_END, needed);
    if (records.peek() == null) {
      return null;
    }
    // The records of the sources bound those of the copy, and their indexes bound its index.
    int capacity = sources.list().stream().mapToInt(Generation::usedBytes).sum();
    HistoryLog log = HistoryLog.create(file, capacity + IndexWriter.maxBytes(maxRecords, 0));
    try {
      IndexWriter index = new IndexWriter(maxRecords);
      for (HistoryRecord record = records.next(); record != null; record = records.next()) {
        int offset =
            record.isCreation()
                ? log.appendCreation(record.key(), record.supersededBy(), record.value())
                : log.append(
                    record.key(),
                    record.supersededBy(),
                    record.version(isPurged.test(record)),
                    record.deletion());
        index.add(record, offset);
        progress.accept(record.bytes());
      }
      return new Generation(log, index.finish(log));
    } catch (Throwable e) {
      log.close();
      Files.deleteIfExists(file);
      throw e;
    }
  }
}
