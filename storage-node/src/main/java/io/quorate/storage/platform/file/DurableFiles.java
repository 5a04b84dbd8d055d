package io.quorate.storage.platform.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Writes files that survive a power loss, and lists and deletes directories. Blocks. */
public final class DurableFiles {
  /**
   * A long file is synced whenever so much was written. A sync of the log waits for all that the
   * disk has been given before it, so one sync of a whole snapshot would stall every write.
   */
  static final int BYTES_PER_SYNC = 2 << 20;

  private DurableFiles() {}

  /** Writes and syncs a file; its name is durable once its directory is synced too. */
  public static void write(Path file, ByteBuffer bytes) throws IOException {
    try (FileChannel channel = openEmpty(file)) {
      writeFully(channel, bytes);
      channel.force(true);
    }
  }

  private static FileChannel openEmpty(Path file) throws IOException {
    return FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE);
  }

  /** Writes all remaining bytes at the channel's position, without a sync. */
  public static void writeFully(FileChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /**
   * Creates or replaces a file atomically: a crash leaves the old or the new one.
   *
   * @param bytes must be backed by an array
   */
  public static void replace(Path file, ByteBuffer bytes) throws IOException {
    try (NewFile next = create(file)) {
      next.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      next.commit();
    }
  }

  /** Begins a file that appears, or replaces another one, once it is committed. */
  public static NewFile create(Path file) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    FileChannel channel = openEmpty(temporary);
    return new NewFile() {
      private long unsyncedBytes;
      private boolean isCommitted;

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        writeFully(channel, ByteBuffer.wrap(bytes, offset, length));
        unsyncedBytes += length;
        if (unsyncedBytes >= BYTES_PER_SYNC) {
          channel.force(false);
          unsyncedBytes = 0;
        }
      }

      @Override
      public void commit() throws IOException {
        channel.force(true);
        channel.close();
        Files.move(
            temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(file.resolveSibling(""));
        isCommitted = true;
      }

      @Override
      public void close() throws IOException {
        channel.close();
        if (!isCommitted) {
          Files.deleteIfExists(temporary);
        }
      }
    };
  }

  /**
   * Syncs a file in steps, of which a mapping covers the first bytes.
   *
   * @param beforeStep may throw to end the work
   */
  public static void syncMapped(Path file, MappedByteBuffer map, int bytes, Runnable beforeStep)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      for (int at = 0; bytes - at > BYTES_PER_SYNC; at += BYTES_PER_SYNC) {
        beforeStep.run();
        map.force(at, BYTES_PER_SYNC);
      }
      channel.force(true);
    }
  }

  /** Syncs a directory, which makes its entries durable. */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, READ)) {
      channel.force(true);
    }
  }

  /** Creates a directory if it is missing, and makes its name durable. */
  public static void createDirectory(Path directory) throws IOException {
    Files.createDirectories(directory);
    syncDirectory(directory.resolveSibling(""));
  }

  /** Lists a directory's entries, in no particular order. */
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  /** Deletes a directory recursively, if it exists. */
  public static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> tree = Files.walk(directory)) {
        for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /** Whether a small file can be read and has exactly this content. */
  public static boolean holds(Path file, byte[] content) {
    try {
      return Files.size(file) == content.length && Arrays.equals(Files.readAllBytes(file), content);
    } catch (IOException unreadable) {
      return false;
    }
  }
}
