package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's snapshot storage with resumable transfers: {@link SnapshotUploads} on a leader, and
 * {@link SnapshotFetch} on a follower. The stored snapshots and the messages are those of JRaft.
 *
 * <p>Thread-safe. JRaft never saves a snapshot while it downloads one.
 */
final class ReplicaSnapshotStorage extends LocalSnapshotStorage {
  private final Path snapshots;
  private final DownloadDirectory directory;
  private final SnapshotUploads uploads;
  private final DownloadProgress download;
  private volatile long installedIndex = -1;

  ReplicaSnapshotStorage(Path snapshots, Endpoint self, ReplicaOptions options, RaftOptions raft) {
    super(snapshots.toString(), "", raft);
    this.snapshots = snapshots;
    this.directory = new DownloadDirectory(snapshots.resolveSibling("snapshot-download"));
    this.uploads = new SnapshotUploads(self, options.copyIdleTimeoutMs());
    this.download = new DownloadProgress(options.copyStalledAfterMs(), System::nanoTime);
  }

  SnapshotUploads uploads() {
    return uploads;
  }

  DownloadProgress download() {
    return download;
  }

  @Override
  public @Nullable SnapshotReader open() {
    SnapshotReader newest = super.open();
    return newest == null ? null : uploads.serve(newest);
  }

  /** Also deletes an abandoned download: the replica has caught up from some leader's log. */
  @Override
  public @Nullable SnapshotWriter create() {
    if (!download.isPending()) {
      directory.delete();
    }
    return super.create();
  }

  /** Deletes the files of an abandoned download, and returns whether none are left. */
  boolean deleteAbandonedDownload() {
    // The lock keeps another attempt from starting meanwhile.
    synchronized (download) {
      if (!download.isPending()) {
        directory.delete();
      }
    }
    return !Files.exists(directory.path());
  }

  @Override
  public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
    RemoteSnapshot remote = new RemoteSnapshot(options.getRaftClientService(), uri);
    SnapshotFetch fetch = new SnapshotFetch(options.getGroupId(), remote, this, directory);
    fetch.start();
    return fetch;
  }

  /**
   * The newest snapshot, if it was downloaded since the replica started. Loading it has verified
   * its files, and the leader's next snapshot probably shares most of them.
   */
  Optional<Path> lastInstalled() {
    return installedIndex == getLastSnapshotIndex()
        ? Optional.of(SnapshotDirectories.of(snapshots, installedIndex))
        : Optional.empty();
  }

  /** Makes synced files the newest snapshot, under the given names. */
  SnapshotReader install(SnapshotMeta meta, Map<String, Path> files) throws IOException {
    SnapshotWriter writer = create(true);
    if (writer == null) {
      throw new IOException("no temporary directory in " + snapshots);
    }
    try (writer) {
      // Closing the writer publishes its directory, unless it has an error.
      writer.setError(RaftError.EIO, "the snapshot is incomplete");
      for (Map.Entry<String, Path> file : files.entrySet()) {
        Files.createLink(Path.of(writer.getPath(), file.getKey()), file.getValue());
        writer.addFile(file.getKey());
      }
      DurableFiles.syncDirectory(Path.of(writer.getPath()));
      writer.saveMeta(meta);
      writer.reset();
    }
    // JRaft never closes this reader, which would keep the snapshot on disk after the next one. A
    // closed reader can still be loaded, and nothing replaces the snapshot until then.
    try (SnapshotReader installed = super.open()) {
      if (installed == null || getLastSnapshotIndex() != meta.getLastIncludedIndex()) {
        throw new IOException("the downloaded snapshot is not in " + snapshots);
      }
      installedIndex = meta.getLastIncludedIndex();
      return installed;
    }
  }
}
