package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.locks.StampedLock;
import java.util.zip.CRC32C;
import kotlin.collections.LongIterator;
import org.jspecify.annotations.Nullable;
import org.mapdb.DBException;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.StoreBinary;
import org.mapdb.StoreBinaryGetLong;
import org.mapdb.StoreDirect;

/**
 * A MapDB store whose records end with a checksum: the CRC32C of the record, XOR its id. A damaged
 * record, or a damaged pointer that leads to another record, fails with a {@link
 * StoreDamagedException}.
 *
 * <p>A record is copied into a reused buffer, and is checked and parsed there. A check in the
 * mapped file would miss a bit that flips just after it, and an unreadable page would end the JVM
 * inside the CRC routine.
 *
 * <p>One thread writes; any number read.
 */
final class CheckedStore implements StoreBinary {
  /** A serializer that passes an array of its own avoids a copy by leaving this much free. */
  static final int CHECKSUM_BYTES = Integer.BYTES;

  private static final ThreadLocal<RecordBuffer> READER_BUFFER =
      ThreadLocal.withInitial(RecordBuffer::new);

  /** What {@link #getNode} returns if nodes were merged since its stamp. */
  static final long MERGED = -2;

  /**
   * Locked for writing during each merge of two nodes. A merge frees a node, and MapDB reuses its
   * id at once. So the id of a node is valid only as long as the stamp under which it was found.
   * Readers use optimistic stamps, and after a merge repeat one descent under the read lock.
   */
  final StampedLock merges = new StampedLock();

  private final StoreDirect store;
  private final FreeLists freeLists;
  private final RecordBuffer writerBuffer = new RecordBuffer();
  private final WriterCache cache = new WriterCache();

  CheckedStore(StoreDirect store, TreeVolume volume) {
    this.freeLists = new FreeLists(store, volume);
    this.store = store;
  }

  /** The store beneath, for a reader that calls {@link #check} on its own copy of a record. */
  StoreDirect unchecked() {
    return store;
  }

  /** Compares the CRC of a record's content with the checksum at the record's end. */
  static void check(long recid, CRC32C content, int stored) {
    if (checksum(recid, content) != stored) {
      throw new StoreDamagedException("record " + recid + " of the tree fails its checksum");
    }
  }

  private static int checksum(long recid, CRC32C content) {
    return (int) content.getValue() ^ Long.hashCode(recid);
  }

  /** MapDB has found a damaged entry in its index or in its lists of free space. */
  static StoreDamagedException damaged(long recid, RuntimeException cause) {
    return new StoreDamagedException("record " + recid + " of the tree can't be located", cause);
  }

  @Override
  public <R> @Nullable R get(long recid, Serializer<R> serializer) {
    try {
      return store.get(recid, new Checked<>(recid, serializer));
    } catch (DBException | IndexOutOfBoundsException e) {
      throw damaged(recid, e);
    }
  }

  /** The reader's input is valid only during the call. */
  @Override
  public long getBinaryLong(long recid, StoreBinaryGetLong reader) {
    return read(recid, reader, READER_BUFFER.get());
  }

  /**
   * As {@link #getBinaryLong}, for a node that may have been freed.
   *
   * @param stamp of {@link #merges}; if it has become invalid, the reader is not called
   */
  long getNode(long recid, StoreBinaryGetLong reader, long stamp) {
    RecordBuffer buffer = READER_BUFFER.get();
    try {
      long size = store.getBinaryLong(recid, buffer);
      return merges.validate(stamp)
          ? reader.get(buffer.checked(recid, size), (int) size - CHECKSUM_BYTES)
          : MERGED;
    } catch (DBException.GetVoid freed) {
      if (merges.validate(stamp)) {
        throw damaged(recid, freed);
      }
      return MERGED;
    } catch (DBException | IndexOutOfBoundsException e) {
      throw damaged(recid, e);
    } catch (IOException e) {
      throw new DBException.SerializationError(e);
    }
  }

  /** As {@link #getBinaryLong}, for the writer: the input is valid until its next such call. */
  long getForUpdate(long recid, StoreBinaryGetLong reader) {
    DataInput2.ByteBuffer cached = cache.get(recid);
    if (cached == null) {
      return read(recid, reader, writerBuffer);
    }
    try {
      return reader.get(cached, cached.buf.capacity());
    } catch (IOException e) {
      throw new DBException.SerializationError(e);
    }
  }

  private long read(long recid, StoreBinaryGetLong reader, RecordBuffer buffer) {
    try {
      long size = store.getBinaryLong(recid, buffer);
      DataInput2 record = buffer.checked(recid, size);
      int length = (int) size - CHECKSUM_BYTES;
      if (buffer == writerBuffer) {
        cache.offer(recid, buffer.copy.buf.array(), length);
      }
      return reader.get(record, length);
    } catch (DBException | IndexOutOfBoundsException e) {
      throw damaged(recid, e);
    } catch (IOException e) {
      throw new DBException.SerializationError(e);
    }
  }

