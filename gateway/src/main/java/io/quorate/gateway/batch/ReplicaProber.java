package io.quorate.gateway.batch;

import com.google.protobuf.Int32Value;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.NearestReplica;
import io.quorate.proto.grpc.ReplicaProbe;
import io.vertx.core.AsyncResult;

/** Sends the probes by which stale reads find their replica. On one event loop only. */
record ReplicaProber(NodeClient nodes, LoopTimer timer) {
  void probeIfDue(GroupRoute group, NearestReplica nearest) {
    for (String nodeId : nearest.takeDueProbes(group.replicas(), timer.nanoTime())) {
      long sentNanos = timer.nanoTime();
      nodes
          .call(
              nodeId,
              ReplicaProbe.METHOD,
              ReplicaProbe.request(group.groupId()),
              ReplicaProbe.TIMEOUT_MS)
          .onComplete(reply -> nearest.probed(nodeId, result(reply), timer.nanoTime() - sentNanos));
    }
  }

  private static ReplicaProbe.Result result(AsyncResult<Int32Value> reply) {
    if (reply.succeeded()) {
      return ReplicaProbe.result(reply.result());
    }
    return reply.cause() instanceof QuorateException error
        ? ReplicaProbe.result(error.code())
        : ReplicaProbe.Result.FAILED;
  }
}
