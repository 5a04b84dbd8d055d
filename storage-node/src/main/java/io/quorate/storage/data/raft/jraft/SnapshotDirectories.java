package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Read-only access to JRaft's snapshot directories. */
final class SnapshotDirectories {
  private static final String PREFIX = "snapshot_";

  private SnapshotDirectories() {}

  static Path of(Path directory, long index) {
    return directory.resolve(PREFIX + index);
  }

  /** The total size of a snapshot's files, 0 when it does not exist. */
  static long bytes(Path directory, long index) {
    Path snapshot = of(directory, index);
    if (!Files.isDirectory(snapshot)) {
      return 0;
    }
    try (Stream<Path> files = Files.list(snapshot)) {
      long bytes = 0;
      for (Path file : files.toList()) {
        bytes += Files.size(file);
      }
      return bytes;
    } catch (NoSuchFileException e) {
      return 0; // Deleted concurrently: a newer snapshot replaced it.
    } catch (IOException e) {
      throw new UncheckedIOException("the files of " + snapshot + " can't be listed", e);
    }
  }

  /** The index of the newest snapshot in the directory, 0 for none. */
  static long newestIndex(Path directory) {
    return indexes(directory).max().orElse(0);
  }

  static LongStream indexes(Path directory) {
    if (!Files.isDirectory(directory)) {
      return LongStream.empty();
    }
    try {
      return DurableFiles.list(directory).stream()
          .map(path -> path.getFileName().toString())
          .filter(name -> name.matches(PREFIX + "\\d{1,19}"))
          .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())));
    } catch (IOException e) {
      throw new UncheckedIOException("snapshots can't be listed", e);
    }
  }
}
