package io.quorate.storage.platform.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A long file whose writing can continue after an interruption, even after a power loss.
 *
 * <p>The file is synced at each multiple of {@link DurableFiles#BYTES_PER_SYNC} before it grows
 * beyond it. So its length tells how much is durable, and opening it discards the rest. Not
 * thread-safe.
 */
public final class ResumableFile implements Closeable {
  /** Ends the name of the file until it is committed. */
  public static final String SUFFIX = ".partial";

  private static final int STEP_BYTES = DurableFiles.BYTES_PER_SYNC;

  private final Path file;
  private final Path partial;
  private final FileChannel channel;
  private long size;

  public ResumableFile(Path file) throws IOException {
    this.file = file;
    this.partial = file.resolveSibling(file.getFileName() + SUFFIX);
    this.channel = FileChannel.open(partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      size = Math.max(0, channel.size() - 1) / STEP_BYTES * STEP_BYTES;
      channel.truncate(size).position(size);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** The offset at which the next bytes are appended. */
  public long size() {
    return size;
  }

  /** Appends all remaining bytes. After a failure, the file must be closed. */
  public void append(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      int length = (int) Math.min(bytes.remaining(), STEP_BYTES - size % STEP_BYTES);
      DurableFiles.writeFully(channel, bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      size += length;
      if (size % STEP_BYTES == 0) {
        channel.force(false);
      }
    }
  }

  /** Syncs the file and gives it its name, which is durable once its directory is synced. */
  public void commit() throws IOException {
    channel.force(true);
    Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
