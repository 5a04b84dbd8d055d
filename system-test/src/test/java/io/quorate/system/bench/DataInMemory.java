package io.quorate.system.bench;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps the data of the clusters that are started in memory, until it is closed: servers that would
 * have a disk each share one here, and would wait for each other's writes.
 */
public final class DataInMemory implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm");

  private final Path directory;

  public DataInMemory() throws IOException {
    directory = Files.createTempDirectory(MEMORY, "quorate-");
    System.setProperty(Distribution.WORK_DIRECTORIES, directory.toString());
  }

  /** What a table of results says of it. */
  public String condition() {
    return "the servers' data in memory";
  }

  @Override
  public void close() throws IOException {
    System.clearProperty(Distribution.WORK_DIRECTORIES);
    Distribution.deleteTree(directory);
  }
}
