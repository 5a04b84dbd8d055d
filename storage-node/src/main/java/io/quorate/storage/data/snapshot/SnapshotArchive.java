package io.quorate.storage.data.snapshot;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains a group's latest snapshots for operators. Raft keeps only its newest and deletes the
 * others; a hard link survives that and copies nothing.
 *
 * <p>Each group has one directory, in which a snapshot is named {@code <group>-<applied
 * index>.qsnap}. A full snapshot is a file of that name, and an incremental one is a directory. The
 * group's directory is the only state and is listed on each use, so a restart needs no recovery. An
 * empty file with the suffix {@code .auto} marks a snapshot that nobody has requested. Other files
 * in it are left alone and reported. Thread-safe.
 */
public final class SnapshotArchive {
  public static final int DEFAULT_RETAINED = 3;

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotArchive.class);
  private static final String SUFFIX = ".qsnap";
  private static final String AUTOMATIC = ".auto";

  private final Path directory;
  private final String groupId;
  private final int retained;
  private final Pattern names;

  /** Null until it is first needed. A change replaces it, so that readers never wait for one. */
  private volatile @Nullable Summary summary;

  /**
   * @param groupDirectory the group's directory; the archive is a directory in it
   * @param retained how many snapshots are kept, at least one
   */
  public SnapshotArchive(Path groupDirectory, String groupId, int retained) {
    if (retained < 1) {
      throw new IllegalArgumentException("retained: " + retained);
    }
    this.directory = groupDirectory.resolve("archive");
    this.groupId = groupId;
    this.retained = retained;
    this.names = Pattern.compile(Pattern.quote(groupId) + "-(\\d{1,19})" + Pattern.quote(SUFFIX));
  }

  /**
   * A snapshot in the archive.
   *
   * @param path its file or its directory
   * @param files its files, the manifest first if it has one
   * @param bytes the total size of these files
   */
  public record Archived(Path path, List<Path> files, long bytes, SnapshotMetadata info) {}

  /** The number of snapshots, and the index and time of the newest, which are 0 without one. */
  public record Summary(int count, long newestIndex, long newestAtMs) {}

  /** Only the first call reads the files. Unreadable ones don't count. */
  public Summary summary() {
    Summary known = summary;
    return known == null ? summarize() : known;
  }

  private synchronized Summary summarize() {
    Summary found = new Summary(0, 0, 0);
    try {
      List<Archived> all = list();
      if (!all.isEmpty()) {
        SnapshotMetadata newest = all.get(0).info();
        found = new Summary(all.size(), newest.position().appliedIndex(), newest.createdAtMs());
      }
    } catch (IOException e) {
      LOG.warn("{} can't be listed: {}", directory, e.getMessage());
    }
    summary = found;
    return found;
  }

  /**
   * Adds a finished snapshot by hard links, and deletes the oldest beyond the limit. It replaces a
   * snapshot with the same applied index.
   */
  public synchronized Archived add(Path snapshot) throws IOException {
    Archived added = link(snapshot);
    deleteAllBut(retained);
    return added;
  }

  /**
   * As {@link #add}, for a snapshot that Raft has written. It replaces the previous such snapshot,
   * unless that was also added on request.
   */
  public synchronized void addAutomatic(Path snapshot) throws IOException {
    Path added = link(snapshot).path();
    for (Archived older : list()) {
      if (Files.exists(markOf(older.path()))) {
        delete(older.path());
      }
    }
    DurableFiles.write(markOf(added), ByteBuffer.allocate(0));
    deleteAllBut(retained);
  }

  private static Path markOf(Path snapshot) {
    return snapshot.resolveSibling(snapshot.getFileName() + AUTOMATIC);
  }

  private Archived link(Path snapshot) throws IOException {
    DurableFiles.createDirectory(directory);
    Path temporary = directory.resolve("new.tmp");
    DurableFiles.deleteTree(temporary);
    Path target;
    try (SnapshotParts parts = SnapshotParts.open(snapshot)) {
      target = directory.resolve(groupId + "-" + parts.position().appliedIndex() + SUFFIX);
      if (isLinked(parts, target)) {
        // A download may be reading it, so it stays in place.
        Files.deleteIfExists(markOf(target));
        DurableFiles.syncDirectory(directory);
        return describe(target);
      }
      if (parts.isFull()) {
        Files.createLink(temporary, parts.files().get(0));
      } else {
        parts.linkInto(Files.createDirectory(temporary));
      }
    }
    delete(target);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    // Before an older snapshot is deleted, so that a crash leaves one of the two.
    DurableFiles.syncDirectory(directory);
    return describe(target);
  }

  private static boolean isLinked(SnapshotParts parts, Path target) throws IOException {
    for (Path file : parts.files()) {
      Path link = parts.isFull() ? target : target.resolve(file.getFileName());
      if (!Files.exists(link) || !Files.isSameFile(file, link)) {
        return false;
      }
    }
    if (parts.isFull()) {
      return true;
    }
    Path manifest = target.resolve(SnapshotManifest.FILE);
    Path original = parts.files().get(0).resolveSibling(SnapshotManifest.FILE);
    return Files.exists(manifest) && Files.mismatch(original, manifest) < 0;
  }

  /** Renames a snapshot before it deletes the files, so that no partial one is ever listed. */
  private void delete(Path snapshot) throws IOException {
    Files.deleteIfExists(markOf(snapshot));
    Path temporary = directory.resolve("old.tmp");
    DurableFiles.deleteTree(temporary);
    if (Files.exists(snapshot)) {
      Files.move(snapshot, temporary, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(directory);
      DurableFiles.deleteTree(temporary);
    }
  }

  /**
   * Deletes one snapshot, if it exists. Raft's own copy is not affected.
   *
   * @param name the file name without the suffix
   */
  public synchronized void deleteNamed(String name) throws IOException {
    if (names.matcher(name + SUFFIX).matches()) {
      delete(directory.resolve(name + SUFFIX));
      var _ = summarize();
    }
  }

  /** Deletes the snapshots before a log index, also unreadable ones, and what a crash has left. */
  public synchronized void deleteBefore(long index) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    DurableFiles.deleteTree(directory.resolve("new.tmp"));
    DurableFiles.deleteTree(directory.resolve("old.tmp"));
    for (Path file : DurableFiles.list(directory)) {
      Matcher name = names.matcher(String.valueOf(file.getFileName()));
      if (name.matches() && Long.parseUnsignedLong(name.group(1)) < index) {
        delete(file);
      }
    }
    DurableFiles.syncDirectory(directory);
    var _ = summarize();
  }

  /** Deletes all but the newest snapshots. Raft's own copy is not affected. */
  public synchronized void deleteAllBut(int newest) throws IOException {
    List<Archived> all = list();
    for (Archived old : all.subList(Math.min(newest, all.size()), all.size())) {
      delete(old.path);
    }
    if (Files.isDirectory(directory)) {
      DurableFiles.syncDirectory(directory);
    }
    var _ = summarize();
  }

  /**
   * Verifies a snapshot by reading all of it.
   *
   * @param name the file name without the suffix
   * @throws NoSuchFileException if there is no such snapshot
   */
  public Archived verify(String name) throws IOException {
    if (!names.matcher(name + SUFFIX).matches()) {
      throw new NoSuchFileException(name);
    }
    Path file = directory.resolve(name + SUFFIX);
    try (SnapshotParts parts = SnapshotParts.open(file)) {
      parts.verify();
    }
    return describe(file);
  }

  /** Lists the snapshots, newest first, from their headers. Other files are skipped. */
  public synchronized List<Archived> list() throws IOException {
    List<Archived> snapshots = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      for (Path file : DurableFiles.list(directory)) {
        Matcher matcher = names.matcher(String.valueOf(file.getFileName()));
        if (matcher.matches()) {
          find(file, matcher.group(1)).ifPresent(snapshots::add);
        }
      }
    }
    snapshots.sort(
        Comparator.comparingLong((Archived one) -> one.info.position().appliedIndex()).reversed());
    return snapshots;
  }

  private Optional<Archived> find(Path file, String index) {
    try {
      Archived found = describe(file);
      if (found.info.groupId().equals(groupId)
          && index.equals(Long.toString(found.info.position().appliedIndex()))) {
        return Optional.of(found);
      }
      LOG.warn("{} is not the snapshot that its name says", file);
    } catch (SnapshotDamagedException | IOException e) {
      LOG.warn("{} can't be read: {}", file, e.getMessage());
    }
    return Optional.empty();
  }

  private static Archived describe(Path path) throws IOException {
    try (SnapshotParts parts = SnapshotParts.open(path)) {
      List<Path> files = new ArrayList<>(parts.files());
      if (!parts.isFull()) {
        files.add(0, path.resolve(SnapshotManifest.FILE));
      }
      long bytes = 0;
      for (Path file : files) {
        bytes += Files.size(file);
      }
      return new Archived(path, List.copyOf(files), bytes, parts.info());
    }
  }
}
