package io.quorate.storage.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The segments, the last of which is written.
 *
 * <p>Records gather in a buffer, so that a commit is one write. One that does not fit the buffer is
 * written in several: whether it is whole is what its checksum says. A segment that is left is
 * forced first: a force of the next one then covers all that was written, and no hole can lie
 * before a record that was acknowledged.
 *
 * <p>One thread at a time uses it, but any may {@link #read}. After an exception nothing may be
 * appended.
 */
final class WriteAheadLog implements AutoCloseable {
  static final int BUFFER_BYTES = 1 << 20;

  private static final byte[] ZEROS = new byte[WalFormat.ALIGNMENT];

  private final WalPool pool;
  private final LogIndex index;
  private final long incarnation;
  private final ConcurrentSkipListMap<Long, WalSegment> segments = new ConcurrentSkipListMap<>();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private long sequence;
  private long bytes;
  // Of the last segment.
  private @Nullable WalFile file;
  private long fileBytes;
  private long position;
  private boolean dirty;
  private int syncs;

  /**
   * Begins a segment, durably: the incarnation is on disk before any record of it.
   *
   * @param index of all records before
   * @param before segments that former processes wrote
   * @param incarnation greater than that of any record in any file
   * @param sequence of the last record before
   */
  WriteAheadLog(
      WalPool pool, LogIndex index, Collection<WalSegment> before, long incarnation, long sequence)
      throws IOException {
    this.pool = pool;
    this.index = index;
    this.incarnation = incarnation;
    this.sequence = sequence;
    for (WalSegment segment : before) {
      segments.put(segment.number(), segment);
      bytes += segment.bytes();
    }
    begin(0);
    sync();
  }

  /** Adds a record and applies it to the index; {@link #sync} gives it to the disk. */
  void append(LogChange change) throws IOException {
    if (position + buffer.position() + WalFormat.recordBytes(change.bytes()) > fileBytes) {
      begin(change.bytes());
    }
    index.number(change);
    int at = put(change);
    if (change.kind() == LogChange.COPY) {
      // Its entry may be read at once, unlike those whose writers wait for the sync.
      write();
    }
    index.apply(ByteBuffer.wrap(change.head()), segments.lastKey(), at);
  }

  private void begin(int payloadBytes) throws IOException {
    sync();
    if (file != null) {
      file.close();
      pool.noteBytesPerSync(position / syncs);
      syncs = 0;
    }
    LogChange table = index.table();
    WalPool.Taken taken =
        pool.take(
            WalFormat.HEADER_BYTES
                + WalFormat.recordBytes(table.bytes())
                + WalFormat.recordBytes(payloadBytes));
    file = taken.file();
    fileBytes = taken.bytes();
    position = 0;
    bytes += fileBytes;
    segments.put(taken.number(), new WalSegment(taken.path(), taken.number(), fileBytes));
    put(WalFormat.header(incarnation, taken.number(), sequence + 1), WalFormat.HEADER_BYTES);
    var unused = put(table);
  }

  /** Returns where the payload begins in the segment. */
  private int put(LogChange change) throws IOException {
    sequence++;
    put(WalFormat.recordHeader(incarnation, sequence, change), WalFormat.RECORD_HEADER_BYTES);
    int at = Math.toIntExact(position + buffer.position());
    put(change.head(), change.head().length);
    for (byte[] entry : change.entries()) {
      put(entry, entry.length);
    }
    int length = change.bytes();
    long padding = WalFormat.recordBytes(length) - WalFormat.RECORD_HEADER_BYTES - length;
    put(ZEROS, (int) padding);
    return at;
  }

  private void put(byte[] source, int length) throws IOException {
    for (int from = 0; from < length; ) {
      int count = Math.min(buffer.remaining(), length - from);
      buffer.put(source, from, count);
      from += count;
      if (!buffer.hasRemaining()) {
        write();
      }
    }
  }

  private void write() throws IOException {
    if (file != null && buffer.position() > 0) {
      buffer.flip();
      int count = buffer.remaining();
      file.write(buffer, position);
      buffer.clear();
      position += count;
      dirty = true;
    }
  }

  /** What was appended is on disk when it returns. */
  void sync() throws IOException {
    write();
    force();
  }

  private void force() throws IOException {
    if (file != null && dirty) {
      file.force();
      dirty = false;
      syncs++;
    }
  }

  /** A synced entry; null when the log does not have it. */
  byte @Nullable [] read(GroupIndex group, long entry) throws IOException {
    while (true) {
      GroupIndex.Place place = group.place(entry);
      if (place == null) {
        return null;
      }
      WalSegment segment = segments.get(place.segment());
      byte[] read = segment == null ? null : segment.read(place.at(), place.size());
      // Its segment may have been given up meanwhile, and overwritten: then it lies elsewhere.
      if (place.equals(group.place(entry))) {
        if (read == null) {
          throw new IOException("the log is closed");
        }
        return read;
      }
    }
  }

  /** The size of all segments. */
  long bytes() {
    return bytes;
  }

  /** The first segment; null when it is the one that is written. */
  @Nullable WalSegment oldest() {
    return segments.size() == 1 ? null : segments.firstEntry().getValue();
  }

  /** Gives up the oldest segment, whose entries nobody needs. */
  WalSegment release() throws IOException {
    // What they were dropped or copied by is durable before they go.
    sync();
    WalSegment oldest = segments.pollFirstEntry().getValue();
    bytes -= oldest.bytes();
    return oldest;
  }

  /** Writes nothing more. */
  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
    for (WalSegment segment : segments.values()) {
      segment.close();
    }
  }
}
