package io.quorate.gateway.batch;

import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.TakeCutRequest;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Requests consistent cuts. Any node can take one, so a request stays with the node that served the
 * last one, and moves on when that node is down. If it is slow, the next node gets a hedged
 * request, and the first cut wins. A call that fails is retried even while the other is in flight.
 * On its event loop only.
 */
final class CutRequests {
  /** A node that needs longer may be paused, unless cuts take that long over this network. */
  private static final long MIN_HEDGE_MS = 2_500;

  private static final int MAX_IN_FLIGHT = 2;

  private final NodeClient nodes;
  private final LoopTimer timer;
  private int turn;

  /** How long the recent cuts have taken. It rises at once, and decays slowly. */
  private long recentMs;

  CutRequests(NodeClient nodes, LoopTimer timer) {
    this.nodes = nodes;
    this.timer = timer;
  }

  Future<Cut> take(int tenantId, List<GroupRoute> groups, long deadlineNanos) {
    TakeCutRequest.Builder request = TakeCutRequest.newBuilder().setTenantId(tenantId);
    groups.forEach(group -> request.addGroups(group.groupId()));
    Take take = new Take(request.build(), groups.get(0).replicas(), deadlineNanos);
    take.send();
    return take.result.future();
  }

  /** The calls for one cut. */
  private final class Take {
    private final Promise<Cut> result = Promise.promise();
    private final TakeCutRequest request;
    private final List<String> candidates;
    private final long deadlineNanos;

    /** The nodes that have a call. */
    private final Set<String> inFlight = new HashSet<>();

    private int sent;
    private boolean isRetryScheduled;

    Take(TakeCutRequest request, List<String> candidates, long deadlineNanos) {
      this.request = request;
      this.candidates = candidates;
      this.deadlineNanos = deadlineNanos;
    }

    void send() {
      if (result.future().isComplete() || inFlight.size() >= MAX_IN_FLIGHT) {
        return;
      }
      int tried = inFlight.contains(nodeAt(turn)) ? turn + 1 : turn;
      long startNanos = timer.nanoTime();
      String nodeId = nodeAt(tried);
      sent++;
      inFlight.add(nodeId);
      Future<Cut> call = nodes.call(nodeId, Methods.CUTS_TAKE, request, Math.max(1, leftMs()));
      call.onComplete(
          cut -> {
            inFlight.remove(nodeId);
            if (result.tryComplete(cut)) {
              turn = tried;
              recentMs = Math.max((timer.nanoTime() - startNanos) / 1_000_000, recentMs * 7 / 8);
            }
          },
          failure -> failed(failure, tried));
      long hedgeMs = Math.max(MIN_HEDGE_MS, recentMs * 3 / 2);
      if (!call.isComplete() && candidates.size() > 1 && hedgeMs < leftMs()) {
        timer.schedule(
            hedgeMs,
            () -> {
              if (!call.isComplete() && inFlight.size() == 1 && !result.future().isComplete()) {
                turn = tried + 1;
                send();
              }
            });
      }
    }

    private void failed(Throwable failure, int tried) {
      inFlight.remove(nodeAt(tried));
      if (result.future().isComplete()) {
        return;
      } else if (!Problems.codeOf(failure).isTransient()) {
        failUnlessInFlight(failure);
        return;
      }
      turn = tried + 1;
      int pauseMs = timer.backoffMs(sent + 1);
      if (isRetryScheduled) {
        return;
      } else if (leftMs() > pauseMs) {
        isRetryScheduled = true;
        timer.schedule(pauseMs, this::retry);
      } else {
        failUnlessInFlight(
            ErrorCode.UNAVAILABLE.error(
                "can't take a consistent cut in time: a group has no leader, or its keys"
                    + " change too often; retry later",
                failure));
      }
    }

    private void retry() {
      isRetryScheduled = false;
      send();
    }

    private void failUnlessInFlight(Throwable failure) {
      if (inFlight.isEmpty()) {
        result.fail(failure);
      }
    }

    private String nodeAt(int position) {
      return candidates.get(Math.floorMod(position, candidates.size()));
    }

    private long leftMs() {
      return (deadlineNanos - timer.nanoTime()) / 1_000_000;
    }
  }
}
