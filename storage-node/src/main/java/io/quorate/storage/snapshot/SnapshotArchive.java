package io.quorate.storage.snapshot;

import io.quorate.storage.file.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains a group's latest snapshots for operators. Raft keeps only its newest and deletes the
 * others; a hard link survives that and copies nothing.
 *
 * <p>Files are {@code <group>-<applied index>.qsnap} in one directory per group. The directory is
 * the only state and is listed on each use, so a restart needs no recovery. Other files in it are
 * left alone and reported. Thread-safe.
 */
public final class SnapshotArchive {
  public static final int DEFAULT_RETAINED = 3;

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotArchive.class);
  private static final String SUFFIX = ".qsnap";

  private final Path directory;
  private final String groupId;
  private final int retained;
  private final Pattern names;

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

  /** A snapshot in the archive. */
  public record Archived(Path file, long bytes, SnapshotMetadata info) {}

  /** Adds a finished snapshot by a hard link, and deletes the oldest beyond the limit. */
  public synchronized Archived add(Path snapshot) throws IOException {
    Archived added = describe(snapshot);
    Files.createDirectories(directory);
    Path link = directory.resolve(groupId + "-" + added.info.position().appliedIndex() + SUFFIX);
    try {
      Files.createLink(link, snapshot);
    } catch (FileAlreadyExistsException e) {
      // Same applied index: the newer file replaces the older.
      Path temporary = directory.resolve(link.getFileName() + ".tmp");
      Files.deleteIfExists(temporary);
      Files.createLink(temporary, snapshot);
      Files.move(temporary, link, StandardCopyOption.ATOMIC_MOVE);
    }
    deleteAllBut(retained);
    return new Archived(link, added.bytes, added.info);
  }

  /** Deletes all but the newest snapshots. Raft's own copy is not affected. */
  public synchronized void deleteAllBut(int newest) throws IOException {
    List<Archived> all = list();
    for (Archived old : all.subList(Math.min(newest, all.size()), all.size())) {
      Files.deleteIfExists(old.file);
    }
    if (Files.isDirectory(directory)) {
      DurableFiles.syncDirectory(directory);
    }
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
    return new Archived(file, Files.size(file), SnapshotReader.verify(file));
  }

  /** Lists the snapshots, newest first, from their headers. Other files are skipped. */
  public synchronized List<Archived> list() throws IOException {
    List<Archived> snapshots = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          Matcher matcher = names.matcher(String.valueOf(file.getFileName()));
          if (matcher.matches()) {
            find(file, matcher.group(1)).ifPresent(snapshots::add);
          }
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

  private static Archived describe(Path file) throws IOException {
    try (SnapshotReader reader = SnapshotReader.open(file)) {
      return new Archived(file, Files.size(file), reader.info());
    }
  }
}
