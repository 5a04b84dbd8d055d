package io.quorate.storage.service.internal;

import io.quorate.internal.v1.TruncateLogResponse;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.file.UncheckedIo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Truncates a replica's log up to a snapshot, and checks the result. Raft truncates in the
 * background, and a leader first waits for followers that still need the entries.
 */
record LogTruncation(RaftReplica replica, long index, long deadlineNanos) {
  private static final Executor AFTER_A_PAUSE =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  CompletableFuture<TruncateLogResponse> start() {
    CompletableFuture<TruncateLogResponse> result = new CompletableFuture<>();
    AFTER_A_PAUSE.execute(() -> attempt(result));
    return result;
  }

  private void attempt(CompletableFuture<TruncateLogResponse> result) {
    try {
      if (UncheckedIo.get("the log can't be truncated", () -> replica.dropUpTo(index))) {
        RaftReplica.Status status = replica.status();
        result.complete(
            TruncateLogResponse.newBuilder()
                .setLogFirstIndex(status.logFirstIndex())
                .setLogLastIndex(status.logLastIndex())
                .setLogBytes(status.logBytes())
                .build());
      } else if (System.nanoTime() - deadlineNanos < 0) {
        AFTER_A_PAUSE.execute(() -> attempt(result));
      } else {
        throw ErrorCode.CONFLICT.error(
            replica.isLogNeededByFollower()
                ? "a follower still needs the leader's log; retry when it has caught up"
                : "the log was not truncated in time; see the node's log");
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }
}