  @Override
  public long preallocate() {
    try {
      return store.preallocate();
    } catch (DBException.DataCorruption | DBException.VolumeEOF | IndexOutOfBoundsException e) {
      throw new StoreDamagedException("the tree's list of free records is damaged", e);
    }
  }

  @Override
  public <R> long put(@Nullable R record, Serializer<R> serializer) {
    long recid = preallocate();
    update(recid, record, serializer);
    return recid;
  }

  @Override
  public <R> void update(long recid, @Nullable R record, Serializer<R> serializer) {
    cache.remove(recid);
    try {
      store.update(recid, record, new Checked<>(recid, serializer, freeLists));
    } catch (DBException.DataCorruption | DBException.VolumeEOF | DBException.GetVoid e) {
      throw damaged(recid, e);
    }
  }

  @Override
  public <R> boolean compareAndSwap(
      long recid, @Nullable R expected, @Nullable R next, Serializer<R> serializer) {
    cache.remove(recid);
    return store.compareAndSwap(recid, expected, next, new Checked<>(recid, serializer));
  }

  @Override
  public <R> void delete(long recid, Serializer<R> serializer) {
    cache.remove(recid);
    try {
      freeLists.beforeDelete(recid);
      store.delete(recid, serializer);
    } catch (DBException.DataCorruption | DBException.VolumeEOF | DBException.GetVoid e) {
      throw damaged(recid, e);
    }
  }

  @Override
  public void commit() {
    store.commit();
  }

  @Override
  public void compact() {
    throw new UnsupportedOperationException("a tree is compacted by copying it");
  }

  @Override
  public void verify() {
    throw new UnsupportedOperationException("a tree is verified by reading it");
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public boolean isClosed() {
    return store.isClosed();
  }

  @Override
  public boolean isReadOnly() {
    return store.isReadOnly();
  }

  @Override
  public boolean isThreadSafe() {
    return store.isThreadSafe();
  }

  @Override
  public void checkThreadSafe() {
    store.checkThreadSafe();
  }

  @Override
  public boolean fileLoad() {
    return store.fileLoad();
  }

  @Override
  public LongIterator getAllRecids() {
    return store.getAllRecids();
  }

  @Override
  public Iterable<String> getAllFiles() {
    return store.getAllFiles();
  }

  /**
   * Adds the checksum to what another serializer writes, and checks it before that one reads.
   *
   * @param freeLists of an update, which learn the new size just before MapDB writes
   */
  private record Checked<R>(long recid, Serializer<R> content, @Nullable FreeLists freeLists)
      implements Serializer<R> {
    Checked(long recid, Serializer<R> content) {
      this(recid, content, null);
    }

    @Override
    public void serialize(DataOutput2 out, R record) throws IOException {
      content.serialize(out, record);
      if (out.buf.length - out.pos < CHECKSUM_BYTES) {
        out.buf = Arrays.copyOf(out.buf, out.pos + CHECKSUM_BYTES);
      }
      CRC32C crc = new CRC32C();
      crc.update(out.buf, 0, out.pos);
      DataIO.putInt(out.buf, out.pos, checksum(recid, crc));
      out.pos += CHECKSUM_BYTES;
      if (freeLists != null) {
        freeLists.beforeUpdate(recid, out.pos);
      }
    }

    @Override
    public R deserialize(DataInput2 input, int size) throws IOException {
      RecordBuffer buffer = READER_BUFFER.get();
      return content.deserialize(
          buffer.checked(recid, buffer.get(input, size)), size - CHECKSUM_BYTES);
    }

    @Override
    public boolean equals(R first, R second) {
      return content.equals(first, second);
    }
  }

  /** The copy of one record. It grows to the largest node that its thread has read. */
  private static final class RecordBuffer implements StoreBinaryGetLong {
    private DataInput2.ByteBuffer copy = allocate(4 << 10);

    private static DataInput2.ByteBuffer allocate(int bytes) {
      return new DataInput2.ByteBuffer(ByteBuffer.allocate(bytes), 0);
    }

    /** Copies a record and returns its size. */
    @Override
    public long get(DataInput2 input, int size) {
      if (copy.buf.capacity() < size) {
        copy = allocate(size + size / 4);
      }
      BlockSerializer.buffer(input).get(input.getPos(), copy.buf.array(), 0, size);
      return size;
    }

    DataInput2 checked(long recid, long size) {
      if (size < CHECKSUM_BYTES) {
        throw new StoreDamagedException("record " + recid + " of the tree is empty");
      }
      int length = (int) size - CHECKSUM_BYTES;
      CRC32C crc = new CRC32C();
      crc.update(copy.buf.array(), 0, length);
      check(recid, crc, copy.buf.getInt(length));
      copy.pos = 0;
      return copy;
    }
  }
}
