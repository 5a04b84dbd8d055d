package io.quorate.testreport;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Temporary directories in memory, where the machine has enough of it. The product syncs each file,
 * and on a disk these syncs would be most of a test's time. A directory's name has the pid of its
 * JVM, so that a later test can free the memory of a JVM that was killed.
 */
public final class MemoryDirectory implements TempDirFactory {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final long MIN_FREE_BYTES = 3L << 30;
  private static final String PREFIX = "quorate-test-";

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
      throws IOException {
    if (!Files.isWritable(SHARED_MEMORY)
        || SHARED_MEMORY.toFile().getUsableSpace() < MIN_FREE_BYTES) {
      return Files.createTempDirectory(PREFIX);
    }
    // Containers can share this memory without seeing each other's processes.
    Object pidNamespace = Files.getAttribute(Path.of("/proc/self/ns/pid"), "unix:ino");
    return createIn(SHARED_MEMORY, PREFIX + pidNamespace + "-");
  }

  static Path createIn(Path parent, String prefix) throws IOException {
    Path created = Files.createTempDirectory(parent, prefix + ProcessHandle.current().pid() + "-");
    try (DirectoryStream<Path> others =
        Files.newDirectoryStream(parent, other -> isAbandoned(other, prefix))) {
      for (Path other : others) {
        // Of several JVMs, only one can move the directory, and only its owner may.
        Path taken = created.resolve("abandoned");
        if (other.toFile().renameTo(taken.toFile())) {
          deleteTree(taken);
        }
      }
    }
    return created;
  }

  private static boolean isAbandoned(Path directory, String prefix) {
    Matcher name =
        Pattern.compile(prefix + "(\\d{1,18})-\\d+")
            .matcher(String.valueOf(directory.getFileName()));
    return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
  }

  private static void deleteTree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
