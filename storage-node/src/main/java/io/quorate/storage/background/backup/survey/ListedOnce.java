package io.quorate.storage.background.backup.survey;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A read-only view of a store for one survey, which lists each directory once. All tenants are then
 * judged by the same files, and a store that charges for requests gets few. Segments that ended
 * before a time are left out. Blocks; not thread-safe.
 */
final class ListedOnce implements BackupFiles {
  private final BackupFiles files;
  private final String firstSegment;
  private final Map<String, TreeSet<String>> listings = new HashMap<>();

  ListedOnce(BackupFiles files, long fromMs) {
    this.files = files;
    this.firstSegment = Segment.namesFrom(fromMs);
  }

  @Override
  public List<String> directories() throws IOException {
    return files.directories();
  }

  @Override
  public List<String> list(String directory, String after, int limit) throws IOException {
    TreeSet<String> names = listings.get(directory);
    if (names == null) {
      String start = directory.equals(BackupLedger.DIRECTORY) ? "" : firstSegment;
      names = new TreeSet<>(files.list(directory, start, ChangeArchive.MAX_LISTED));
      listings.put(directory, names);
    }
    return names.tailSet(after, false).stream().limit(limit).toList();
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
  public NewFile create(String directory, String name) {
    throw readOnly();
  }

  @Override
  public void delete(String directory, String name) {
    throw readOnly();
  }

  @Override
  public void deleteDirectory(String directory) {
    throw readOnly();
  }

  @Override
  public void deleteUncommitted(String directory) {
    throw readOnly();
  }

  private static UnsupportedOperationException readOnly() {
    return new UnsupportedOperationException("the view of a survey is read-only");
  }

  @Override
  public ErrorCode codeOf(IOException failure) {
    return files.codeOf(failure);
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
