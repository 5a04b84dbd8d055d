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
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The private subdirectory of a pull, with its lock, its manifest and its scratch files. */
record PullWorkspace(Path root, FileChannel lock) implements AutoCloseable {
  static final String NAME = ".quorate";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Creates the directory if necessary, and locks it until the workspace is closed. */
  static PullWorkspace open(Path directory) throws IOException {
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
    if (!FileLocks.tryLock(lock)) {
      lock.close();
      throw CliException.conflict(
          "another pull is writing to " + root + "; stop it, or use another directory");
    }
    return new PullWorkspace(root, lock);
  }

  PullManifest load(String prefix) throws IOException {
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
    sync(root.resolve(NAME));
  }

  private Path manifestFile() {
    return root.resolve(NAME).resolve("manifest.json");
  }

  /** Empties the scratch directory, and returns it. */
  Path clearScratch() throws IOException {
    Path scratch = root.resolve(NAME).resolve("scratch");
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
    lock.close();
  }
}
