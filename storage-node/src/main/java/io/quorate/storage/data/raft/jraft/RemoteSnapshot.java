package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a leader's snapshot with pipelined GetFile requests, which every release serves. Blocks.
 * One thread reads, and any thread may cancel.
 */
final class RemoteSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteSnapshot.class);

  /** A larger chunk delays the event loops, and costs an earlier release quadratic time. */
  private static final int CHUNK_BYTES = 128 << 10;

  private static final int MAX_CHUNKS_IN_FLIGHT = 8;

  /** The window shrinks when chunks queue for longer, since other groups' replies wait too. */
  private static final long MAX_QUEUEING_NANOS = 100_000_000;

  private static final int CHUNK_TIMEOUT_MS = 30_000;
  private static final int MAX_ATTEMPTS = 3;
  private static final long RETRY_MS = 1_000;

  private final RaftClientService rpc;
  private final Endpoint leader;
  private final long readerId;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private volatile @Nullable ChunkCall awaited;
  private long fastestNanos = Long.MAX_VALUE;

  /** The leader did not deliver, or the transfer was cancelled; the local disk is not at fault. */
  static final class TransferException extends Exception {
    private static final long serialVersionUID = 1;

    TransferException(String message) {
      super(message);
    }
  }

  interface ChunkSink {
    void accept(ByteBuffer chunk) throws IOException;
  }

  /**
   * @param uri has the form {@code remote://host:port/readerId}
   */
  RemoteSnapshot(RaftClientService rpc, String uri) {
    int colon = uri.lastIndexOf(':');
    int slash = uri.lastIndexOf('/');
    this.rpc = rpc;
    this.leader =
        new Endpoint(
            uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length(), colon),
            Integer.parseInt(uri.substring(colon + 1, slash)));
    this.readerId = Long.parseLong(uri.substring(slash + 1));
  }

  /** Fetches the snapshot's metadata and the list of its files. */
  LocalSnapshotPbMeta listing() throws IOException, TransferException, InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    read(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, Channels.newChannel(bytes)::write);
    return LocalSnapshotPbMeta.parseFrom(bytes.toByteArray());
  }

  /** Passes a file to the sink in order, from an offset to its end. */
  void read(String name, long fromOffset, ChunkSink sink)
      throws IOException, TransferException, InterruptedException {
    Deque<ChunkCall> inFlight = new ArrayDeque<>();
    long offset = fromOffset;
    int window = 1;
    int failures = 0;
    while (true) {
      while (inFlight.size() < window) {
        inFlight.add(request(name, offset + (long) inFlight.size() * CHUNK_BYTES));
      }
      ChunkCall call = inFlight.remove();
      Status status = await(call);
      if (!status.isOk()) {
        pauseOrFail(name, status, ++failures);
        inFlight.clear();
        window = 1;
        continue;
      }
      GetFileResponse chunk = call.getResponse();
      if (!chunk.getEof() && chunk.getData().size() != CHUNK_BYTES) {
        throw new TransferException(name + ": a chunk has " + chunk.getData().size() + " bytes");
      }
      sink.accept(chunk.getData().asReadOnlyByteBuffer());
      if (chunk.getEof()) {
        return;
      }
      offset += CHUNK_BYTES;
      failures = 0;
      window = nextWindow(window, call.latencyNanos);
    }
  }

  private int nextWindow(int window, long latencyNanos) {
    fastestNanos = Math.min(fastestNanos, latencyNanos);
    return latencyNanos - fastestNanos > MAX_QUEUEING_NANOS
        ? Math.max(1, window - 1)
        : Math.min(MAX_CHUNKS_IN_FLIGHT, window + 1);
  }

  private ChunkCall request(String name, long offset) throws TransferException {
    ChunkCall call = new ChunkCall();
    GetFileRequest request =
        GetFileRequest.newBuilder()
            .setReaderId(readerId)
            .setFilename(name)
            .setOffset(offset)
            .setCount(CHUNK_BYTES)
            .build();
    try {
      var _ = rpc.getFile(leader, request, CHUNK_TIMEOUT_MS, call);
    } catch (RejectedExecutionException e) {
      // Any other exception would count as a failure of the disk, and discard the download.
      throw new TransferException("the replica stops");
    }
    return call;
  }

  private Status await(ChunkCall call) throws TransferException, InterruptedException {
    awaited = call;
    if (cancelled.getCount() == 0) {
      throw new TransferException("the transfer was cancelled");
    }
    // The transport's own timeout is lost if no thread takes the reply.
    return call.ended.await(CHUNK_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        ? call.status
        : new Status(RaftError.ETIMEDOUT, "no reply in time");
  }

  private void pauseOrFail(String name, Status status, int failures)
      throws TransferException, InterruptedException {
    boolean isReleasedByLeader = status.getRaftError() == RaftError.ENOENT;
    if (isReleasedByLeader
        || failures == MAX_ATTEMPTS
        || cancelled.await(RETRY_MS, TimeUnit.MILLISECONDS)) {
      throw new TransferException(name + ": " + status.getErrorMsg());
    }
    LOG.debug("retrying a snapshot chunk file={} error={}", name, status);
  }

  void cancel() {
    cancelled.countDown();
    ChunkCall call = awaited;
    if (call != null) {
      call.run(new Status(RaftError.ECANCELED, "the transfer was cancelled"));
    }
  }

  private static final class ChunkCall extends RpcResponseClosureAdapter<GetFileResponse> {
    private final long sentNanos = System.nanoTime();
    final CountDownLatch ended = new CountDownLatch(1);
    volatile Status status = Status.OK();
    volatile long latencyNanos;

    @Override
    public void run(Status result) {
      latencyNanos = System.nanoTime() - sentNanos;
      status = result;
      ended.countDown();
    }
  }
}
