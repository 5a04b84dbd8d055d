package io.quorate.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileLocks;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.Shell;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The private subdirectory of a pull, with its lock, its manifest and its scratch files. For one
 * thread.
 */
final class PullWorkspace implements AutoCloseable {
  static final String NAME = ".quorate";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The open channel keeps the file's key from being reused. */
  private record LockedRoot(Path root, FileChannel channel, @Nullable Object fileKey) {}

  private final Path directory;
  private LockedRoot lock;

  private PullWorkspace(Path directory) throws IOException {
    this.directory = directory;
    lock = acquire(directory);
  }

  /** Creates the directory if necessary, and locks it until the workspace is closed. */
  static PullWorkspace open(Path directory) throws IOException {
    return new PullWorkspace(directory.toAbsolutePath());
  }

  Path root() {
    return lock.root();
  }

  /** Whether the directory's path no longer leads to the file that this workspace has locked. */
  boolean isReplaced() {
    try {
      return !directory.toRealPath().equals(root())
          || !Objects.equals(lock.fileKey(), lockKey(root()))
          || !lock.channel().isOpen();
    } catch (IOException e) {
      return true; // If the cause is not a missing file, reopening reports it.
    }
  }

  /** Locks the directory that has the path now, and creates it if necessary. */
  void reopen() throws IOException {
    close();
    lock = acquire(directory);
  }

  private static @Nullable Object lockKey(Path root) throws IOException {
    return Files.readAttributes(
            root.resolve(NAME).resolve("lock"), BasicFileAttributes.class, NOFOLLOW_LINKS)
        .fileKey();
  }

  private static LockedRoot acquire(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    Path root = directory.toRealPath();
    Path own = root.resolve(NAME);
    if (Files.isSymbolicLink(own)) {
      throw CliException.conflict(own + " is a symbolic link; remove it");
    }
    Files.createDirectories(
        own, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    FileChannel lock =
        FileChannel.open(
            own.resolve("lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            NOFOLLOW_LINKS);
    try {
      if (!FileLocks.tryLock(lock)) {
        throw CliException.conflict(
            "another pull is writing to " + root + "; stop it, or use another directory");
      }
      return new LockedRoot(root, lock, lockKey(root));
    } catch (IOException | CliException e) {
      lock.close();
      throw e;
    }
  }

  PullManifest load(String prefix) throws IOException {
    Path root = root();
    Path file = manifestFile();
    if (!Files.exists(file)) {
      return new PullManifest(prefix, Map.of(), Set.of(), false);
    }
    PullManifest manifest;
    try {
      manifest = JSON.readValue(file.toFile(), PullManifest.class);
      if (manifest == null) {
        throw CliException.error("the manifest is null");
      }
      manifest.files().keySet().forEach(name -> FileNames.check(root, name));
      manifest.directories().forEach(name -> FileNames.check(root, name));
    } catch (JsonProcessingException | CliException e) {
      throw new CliException(
          ExitCode.ERROR, file + " is damaged; delete it, and pull with --overwrite", e);
    }
    if (!manifest.prefix().equals(prefix)) {
      throw CliException.conflict(
          "%s has the files of the prefix %s; use another directory, or delete %s"
              .formatted(root, Shell.quoted(manifest.prefix()), file));
    }
    return manifest;
  }

  void save(PullManifest manifest) throws IOException {
    PrivateFiles.write(manifestFile(), JSON.writeValueAsString(manifest));
    sync(root().resolve(NAME));
  }

  private Path manifestFile() {
    return root().resolve(NAME).resolve("manifest.json");
  }

  /** Empties the scratch directory, and returns it. */
  Path clearScratch() throws IOException {
    Path scratch = root().resolve(NAME).resolve("scratch");
    if (Files.exists(scratch, NOFOLLOW_LINKS)) {
      try (Stream<Path> files = Files.walk(scratch)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return Files.createDirectory(scratch);
  }

  /** Makes a file, or the entries of a directory, durable. */
  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    lock.channel().close();
  }
}
