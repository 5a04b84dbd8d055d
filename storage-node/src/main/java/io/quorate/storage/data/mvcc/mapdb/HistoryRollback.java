package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Opens the history of a killed store as it was at a savepoint. Sealed files are kept. From the
 * others, and from a file with later revisions, the records up to the savepoint are copied into a
 * new file.
 */
record HistoryRollback(History history, long revision) {

  static History run(
      Path directory, Executor sealing, List<HistoryFileList.Entry> files, Savepoint savepoint)
      throws IOException {
    List<Path> sealed = new ArrayList<>();
    Map<Path, Integer> unsealed = new LinkedHashMap<>();
    for (HistoryFileList.Entry entry : files) {
      Path file = StoreFiles.in(directory, entry.name());
      if (entry.isSealed()) {
        sealed.add(file);
      } else {
        // The list is older than the savepoint, unless the file has become full since.
        int saved = entry.name().equals(savepoint.history()) ? savepoint.historyBytes() : 0;
        unsealed.put(file, Math.max(saved, entry.recordBytes()));
      }
    }
    History history = History.open(directory, sealing, sealed, unsealed.keySet());
    try {
      history.syncAllAtClose();
      HistoryRollback rollback = new HistoryRollback(history, savepoint.position().revision());
      rollback.replaceFilesWithLaterRecords();
      for (Map.Entry<Path, Integer> file : unsealed.entrySet()) {
        rollback.replaceUnsealed(file.getKey(), file.getValue());
      }
      history.seal();
      return history;
    } catch (IOException | RuntimeException | Error e) {
      history.discard();
      throw e;
    }
  }

  private void replaceFilesWithLaterRecords() throws IOException {
    List<Generation> later =
        history.unretained().stream().filter(file -> file.maxSupersededBy() > revision).toList();
    RecordFilter saved = new RecordFilter(keyspace -> 0, 0, revision, Long.MAX_VALUE, true);
    try (Generations sources = history.retain(later)) {
      HistoryCursor records = sources.cursor(new byte[0], RevisionReader.NO_END, saved);
      for (HistoryRecord record = records.next(); record != null; record = records.next()) {
        copy(record);
      }
    }
    history.replace(later, null);
  }

  private void replaceUnsealed(Path file, int recordBytes) throws IOException {
    HistoryLog log = HistoryLog.open(file);
    try {
      for (int offset = 0; offset < recordBytes; ) {
        HistoryRecord record = log.record(offset);
        if (record.supersededBy() <= revision) {
          copy(record);
        }
        offset += record.bytes();
      }
    } finally {
      log.close(false);
    }
    Files.delete(file);
  }

  private void copy(HistoryRecord record) throws IOException {
    if (record.isRun()) {
      history.addRun(record.key(), record.value(), record.supersededBy());
    } else {
      history.add(
          record.key(),
          record.isCreation() ? null : record.version(false),
          record.supersededBy(),
          record.deletion());
    }
  }
}
