package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.memory.DirectBuffers;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last {@link Savepoint} of a store, and the old content of everything that was overwritten in
 * the tree's file since then.
 *
 * <p>The file is mapped and never synced. It is of use only while the page cache that the killed
 * process wrote to still exists, so it is tied to the kernel's boot id and to its own inode. A kill
 * can come between any two instructions. Therefore each change becomes valid by a single store to
 * the state word, and the caller overwrites the tree only after that.
 *
 * <pre>
 *   0    i64 magic with the format version | i64 XXH64 of boot id and inode
 *   16   i32 slot of the savepoint, 0 without a savepoint | i32 end of the entries
 *   256  slot 1: i64 XXH64 of the savepoint | i32 its length | savepoint
 *   512  slot 2
 *   768  entries, which are read backwards: old bytes | i64 offset in the tree | i32 length
 * </pre>
 *
 * For the apply thread.
 */
final class UndoLog {
  static final String NAME = "undo";

  /** A run of entries that overwrites more can't be rolled back. */
  static final int MAX_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(UndoLog.class);
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** "QUNDO" and the version of the format. */
  private static final long MAGIC = 0x5155_4E44_4F00_0001L;

  private static final int IDENTITY_AT = 8;
  private static final int STATE_AT = 16;
  private static final int SLOT_BYTES = 256;
  private static final int SLOT_HEAD_BYTES = 12;
  private static final int ENTRIES_AT = 3 * SLOT_BYTES;
  private static final int TRAILER_BYTES = 12;
  private static final int FIRST_CLAIM_BYTES = 16 << 10;
  private static final int NO_SLOT = 0;

  private final Path file;
  private final MappedByteBuffer map;
  private final ByteWriter encoded = new ByteWriter(SLOT_BYTES);
  private int slot = NO_SLOT;
  private int end = ENTRIES_AT;

  /** The bytes that have blocks on the disk. A full disk would fail an access to any others. */
  private int claimed = FIRST_CLAIM_BYTES;

  private int limit = MAX_BYTES;

  private UndoLog(Path file, MappedByteBuffer map) {
    this.file = file;
    this.map = map;
  }

  /** Creates a log without a savepoint. Empty on a system that has no boot id. */
  static Optional<UndoLog> create(Path directory) throws IOException {
    if (!Files.exists(BOOT_ID)) {
      return Optional.empty();
    }
    Path file = directory.resolve(NAME);
    try (FileChannel channel = FileChannel.open(file, CREATE_NEW, READ, WRITE)) {
      ByteBuffer header = ByteBuffer.allocate(FIRST_CLAIM_BYTES);
      header.putLong(0, MAGIC).putLong(IDENTITY_AT, identity(file));
      DurableFiles.writeFully(channel, header);
      return Optional.of(
          new UndoLog(file, channel.map(FileChannel.MapMode.READ_WRITE, 0, MAX_BYTES)));
    }
  }

