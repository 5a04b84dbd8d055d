package io.quorate.gateway.batch;

import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.TakeCutRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.routing.GroupRoute;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.List;

/**
 * Requests consistent cuts. Any node can take one, so a request stays with the node that served the
 * last one, and moves on when that node is down or slow. On its event loop only.
 */
final class CutRequests {
  /** A node that needs longer may be paused; if it waits for an election, so will the next. */
  private static final long CALL_TIMEOUT_MS = 2_500;

  private final NodeClient nodes;
  private final LoopTimer timer;
  private int turn;

  CutRequests(NodeClient nodes, LoopTimer timer) {
    this.nodes = nodes;
    this.timer = timer;
  }

  Future<Cut> take(int tenantId, List<GroupRoute> groups, long deadlineNanos) {
    TakeCutRequest.Builder request = TakeCutRequest.newBuilder().setTenantId(tenantId);
    groups.forEach(group -> request.addGroups(group.groupId()));
    return attempt(request.build(), groups.get(0).replicas(), deadlineNanos, 1);
  }

  private Future<Cut> attempt(
      TakeCutRequest request, List<String> candidates, long deadlineNanos, int number) {
    int tried = turn;
    String nodeId = candidates.get(Math.floorMod(tried, candidates.size()));
    long timeoutMs = Math.max(1, Math.min(CALL_TIMEOUT_MS, leftMs(deadlineNanos)));
    return nodes
        .call(nodeId, Methods.CUTS_TAKE, request, timeoutMs)
        .recover(
            failure -> {
              if (!Problems.codeOf(failure).isTransient()) {
                return Future.failedFuture(failure);
              }
              turn = tried + 1;
              int pauseMs = timer.backoffMs(number + 1);
              if (leftMs(deadlineNanos) <= pauseMs) {
                return Future.failedFuture(
                    ErrorCode.UNAVAILABLE.error(
                        "can't take a consistent cut in time: a group has no leader, or its keys"
                            + " change too often; retry later",
                        failure));
              }
              return timer
                  .after(pauseMs)
                  .compose(now -> attempt(request, candidates, deadlineNanos, number + 1));
            });
  }

  private long leftMs(long deadlineNanos) {
    return (deadlineNanos - timer.nanoTime()) / 1_000_000;
  }
}
