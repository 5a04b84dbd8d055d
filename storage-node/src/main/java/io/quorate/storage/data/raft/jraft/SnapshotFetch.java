package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import io.quorate.storage.platform.file.ResumableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to download a leader's snapshot. It replaces JRaft's copier, which starts each
 * attempt from zero, fetches one chunk per round trip, and ignores a failed sync.
 *
 * <p>It runs on a thread of its own. JRaft reads the status and the reader after {@link #join}.
 */
final class SnapshotFetch extends SnapshotCopier {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetch.class);

  private final String groupId;
  private final RemoteSnapshot remote;
  private final ReplicaSnapshotStorage storage;
  private final DownloadDirectory directory;
  private final DownloadProgress progress;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable SnapshotReader reader;

  SnapshotFetch(
      String groupId,
      RemoteSnapshot remote,
      ReplicaSnapshotStorage storage,
      DownloadDirectory directory) {
    this.groupId = groupId;
    this.remote = remote;
    this.storage = storage;
    this.directory = directory;
    this.progress = storage.download();
  }

  @Override
  public void start() {
    new NamedThreadFactory("raft-download-" + groupId + "-", true).newThread(this::run).start();
  }

  private void run() {
    progress.attemptStarted();
    try {
      reader = fetchAll();
      directory.delete();
    } catch (RemoteSnapshot.TransferException | InterruptedException e) {
      LOG.warn(
          "snapshot download interrupted group={} bytes={} error={}",
          groupId,
          progress.bytes(),
          e.getMessage());
      setError(RaftError.ECANCELED, "the download was interrupted: %s", e.getMessage());
    } catch (IOException | RuntimeException e) {
      LOG.error("snapshot download not stored group={}", groupId, e);
      // JRaft fails the replica on this code, and uses the message as a format string.
      setError(RaftError.EIO, "the snapshot can't be stored: %s", e.toString().replace("%", "%%"));
      // The disk may be full.
      directory.delete();
    } finally {
      progress.attemptEnded(reader != null);
      ended.countDown();
    }
  }

  private SnapshotReader fetchAll()
      throws IOException, RemoteSnapshot.TransferException, InterruptedException {
    LocalSnapshotPbMeta listing = remote.listing();
    Map<String, Path> files = directory.prepare(listing);
    Optional<Path> installed = storage.lastInstalled();
    if (installed.isPresent()) {
      directory.linkFrom(installed.get(), files.values());
    }
    for (Map.Entry<String, Path> file : files.entrySet()) {
      fetch(file.getKey(), file.getValue());
    }
    return storage.install(listing.getMeta(), files);
  }

  private void fetch(String name, Path target)
      throws IOException, RemoteSnapshot.TransferException, InterruptedException {
    if (Files.exists(target)) {
      progress.add(Files.size(target));
      return;
    }
    try (ResumableFile file = new ResumableFile(target)) {
      progress.add(file.size());
      remote.read(
          name,
          file.size(),
          chunk -> {
            int bytes = chunk.remaining();
            file.append(chunk);
            progress.add(bytes);
          });
      file.commit();
    }
  }

  @Override
  public void cancel() {
    remote.cancel();
  }

  @Override
  public void join() throws InterruptedException {
    ended.await();
  }

  @Override
  public @Nullable SnapshotReader getReader() {
    return reader;
  }

  @Override
  public void close() {
    cancel();
  }
}
