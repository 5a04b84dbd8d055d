package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.storage.platform.memory.DirectBuffers;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.mapdb.DBException;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/**
 * The mapped file of a tree. The file grows by being filled with zeros before it is mapped, so that
 * a full disk fails that write and not a later access to memory. MapDB's own mapped volume does the
 * same with a system call for each KiB, which costs more than the bulk insertion that fills it.
 *
 * <p>One thread writes, and first passes the bytes that it overwrites to the {@link UndoLog}. Any
 * number read. The caller guarantees that nobody reads the file when it is closed.
 */
final class TreeVolume extends Volume {
  /**
   * Linux may cache a larger write as one unit, and then writes all of that unit to the disk
   * whenever a leaf in it has changed.
   */
  private static final int ZERO_BYTES = 8 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(ZERO_BYTES).asReadOnlyBuffer();

  /** Linux allows a process 65,530 mappings by default, so one mapping covers several slices. */
  private static final long MAX_MAPPING_BYTES = 64L << 20;

  /** A file grows by at most its size divided by this, or by one slice. */
  private static final int GROWTH_DIVISOR = 16;

  final PageCache pages;
  private final Path file;
  private final FileChannel channel;
  private final int sliceShift;
  private final int sliceSize;
  private volatile PageCache.Slice[] slices = new PageCache.Slice[0];
  private final Queue<MappedByteBuffer> mappings = new ConcurrentLinkedQueue<>();

  // For the writer.
  private @Nullable UndoLog undo;
  private long savedBytes;

  /** Lets MapDB open one volume, and keeps it for the caller. */
  static final class Factory extends VolumeFactory {
    private @Nullable TreeVolume opened;

    TreeVolume opened() {
      return Objects.requireNonNull(opened);
    }

    @Override
    public Volume makeVolume(
        String file,
        boolean readOnly,
        long fileLockWait,
        int sliceShift,
        long initialBytes,
        boolean fixedSize) {
      try {
        opened = open(Path.of(file), sliceShift, initialBytes);
        return opened;
      } catch (IOException e) {
        throw new DBException.VolumeIOError(e);
      }
    }

    @Override
    public boolean exists(@Nullable String file) {
      return file != null && Files.exists(Path.of(file));
    }

    @Override
    public boolean handlesReadonly() {
      return false;
    }
  }

