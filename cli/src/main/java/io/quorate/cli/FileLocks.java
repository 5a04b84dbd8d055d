package io.quorate.cli;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;

/** Exclusive locks of files, which end when their channel is closed. */
public final class FileLocks {
  private FileLocks() {}

  public static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldHere) {
      // Another thread of this process holds the lock.
      return false;
    }
  }
}
