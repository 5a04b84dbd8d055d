package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.LeaderCalls;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Sends the calls of moves to the leaders of groups, with retries. Thread-safe. */
public final class MoveCalls {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final LeaderCalls<MoveCall, MoveReply> leaders;

  public MoveCalls(String nodeId, MoveService local, PeerCalls peers, CatalogFeed feed) {
    this.leaders = new LeaderCalls<>(nodeId, peers, feed, Methods.MOVES_CALL, local::call);
  }

  /** Retries until the timeout, unless the group responds with CONFLICT. */
  CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
    String groupId = call.getGroupId();
    long startNanos = System.nanoTime();
    CompletionStage<MoveReply> reply = leaders.call(groupId, call, timeoutMs);
    return reply.exceptionallyComposeAsync(
        error -> {
          Throwable cause = GrpcFailure.unwrap(error);
          if (cause instanceof QuorateException known && known.code() == ErrorCode.CONFLICT) {
            throw known;
          }
          long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          if (leftMs <= 0) {
            throw ErrorCode.UNAVAILABLE.error(
                "no leader of group " + groupId + " responded in time", cause);
          }
          return call(call, leftMs);
        },
        SOON);
  }
}
