package io.quorate.gateway.admin.cluster;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.client.admin.Compaction;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.CompactGroup;
import io.quorate.client.admin.GroupRequests.GetGroup;
import io.quorate.client.admin.GroupRequests.ListGroups;
import io.quorate.client.admin.GroupRequests.ListMembers;
import io.quorate.client.admin.GroupRequests.ListScrubs;
import io.quorate.client.admin.GroupRequests.StartScrub;
import io.quorate.client.admin.GroupRequests.TransferLeader;
import io.quorate.client.admin.Leadership;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.ScrubInfo;
import io.quorate.client.admin.ScrubList;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.GroupMembers;
import io.quorate.model.placement.ZonePreference;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Actions on Raft groups: finds the node that must act and calls it. The node decides under Raft
 * whether the action is possible; only what can't work is rejected here. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 */
public record GroupActions(
    CatalogSource catalogs, NodeClient nodes, Supplier<Future<ClusterView>> views) {
  private static final long TRANSFER_TIMEOUT_MS = 10_000;
  private static final long COMPACT_TIMEOUT_MS = 10_000;

  public void mount(ActionRoutes routes) {
    routes.serve(ListGroups.class, call -> views.get().map(ClusterView::groups));
    routes.serve(GetGroup.class, call -> group(call.request().group()));
    routes.serve(ListMembers.class, call -> group(call.request().group()).map(GroupInfo::members));
    routes.serve(
        TransferLeader.class, call -> views.get().compose(view -> transfer(view, call.request())));
    routes.serve(CompactGroup.class, call -> compact(call.request()));
    routes.serve(
        StartScrub.class, call -> scrubs(call.request().group(), call.request().node(), true));
    routes.serve(ListScrubs.class, call -> scrubs(call.request().group(), null, false));
  }

  Future<GroupInfo> group(String groupId) {
    return views
        .get()
        .map(view -> view.group(groupId).orElseThrow(() -> Memberships.noGroup(groupId)));
  }

  private Future<Leadership> transfer(ClusterView view, TransferLeader request) {
    GroupInfo group =
        view.group(request.group()).orElseThrow(() -> Memberships.noGroup(request.group()));
    String target = request.target();
    String leader = leaderOf(group);
    ZonePreference preference = ZonePreference.of(catalogs.current());
    if (target != null && !target.equals(leader)) {
      MemberInfo member = memberOf(group, target);
      if (member.learner() || !GroupMembers.isUp(member)) {
        throw ErrorCode.CONFLICT.error(
            "%s can't lead %s: it is %s"
                .formatted(
                    target, group.groupId(), member.learner() ? "a learner" : member.state()));
      }
    }
    Set<String> impaired = impairedMembers(view, group.groupId(), leader);
    String successor = target == null ? successorOf(group, preference, impaired) : target;
    if (request.dryRun()) {
      // In a real transfer the leader decides, after a short wait for the target.
      if (impaired.contains(successor)) {
        throw ErrorCode.CONFLICT.error(
            "%s is too slow to lead %s; see quorate cluster health"
                .formatted(successor, group.groupId()));
      }
      return Future.succeededFuture(new Leadership(group.groupId(), successor));
    }
    TransferLeaderRequest transfer =
        TransferLeaderRequest.newBuilder()
            .setGroupId(group.groupId())
            .setTargetNodeId(successor)
            .build();
    Future<?> held = hold(transfer, preference);
    if (successor.equals(leader)) {
      return held.map(new Leadership(group.groupId(), leader));
    }
    return held.compose(
            done -> nodes.call(leader, Methods.NODE_TRANSFER_LEADER, transfer, TRANSFER_TIMEOUT_MS))
        .map(transferred -> new Leadership(group.groupId(), transferred.getLeaderId()));
  }

  /** Keeps a target outside the best leader zone from handing the leadership back at once. */
  private Future<?> hold(TransferLeaderRequest transfer, ZonePreference preference) {
    String target = transfer.getTargetNodeId();
    if (preference.rank(target) == 0) {
      return Future.succeededFuture();
    }
    TransferLeaderRequest notice =
        transfer.toBuilder().addAllOverriddenZones(preference.zones()).build();
    return nodes.call(target, Methods.NODE_TRANSFER_LEADER, notice, TRANSFER_TIMEOUT_MS);
  }

  private static Set<String> impairedMembers(ClusterView view, String groupId, String leader) {
    return view.observation().statusOf(leader).stream()
        .flatMap(status -> status.getReplicasList().stream())
        .filter(replica -> replica.getGroupId().equals(groupId))
        .flatMap(replica -> replica.getMembersList().stream())
        .filter(MemberStatus::getImpaired)
        .map(MemberStatus::getNodeId)
        .collect(Collectors.toSet());
  }

  /** The sound follower that is most caught up, in the best leader zone that has one. */
  private static String successorOf(
      GroupInfo group, ZonePreference preference, Set<String> impaired) {
    return group.members().stream()
        .filter(member -> !member.learner() && GroupMembers.isUp(member))
        .filter(member -> !member.nodeId().equals(group.leader()))
        .max(
            Comparator.comparing(GroupMembers::isFollowing)
                .thenComparing(member -> !impaired.contains(member.nodeId()))
                .thenComparingInt(member -> -preference.rank(member.nodeId()))
                .thenComparingLong(MemberInfo::appliedIndex))
        .orElseThrow(
            () -> ErrorCode.CONFLICT.error("no other voter of " + group.groupId() + " is up"))
        .nodeId();
  }

  private Future<Compaction> compact(CompactGroup request) {
    CompactRequest.Builder compact = CompactRequest.newBuilder().setGroupId(request.group());
    if (request.revision() != null) {
      compact.setRevision(request.revision());
    }
    return group(request.group())
        .compose(group ->
            nodes.call(leaderOf(group), Methods.NODE_COMPACT, compact.build(), COMPACT_TIMEOUT_MS))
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
        .compose(members ->
            NodeFanOut.askEach(members, nodes, Methods.NODE_SCRUB, any -> request)
                .map(replies ->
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

  static String leaderOf(GroupInfo group) {
    if (group.leader() == null) {
      throw ErrorCode.UNAVAILABLE.error(group.groupId() + " has no leader; retry in a few seconds");
    }
    return group.leader();
  }

  static MemberInfo memberOf(GroupInfo group, String nodeId) {
    return group.members().stream()
        .filter(member -> member.nodeId().equals(nodeId))
        .findFirst()
        .orElseThrow(() -> invalid(nodeId + " is not a member of " + group.groupId()));
  }
}
