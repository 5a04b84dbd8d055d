package io.quorate.storage.data.mvcc.mapdb;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.locks.Lock;
import org.mapdb.DataIO;
import org.mapdb.StoreDirect;
import org.mapdb.StoreDirectAbstract;

/**
 * Makes MapDB's lists of free space reuse their own chunks. MapDB has one list for each size of
 * record, and one of ids. It frees a list's chunk when that is empty, but always takes a new one
 * from the end of the file. A leaf that grows and shrinks would so extend the file by a chunk at
 * each write.
 *
 * <p>Just before MapDB adds to a list without room, this class gives that list a chunk from the
 * free space. MapDB can't take from an empty chunk, so the announced write must follow. For the
 * writer.
 *
 * <pre>
 *   head of a list, in the file's header = u16 used bytes of its first chunk | u48 offset of that chunk
 *   chunk = u16 its size | u48 offset of the next chunk | packed entries | zeros
 * </pre>
 */
final class FreeLists {
  private static final long IDS_HEAD = 64;
  private static final int CHUNK_BYTES = 160;
  private static final int OFFSET_BITS = 48;
  private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
  private static final int MAX_ENTRY_BYTES = 7;
  private static final int ALIGNMENT = 16;

  // A smaller record is stored in the index, and a larger one in several pieces.
  private static final int MIN_RECORD_BYTES = 6;
  private static final int MAX_RECORD_BYTES = 65_520;

  private final StoreDirect store;
  private final TreeVolume volume;
  private final Method allocate;
  private final Lock structure;

  FreeLists(StoreDirect store, TreeVolume volume) {
    this.store = store;
    this.volume = volume;
    try {
      allocate =
          StoreDirectAbstract.class.getDeclaredMethod("allocateData", int.class, boolean.class);
      allocate.setAccessible(true);
      Field lock = StoreDirectAbstract.class.getDeclaredField("structuralLock");
      lock.setAccessible(true);
      structure = (Lock) lock.get(store);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of MapDB allocates space differently", e);
    }
  }

  /** Announces that a record gets new content of this size. */
  void beforeUpdate(long recid, int newBytes) {
    long space = spaceOf(sizeOf(recid));
    if (space != spaceOf(newBytes)) {
      beforeRelease(space);
    }
  }

  /** Announces the deletion of a record. */
  void beforeDelete(long recid) {
    long space = spaceOf(sizeOf(recid));
    if (space > 0) {
      beforeRelease(space);
      makeRoom(IDS_HEAD);
    }
  }

  private long sizeOf(long recid) {
    return store.getBinaryLong(recid, (content, size) -> size);
  }

  /** The size of the one piece that holds a record; 0 if there is no such piece. */
  private static long spaceOf(long bytes) {
    return bytes < MIN_RECORD_BYTES || bytes > MAX_RECORD_BYTES
        ? 0
        : DataIO.roundUp(bytes, ALIGNMENT);
  }

  /** The list that supplies the chunks is left to MapDB. */
  private void beforeRelease(long space) {
    if (space > 0 && space != CHUNK_BYTES) {
      makeRoom(IDS_HEAD + space / ALIGNMENT * Long.BYTES);
    }
  }

  private void makeRoom(long headAt) {
    long head = read(headAt);
    if (head != 0
        && (head >>> OFFSET_BITS) + MAX_ENTRY_BYTES <= read(head & OFFSET_MASK) >>> OFFSET_BITS) {
      return;
    }
    long chunk = allocateChunk();
    volume.clear(chunk, chunk + CHUNK_BYTES);
    // The head is read again, because an allocation frees the rest of a page that is too short.
    write(chunk, CHUNK_BYTES, read(headAt) & OFFSET_MASK);
    write(headAt, Long.BYTES, chunk);
  }

  private long allocateChunk() {
    structure.lock();
    try {
      return (Long) allocate.invoke(store, CHUNK_BYTES, false);
    } catch (ReflectiveOperationException e) {
      // Callers tell a full disk from damage by the type of MapDB's own failure.
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("MapDB did not allocate space", e);
    } finally {
      structure.unlock();
    }
  }

  private long read(long at) {
    return DataIO.parity4Get(volume.getLong(at));
  }

  private void write(long at, long bytes, long offset) {
    volume.putLong(at, DataIO.parity4Set(bytes << OFFSET_BITS | offset));
  }
}
