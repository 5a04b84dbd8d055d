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
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A read-only view of a store for one survey, which lists each directory once. All tenants are then
 * judged by the same files, and a store that charges for requests gets few. Segments that ended
 * before a time are left out. Blocks; not thread-safe.
 */
final class ListedOnce implements BackupFiles {
  private final BackupFiles files;
  private final String firstSegment;

  /** Empty for a directory that is too large to be kept, and is listed each time. */
  private final Map<String, Optional<TreeSet<String>>> listings = new HashMap<>();

  /** How many more names can be kept. */
  private int room = ChangeArchive.MAX_LISTED;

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
    String start = directory.equals(BackupLedger.DIRECTORY) ? "" : firstSegment;
    if (!listings.containsKey(directory)) {
      List<String> names = files.list(directory, start, room + 1);
      boolean fits = names.size() <= room;
      listings.put(directory, fits ? Optional.of(new TreeSet<>(names)) : Optional.empty());
      room -= fits ? names.size() : 0;
    }
    Optional<TreeSet<String>> kept = Objects.requireNonNull(listings.get(directory));
    return kept.isPresent()
        ? kept.get().tailSet(after, false).stream().limit(limit).toList()
        : files.list(directory, after.compareTo(start) > 0 ? after : start, limit);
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
