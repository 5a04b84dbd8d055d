package io.quorate.storage.background.backup.files;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.List;

/**
 * The storage backend of a backup store: directories of files, each written atomically.
 * Thread-safe; blocks.
 */
public interface BackupFiles {
  /** The names of all directories that have files. */
  List<String> directories() throws IOException;

  /** The names of a directory's files; none when it does not exist. */
  default List<String> list(String directory) throws IOException {
    return list(directory, "", Integer.MAX_VALUE);
  }

  /**
   * One page of a directory's names, in ascending order. Memory is bounded by the limit, not by the
   * directory. Only the last page has fewer names than the limit. Names must be ASCII, because Java
   * and S3 order other characters differently.
   *
   * @param after only greater names are returned; empty for the first page
   * @param limit at least 1
   */
  List<String> list(String directory, String after, int limit) throws IOException;

  /** A file's size, or {@link java.nio.file.NoSuchFileException} if it does not exist. */
  long size(String directory, String name) throws IOException;

  NewFile create(String directory, String name) throws IOException;

  /** Opens a file, or throws {@link java.nio.file.NoSuchFileException} if it does not exist. */
  SeekableByteChannel open(String directory, String name) throws IOException;

  void delete(String directory, String name) throws IOException;

  /** Deletes a directory, including the remains of uncommitted files. */
  void deleteDirectory(String directory) throws IOException;

  /**
   * Deletes what killed writers left of uncommitted files in a directory. A file that is being
   * written there fails to commit, so the caller must know that no such file is needed.
   */
  void deleteUncommitted(String directory) throws IOException;

  /** Maps a failure of the other methods to an error code. */
  ErrorCode codeOf(IOException failure);

  /** Closes the connections, if there are any. */
  default void disconnect() {}
}
