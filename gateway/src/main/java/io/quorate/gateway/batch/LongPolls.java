package io.quorate.gateway.batch;

import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Long polls: reads that wait at a node for changes. Each has a frame of its own, so that it delays
 * no batch. Failures update the presumed leader; the caller retries. On its event loop only.
 */
record LongPolls(NodeClient nodes, LoopTimer timer) {
  /** Time allowed for the response beyond the poll's wait. */
  private static final int GRACE_MS = 5_000;

  Future<ReadResult> poll(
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
