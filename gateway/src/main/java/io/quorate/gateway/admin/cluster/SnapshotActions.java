package io.quorate.gateway.admin.cluster;

import static io.quorate.gateway.admin.cluster.GroupActions.leaderOf;
import static io.quorate.gateway.admin.cluster.GroupActions.memberOf;
import static io.quorate.proto.error.QuorateException.invalid;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.CreateSnapshot;
import io.quorate.client.admin.GroupRequests.DeleteSnapshot;
import io.quorate.client.admin.GroupRequests.DeleteSnapshots;
import io.quorate.client.admin.GroupRequests.DownloadSnapshot;
import io.quorate.client.admin.GroupRequests.ListSnapshots;
import io.quorate.client.admin.GroupRequests.VerifySnapshot;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.SnapshotInfo;
import io.quorate.client.admin.SnapshotList;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.action.FileResponse;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.model.health.GroupMembers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.op.Limits;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Actions on the snapshots that the members of a group keep. One per event loop. */
public record SnapshotActions(NodeClient nodes, GroupActions groups, InstantSource clusterTime) {
  private static final long SNAPSHOT_TIMEOUT_MS = 120_000;
  private static final long PIECE_TIMEOUT_MS = 10_000;
  private static final long SLOWEST_SNAPSHOT_BYTES_PER_MS = 1_000;

  /** More snapshots than a node ever has, so that all are kept. */
  private static final int MAX_KEPT = 100;

  private static final Comparator<SnapshotInfo> NEWEST_FIRST =
      Comparator.comparing(SnapshotActions::createdAt)
          .thenComparingLong(SnapshotInfo::index)
          .reversed()
          .thenComparing(SnapshotInfo::nodeId);

  public void mount(ActionRoutes routes) {
    routes.serve(CreateSnapshot.class, call -> createSnapshot(call.request()));
    routes.serve(
        ListSnapshots.class, call -> groups.group(call.request().group()).compose(this::snapshots));
    routes.serve(VerifySnapshot.class, call -> verifySnapshot(call.request()));
    routes.serveFile(DownloadSnapshot.class, this::download);
    routes.serve(DeleteSnapshot.class, call -> deleteSnapshot(call.request()));
    routes.serve(DeleteSnapshots.class, call -> deleteSnapshots(call.request()));
    new LogActions(nodes, groups).mount(routes);
  }

  /** Completes when the snapshot is durable. */
  private Future<SnapshotInfo> createSnapshot(CreateSnapshot request) {
    var create = CreateSnapshotRequest.newBuilder().setGroupId(request.group()).build();
    return groups
        .group(request.group())
        .compose(group -> {
          String node =
              request.node() == null ? leaderOf(group) : memberOf(group, request.node()).nodeId();
          return nodes.call(node, Methods.NODE_CREATE_SNAPSHOT, create, snapshotTimeoutMs(group));
        })
        .map(SnapshotActions::snapshot);
  }

  private Future<SnapshotInfo> verifySnapshot(VerifySnapshot request) {
    SnapshotRequest verify =
        SnapshotRequest.newBuilder()
            .setGroupId(request.group())
            .setSnapshotId(request.snapshot())
            .build();
    return groups
        .group(request.group())
        .compose(group ->
            verifyingNode(group, request)
                .compose(node ->
                    nodes.call(
                        node, Methods.NODE_VERIFY_SNAPSHOT, verify, snapshotTimeoutMs(group))))
        .map(SnapshotActions::snapshot);
  }

  private Future<String> verifyingNode(GroupInfo group, VerifySnapshot request) {
    return request.node() == null
        ? snapshots(group).map(found -> find(request.snapshot(), null, found).get(0).nodeId())
        : Future.succeededFuture(memberOf(group, request.node()).nodeId());
  }

  static long snapshotTimeoutMs(GroupInfo group) {
    return Math.min(
        Limits.MAX_FULL_PASS_SECONDS * 1_000L,
        SNAPSHOT_TIMEOUT_MS + group.sizeBytes() / SLOWEST_SNAPSHOT_BYTES_PER_MS);
  }

  private Future<byte[]> download(Call<DownloadSnapshot> call, HttpServerRequest request) {
    DownloadSnapshot wanted = call.request();
    return groups
        .group(wanted.group())
        .compose(this::snapshots)
        .map(found -> find(wanted.snapshot(), wanted.node(), found).get(0))
        .compose(snapshot ->
            new FileResponse(request, snapshot.sizeBytes(), offset -> piece(snapshot, offset))
                .start());
  }

  private Future<ByteString> piece(SnapshotInfo snapshot, long offset) {
    SnapshotRequest piece =
        SnapshotRequest.newBuilder()
            .setGroupId(snapshot.groupId())
            .setSnapshotId(snapshot.snapshotId())
            .setCreatedAtMs(createdAt(snapshot).toEpochMilli())
            .setOffset(offset)
            .build();
    return nodes
        .callAside(snapshot.nodeId(), Methods.NODE_READ_SNAPSHOT, piece, PIECE_TIMEOUT_MS)
        .map(read -> {
          if (read.getContent().isEmpty()) {
            throw ErrorCode.SNAPSHOT_DAMAGED.error("the file is truncated");
          }
          return read.getContent();
        });
  }

