package io.quorate.storage.background.backup.store;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.List;
import java.util.function.Consumer;

/**
 * A backend whose every change needs a permission. Thread-safe; blocks.
 *
 * @param guard gets the directory, and throws if it must not be changed
 */
record GuardedFiles(BackupFiles files, Consumer<String> guard) implements BackupFiles {
  @Override
  public List<String> directories() throws IOException {
    return files.directories();
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return files.list(directory);
  }

  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    return files.list(directory, after, limit);
  }

  @Override
  public long size(String directory, String name) throws IOException {
    return files.size(directory, name);
  }

  @Override
  public SeekableByteChannel open(String directory, String name) throws IOException {
    return files.open(directory, name);
  }

  @Override
  public NewFile create(String directory, String name) throws IOException {
    guard.accept(directory);
    return files.create(directory, name);
  }

  @Override
  public void delete(String directory, String name) throws IOException {
    guard.accept(directory);
    files.delete(directory, name);
  }

  @Override
  public void deleteDirectory(String directory) throws IOException {
    guard.accept(directory);
    files.deleteDirectory(directory);
  }

  @Override
  public void deleteUncommitted(String directory) throws IOException {
    guard.accept(directory);
    files.deleteUncommitted(directory);
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    return files.codeOf(failure);
  }

  @Override
  public void disconnect() {
    files.disconnect();
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
