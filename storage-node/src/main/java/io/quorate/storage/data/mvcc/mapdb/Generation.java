package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One file of the history with its index: an {@link ActiveIndex} while the file is written, and a
 * {@link SealedIndex} afterwards. One thread adds, then one seals; any number read, each holding a
 * reference.
 */
final class Generation {
  /** The room for records in a new file; a larger record gets a larger file. */
  private static final int MAX_RECORD_BYTES = 16 << 20;

  /** Sealing sorts a file's keys on the heap. */
  private static final int MAX_KEY_BYTES = 2 << 20;

  private final HistoryLog log;
  private final ReferenceCount refs = new ReferenceCount(this::closeFile);
  private volatile HistoryIndex index;
  private int keyBytes;
  private volatile boolean isSynced;

  /** Set before the last release when the file must not be deleted. */
  private volatile boolean keepFile;

  Generation(HistoryLog log, HistoryIndex index) {
    this.log = log;
    this.index = index;
  }

  static Generation create(Path file, int firstRecordBytes) throws IOException {
    int indexBytes = IndexWriter.maxBytes(ActiveIndex.MAX_RECORDS, ActiveIndex.MAX_RECORDS);
    int capacity = Math.max(MAX_RECORD_BYTES, firstRecordBytes) + indexBytes;
    HistoryLog log = HistoryLog.create(file, capacity);
    return new Generation(log, new ActiveIndex(log));
  }

  /** Opens a sealed file of a checkpoint, and reads only its footer. */
  static Generation open(Path file) throws IOException {
    HistoryLog log = HistoryLog.open(file);
    try {
      Generation opened = new Generation(log, new SealedIndex(log, SealedIndex.Footer.read(log)));
      opened.isSynced = true;
      return opened;
    } catch (Throwable e) {
      log.close();
      throw e;
    }
  }

  boolean fits(int bytes) {
    return index.records() < ActiveIndex.MAX_RECORDS
        && keyBytes < MAX_KEY_BYTES
        && bytes <= MAX_RECORD_BYTES - log.usedBytes();
  }

  /** Adds a record: see {@link HistoryLog#append}. */
  void add(byte[] key, long supersededBy, @Nullable Version version, Stamp deletion)
      throws IOException {
    added(log.append(key, supersededBy, version, deletion), key, supersededBy);
  }

  /** Adds the record of a {@link CreationRun}. */
  void addRun(byte[] firstKey, long revision, byte[] otherKeys) throws IOException {
    added(log.appendCreation(firstKey, revision, otherKeys), firstKey, revision);
  }

  private void added(int offset, byte[] key, long supersededBy) {
    ((ActiveIndex) index).add(offset, HistoryRecord.hash(key), supersededBy);
    keyBytes += key.length;
  }

  /** Sorts the records and writes the index into the file, after the last record was added. */
  void seal() throws IOException {
    ActiveIndex active = (ActiveIndex) index;
    IndexWriter writer = new IndexWriter(active.records());
    for (HistoryRecord record : active.sorted(0, active.records())) {
      writer.add(record, record.offset());
    }
    index = writer.finish(log);
  }

  boolean isSealed() {
    return index instanceof SealedIndex;
  }

  /** Makes a sealed file durable, unless it is; for the holder of a reference. */
  void sync(Runnable beforeStep) throws IOException {
    if (!isSynced) {
      log.sync(beforeStep);
      isSynced = true;
    }
  }

  HistoryIndex index() {
    return index;
  }

  boolean tryRetain() {
    return refs.tryRetain();
  }

  /** The last release deletes the file, unless {@link #keepFile} was called. */
  void release() {
    refs.release();
  }

  long minSupersededBy() {
    return index.minSupersededBy();
  }

  long maxSupersededBy() {
    return index.maxSupersededBy();
  }

  int usedBytes() {
    return log.usedBytes();
  }

  Path file() {
    return log.file;
  }

  /** Keeps the last release from deleting the file. */
  void keepFile() {
    keepFile = true;
  }

  private void closeFile() {
    try {
      log.close();
      if (!keepFile) {
        Files.deleteIfExists(log.file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