  private static long identity(Path file) throws IOException {
    Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return XxHash64.hash((Files.readString(BOOT_ID) + inode).getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces the savepoint, and drops the entries. */
  void save(Savepoint savepoint) {
    encoded.clear();
    savepoint.write(encoded);
    int other = slot == 1 ? 2 : 1;
    int at = other * SLOT_BYTES;
    map.putLong(at, XxHash64.hash(encoded.array(), 0, encoded.size()));
    map.putInt(at + Long.BYTES, encoded.size());
    map.put(at + SLOT_HEAD_BYTES, encoded.array(), 0, encoded.size());
    commit(other, ENTRIES_AT);
  }

  /**
   * Keeps bytes of the tree that are about to be overwritten. If they don't fit, the log has no
   * savepoint until the next one.
   *
   * @param offset their offset in the tree's file
   */
  void keep(long offset, ByteBuffer source, int from, int length) {
    if (slot == NO_SLOT) {
      return;
    }
    int newEnd = end + length + TRAILER_BYTES;
    if (newEnd > claimed && !claim(newEnd)) {
      commit(NO_SLOT, ENTRIES_AT);
      return;
    }
    map.put(end, source, from, length);
    map.putLong(end + length, offset).putInt(end + length + Long.BYTES, length);
    commit(slot, newEnd);
  }

  /** The fences keep the compiler from moving other stores across that of the state word. */
  private void commit(int newSlot, int newEnd) {
    slot = newSlot;
    end = newEnd;
    VarHandle.storeStoreFence();
    map.putLong(STATE_AT, (long) newSlot << Integer.SIZE | newEnd);
    VarHandle.storeStoreFence();
  }

  private boolean claim(int bytes) {
    if (bytes > limit) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      ByteBuffer zeros = ByteBuffer.allocate(FIRST_CLAIM_BYTES);
      for (int wanted = Math.min(MAX_BYTES, 2 * Integer.highestOneBit(bytes));
          claimed < wanted;
          claimed += FIRST_CLAIM_BYTES) {
        DurableFiles.writeFully(channel.position(claimed), zeros.clear());
      }
      return true;
    } catch (IOException e) {
      LOG.warn("{} can't grow beyond {} bytes: {}", file, claimed, e.toString());
      limit = claimed;
      return false;
    }
  }

  void close() {
    slot = NO_SLOT;
    DirectBuffers.free(map);
  }

  /**
   * Rolls the tree's file back to the savepoint that a killed process left, and returns that. The
   * log is deleted first, so each savepoint is tried only once.
   *
   * @throws MalformedException if the files can't be rolled back
   */
  static Savepoint rollBack(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    long identity = identity(file);
    ByteBuffer log;
    try (InputStream in = Files.newInputStream(file)) {
      log = ByteBuffer.wrap(in.readNBytes(MAX_BYTES));
    }
    Files.delete(file);
    if (log.limit() < ENTRIES_AT || log.getLong(0) != MAGIC) {
      throw new MalformedException("the undo log is of another format");
    }
    if (log.getLong(IDENTITY_AT) != identity) {
      throw new MalformedException("the machine has restarted, or the files are a copy");
    }
    Savepoint savepoint = savepoint(log);
    try (FileChannel tree = FileChannel.open(StoreFiles.in(directory, savepoint.tree()), WRITE)) {
      undo(log, tree, savepoint.treeBytes());
      // MapDB expects zeros in the space that it allocates.
      tree.truncate(savepoint.treeBytes());
    }
    return savepoint;
  }

  private static Savepoint savepoint(ByteBuffer log) {
    int slot = log.getInt(STATE_AT);
    if (slot == NO_SLOT) {
      throw new MalformedException("the interrupted writes did not fit into the undo log");
    }
    require(slot == 1 || slot == 2);
    int at = slot * SLOT_BYTES + SLOT_HEAD_BYTES;
    int length = log.getInt(at - Integer.BYTES);
    require(length >= 0 && length <= SLOT_BYTES - SLOT_HEAD_BYTES);
    byte[] encoded = new byte[length];
    log.get(at, encoded);
    require(log.getLong(at - SLOT_HEAD_BYTES) == XxHash64.hash(encoded));
    return Savepoint.read(new ByteReader(encoded));
  }

  private static void undo(ByteBuffer log, FileChannel tree, long treeBytes) throws IOException {
    int at = log.getInt(STATE_AT + Integer.BYTES);
    require(at >= ENTRIES_AT && at <= log.limit());
    while (at > ENTRIES_AT) {
      at -= TRAILER_BYTES;
      long offset = log.getLong(at);
      int length = log.getInt(at + Long.BYTES);
      require(length >= 0 && length <= at - ENTRIES_AT);
      require(offset >= 0 && offset <= treeBytes - length);
      at -= length;
      DurableFiles.writeFully(tree.position(offset), log.slice(at, length));
    }
  }

  private static void require(boolean isIntact) {
    if (!isIntact) {
      throw new MalformedException("the undo log is damaged");
    }
  }
}
