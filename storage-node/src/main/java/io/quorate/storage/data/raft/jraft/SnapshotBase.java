package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that a replica starts from an intact snapshot, falling back to the previous one.
 *
 * <p>JRaft fails a replica whose newest snapshot is damaged, although no acknowledged data is lost:
 * its log and vote are stored elsewhere. JRaft deletes the previous snapshot, but keeps the log
 * back to it. So this class keeps the previous one, by hard links, and substitutes it for a damaged
 * one. That helps unless the damage is in a file that both snapshots share. A log that starts at
 * index 1 needs no snapshot.
 *
 * <p>Blocks; called before the replica's node starts, and by its snapshot thread.
 */
final class SnapshotBase {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotBase.class);
  private static final String META = "__raft_snapshot_meta";

  private final String groupId;
  private final Path snapshots;
  private final Path previous;
  private final Path aside;

  /**
   * Manages the snapshots of a replica.
   *
   * @param directory the replica's directory
   */
  SnapshotBase(String groupId, Path directory) {
    this.groupId = groupId;
    this.snapshots = directory.resolve("snapshot");
    this.aside = directory.resolve("snapshot-damaged");
    this.previous = directory.resolve("snapshot-previous");
  }

  Path snapshots() {
    return snapshots;
  }

  /**
   * Moves a damaged newest snapshot aside, and restores the previous one if it is needed. After a
   * crash between the two steps, the next call does the second.
   */
  void prepare(long firstLogIndex, StateMachine machine) {
    try {
      long newest = SnapshotDirectories.newestIndex(snapshots);

      if (newest > 0) {
        if (isWhole(SnapshotDirectories.of(snapshots, newest), newest, machine::canStartFrom)) {
          return;
        }
        DurableFiles.deleteTree(aside);
        Files.move(SnapshotDirectories.of(snapshots, newest), aside);
        LOG.error(
            "group {}: the snapshot at {} is damaged; it is kept as {}", groupId, newest, aside);
      } else if (!Files.exists(aside)) {
        return;
      }
      long kept = SnapshotDirectories.newestIndex(previous);
      if (hasOlder(firstLogIndex, machine)) {
        LOG.warn("group {}: rebuilding from the snapshot before and the log", groupId);
      } else if (isUsable(previous, kept, firstLogIndex, machine)) {
        link(SnapshotDirectories.of(previous, kept), SnapshotDirectories.of(snapshots, kept));
        LOG.warn("group {}: rebuilding from the snapshot at {} and the log", groupId, kept);
      } else if (firstLogIndex == 1) {
        LOG.warn("group {}: rebuilding from the log, which has every entry", groupId);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("group " + groupId + ": its snapshots can't be used", e);
    }
  }

  /**
   * Whether a usable older snapshot is still in place, as after a crash before its deletion.
   * Deletes the unusable ones.
   */
  private boolean hasOlder(long firstLogIndex, StateMachine machine) throws IOException {
    long older = SnapshotDirectories.newestIndex(snapshots);
    while (older > 0 && !isUsable(snapshots, older, firstLogIndex, machine)) {
      DurableFiles.deleteTree(SnapshotDirectories.of(snapshots, older));
      older = SnapshotDirectories.newestIndex(snapshots);
    }
    return older > 0;
  }

  private boolean isUsable(Path directory, long index, long firstLogIndex, StateMachine machine)
      throws IOException {
    return index > 0
        && index >= firstLogIndex - 1
        && isWhole(SnapshotDirectories.of(directory, index), index, machine::canStartFrom);
  }

  /** Whether the newest snapshot is intact, or was replaced while it was read; for any thread. */
  boolean isNewestIntact(StateMachine machine) {
    long newest = SnapshotDirectories.newestIndex(snapshots);
    try {
      if (newest == 0
          || isWhole(SnapshotDirectories.of(snapshots, newest), newest, machine::verifySnapshot)) {
        return true;
      }
    } catch (IOException e) {
      LOG.warn("group {}: the snapshot at {} can't be read", groupId, newest, e);
    }
    return SnapshotDirectories.newestIndex(snapshots) != newest;
  }

  private boolean isWhole(Path snapshot, long index, Predicate<Path> isStateIntact)
      throws IOException {
    SnapshotMeta sealed = SnapshotSeal.read(snapshot);
    LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
    Path meta = snapshot.resolve(META);
    boolean isSealed =
        sealed != null
            && sealed.getLastIncludedIndex() == index
            && Files.exists(meta)
            && load(table, meta)
            && sealed.equals(table.getMeta())
            && hasFiles(table, snapshot);
    return isSealed && isStateIntact.test(snapshot);
  }

  private static boolean load(LocalSnapshotMetaTable table, Path meta) {
    try {
      return table.loadFromFile(meta.toString());
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} does not parse", meta, e);
      return false;
    }
  }

  /** The file list decides what a follower is sent, so it must match the directory. */
  private static boolean hasFiles(LocalSnapshotMetaTable table, Path snapshot) throws IOException {
    List<String> listed = table.listFiles().stream().sorted().toList();
    return DurableFiles.list(snapshot).stream()
        .map(path -> path.getFileName().toString())
        .filter(name -> !name.equals(META))
        .sorted()
        .toList()
        .equals(listed);
  }

  /** Called when a newer snapshot is complete, before JRaft deletes the one that it replaces. */
  synchronized void keepNewest() throws IOException {
    long newest = SnapshotDirectories.newestIndex(snapshots);
    if (newest == 0 || SnapshotDirectories.newestIndex(previous) == newest) {
      return;
    }
    DurableFiles.deleteTree(previous);
    link(SnapshotDirectories.of(snapshots, newest), SnapshotDirectories.of(previous, newest));
  }

  /**
   * Deletes a damaged snapshot, and the previous one if it is before an index.
   *
   * @return false while JRaft keeps such a snapshot, because a follower is copying it
   */
  synchronized boolean deleteBefore(long index) throws IOException {
    DurableFiles.deleteTree(aside);
    if (SnapshotDirectories.newestIndex(previous) < index) {
      DurableFiles.deleteTree(previous);
    }
    DurableFiles.syncDirectory(snapshots.resolveSibling(""));
    return SnapshotDirectories.indexes(snapshots).allMatch(kept -> kept >= index);
  }

  /** Links into a temporary directory first, so that a partial copy never counts as a snapshot. */
  private static void link(Path from, Path to) throws IOException {
    Path partial = to.resolveSibling("partial");
    DurableFiles.deleteTree(partial);
    DurableFiles.createDirectory(to.resolveSibling(""));
    Files.createDirectory(partial);
    for (Path file : DurableFiles.list(from)) {
      Files.createLink(partial.resolve(file.getFileName().toString()), file);
    }
    DurableFiles.syncDirectory(partial);
    Files.move(partial, to);
    DurableFiles.syncDirectory(to.resolveSibling(""));
  }
}
