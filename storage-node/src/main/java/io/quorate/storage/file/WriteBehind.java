package io.quorate.storage.file;

import static java.nio.file.StandardOpenOption.WRITE;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a growing file to disk in small steps, in the background. Left to itself, the kernel
 * writes hundreds of megabytes at once, and every sync of the log waits for them. It promises no
 * durability.
 *
 * <p>All files share one thread, and each file has at most one sync queued. For one thread.
 */
public final class WriteBehind {
  private static final Logger LOG = LoggerFactory.getLogger(WriteBehind.class);

  private static final Executor THREAD =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("write-behind", true));

  private final Runnable sync;
  private final Executor executor;
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private long unsyncedBytes;

  public WriteBehind(Path file) {
    this(() -> sync(file), THREAD);
  }

  WriteBehind(Runnable sync, Executor executor) {
    this.sync = sync;
    this.executor = executor;
  }

  /** Counts bytes that were written to the file. Never blocks. */
  public void wrote(int bytes) {
    unsyncedBytes += bytes;
    if (unsyncedBytes >= DurableFiles.BYTES_PER_SYNC) {
      unsyncedBytes = 0;
      if (isQueued.compareAndSet(false, true)) {
        executor.execute(
            () -> {
              isQueued.set(false);
              sync.run();
            });
      }
    }
  }

  /** Uses a descriptor of its own, so the writer can close or delete the file at any time. */
  private static void sync(Path file) {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.force(false);
    } catch (NoSuchFileException deleted) {
      LOG.debug("{} was deleted before it was written to disk", file);
    } catch (IOException e) {
      // What the disk has lost fails its checksum when it is read.
      LOG.warn("writing a file to disk failed file={}", file, e);
    }
  }
}
