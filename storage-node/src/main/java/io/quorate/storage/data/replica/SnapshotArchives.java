package io.quorate.storage.data.replica;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import io.quorate.storage.platform.identity.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The snapshot archives of this node's groups, for operators. Thread-safe; listing reads files. */
public final class SnapshotArchives {
  /** Chunk size of a download, which bounds what a gateway buffers. */
  private static final int CHUNK_BYTES = 1 << 20;

  private final Path groups;
  private final String nodeId;
  private final Map<String, SnapshotArchive> archives = new ConcurrentSkipListMap<>();

  public SnapshotArchives(Path dataDir, String nodeId) {
    this.groups = dataDir.resolve(DataDirectory.GROUPS);
    this.nodeId = nodeId;
  }

  /** The directory of a group's replica. */
  public Path home(String groupId) {
    return groups.resolve(groupId);
  }

  public SnapshotArchive of(String groupId) {
    return archives.computeIfAbsent(
        groupId, id -> new SnapshotArchive(home(id), id, SnapshotArchive.DEFAULT_RETAINED));
  }

  /** Deletes the directory of a group's replica, with its snapshots. */
  public void delete(String groupId) {
    archives.remove(groupId);
    try {
      DurableFiles.deleteTree(home(groupId));
    } catch (NoSuchFileException alreadyGone) {
      return;
    } catch (IOException e) {
      throw new UncheckedIOException("the replica of " + groupId + " can't be deleted", e);
    }
  }

  /** Newest first; of all groups when the id is empty. */
  public List<SnapshotInfo> list(String groupId) {
    List<SnapshotInfo> snapshots = new ArrayList<>();
    for (Map.Entry<String, SnapshotArchive> archive : archives.entrySet()) {
      if (groupId.isEmpty() || groupId.equals(archive.getKey())) {
        listed(archive.getValue()).forEach(one -> snapshots.add(describe(archive.getKey(), one)));
      }
    }
    snapshots.sort(
        Comparator.comparingLong(SnapshotInfo::getCreatedAtMs)
            .thenComparingLong(SnapshotInfo::getIndex)
            .reversed());
    return snapshots;
  }

  private static List<SnapshotArchive.Archived> listed(SnapshotArchive archive) {
    return UncheckedIo.get("snapshots can't be listed", archive::list);
  }

  /** Verifies a whole snapshot; fails with NOT_FOUND or SNAPSHOT_DAMAGED. */
  public SnapshotInfo verify(String groupId, String snapshotId) {
    try {
      return describe(groupId, of(groupId).verify(snapshotId));
    } catch (NoSuchFileException e) {
      throw notFound(snapshotId, e);
    } catch (SnapshotDamagedException e) {
      throw ErrorCode.SNAPSHOT_DAMAGED.error(
          "snapshot %s on %s is damaged: %s".formatted(snapshotId, nodeId, e.getMessage()), e);
    } catch (IOException e) {
      throw new UncheckedIOException("snapshot " + snapshotId + " can't be read", e);
    }
  }

  /**
   * Reads a chunk of a snapshot's files, taken one after the other; empty at the end of the last.
   *
   * @param createdAtMs distinguishes snapshots that have the same index
   */
  public ByteString read(String groupId, String snapshotId, long createdAtMs, long offset) {
    List<Path> files =
        listed(of(groupId)).stream()
            .filter(one -> describe(groupId, one).getSnapshotId().equals(snapshotId))
            .filter(one -> one.info().createdAtMs() == createdAtMs)
            .findFirst()
            .orElseThrow(() -> notFound(snapshotId, null))
            .files();
    try {
      long at = offset;
      for (Path file : files) {
        if (at < Files.size(file)) {
          return readChunk(file, at);
        }
        at -= Files.size(file);
      }
      return ByteString.EMPTY;
    } catch (NoSuchFileException e) {
      throw notFound(snapshotId, e);
    } catch (IOException e) {
      throw new UncheckedIOException("snapshot " + snapshotId + " can't be read", e);
    }
  }

  private static ByteString readChunk(Path file, long offset) throws IOException {
    try (FileChannel content = FileChannel.open(file)) {
      return ByteString.copyFrom(
          Channels.newInputStream(content.position(offset)).readNBytes(CHUNK_BYTES));
    }
  }

  private QuorateException notFound(String snapshotId, @Nullable Throwable cause) {
    return ErrorCode.NOT_FOUND.error("%s has no snapshot %s".formatted(nodeId, snapshotId), cause);
  }

  /**
   * Creates a snapshot, and keeps it as a requested one. Raft writes no second one at the same
   * index, and the archive lacks the first one if an operator has deleted it, or if it came from
   * the leader.
   */
  public CompletionStage<SnapshotInfo> create(RaftReplica replica) {
    return replica
        .snapshot()
        .thenApplyAsync(
            done -> add(replica.groupId(), replica.snapshotDirectory()),
            Thread.ofPlatform().daemon().name("archive-snapshot")::start);
  }

  /** Links one of Raft's snapshots into its group's archive. */
  SnapshotInfo add(String groupId, Path snapshot) {
    return describe(
        groupId,
        UncheckedIo.get(
            "the snapshot of " + groupId + " can't be archived", () -> of(groupId).add(snapshot)));
  }

  /** Deletes one snapshot, if it exists. */
  public void deleteSnapshot(String groupId, String snapshotId) {
    UncheckedIo.run(
        "snapshot " + snapshotId + " can't be deleted", () -> of(groupId).deleteNamed(snapshotId));
  }

  /** Deletes a group's oldest snapshots. */
  public void deleteAllBut(String groupId, int newest) {
    UncheckedIo.run(
        "snapshots of " + groupId + " can't be deleted", () -> of(groupId).deleteAllBut(newest));
  }

  private SnapshotInfo describe(String groupId, SnapshotArchive.Archived archived) {
    Position position = archived.info().position();
    return SnapshotInfo.newBuilder()
        .setSnapshotId(groupId + "-" + position.appliedIndex())
        .setGroupId(groupId)
        .setNodeId(nodeId)
        .setIndex(position.appliedIndex())
        .setTerm(position.appliedTerm())
        .setRevision(position.revision())
        .setKeys(position.keys())
        .setSizeBytes(archived.bytes())
        .setChecksum(position.checksum())
        .setCreatedAtMs(archived.info().createdAtMs())
        .build();
  }
}
