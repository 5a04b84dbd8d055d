package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.catalog.SigningKeyPlan;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.platform.identity.CopyOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the earliest {@link CopyOrigin} among the nodes. A node polls its peers in turn, unless
 * its copy is as old as the cluster. For one thread, which it blocks only to sync a change.
 */
public final class OriginGossip {
  private static final Logger LOG = LoggerFactory.getLogger(OriginGossip.class);
  private static final long TIMEOUT_MS = 5_000;

  /** The first ticks are soon enough for a rolling change of all addresses. */
  private static final int EAGER_TICKS = 60;

  private static final int LATER_EVERY_TICKS = 30;

  private final String nodeId;
  private final StatusRequest request;
  private final CopyOrigin origin;
  private final PeerCalls peers;
  private CompletableFuture<NodeStatus> reply =
      CompletableFuture.completedFuture(NodeStatus.getDefaultInstance());
  private long ticks;
  private int turn;

  public OriginGossip(String nodeId, String address, CopyOrigin origin, PeerCalls peers) {
    this.nodeId = nodeId;
    this.request = StatusRequest.newBuilder().setCallerAddress(address).build();
    this.origin = origin;
    this.peers = peers;
  }

  /** To be called every second. */
  public void tick(CatalogView view) {
    if (!reply.isDone()) {
      return;
    }
    NodeStatus status = reply.join();
    if (status.hasCopyBeganAtMs()) {
      merge(status.getCopyBeganAtMs());
      origin.confirm(status.getNodeId());
    }
    List<String> others = Memberships.without(Memberships.nodeIds(view), nodeId);
    boolean isDue =
        origin.beganAtMs() > view.getCluster().getCreatedAtMs()
            && (++ticks <= EAGER_TICKS || ticks % LATER_EVERY_TICKS == 0);
    // With older keys, the node does not serve until the origin is settled.
    if (others.isEmpty() || !(isDue || SigningKeyPlan.hasKeyBefore(view, origin.clonedAtMs()))) {
      return;
    }
    turn = (turn + 1) % others.size();
    String peer = others.get(turn);
    reply =
        peers
            .call(peer, Methods.NODE_STATUS, request, TIMEOUT_MS)
            .toCompletableFuture()
            .exceptionally(e -> {
              LOG.debug("origin of the cluster's copy not received node={}", peer, e);
              return NodeStatus.getDefaultInstance();
            });
  }

  /** An origin in the future would exempt all backups from retention. */
  public void correct(ClusterTime time) {
    if (time.isFuture(origin.beganAtMs())) {
      merge(time.latestMs());
    }
  }

  private void merge(long beganAtMs) {
    try {
      origin.merge(beganAtMs);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
