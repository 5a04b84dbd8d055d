package io.quorate.storage.background.backup.transfer;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.TransferReply;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One download or upload, as the calls of gateways see it. Thread-safe. */
final class Transfer {
  /** How long a call waits for the transfer's thread. It is well below the timeouts of clients. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  final BeginTransferRequest request;
  final Pipe pipe;

  /** Only one call waits, so that a client can't occupy the node's worker threads. */
  private final Semaphore waiting = new Semaphore(1);

  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
  private final long begunNanos = System.nanoTime();
  private volatile boolean wasCalled;

  /**
   * How a transfer has ended.
   *
   * @param manifest of a completed upload; otherwise empty
   */
  private record Outcome(ByteString manifest, @Nullable QuorateException failure, long atNanos) {}

  Transfer(BeginTransferRequest request, Duration idleTimeout) {
    this.request = request;
    this.pipe = new Pipe(idleTimeout);
  }

  void end(ByteString manifest, @Nullable QuorateException failure) {
    outcome.complete(new Outcome(manifest, failure, System.nanoTime()));
    pipe.close();
  }

  boolean isRunning() {
    return !outcome.isDone();
  }

  /** Whether any call has followed the one that began it. */
  boolean wasCalled() {
    return wasCalled;
  }

  boolean hasEndedFor(Duration time) {
    return outcome.isDone() && System.nanoTime() - outcome.join().atNanos() > time.toNanos();
  }

  boolean isCancelled() {
    return pipe.isClosed()
        || System.nanoTime() - begunNanos > TransferRunner.MAX_DURATION.toNanos();
  }

  /**
   * Takes or returns a piece, and returns the state. Blocks briefly.
   *
   * @throws QuorateException why the transfer has failed
   */
  TransferReply serve(TransferRequest call) {
    wasCalled = true;
    TransferReply.Builder reply = TransferReply.newBuilder();
    boolean mayWait = waiting.tryAcquire();
    try {
      exchange(call, reply, mayWait ? WAIT : Duration.ZERO);
    } finally {
      waiting.release(mayWait ? 1 : 0);
    }
    if (outcome.isDone() && !call.getCancel()) {
      QuorateException failure = outcome.join().failure();
      if (failure != null) {
        throw failure;
      }
      reply.setManifest(outcome.join().manifest());
    }
    return reply
        .setReceivedBytes(pipe.offered())
        .setSizeBytes(request.getUpload().getSizeBytes())
        .build();
  }

  private void exchange(TransferRequest call, TransferReply.Builder reply, Duration wait) {
    long size = request.getUpload().getSizeBytes();
    if (call.getCancel()) {
      pipe.close();
      awaitEnd(wait);
    } else if (!request.hasUpload()) {
      ByteString piece = pipe.poll(wait);
      reply.setContent(piece == null ? ByteString.EMPTY : piece);
    } else if (!call.getContent().isEmpty()) {
      if (call.getOffset() > pipe.offered() || call.getContent().size() > size - call.getOffset()) {
        throw QuorateException.invalid(
            "offset",
            "invalid piece: the upload continues at %s, and ends at %s"
                .formatted(pipe.offered(), size));
      }
      var _ = pipe.offer(call.getOffset(), call.getContent(), wait);
    } else if (pipe.offered() == size || pipe.isClosed()) {
      awaitEnd(wait);
    }
  }

  private void awaitEnd(Duration wait) {
    var _ =
        outcome
            .thenApply(ended -> true)
            .completeOnTimeout(false, wait.toNanos(), TimeUnit.NANOSECONDS)
            .join();
  }
}