  /** Returns the snapshots with this id, on one node or on all; fails if there is none. */
  private static List<SnapshotInfo> find(
      String snapshotId, @Nullable String node, SnapshotList snapshots) {
    if (node != null && snapshots.unanswered().contains(node)) {
      throw ErrorCode.NODE_UNREACHABLE.error(
          node + " did not list its snapshots; retry when it is up");
    }
    List<SnapshotInfo> found =
        snapshots.items().stream()
            .filter(snapshot -> snapshot.snapshotId().equals(snapshotId))
            .filter(snapshot -> node == null || snapshot.nodeId().equals(node))
            .toList();
    if (found.isEmpty()) {
      throw ErrorCode.NOT_FOUND.error(
          "there is no snapshot %s%s; `quorate snapshot list` lists them"
              .formatted(snapshotId, node == null ? "" : " on " + node));
    }
    return found;
  }

  private Future<SnapshotList> deleteSnapshot(DeleteSnapshot request) {
    return groups
        .group(request.group())
        .compose(group ->
            snapshots(group)
                .map(all -> find(request.snapshot(), request.node(), all))
                .compose(found -> Future.join(found.stream().map(this::delete).toList()))
                .compose(deleted -> snapshots(group)));
  }

  private Future<ListSnapshotsResponse> delete(SnapshotInfo snapshot) {
    // Nodes up to version 0.5 ignore the id, and would delete all snapshots without "keep".
    SnapshotRequest delete =
        SnapshotRequest.newBuilder()
            .setGroupId(snapshot.groupId())
            .setSnapshotId(snapshot.snapshotId())
            .setKeep(MAX_KEPT)
            .build();
    return nodes
        .call(snapshot.nodeId(), Methods.NODE_DELETE_SNAPSHOTS, delete, SNAPSHOT_TIMEOUT_MS)
        .map(remaining -> {
          if (remaining.getSnapshotsList().stream()
              .map(SnapshotActions::snapshot)
              .anyMatch(snapshot::equals)) {
            throw ErrorCode.CONFLICT.error(
                "the version of %s can't delete a single snapshot; upgrade it, or delete by keep or older_than"
                    .formatted(snapshot.nodeId()));
          }
          return remaining;
        });
  }

  private Future<SnapshotList> deleteSnapshots(DeleteSnapshots request) {
    if (request.keep() == null && request.olderThan() == null) {
      throw invalid("set keep or older_than to select the snapshots to delete");
    }
    int keep = Objects.requireNonNullElse(request.keep(), 1);
    if (request.olderThan() == null) {
      return groups.group(request.group()).compose(group -> deleteAllBut(group, node -> keep));
    }
    Instant oldest =
        clusterTime.instant().minusMillis(TimeSpan.parseMs(request.olderThan()).orElseThrow());
    return groups
        .group(request.group())
        .compose(group ->
            snapshots(group)
                .compose(found ->
                    deleteAllBut(group, node -> Math.max(keep, youngerThan(oldest, node, found)))));
  }

  /** Counts a node's snapshots newer than {@code oldest}; keeps all if the node did not reply. */
  private static int youngerThan(Instant oldest, String node, SnapshotList snapshots) {
    if (snapshots.unanswered().contains(node)) {
      return MAX_KEPT;
    }
    return (int)
        snapshots.items().stream()
            .filter(snapshot -> snapshot.nodeId().equals(node))
            .filter(snapshot -> createdAt(snapshot).isAfter(oldest))
            .count();
  }

  /**
   * Deletes the oldest snapshots on each member.
   *
   * @param keep how many a node keeps
   */
  private Future<SnapshotList> deleteAllBut(GroupInfo group, ToIntFunction<String> keep) {
    return atMembers(
        group,
        Methods.NODE_DELETE_SNAPSHOTS,
        node ->
            SnapshotRequest.newBuilder()
                .setGroupId(group.groupId())
                .setKeep(keep.applyAsInt(node))
                .build());
  }

  /** Lists the snapshots of all members that reply in time, and names the other members. */
  private Future<SnapshotList> snapshots(GroupInfo group) {
    return atMembers(
        group,
        Methods.NODE_LIST_SNAPSHOTS,
        node -> ListSnapshotsRequest.newBuilder().setGroupId(group.groupId()).build());
  }

  private <Q> Future<SnapshotList> atMembers(
      GroupInfo group, Method<Q, ListSnapshotsResponse> method, Function<String, Q> request) {
    List<String> members = group.members().stream().map(MemberInfo::nodeId).toList();
    return NodeFanOut.askEach(members, nodes, method, request)
        .map(replies ->
            new SnapshotList(
                replies.values().stream()
                    .flatMap(reply -> reply.getSnapshotsList().stream())
                    .map(SnapshotActions::snapshot)
                    .sorted(NEWEST_FIRST)
                    .toList(),
                members.stream().filter(node -> !replies.containsKey(node)).toList()));
  }

  private static SnapshotInfo snapshot(io.quorate.internal.v1.SnapshotInfo snapshot) {
    return new SnapshotInfo(
        snapshot.getSnapshotId(),
        snapshot.getGroupId(),
        snapshot.getNodeId(),
        snapshot.getIndex(),
        snapshot.getTerm(),
        snapshot.getRevision(),
        snapshot.getKeys(),
        snapshot.getSizeBytes(),
        GroupMembers.checksum(snapshot.getChecksum()),
        Timestamps.of(snapshot.getCreatedAtMs()));
  }

  /** Parses the time for comparison: timestamp strings vary in length, so they don't sort. */
  private static Instant createdAt(SnapshotInfo snapshot) {
    return Instant.parse(snapshot.createdAt());
  }
}
