package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.platform.file.Checksums;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.memory.DirectBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A mapped file of tree records. It is first open, and has a {@link SlotTable}. It is then frozen,
 * so that no record changes, and finally sealed with the list of its records.
 *
 * <pre>
 *   slots | per record: id:i32 offset:i32 size:i32
 * </pre>
 *
 * The {@link StoreManifest} has the lengths of both parts, and the list's checksum. Blocks are
 * allocated by writing zeros through the channel, since a full disk is an exception there but a
 * fatal signal in mapped memory.
 *
 * <p>The lock of the {@link RecordStore} guards the slots and the live bytes.
 */
final class Segment {
  static final String PREFIX = "tree-";
  static final String SUFFIX = ".mapdb";

  private static final int MAX_CLAIM_BYTES = 256 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(MAX_CLAIM_BYTES);

  /** A list is read and written in pieces, since a thread caches its largest native buffer. */
  private static final int PIECE_BYTES = 64 << 10;

  /** A sealed segment, as the manifest lists it. */
  record Listing(long number, int slotBytes, int records, int listChecksum) {
    long fileBytes() {
      return slotBytes + (long) records * SlotTable.ENTRY_BYTES;
    }
  }

  /** Receives the entries of a list. */
  interface Entries {
    void accept(int id, int offset, int size) throws IOException;
  }

  final long number;

  /** Its place in the table of {@link Segments}, which is reused after its deletion. */
  final int handle;

  final Path file;
  final MappedByteBuffer map;
  final PageCache.MappedFile pages;

  /** The capacity of the slots whose records are current. */
  long liveBytes;

  private boolean isOpen;
  private int claimed;
  private volatile int slotBytes;

  // Both are null once the file is sealed.
  private @Nullable SlotTable slots;
  private @Nullable FileChannel channel;

  private volatile @Nullable Listing listing;
  private volatile boolean isSynced;

  private Segment(Path file, long number, int handle, MappedByteBuffer map, PageCache cache) {
    this.file = file;
    this.number = number;
    this.handle = handle;
    this.map = map;
    this.pages = cache.of(file, map, this::slotBytes);
  }

  static Path path(Path directory, long number) {
    return directory.resolve(PREFIX + number + SUFFIX);
  }

  /** Creates a sparse file for so many bytes of slots. */
  static Segment create(Path directory, long number, int handle, int limit, PageCache cache)
      throws IOException {
    Path file = path(directory, number);
    FileChannel channel = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, READ, WRITE);
    try {
      MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_WRITE, 0, limit);
      Segment segment = new Segment(file, number, handle, map, cache);
      segment.channel = channel;
      segment.slots = new SlotTable(limit);
      segment.isOpen = true;
      return segment;
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /** Maps a file that a checkpoint has listed, without reading it. */
  static Segment open(Path directory, Listing listing, int handle, PageCache cache)
      throws IOException {
    Path file = path(directory, listing.number());
    try (FileChannel channel = FileChannel.open(file, READ)) {
      if (channel.size() != listing.fileBytes()) {
        throw new StoreDamagedException(file.getFileName() + " has another size than is listed");
      }
      MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, listing.slotBytes());
      Segment segment = new Segment(file, listing.number(), handle, map, cache);
      segment.slotBytes = listing.slotBytes();
      segment.listing = listing;
      segment.isSynced = true;
      return segment;
    }
  }

  int slotBytes() {
    return slotBytes;
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean isSynced() {
    return isSynced;
  }

  /** For an open segment. */
  SlotTable slots() {
    return Objects.requireNonNull(slots);
  }

  /** Adds a free slot for a record of a size; false if the segment is full. */
  boolean grow(int size) throws IOException {
    int end = slots().end() + slots().growth(size);
    if (end == slots().end()) {
      return false;
    }
    while (claimed < end) {
      // The steps grow with the file, since most segments stay small.
      int step = Math.min(MAX_CLAIM_BYTES, Math.max(end - claimed, claimed));
      ByteBuffer zeros = ZEROS.duplicate().limit(Math.min(step, map.capacity() - claimed));
      claimed += Objects.requireNonNull(channel).write(zeros, claimed);
    }
    // Only now, so that a full disk leaves no slot without blocks.
    slots().grow(size);
    slotBytes = end;
    return true;
  }

  void freeze() {
    isOpen = false;
  }

  /** Appends the list to a frozen segment, unless it has one. After a failure it can be retried. */
  synchronized Listing seal() throws IOException {
    Listing sealed = listing;
    if (sealed != null) {
      return sealed;
    }
    byte[] list = slots().list();
    sealed =
        new Listing(number, slotBytes, list.length / SlotTable.ENTRY_BYTES, Checksums.crc32c(list));
    FileChannel writable = Objects.requireNonNull(channel);
    for (int at = 0; at < list.length; ) {
      int length = Math.min(PIECE_BYTES, list.length - at);
      at += writable.write(ByteBuffer.wrap(list, at, length), (long) slotBytes + at);
    }
    writable.truncate(sealed.fileBytes());
    listing = sealed;
    slots = null;
    channel = null;
    writable.close();
    return sealed;
  }

  /**
   * Makes a sealed segment durable.
   *
   * @param beforeStep may throw to end the work
   */
  void sync(Runnable beforeStep) throws IOException {
    if (!isSynced) {
      DurableFiles.syncMapped(file, map, slotBytes, beforeStep);
      isSynced = true;
    }
  }

  /** Reads and verifies the list of a frozen segment. Its records may have been replaced since. */
  void forEach(Entries entries) throws IOException {
    Listing sealed = seal();
    byte[] list = new byte[sealed.records() * SlotTable.ENTRY_BYTES];
    try (FileChannel reader = FileChannel.open(file, READ)) {
      for (int at = 0, read = 0; at < list.length && read >= 0; at += read) {
        int length = Math.min(PIECE_BYTES, list.length - at);
        read = reader.read(ByteBuffer.wrap(list, at, length), (long) sealed.slotBytes() + at);
      }
    }
    if (Checksums.crc32c(list) != sealed.listChecksum()) {
      throw new StoreDamagedException(file.getFileName() + ": its list fails its checksum");
    }
    for (ByteBuffer in = ByteBuffer.wrap(list); in.hasRemaining(); ) {
      entries.accept(in.getInt(), in.getInt(), in.getInt());
    }
  }

  /** Unmaps the file. There must be no readers left. */
  synchronized void close() throws IOException {
    DirectBuffers.free(map);
    try (pages) {
      if (channel != null) {
        channel.close();
      }
    }
  }
}
