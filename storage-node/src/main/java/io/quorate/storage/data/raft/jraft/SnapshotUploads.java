package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * A leader's snapshot transfers, at most one for each follower. They turn the fixed deadline of
 * JRaft's InstallSnapshot call into an idle timeout. Thread-safe.
 */
final class SnapshotUploads {
  private final Endpoint self;
  private final long idleTimeoutMs;
  private final ConcurrentMap<String, SnapshotUpload> byUri = new ConcurrentHashMap<>();
  private volatile long recentUntilNanos = System.nanoTime();

  SnapshotUploads(Endpoint self, long idleTimeoutMs) {
    this.self = self;
    this.idleTimeoutMs = idleTimeoutMs;
  }

  /** Returns a view of the snapshot that followers copy through a {@link SnapshotUpload}. */
  SnapshotReader serve(SnapshotReader snapshot) {
    return new ServedSnapshot(snapshot);
  }

  /** Whether any follower has read within the idle timeout, even if its transfer was cut since. */
  boolean wasReadRecently() {
    return System.nanoTime() - recentUntilNanos < 0;
  }

  private void recordRead() {
    recentUntilNanos = System.nanoTime() + idleTimeoutMs * 1_000_000;
  }

  /** Whether a transfer is open, and its follower reads or loads the snapshot. */
  boolean isProgressing(String uri) {
    SnapshotUpload upload = byUri.get(uri);
    return upload != null && upload.isProgressing(idleTimeoutMs);
  }

  /** Keeps a transfer open whose follower still waits for its turn to download. */
  void keepAlive(String uri) {
    SnapshotUpload upload = byUri.get(uri);
    if (upload != null) {
      upload.keepAlive();
    }
  }

  /** Lets an InstallSnapshot call outlast its deadline while its follower makes progress. */
  ReplyHandler whileProgressing(String uri, ReplyHandler call) {
    return new ReplyHandler() {
      @Override
      public boolean isProgressing() {
        return SnapshotUploads.this.isProgressing(uri);
      }

      @Override
      public void replied(int kind, FramePayload reply) throws IOException {
        call.replied(kind, reply);
      }

      @Override
      public void failed(Exception error) {
        call.failed(error);
      }
    };
  }

  /** JRaft uses it under the lock of one replicator, and closes it when the call ends. */
  private final class ServedSnapshot extends SnapshotReader {
    private final SnapshotReader snapshot;
    private long readerId;
    private @Nullable String uri;

    ServedSnapshot(SnapshotReader snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public String generateURIForCopy() {
      if (uri == null) {
        SnapshotUpload upload = new SnapshotUpload(snapshot, SnapshotUploads.this::recordRead);
        readerId = FileService.getInstance().addReader(upload);
        uri = REMOTE_SNAPSHOT_URI_SCHEME + self + "/" + readerId;
        byUri.put(uri, upload);
      }
      return uri;
    }

    @Override
    public void shutdown() {
      if (uri != null) {
        byUri.remove(uri);
        FileService.getInstance().removeReader(readerId);
      }
      snapshot.shutdown();
    }

    @Override
    public void close() {
      shutdown();
    }

    @Override
    public boolean init(Void unused) {
      return true;
    }

    @Override
    public SnapshotMeta load() {
      return snapshot.load();
    }

    @Override
    public String getPath() {
      return snapshot.getPath();
    }

    @Override
    public Set<String> listFiles() {
      return snapshot.listFiles();
    }

    @Override
    public Message getFileMeta(String name) {
      return snapshot.getFileMeta(name);
    }
  }
}
