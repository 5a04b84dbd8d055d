package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import org.jspecify.annotations.Nullable;
import org.mapdb.Atomic;
import org.mapdb.DB;
import org.mapdb.Serializer;

/**
 * The record that a clean close leaves in a tree's file. Its position proves that the file belongs
 * to a {@link CleanShutdownMarker}. The record is emptied when the file is opened.
 *
 * <pre>
 *   7 × i64 position | i64 free bytes of the file
 * </pre>
 */
final class ClosingRecord {
  private ClosingRecord() {}

  static void write(DB db, Position position, long freeBytes) {
    ByteWriter out = new ByteWriter(64);
    position.write(out);
    record(db).set(out.i64(freeBytes).toByteArray());
  }

  /** Checks and empties the record, and returns the free bytes. */
  static long take(DB db, Position expected) {
    Atomic.Var<byte[]> record = record(db);
    byte @Nullable [] bytes = record.get();
    if (bytes == null) {
      throw new StoreDamagedException("the tree was not closed cleanly");
    }
    ByteReader in = new ByteReader(bytes);
    if (!Position.read(in).equals(expected)) {
      throw new StoreDamagedException("the tree was closed at another position than the marker's");
    }
    long freeBytes = in.i64();
    record.set(null);
    return freeBytes;
  }

  private static Atomic.Var<byte[]> record(DB db) {
    return db.atomicVar("closing", Serializer.BYTE_ARRAY).createOrOpen();
  }
}
