package io.quorate.storage.data.snapshot;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotManifest.Part;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The open files of one snapshot. A snapshot is either a single file with the whole state, or a
 * directory with a {@link SnapshotManifest} and its parts.
 *
 * <p>Opening checks the manifest, and each part's size, header and trailer; reading rows checks
 * their blocks. Damage throws {@link SnapshotDamagedException}. Not thread-safe.
 */
public final class SnapshotParts implements Closeable {
  /**
   * The name of a full snapshot in a directory of Raft. A snapshot with a manifest has no such
   * file, so a release without increments rejects it.
   */
  public static final String FULL_FILE = "state.qsnap";

  private final List<Path> files = new ArrayList<>();
  private final List<SnapshotReader> readers = new ArrayList<>();
  private SnapshotManifest manifest = SnapshotManifest.EMPTY;
  private boolean isFull;

  private SnapshotParts() {}

  /** Opens a full snapshot's file, or a directory with such a file or with a manifest. */
  public static SnapshotParts open(Path path) throws IOException {
    if (Files.exists(path.resolve(SnapshotManifest.FILE))) {
      SnapshotManifest manifest = SnapshotManifest.read(path);
      if (manifest.parts().isEmpty()) {
        throw new SnapshotDamagedException("the manifest lists no file");
      }
      return open(path, manifest);
    }
    Path file = Files.isDirectory(path) ? path.resolve(FULL_FILE) : path;
    long bytes = Files.size(file);
    SnapshotReader reader = SnapshotReader.open(file);
    SnapshotParts full = new SnapshotParts();
    full.isFull = true;
    full.files.add(file);
    full.readers.add(reader);
    String name = Part.name(0, reader.position().appliedIndex());
    full.manifest = full.manifest.plus(new Part(name, bytes, bytes, reader.position()));
    return full;
  }

  /** Opens the listed parts of a directory. */
  static SnapshotParts open(Path directory, SnapshotManifest manifest) throws IOException {
    SnapshotParts parts = new SnapshotParts();
    parts.manifest = manifest;
    try {
      for (Part part : manifest.parts()) {
        parts.add(directory.resolve(part.name()), part);
      }
      return parts;
    } catch (Throwable e) {
      parts.close();
      throw e;
    }
  }

  private void add(Path file, Part part) throws IOException {
    if (!Files.exists(file)) {
      throw new SnapshotDamagedException(part.name() + " is missing");
    }
    SnapshotReader reader = SnapshotReader.openPart(file);
    files.add(file);
    readers.add(reader);
    if (Files.size(file) != part.bytes() || !reader.position().equals(part.position())) {
      throw new SnapshotDamagedException(part.name() + " is not the file that the manifest lists");
    }
  }

  public Position position() {
    return manifest.position();
  }

  /** The header of the newest part. */
  SnapshotMetadata info() {
    return readers.get(readers.size() - 1).info();
  }

  /**
   * Fails if a part was written in another cluster or group. A cluster id is empty, and matches any
   * other, until its node has seen a catalog.
   */
  public void requireOf(String clusterId, String groupId) {
    for (SnapshotReader reader : readers) {
      SnapshotMetadata info = reader.info();
      if (!info.groupId().equals(groupId)
          || !(clusterId.isEmpty()
              || info.clusterId().isEmpty()
              || info.clusterId().equals(clusterId))) {
        throw new SnapshotDamagedException(
            "the snapshot belongs to group %s of cluster %s, and not to group %s of cluster %s"
                .formatted(info.groupId(), info.clusterId(), groupId, clusterId));
      }
    }
  }

  /** Whether the snapshot is a single file without a manifest. */
  boolean isFull() {
    return isFull;
  }

  /** The log index of the oldest part if that is a full snapshot, else 0. */
  public long baseIndex() {
    return beginsWithIncrement() ? 0 : manifest.first(1).position().appliedIndex();
  }

  boolean beginsWithIncrement() {
    return readers.get(0).isIncrement();
  }

  /** The files of the parts, oldest first. */
  List<Path> files() {
    return files;
  }

  /** All rows of the state, ascending. */
  public Iterator<Row> rows() {
    return isFull ? readers.get(0).rows() : merged(true);
  }

  /** See {@link MergedRows}. */
  Iterator<Row> merged(boolean isWholeState) {
    List<RowCursor> cursors = readers.stream().map(SnapshotReader::cursor).toList();
    return new MergedRows(cursors, position().compactRevision(), isWholeState);
  }

  /**
   * Verifies the checksums of all files, without decoding their rows.
   *
   * @param pace called with the number of bytes after each read
   */
  public void verifyChecksums(IntConsumer pace) throws IOException {
    for (SnapshotReader reader : readers) {
      reader.verifyChecksum(pace);
    }
  }

  /** Verifies the checksums and the rows of all files. */
  void verify() throws IOException {
    for (SnapshotReader reader : readers) {
      reader.verify();
    }
  }

  /**
   * Hard-links the parts into a directory that has none, and writes their manifest last. The result
   * is durable, and is returned.
   */
  SnapshotManifest linkInto(Path directory) throws IOException {
    for (int i = 0; i < files.size(); i++) {
      Files.createLink(directory.resolve(manifest.parts().get(i).name()), files.get(i));
    }
    DurableFiles.syncDirectory(directory);
    manifest.write(directory);
    return manifest;
  }

  @Override
  public void close() throws IOException {
    for (SnapshotReader reader : readers) {
      reader.close();
    }
  }
}
