package io.quorate.storage.background.backup.files;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A backup store in a directory that all nodes share, such as a network file system. */
public record DirectoryFiles(Path root) implements BackupFiles {
  private static final long FULL_BYTES = 1 << 20;
  private static final Pattern FULL = Pattern.compile("No space left|quota exceeded");

  @Override
  public List<String> directories() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      // An unreadable entry is kept, so that a backup does not seem to be missing.
      return entries
          .filter(entry -> !Files.isRegularFile(entry))
          .map(entry -> String.valueOf(entry.getFileName()))
          .toList();
    }
  }

  /** Reads the whole directory, because a file system returns its entries in no useful order. */
  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    TreeSet<String> lowest = new TreeSet<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(directory))) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        boolean isOnPage =
            name.compareTo(after) > 0
                && (lowest.size() < limit || name.compareTo(lowest.last()) < 0);
        // An unreadable entry is kept, so that a backup does not seem to lack a file.
        if (isOnPage && !Files.isDirectory(entry)) {
          lowest.add(name);
          if (lowest.size() > limit) {
            lowest.pollLast();
          }
        }
      }
    } catch (NoSuchFileException e) {
      // An unmounted store must not seem empty: a new leader would restart its archive with a gap.
      if (!Files.isDirectory(root)) {
        throw e;
      }
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return List.copyOf(lowest);
  }

  @Override
  public long size(String directory, String name) throws IOException {
    return Files.size(root.resolve(directory).resolve(name));
  }

  @Override
  public NewFile create(String directory, String name) throws IOException {
    // Never create the root: its file system may not be mounted.
    if (!Files.isDirectory(root)) {
      throw new NoSuchFileException(root.toString());
    }
    Path home = root.resolve(directory);
    if (!Files.exists(home)) {
      Files.createDirectories(home);
      DurableFiles.syncDirectory(root);
    }
    return DurableFiles.create(home.resolve(name));
  }

  @Override
  public SeekableByteChannel open(String directory, String name) throws IOException {
    return Files.newByteChannel(root.resolve(directory).resolve(name));
  }

  @Override
  public void delete(String directory, String name) throws IOException {
    Files.deleteIfExists(root.resolve(directory).resolve(name));
  }

  @Override
  public void deleteDirectory(String directory) throws IOException {
    DurableFiles.deleteTree(root.resolve(directory));
  }

  @Override
  public void deleteUncommitted(String directory) throws IOException {
    Path home = root.resolve(directory);
    if (Files.notExists(home)) {
      return;
    }
    try (DirectoryStream<Path> temporaries = Files.newDirectoryStream(home, "*.tmp")) {
      for (Path temporary : temporaries) {
        Files.deleteIfExists(temporary);
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return ErrorCode.BACKUP_STORE_DENIED;
    }
    if (!Files.isDirectory(root)) {
      return ErrorCode.BACKUP_STORE_NOT_FOUND;
    }
    // Java has no exception type for a full disk, and an exceeded quota leaves usable space.
    boolean isFull =
        FULL.matcher(String.valueOf(failure.getMessage())).find()
            || root.toFile().getUsableSpace() < FULL_BYTES;
    return isFull && !(failure instanceof NoSuchFileException)
        ? ErrorCode.BACKUP_STORE_FULL
        : ErrorCode.BACKUP_STORE_FAILED;
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
