package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.grpc.Method;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls one method at the leaders of groups, on this node or on others. Thread-safe. */
public final class LeaderCalls<Q, R> {
  private final String nodeId;
  private final PeerCalls peers;
  private final CatalogFeed feed;
  private final Method<Q, R> method;
  private final Function<Q, CompletionStage<R>> local;
  private final GroupLeaders leaders = new GroupLeaders();

  /**
   * Creates the caller of a method.
   *
   * @param local serves the method on this node
   */
  public LeaderCalls(
      String nodeId,
      PeerCalls peers,
      CatalogFeed feed,
      Method<Q, R> method,
      Function<Q, CompletionStage<R>> local) {
    this.nodeId = nodeId;
    this.peers = peers;
    this.feed = feed;
    this.method = method;
    this.local = local;
  }

  /**
   * Calls the probable leader once. After a failure, the next call goes to the leader that the
   * error names, or else to the next member. A group that the catalog lacks is tried on this node.
   */
  public CompletionStage<R> call(String groupId, Q request, long timeoutMs) {
    CatalogView view = feed.tenants().view();
    List<String> members =
        Memberships.group(view, groupId)
            .<List<String>>map(GroupRecord::getReplicasList)
            .orElse(List.of(nodeId));
    String target = leaders.target(groupId, members);
    CompletionStage<R> reply =
        target.equals(nodeId)
            ? CompletableFuture.completedFuture(request)
                .thenCompose(local)
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
            : peers.call(target, method, request, timeoutMs);
    return reply.whenComplete((response, failure) ->
        leaders.ended(groupId, target, failure, address -> nodeAt(address, view)));
  }

  private static String nodeAt(String address, CatalogView view) {
    return view.getNodesList().stream()
        .filter(node -> node.getAddress().equals(address))
        .map(NodeRecord::getNodeId)
        .findFirst()
        .orElse("");
  }
}
