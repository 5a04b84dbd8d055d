package io.quorate.gateway.admin;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.client.admin.Compaction;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.CompactGroup;
import io.quorate.client.admin.GroupRequests.CreateSnapshot;
import io.quorate.client.admin.GroupRequests.DeleteSnapshots;
import io.quorate.client.admin.GroupRequests.DownloadSnapshot;
import io.quorate.client.admin.GroupRequests.GetGroup;
import io.quorate.client.admin.GroupRequests.ListGroups;
import io.quorate.client.admin.GroupRequests.ListMembers;
import io.quorate.client.admin.GroupRequests.ListScrubs;
import io.quorate.client.admin.GroupRequests.ListSnapshots;
import io.quorate.client.admin.GroupRequests.StartScrub;
import io.quorate.client.admin.GroupRequests.TransferLeader;
import io.quorate.client.admin.GroupRequests.VerifySnapshot;
import io.quorate.client.admin.Leadership;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.ScrubInfo;
import io.quorate.client.admin.ScrubList;
import io.quorate.client.admin.SnapshotInfo;
import io.quorate.client.admin.SnapshotList;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.health.GroupMembers;
import io.quorate.proto.op.Limits;
import io.quorate.proto.rpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Actions on Raft groups: finds the node that must act and calls it. The node decides under Raft
 * whether the action is possible; only what can't work is rejected here. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 */
record GroupActions(NodeClient nodes, Supplier<Future<ClusterView>> views) {
  private static final long TRANSFER_TIMEOUT_MS = 10_000;
  private static final long COMPACT_TIMEOUT_MS = 10_000;
  private static final long SNAPSHOT_TIMEOUT_MS = 120_000;
  private static final long SLOWEST_SNAPSHOT_BYTES_PER_MS = 1_000;

  /** More snapshots than a node ever has, so that all are kept. */
  private static final int MAX_KEPT = 100;

  private static final Comparator<SnapshotInfo> NEWEST_FIRST =
      Comparator.comparing(GroupActions::createdAt)
          .thenComparingLong(SnapshotInfo::index)
          .reversed()
          .thenComparing(SnapshotInfo::nodeId);

  void mount(ActionRoutes routes) {
    routes.serve(ListGroups.class, call -> views.get().map(ClusterView::groups));
    routes.serve(GetGroup.class, call -> group(call.request().group()));
    routes.serve(ListMembers.class, call -> group(call.request().group()).map(GroupInfo::members));
    routes.serve(
        TransferLeader.class,
        call -> group(call.request().group()).compose(group -> transfer(group, call.request())));
    routes.serve(CreateSnapshot.class, call -> createSnapshot(call.request()));
    routes.serve(
        ListSnapshots.class, call -> group(call.request().group()).compose(this::snapshots));
    routes.serve(VerifySnapshot.class, call -> verifySnapshot(call.request()));
    routes.serveFile(DownloadSnapshot.class, this::download);
    routes.serve(DeleteSnapshots.class, call -> deleteSnapshots(call.request()));
    routes.serve(CompactGroup.class, call -> compact(call.request()));
    routes.serve(
        StartScrub.class, call -> scrubs(call.request().group(), call.request().node(), true));
    routes.serve(ListScrubs.class, call -> scrubs(call.request().group(), null, false));
  }

  private Future<GroupInfo> group(String groupId) {
    return views
        .get()
        .map(view -> view.group(groupId).orElseThrow(() -> Memberships.noGroup(groupId)));
  }

  private Future<Leadership> transfer(GroupInfo group, TransferLeader request) {
    String target = request.target();
    String leader = leaderOf(group);
    if (target != null) {
      MemberInfo member = memberOf(group, target);
      if (target.equals(leader)) {
        return Future.succeededFuture(new Leadership(group.groupId(), leader));
      }
      if (member.learner() || !GroupMembers.isUp(member)) {
        throw ErrorCode.CONFLICT.error(
            "%s can't lead %s: it is %s"
                .formatted(
                    target, group.groupId(), member.learner() ? "a learner" : member.state()));
      }
    }
    String successor = target == null ? successorOf(group) : target;
    if (request.dryRun()) {
      return Future.succeededFuture(new Leadership(group.groupId(), successor));
    }
    TransferLeaderRequest transfer =
        TransferLeaderRequest.newBuilder()
            .setGroupId(group.groupId())
            .setTargetNodeId(successor)
            .build();
    return nodes
        .call(leader, Methods.NODE_TRANSFER_LEADER, transfer, TRANSFER_TIMEOUT_MS)
        .map(moved -> new Leadership(group.groupId(), moved.getLeaderId()));
  }

  /** The follower that is most caught up. */
  private static String successorOf(GroupInfo group) {
    return group.members().stream()
        .filter(member -> !member.learner() && GroupMembers.isUp(member))
        .filter(member -> !member.nodeId().equals(group.leader()))
        .max(
            Comparator.comparing(GroupMembers::isFollowing)
                .thenComparingLong(MemberInfo::appliedIndex))
        .orElseThrow(
            () -> ErrorCode.CONFLICT.error("no other voter of " + group.groupId() + " is up"))
        .nodeId();
  }

  /** Completes when the snapshot is durable. */
  private Future<SnapshotInfo> createSnapshot(CreateSnapshot request) {
    var create = CreateSnapshotRequest.newBuilder().setGroupId(request.group()).build();
    return group(request.group())
        .compose(
            group -> {
              String node =
                  request.node() == null
                      ? leaderOf(group)
                      : memberOf(group, request.node()).nodeId();
              return nodes.call(
                  node, Methods.NODE_CREATE_SNAPSHOT, create, snapshotTimeoutMs(group));
            })
        .map(GroupActions::snapshot);
  }

