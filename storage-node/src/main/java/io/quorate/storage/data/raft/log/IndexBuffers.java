package io.quorate.storage.data.raft.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates the buffers of the log's index, which grows with the number of entries of all groups.
 * Large buffers are mapped from a deleted file: they take no heap, and the operating system can
 * evict their pages. The garbage collector unmaps them. For the log's writer only.
 *
 * @param file a name that is free for the moment between creating and deleting each file
 */
record IndexBuffers(Path file) {
  private static final Logger LOG = LoggerFactory.getLogger(IndexBuffers.class);

  static final int MAX_HEAP_BYTES = 64 << 10;

  /** Returns a buffer of zeros. */
  ByteBuffer allocate(int bytes) {
    if (bytes <= MAX_HEAP_BYTES) {
      return ByteBuffer.allocate(bytes);
    }
    try (FileChannel channel =
        FileChannel.open(file, CREATE, TRUNCATE_EXISTING, READ, WRITE, DELETE_ON_CLOSE)) {
      // Claims the disk space now: on a full disk, a write to a sparse mapping would fail.
      ByteBuffer zeros = ByteBuffer.allocate(MAX_HEAP_BYTES);
      for (int at = 0; at < bytes; ) {
        at += channel.write(zeros.clear().limit(Math.min(MAX_HEAP_BYTES, bytes - at)));
      }
      return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
    } catch (IOException e) {
      LOG.warn("log index not mapped, using the heap bytes={} error={}", bytes, e.toString());
      return ByteBuffer.allocate(bytes);
    }
  }
}
