package io.quorate.storage.data.mvcc.mapdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;

/**
 * Checked copies of the small records that a tree's writer has read, which are mostly directory
 * nodes. Each put descends through several of them, and they seldom change. For the writer only.
 */
final class WriterCache {
  private static final int SLOTS = 1_024;
  private static final int MAX_RECORD_BYTES = 384;

  private final long[] recids = new long[SLOTS];
  private final DataInput2.@Nullable ByteBuffer[] records = new DataInput2.ByteBuffer[SLOTS];

  /** Ids are consecutive, and those of directories are evenly spaced, so they are mixed first. */
  private static int slot(long recid) {
    return (int) ((recid * 0x9E37_79B9_7F4A_7C15L) >>> 32) & (SLOTS - 1);
  }

  /** The record, positioned at its start; null if it is not cached. */
  DataInput2.@Nullable ByteBuffer get(long recid) {
    int slot = slot(recid);
    DataInput2.ByteBuffer record = recids[slot] == recid ? records[slot] : null;
    if (record != null) {
      record.pos = 0;
    }
    return record;
  }

  /** Copies a record from the start of an array, unless it is large. */
  void offer(long recid, byte[] bytes, int length) {
    if (length <= MAX_RECORD_BYTES) {
      int slot = slot(recid);
      recids[slot] = recid;
      records[slot] = new DataInput2.ByteBuffer(ByteBuffer.wrap(Arrays.copyOf(bytes, length)), 0);
    }
  }

  /** Must be called before a record is changed or deleted. */
  void remove(long recid) {
    int slot = slot(recid);
    if (recids[slot] == recid) {
      records[slot] = null;
    }
  }
}
