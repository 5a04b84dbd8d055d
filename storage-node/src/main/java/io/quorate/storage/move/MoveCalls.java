package io.quorate.storage.move;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveReply;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.storage.rpc.client.PeerCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Sends the calls of moves to the leaders of groups, which it finds by trying the members in turn.
 * Thread-safe.
 */
public final class MoveCalls {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final String nodeId;
  private final MoveService local;
  private final PeerCalls peers;
  private final CatalogFeed feed;

  /** By group, how many calls have failed; selects among its members. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  public MoveCalls(String nodeId, MoveService local, PeerCalls peers, CatalogFeed feed) {
    this.nodeId = nodeId;
    this.local = local;
    this.peers = peers;
    this.feed = feed;
  }

  /** Retries until the timeout, unless the group responds with CONFLICT. */
  CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
    String groupId = call.getGroupId();
    List<String> members =
        feed.current()
            .flatMap(view -> Memberships.group(view, groupId))
            .<List<String>>map(GroupRecord::getReplicasList)
            .orElse(List.of(nodeId));
    int failed = failures.getOrDefault(groupId, 0);
    String member = members.get(Math.floorMod(failed, members.size()));
    long startNanos = System.nanoTime();
    CompletionStage<MoveReply> reply =
        member.equals(nodeId)
            ? local.call(call).toCompletableFuture().orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
            : peers.call(member, Methods.MOVES_CALL, call, timeoutMs);
    return reply.exceptionallyComposeAsync(
        error -> {
          Throwable cause = GrpcFailure.unwrap(error);
          if (cause instanceof QuorateException known && known.code() == ErrorCode.CONFLICT) {
            throw known;
          }
          failures.put(groupId, failed + 1);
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
