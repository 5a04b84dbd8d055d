package io.quorate.proto.etcd;

import io.quorate.proto.op.Entry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.function.ToLongFunction;

/** Sorts any number of entries by a revision, in a temporary file. Not thread-safe. */
public final class EntrySpool {
  private static final int ORDER_BYTES = 32 << 20;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Five numbers, and the length of the key. */
  private static final int FIXED_BYTES = 5 * Long.BYTES + Integer.BYTES;

  /** The revision to sort by, and the length of the rest. */
  private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

  private final FileChannel file;
  private final ToLongFunction<Entry> revision;
  private final DataOutputStream out;
  private long count;

  /** Receives the sorted entries. */
  public interface Sink<E extends Exception> {
    void accept(Entry entry) throws E;
  }

  /**
   * Creates an empty spool.
   *
   * @param file is empty; the caller closes it
   * @param revision what the entries are sorted by
   */
  public EntrySpool(FileChannel file, ToLongFunction<Entry> revision) {
    this.file = file;
    this.revision = revision;
    this.out =
        new DataOutputStream(
            new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
  }

  public void add(Entry entry) throws IOException {
    out.writeLong(Math.max(0, revision.applyAsLong(entry)));
    out.writeInt(FIXED_BYTES + entry.key().length + entry.value().length);
    out.writeLong(entry.modRevision());
    out.writeLong(entry.createRevision());
    out.writeLong(entry.version());
    out.writeLong(entry.end().expiresInMs());
    out.writeLong(entry.end().leaseId());
    out.writeInt(entry.key().length);
    out.write(entry.key());
    out.write(entry.value());
    count++;
  }

  public long count() {
    return count;
  }

  /** Passes the entries on in order, after the last one was added. */
  public <E extends Exception> void forEach(Sink<E> sink) throws IOException, E {
    out.flush();
    RevisionOrder order = new RevisionOrder(ORDER_BYTES);
    do {
      offerAll(order);
      boolean isSorting = true;
      while (isSorting) {
        isSorting = order.sortStep();
      }
      while (order.hasNext()) {
        ByteBuffer place = ByteBuffer.wrap(order.next().id());
        sink.accept(read(place.getLong(), place.getInt()));
      }
    } while (order.nextPass());
  }

  private void offerAll(RevisionOrder order) throws IOException {
    DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
    long at = 0;
    for (long i = 0; i < count; i++) {
      long sortedBy = in.readLong();
      int length = in.readInt();
      at += HEAD_BYTES;
      order.offer(
          sortedBy,
          ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(at).putInt(length).array());
      in.skipNBytes(length);
      at += length;
    }
  }

  private Entry read(long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        throw new EOFException("a temporary file is truncated");
      }
    }
    long modRevision = bytes.flip().getLong();
    long createRevision = bytes.getLong();
    long version = bytes.getLong();
    Entry.End end = new Entry.End(bytes.getLong(), bytes.getLong());
    byte[] key = new byte[bytes.getInt()];
    byte[] value = new byte[bytes.get(key).remaining()];
    bytes.get(value);
    return new Entry(key, value, modRevision, createRevision, version, end);
  }
}