  private TreeVolume(Path file, int sliceShift) throws IOException {
    this.file = file;
    this.channel = FileChannel.open(file, CREATE, READ, WRITE);
    try {
      this.pages = new PageCache(file);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    this.sliceShift = sliceShift;
    this.sliceSize = 1 << sliceShift;
  }

  private static TreeVolume open(Path file, int sliceShift, long initialBytes) throws IOException {
    TreeVolume volume = new TreeVolume(file, sliceShift);
    try {
      volume.ensureAvailable(Math.max(initialBytes, volume.channel.size()));
      return volume;
    } catch (IOException | RuntimeException e) {
      volume.close();
      throw e;
    }
  }

  /**
   * From now on, passes the old content of each write to a log.
   *
   * @param bytes the part of the file that a rollback keeps
   */
  void keepOverwritten(@Nullable UndoLog log, long bytes) {
    undo = log;
    savedBytes = bytes;
  }

  /** The slice of a range that is about to be accessed. */
  private ByteBuffer slice(long offset, int length) {
    PageCache.Slice[] mapped = slices;
    long number = offset >>> sliceShift;
    if (number >= mapped.length) {
      throw new DBException.VolumeEOF("offset " + offset + " is beyond the end of " + file);
    }
    return pages.cached(mapped[(int) number], inSlice(offset), length);
  }

  private int inSlice(long offset) {
    return (int) offset & (sliceSize - 1);
  }

  /** MapDB allocates whole pages, and no write crosses the end of a page. */
  private ByteBuffer sliceToWrite(long offset, int length) {
    ByteBuffer slice = slice(offset, length);
    if (undo != null && offset < savedBytes) {
      undo.keep(offset, slice, inSlice(offset), length);
    }
    return slice;
  }

  @Override
  public void putLong(long offset, long value) {
    sliceToWrite(offset, Long.BYTES).putLong(inSlice(offset), value);
  }

  @Override
  public void putInt(long offset, int value) {
    sliceToWrite(offset, Integer.BYTES).putInt(inSlice(offset), value);
  }

  @Override
  public void putByte(long offset, byte value) {
    sliceToWrite(offset, 1).put(inSlice(offset), value);
  }

  @Override
  public void putData(long offset, byte[] source, int from, int length) {
    sliceToWrite(offset, length).put(inSlice(offset), source, from, length);
  }

  @Override
  public void putData(long offset, ByteBuffer source) {
    int length = source.remaining();
    sliceToWrite(offset, length).put(inSlice(offset), source, source.position(), length);
    source.position(source.limit());
  }

  @Override
  public void clear(long start, long end) {
    for (long at = start; at < end; at += ZERO_BYTES) {
      int length = (int) Math.min(ZERO_BYTES, end - at);
      sliceToWrite(at, length).put(inSlice(at), ZEROS, 0, length);
    }
  }

  @Override
  public long getLong(long offset) {
    return slice(offset, Long.BYTES).getLong(inSlice(offset));
  }

  @Override
  public int getInt(long offset) {
    return slice(offset, Integer.BYTES).getInt(inSlice(offset));
  }

  @Override
  public byte getByte(long offset) {
    return slice(offset, 1).get(inSlice(offset));
  }

  @Override
  public void getData(long offset, byte[] target, int from, int length) {
    slice(offset, length).get(inSlice(offset), target, from, length);
  }

  @Override
  public DataInput2 getDataInput(long offset, int length) {
    return new DataInput2.ByteBuffer(slice(offset, length), inSlice(offset));
  }

  @Override
  public boolean isSliced() {
    return true;
  }

  @Override
  public int sliceSize() {
    return sliceSize;
  }

  @Override
  public synchronized void ensureAvailable(long bytes) {
    try {
      while ((long) slices.length * sliceSize < bytes) {
        addMapping();
      }
    } catch (IOException e) {
      throw new DBException.VolumeIOError(e);
    }
  }

  private void addMapping() throws IOException {
    long start = (long) slices.length * sliceSize;
    long size = channel.size();
    // Opening a file must not grow it, because the disk may be full.
    long wanted = size > start ? size - start : start / GROWTH_DIVISOR;
    int count = (int) Math.max(1, Math.min(wanted, MAX_MAPPING_BYTES) / sliceSize);
    long end = start + (long) count * sliceSize;
    ByteBuffer zeros = ZEROS.duplicate();
    while (size < end) {
      size += channel.write(zeros.clear().limit((int) Math.min(ZERO_BYTES, end - size)), size);
    }
    MappedByteBuffer mapping = channel.map(FileChannel.MapMode.READ_WRITE, start, end - start);
    mappings.add(mapping);
    PageCache.Slice[] more = Arrays.copyOf(slices, slices.length + count);
    for (int i = 0; i < count; i++) {
      more[slices.length + i] =
          new PageCache.Slice(
              mapping.slice(i * sliceSize, sliceSize), start + (long) i * sliceSize);
    }
    slices = more;
  }

  @Override
  public void truncate(long bytes) {
    throw new UnsupportedOperationException("a tree is compacted by copying it");
  }

  @Override
  public void sync() {
    mappings.forEach(MappedByteBuffer::force);
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    slices = new PageCache.Slice[0];
    while (!mappings.isEmpty()) {
      DirectBuffers.free(mappings.remove());
    }
    try (pages) {
      channel.close();
    } catch (IOException e) {
      throw new DBException.VolumeIOError(e);
    }
  }

  @Override
  public long length() {
    return getFile().length();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public File getFile() {
    return file.toFile();
  }

  /** The node's lock on its data directory covers this file. */
  @Override
  public boolean getFileLocked() {
    return false;
  }
}