  private Future<SnapshotInfo> verifySnapshot(VerifySnapshot request) {
    SnapshotRequest verify =
        SnapshotRequest.newBuilder()
            .setGroupId(request.group())
            .setSnapshotId(request.snapshot())
            .build();
    return group(request.group())
        .compose(
            group ->
                verifyingNode(group, request)
                    .compose(
                        node ->
                            nodes.call(
                                node,
                                Methods.NODE_VERIFY_SNAPSHOT,
                                verify,
                                snapshotTimeoutMs(group))))
        .map(GroupActions::snapshot);
  }

  private Future<String> verifyingNode(GroupInfo group, VerifySnapshot request) {
    return request.node() == null
        ? snapshots(group).map(found -> find(request.snapshot(), null, found).nodeId())
        : Future.succeededFuture(memberOf(group, request.node()).nodeId());
  }

  private static long snapshotTimeoutMs(GroupInfo group) {
    return Math.min(
        Limits.MAX_FULL_PASS_SECONDS * 1_000L,
        SNAPSHOT_TIMEOUT_MS + group.sizeBytes() / SLOWEST_SNAPSHOT_BYTES_PER_MS);
  }

  private Future<byte[]> download(Call<DownloadSnapshot> call, HttpServerRequest request) {
    DownloadSnapshot wanted = call.request();
    return group(wanted.group())
        .compose(this::snapshots)
        .map(found -> find(wanted.snapshot(), wanted.node(), found))
        .compose(snapshot -> new SnapshotDownload(nodes, snapshot, request).start());
  }

  private static SnapshotInfo find(
      String snapshotId, @Nullable String node, SnapshotList snapshots) {
    return snapshots.items().stream()
        .filter(snapshot -> snapshot.snapshotId().equals(snapshotId))
        .filter(snapshot -> node == null || snapshot.nodeId().equals(node))
        .findFirst()
        .orElseThrow(
            () ->
                ErrorCode.NOT_FOUND.error(
                    "there is no snapshot %s%s; `quorate snapshot list` lists them"
                        .formatted(snapshotId, node == null ? "" : " on " + node)));
  }

  private Future<SnapshotList> deleteSnapshots(DeleteSnapshots request) {
    if (request.keep() == null && request.olderThan() == null) {
      throw invalid("set keep or older_than to select the snapshots to delete");
    }
    int keep = Objects.requireNonNullElse(request.keep(), 1);
    if (request.olderThan() == null) {
      return group(request.group()).compose(group -> deleteAllBut(group, node -> keep));
    }
    Instant oldest = Instant.now().minusMillis(TimeSpan.parseMs(request.olderThan()).orElseThrow());
    return group(request.group())
        .compose(
            group ->
                snapshots(group)
                    .compose(
                        found ->
                            deleteAllBut(
                                group, node -> Math.max(keep, youngerThan(oldest, node, found)))));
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

  private Future<Compaction> compact(CompactGroup request) {
    CompactRequest.Builder compact = CompactRequest.newBuilder().setGroupId(request.group());
    if (request.revision() != null) {
      compact.setRevision(request.revision());
    }
    return group(request.group())
        .compose(
            group ->
                nodes.call(
                    leaderOf(group), Methods.NODE_COMPACT, compact.build(), COMPACT_TIMEOUT_MS))
        .map(
            done -> new Compaction(request.group(), done.getCompactRevision(), done.getRevision()));
  }

  /**
   * @param node null for all members
   */
  private Future<ScrubList> scrubs(String groupId, @Nullable String node, boolean start) {
    ScrubRequest request = ScrubRequest.newBuilder().setGroupId(groupId).setStart(start).build();
    return group(groupId)
        .map(group -> node == null ? group.members() : List.of(memberOf(group, node)))
        .map(members -> members.stream().map(MemberInfo::nodeId).toList())
        .compose(
            members ->
                ClusterProbe.askEach(members, nodes, Methods.NODE_SCRUB, any -> request)
                    .map(
                        replies ->
                            new ScrubList(
                                replies.entrySet().stream()
                                    .map(reply -> scrub(groupId, reply.getKey(), reply.getValue()))
                                    .toList(),
                                members.stream().filter(id -> !replies.containsKey(id)).toList())));
  }

  private static ScrubInfo scrub(String groupId, String nodeId, ScrubStatus status) {
    return new ScrubInfo(
        groupId,
        nodeId,
        status.getState(),
        status.getEndedAtMs() == 0 ? null : Timestamps.of(status.getEndedAtMs()),
        status.getDurationMs(),
        status.getBytes(),
        status.getFoundDamage(),
        status.getDamagedFilesList());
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
    return ClusterProbe.askEach(members, nodes, method, request)
        .map(
            replies ->
                new SnapshotList(
                    replies.values().stream()
                        .flatMap(reply -> reply.getSnapshotsList().stream())
                        .map(GroupActions::snapshot)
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

  private static String leaderOf(GroupInfo group) {
    if (group.leader() == null) {
      throw ErrorCode.UNAVAILABLE.error(group.groupId() + " has no leader; retry in a few seconds");
    }
    return group.leader();
  }

  private static MemberInfo memberOf(GroupInfo group, String nodeId) {
    return group.members().stream()
        .filter(member -> member.nodeId().equals(nodeId))
        .findFirst()
        .orElseThrow(() -> invalid(nodeId + " is not a member of " + group.groupId()));
  }
}
