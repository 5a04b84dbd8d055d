package io.quorate.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.cli.FileErrors;
import io.quorate.cli.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The new files of a pull, complete and synced in its scratch directory. For one thread. */
final class StagedFiles {
  private final Map<Path, Path> byTarget = new LinkedHashMap<>();
  private final FileOptions options;
  private final Consumer<String> log;

  StagedFiles(
      PullWorkspace workspace,
      Map<String, byte[]> writes,
      FileOptions options,
      Consumer<String> log)
      throws IOException {
    this.options = options;
    this.log = log;
    Path scratch = workspace.clearScratch();
    for (Map.Entry<String, byte[]> write : writes.entrySet()) {
      Path target = workspace.root().resolve(write.getKey());
      Path file = scratch.resolve(Integer.toString(byTarget.size()));
      try {
        stage(target, file, write.getValue());
      } catch (FileSystemException e) {
        throw failure(target, e);
      }
      byTarget.put(target, file);
    }
    // In a second pass, the files share the commits of the file system's journal.
    for (Path file : byTarget.values()) {
      PullWorkspace.sync(file);
    }
  }

  void moveIntoPlace() throws IOException {
    for (Map.Entry<Path, Path> file : byTarget.entrySet()) {
      Files.createDirectories(file.getKey().getParent());
      try {
        Files.move(file.getValue(), file.getKey(), StandardCopyOption.ATOMIC_MOVE);
      } catch (FileSystemException e) {
        throw failure(file.getKey(), e);
      }
    }
  }

  /** The closest directory above a file that exists already. */
  private static Path existingParent(Path file) {
    Path parent = Objects.requireNonNull(file.getParent());
    return Files.isDirectory(parent, NOFOLLOW_LINKS) ? parent : existingParent(parent);
  }

  private void stage(Path target, Path file, byte[] content) throws IOException {
    createAsIn(existingParent(target), file);
    Files.write(file, content);
    if (Files.isRegularFile(target, NOFOLLOW_LINKS)) {
      copyAttributes(target, file);
    }
    if (options.mode != null) {
      Files.setPosixFilePermissions(file, options.mode);
    }
  }

  /**
   * A file inherits its group and its ACL from the directory in which it is created. This also
   * shows that the directory is writable, before any file changes.
   */
  private static void createAsIn(Path directory, Path file) throws IOException {
    Path empty = directory.resolve(PullWorkspace.NAME + "-new");
    Files.deleteIfExists(empty);
    var _ = PrivateFiles.create(empty);
    try {
      Files.move(empty, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(empty);
      throw e;
    }
  }

  private void copyAttributes(Path from, Path to) throws IOException {
    PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class, NOFOLLOW_LINKS);
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    view.setPermissions(old.permissions());
    try {
      view.setGroup(old.group());
      view.setOwner(old.owner());
    } catch (FileSystemException e) {
      log.accept("warning: can't keep the owner and group of " + from + ": " + e.getReason());
    }
  }

  private static IOException failure(Path target, FileSystemException cause) {
    return new IOException("can't write " + target + ": " + FileErrors.text(cause), cause);
  }
}
