package io.quorate.storage.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.DBException;
import org.mapdb.volume.ByteBufferVol;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/**
 * The mapped file of a tree. The file grows by being filled with zeros before it is mapped, so that
 * a full disk fails that write and not a later access to memory. MapDB's own mapped volume does the
 * same with a system call for each KiB, which costs more than the bulk insertion that fills it.
 *
 * <p>Thread-safe. The caller guarantees that nobody reads the file when it is closed.
 */
final class TreeVolume extends ByteBufferVol {
  /**
   * Linux may cache a larger write as one unit, and then writes all of that unit to the disk
   * whenever a leaf in it has changed.
   */
  private static final int ZERO_BYTES = 8 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(ZERO_BYTES).asReadOnlyBuffer();

  static final VolumeFactory FACTORY =
      new VolumeFactory() {
        @Override
        public Volume makeVolume(
            String file,
            boolean readOnly,
            long fileLockWait,
            int sliceShift,
            long initialBytes,
            boolean fixedSize) {
          try {
            return open(Path.of(file), sliceShift, initialBytes);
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
      };

  private final Path file;
  private final FileChannel channel;

  private TreeVolume(Path file, FileChannel channel, int sliceShift) {
    super(/* readOnly= */ false, sliceShift, /* cleanerHackEnabled= */ true);
    this.file = file;
    this.channel = channel;
  }

  private static TreeVolume open(Path file, int sliceShift, long initialBytes) throws IOException {
    TreeVolume volume =
        new TreeVolume(file, FileChannel.open(file, CREATE, READ, WRITE), sliceShift);
    try {
      volume.ensureAvailable(Math.max(initialBytes, volume.channel.size()));
      return volume;
    } catch (IOException | RuntimeException e) {
      volume.close();
      throw e;
    }
  }

  @Override
  public void ensureAvailable(long bytes) {
    growLock.lock();
    try {
      while ((long) slices.length * sliceSize < bytes) {
        addSlice();
      }
    } catch (IOException e) {
      throw new DBException.VolumeIOError(e);
    } finally {
      growLock.unlock();
    }
  }

  private void addSlice() throws IOException {
    long start = (long) slices.length * sliceSize;
    long end = start + sliceSize;
    ByteBuffer zeros = ZEROS.duplicate();
    long size = channel.size();
    while (size < end) {
      size += channel.write(zeros.clear().limit((int) Math.min(ZERO_BYTES, end - size)), size);
    }
    ByteBuffer[] more = Arrays.copyOf(slices, slices.length + 1);
    more[slices.length] = channel.map(FileChannel.MapMode.READ_WRITE, start, sliceSize);
    slices = more;
  }

  @Override
  public void truncate(long bytes) {
    throw new UnsupportedOperationException("a tree is compacted by copying it");
  }

  @Override
  public void sync() {
    for (ByteBuffer slice : slices) {
      ((MappedByteBuffer) slice).force();
    }
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    ByteBuffer[] mapped = slices;
    slices = new ByteBuffer[0];
    for (ByteBuffer slice : mapped) {
      MappedFile.unmap((MappedByteBuffer) slice);
    }
    try {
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
