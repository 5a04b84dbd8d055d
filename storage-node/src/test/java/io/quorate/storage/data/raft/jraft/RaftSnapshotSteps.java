package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * The steps around a snapshot, on any file system. The seal and the links to the previous snapshot
 * are the product's. JRaft's own steps are imitated, because it uses {@link java.io.File}.
 */
public record RaftSnapshotSteps(Path home) {
  private Path snapshots() {
    return new SnapshotBase("g1", home).snapshots();
  }

  /** Creates the empty directory of the next snapshot. */
  public Path begin() throws IOException {
    Path temporary = snapshots().resolve("temp");
    DurableFiles.deleteTree(temporary);
    return Files.createDirectories(temporary);
  }

  /** Seals a snapshot that this replica wrote, and keeps the one before it. */
  public void seal(Path directory, long index) throws IOException {
    SnapshotSeal.write(
        directory,
        SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build());
    new SnapshotBase("g1", home).keepNewest();
  }

  /** Gives a snapshot its final name, and deletes the one that it replaces. */
  public Path commit(Path directory, long index) throws IOException {
    Optional<Path> replaced = newest();
    Path target = SnapshotDirectories.of(snapshots(), index);
    DurableFiles.syncDirectory(directory);
    Files.move(directory, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(snapshots());
    if (replaced.isPresent()) {
      DurableFiles.deleteTree(replaced.get());
    }
    return target;
  }

  public Optional<Path> newest() {
    return newestIn(snapshots());
  }

  /** The snapshot that replaces a damaged newest one. */
  public Optional<Path> previous() {
    return newestIn(home.resolve("snapshot-previous"));
  }

  private static Optional<Path> newestIn(Path directory) {
    long index = SnapshotDirectories.newestIndex(directory);
    return index == 0 ? Optional.empty() : Optional.of(SnapshotDirectories.of(directory, index));
  }

  /** The index in a snapshot's seal; 0 if the seal is missing or damaged. */
  public static long sealedIndex(Path snapshot) throws IOException {
    SnapshotMeta meta = SnapshotSeal.read(snapshot);
    return meta == null ? 0 : meta.getLastIncludedIndex();
  }
}
