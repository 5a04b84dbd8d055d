package io.quorate.gateway.batch;

import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Long polls: reads that wait at a node for changes. Each has a frame of its own, so that it delays
 * no batch. After one has failed, all polls of its group wait for one search for the leader. The
 * caller retries. On its event loop only.
 */
final class LongPolls {
  /** Time allowed for the response beyond the poll's wait. */
  private static final int GRACE_MS = 5_000;

  private final NodeClient nodes;
  private final LoopTimer timer;
  private final BiFunction<GroupRoute, ReadOperation.Changes, Future<?>> findLeader;

  /** By group, the search that is in flight or has failed. */
  private final Map<String, Future<?>> searches = new HashMap<>();

  /**
   * @param findLeader sends a read that is retried until a leader responds
   */
  LongPolls(
      NodeClient nodes,
      LoopTimer timer,
      BiFunction<GroupRoute, ReadOperation.Changes, Future<?>> findLeader) {
    this.nodes = nodes;
    this.timer = timer;
    this.findLeader = findLeader;
  }

  Future<ReadResult> poll(
      GroupRoute group, GroupLeader leader, ReadOperation.Changes request, boolean withAuthors) {
    Future<?> found =
        searches.containsKey(group.groupId()) ? search(group, request) : Future.succeededFuture();
    return found.compose(_ ->
        send(group, leader, request, withAuthors)
            .onFailure(failure -> {
              if (!(failure instanceof QuorateException error
                  && error.code() == ErrorCode.OVERLOADED)) {
                var _ = search(group, request);
              }
            }));
  }

  private Future<?> search(GroupRoute group, ReadOperation.Changes poll) {
    Future<?> running = searches.get(group.groupId());
    if (running != null && !running.isComplete()) {
      return running;
    }
    ReadOperation.Changes now =
        WatchedKeys.ofAll(poll.tenantId()).fromNow(poll.shards(), poll.epoch());
    // Other failures, such as a limit of this tenant, must not hold up the polls of the others.
    Future<?> search =
        findLeader
            .apply(group, now)
            .transform(read ->
                read.cause() instanceof QuorateException error
                        && error.code() == ErrorCode.UNAVAILABLE
                    ? Future.failedFuture(error)
                    : Future.succeededFuture());
    searches.put(group.groupId(), search);
    return search.onSuccess(_ -> searches.remove(group.groupId(), search));
  }

  private Future<ReadResult> send(
      GroupRoute group, GroupLeader leader, ReadOperation.Changes request, boolean withAuthors) {
    String nodeId = leader.target(group.replicas(), timer.nanoTime());
    ReadBatches type = ReadBatches.CHANGES;
    Buffer frame =
        ReadBatches.encode(
            group.groupId(), false, withAuthors, List.of(request), type.bytesOf(request));
    return nodes
        .call(nodeId, Methods.DATA_WATCH, frame, request.waitMs() + GRACE_MS)
        .map(type::decode)
        .onFailure(lost -> leader.failed(nodeId, timer.nanoTime()))
        .map(reply -> result(nodeId, leader, reply));
  }

  private ReadResult result(String nodeId, GroupLeader leader, Reply<ReadResult> reply) {
    if (reply instanceof Reply.Failed<ReadResult> failed) {
      if (failed.code() == ErrorCode.NOT_LEADER) {
        leader.refused(nodeId, failed.leaderId(), timer.nanoTime());
      } else if (failed.code() != ErrorCode.OVERLOADED) {
        leader.failed(nodeId, timer.nanoTime());
      }
      throw failed.code().error(failed.detail());
    }
    leader.answered(nodeId);
    return ((Reply.Results<ReadResult>) reply).results().get(0);
  }
}
