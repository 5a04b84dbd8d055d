package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.StampedLock;
import java.util.zip.CRC32C;
import kotlin.collections.LongIterator;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.StoreBinary;
import org.mapdb.StoreBinaryGetLong;

/**
 * MapDB's view of a {@link RecordStore}, whose records end with a checksum: the CRC32C of the
 * record, XOR its id. A damaged record, or a damaged pointer that leads to another record, fails
 * with a {@link StoreDamagedException}.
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
   * Locked for writing while the bound between two nodes moves or goes. A merge frees a node, and
   * its id is reused at once. So the id of a node is valid only as long as the stamp under which it
   * was found. Readers use optimistic stamps, and after a merge repeat one descent under the read
   * lock.
   */
  final StampedLock merges = new StampedLock();

  final RecordStore records;
  private final RecordBuffer writerBuffer = new RecordBuffer();
  private final WriterCache cache = new WriterCache();

  CheckedStore(RecordStore records) {
    this.records = records;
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

  private static StoreDamagedException absent(long recid) {
    return new StoreDamagedException("record " + recid + " of the tree is missing");
  }

  /** MapDB reserves some ids with null records, which are empty. */
  @Override
  public <R> @Nullable R get(long recid, Serializer<R> serializer) {
    RecordBuffer buffer = READER_BUFFER.get();
    try {
      long size = records.read(recid, buffer);
      return size == 0
          ? null
          : serializer.deserialize(buffer.checked(recid, size), (int) size - CHECKSUM_BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a record in place, with a serializer that calls {@link #check} on its own copy.
   *
   * @return null also if the record was freed
   */
  <R> @Nullable R getUnchecked(long recid, Serializer<R> serializer) {
    AtomicReference<@Nullable R> result = new AtomicReference<>();
    try {
      var _ =
          records.read(
              recid,
              (input, size) -> {
                result.setPlain(serializer.deserialize(input, size));
                return size;
              });
      return result.getPlain();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
      long size = records.read(recid, buffer);
      return merges.validate(stamp)
          ? reader.get(buffer.checked(recid, size), (int) size - CHECKSUM_BYTES)
          : MERGED;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
      throw new UncheckedIOException(e);
    }
  }

  private long read(long recid, StoreBinaryGetLong reader, RecordBuffer buffer) {
    try {
      long size = records.read(recid, buffer);
      DataInput2 record = buffer.checked(recid, size);
      int length = (int) size - CHECKSUM_BYTES;
      if (buffer == writerBuffer) {
        cache.offer(recid, buffer.copy.buf.array(), length);
      }
      return reader.get(record, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public long preallocate() {
    try {
      return records.allocate();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
    DataOutput2 out = new DataOutput2();
    try {
      if (record != null) {
        serializer.serialize(out, record);
        addChecksum(recid, out);
      }
      records.write(recid, out.buf, out.pos);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void addChecksum(long recid, DataOutput2 out) {
    if (out.buf.length - out.pos < CHECKSUM_BYTES) {
      out.buf = Arrays.copyOf(out.buf, out.pos + CHECKSUM_BYTES);
    }
    CRC32C crc = new CRC32C();
    crc.update(out.buf, 0, out.pos);
    DataIO.putInt(out.buf, out.pos, checksum(recid, crc));
    out.pos += CHECKSUM_BYTES;
  }

  @Override
  public <R> void delete(long recid, Serializer<R> serializer) {
    cache.remove(recid);
    records.delete(recid);
  }

  @Override
  public void commit() {
    // MapDB commits its empty catalog. Only a checkpoint makes records durable.
  }

  @Override
  public boolean isThreadSafe() {
    return true;
  }

  @Override
  public void checkThreadSafe() {}

  @Override
  public boolean isClosed() {
    return false;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public <R> boolean compareAndSwap(
      long recid, @Nullable R expected, @Nullable R next, Serializer<R> serializer) {
    throw unused();
  }

  @Override
  public void compact() {
    throw unused();
  }

  @Override
  public void verify() {
    throw unused();
  }

  @Override
  public void close() {
    throw unused();
  }

  @Override
  public boolean fileLoad() {
    throw unused();
  }

  @Override
  public LongIterator getAllRecids() {
    throw unused();
  }

  @Override
  public Iterable<String> getAllFiles() {
    throw unused();
  }

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("a tree does not need this of its store");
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
      if (size == RecordStore.ABSENT) {
        throw absent(recid);
      } else if (size < CHECKSUM_BYTES) {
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
