package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.FileLocks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Inter-process file lock that serializes starting and stopping a cluster's processes. */
record DirectoryLock(FileChannel channel) implements AutoCloseable {
  private static final long CHECK_INTERVAL_MS = 100;

  static DirectoryLock acquire(Path file, Duration patience)
      throws IOException, InterruptedException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    long deadline = System.nanoTime() + patience.toNanos();
    while (!FileLocks.tryLock(channel)) {
      if (System.nanoTime() > deadline) {
        channel.close();
        throw CliException.conflict(
            "another command is starting or stopping the cluster (" + file + ")");
      }
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
    }
    return new DirectoryLock(channel);
  }

  /** Closes the file, which releases the lock. */
  @Override
  public void close() throws IOException {
    channel.close();
  }
}
