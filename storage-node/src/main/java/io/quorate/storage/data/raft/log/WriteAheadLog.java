package io.quorate.storage.data.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log: a sequence of segments, of which the last is appended to.
 *
 * <p>Records are buffered, so that a commit is one write. A record larger than the buffer takes
 * several writes; its checksum shows whether it is complete. A segment is synced before the next
 * one begins, so syncing the last one covers all writes, and no hole can precede an acknowledged
 * record.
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
  // State of the last segment.
  private @Nullable WalFile file;
  private long fileBytes;
  private long position;
  private boolean dirty;
  private int syncs;

  /**
   * Starts a segment and syncs it, so the incarnation is on disk before any of its records.
   *
   * @param index the index of all earlier records
   * @param before segments that earlier processes wrote
   * @param incarnation greater than that of any record in any file
   * @param sequence the sequence number of the last existing record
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

  /** Appends a record and applies it to the index; {@link #sync} makes it durable. */
  void append(LogChange change) throws IOException {
    if (position + buffer.position() + WalFormat.recordBytes(change.bytes()) > fileBytes) {
      begin(change.bytes());
    }
    index.number(change);
    int at = put(change);
    if (change.kind() == LogChange.COPY) {
      // A copied entry may be read at once, unlike new ones, whose writers wait for the sync.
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
    var _ = put(table);
  }

  /** Buffers a record and returns the offset of its payload in the segment. */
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

  /** Makes all appended records durable. */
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

  /** Reads a synced entry; null when the log does not have it. */
  byte @Nullable [] read(GroupIndex group, long entry) throws IOException {
    while (true) {
      GroupIndex.EntryLocation place = group.place(entry);
      if (place == null) {
        return null;
      }
      WalSegment segment = segments.get(place.segment());
      byte[] read = segment == null ? null : segment.read(place.at(), place.size());
      // Retry if the entry has moved: its segment may have been recycled during the read.
      if (place.equals(group.place(entry))) {
        if (read == null) {
          throw new IOException("the log is closed");
        }
        return read;
      }
    }
  }

  /** The sequence number of the next record. */
  long nextSequence() {
    return sequence + 1;
  }

  List<WalSegment> newestFirst() {
    return List.copyOf(segments.descendingMap().values());
  }

  /** Begins a new segment if this one is still appended to. */
  void leave(WalSegment segment) throws IOException {
    if (segments.lastKey() == segment.number()) {
      begin(0);
      sync();
    }
  }

  /** The size of all segments. */
  long bytes() {
    return bytes;
  }

  /** The oldest segment; null when it is the active one. */
  @Nullable WalSegment oldest() {
    return segments.size() == 1 ? null : segments.firstEntry().getValue();
  }

  /** Removes the oldest segment, which must have no live entries. */
  WalSegment release() throws IOException {
    // The records that dropped or copied its entries must be durable first.
    sync();
    WalSegment oldest = segments.pollFirstEntry().getValue();
    bytes -= oldest.bytes();
    return oldest;
  }

  /** Closes the files without flushing. */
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
