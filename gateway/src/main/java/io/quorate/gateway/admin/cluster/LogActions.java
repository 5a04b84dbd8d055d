package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.TruncateLogs;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.TruncatedLogs;
import io.quorate.client.admin.TruncatedLogs.TruncatedLog;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.TruncateLogRequest;
import io.quorate.model.health.GroupMembers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Truncates the Raft logs of a group's members. They take turns, so that the others keep a fast
 * quorum. Each first verifies its new snapshot, which is then its only way to rebuild its store.
 */
record LogActions(NodeClient nodes, GroupActions groups) {
  /** A node gives up this much earlier than the gateway, so that its reason arrives. */
  private static final long RESPONSE_MS = 5_000;

  void mount(ActionRoutes routes) {
    routes.serve(
        TruncateLogs.class, call -> groups.group(call.request().group()).compose(this::truncate));
  }

  private Future<TruncatedLogs> truncate(GroupInfo group) {
    List<String> up =
        group.members().stream()
            .filter(GroupMembers::isUp)
            .map(MemberInfo::nodeId)
            .sorted(Comparator.comparing(node -> node.equals(group.leader())))
            .toList();
    if (up.isEmpty()) {
      throw ErrorCode.UNAVAILABLE.error(
          "no member of " + group.groupId() + " is up; see quorate cluster health");
    }
    List<TruncatedLog> logs = new ArrayList<>();
    Future<?> done = Future.succeededFuture();
    for (String node : up) {
      done = done.compose(previous -> truncate(group, node)).map(logs::add);
    }
    List<String> skipped =
        group.members().stream().map(MemberInfo::nodeId).filter(id -> !up.contains(id)).toList();
    return done.map(last -> new TruncatedLogs(logs, skipped));
  }

  private Future<TruncatedLog> truncate(GroupInfo group, String node) {
    long timeoutMs = SnapshotActions.snapshotTimeoutMs(group);
    var create = CreateSnapshotRequest.newBuilder().setGroupId(group.groupId()).build();
    return nodes
        .call(node, Methods.NODE_CREATE_SNAPSHOT, create, timeoutMs)
        .map(made ->
            SnapshotRequest.newBuilder()
                .setGroupId(group.groupId())
                .setSnapshotId(made.getSnapshotId())
                .build())
        .compose(verify -> nodes.call(node, Methods.NODE_VERIFY_SNAPSHOT, verify, timeoutMs))
        .compose(snapshot -> truncateUpTo(snapshot, timeoutMs))
        .recover(failure ->
            Future.failedFuture(
                Problems.codeOf(failure)
                    .error(
                        "the log of %s on %s may not be truncated: %s"
                            .formatted(group.groupId(), node, failure.getMessage()),
                        failure)));
  }

  private Future<TruncatedLog> truncateUpTo(SnapshotInfo snapshot, long timeoutMs) {
    TruncateLogRequest request =
        TruncateLogRequest.newBuilder()
            .setGroupId(snapshot.getGroupId())
            .setIndex(snapshot.getIndex())
            .setWaitMs(timeoutMs - RESPONSE_MS)
            .build();
    return nodes
        .call(snapshot.getNodeId(), Methods.NODE_TRUNCATE_LOG, request, timeoutMs)
        .map(log ->
            new TruncatedLog(
                snapshot.getNodeId(),
                snapshot.getSnapshotId(),
                log.getLogFirstIndex(),
                log.getLogLastIndex(),
                log.getLogBytes()));
  }
}
