package io.quorate.proto.grpc;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Leader cache of one group. It targets the leader that replies last named, or else probes the
 * replicas round-robin.
 *
 * <p>A leader hint is the fastest way to a new leader, but right after a leader dies its followers
 * still name it. So a node that just failed is suspect for a while, and hints to it are ignored.
 *
 * <p>The caller passes in the time. One per group; not thread-safe.
 */
public final class GroupLeader {
  /** How long an unreachable node is skipped, unless all replicas are suspect. */
  static final long SUSPECT_NANOS = 500_000_000;

  private final Map<String, Long> suspectUntilNanos = new HashMap<>();
  private @Nullable String leader;
  private int probe;

  /** The replica at {@code probe}, from when it is targeted until it rejects or loses a call. */
  private @Nullable String probed;

  /** The node to send to. */
  public String target(List<String> replicas, long nowNanos) {
    String known = leader;
    if (known != null) {
      if (!replicas.isEmpty()
          && known.equals(replicas.get(Math.floorMod(probe, replicas.size())))) {
        probed = known;
      }
      return known;
    }
    for (int i = 0; i < replicas.size(); i++) {
      if (!suspect(replicas.get(Math.floorMod(probe + i, replicas.size())), nowNanos)) {
        probe += i;
        break;
      }
    }
    String candidate = replicas.get(Math.floorMod(probe, replicas.size()));
    probed = candidate;
    return candidate;
  }

  /** Records that a node replied as the leader. */
  public void answered(String nodeId) {
    leader = nodeId;
    if (!suspectUntilNanos.isEmpty()) {
      suspectUntilNanos.remove(nodeId);
    }
  }

  /**
   * Records a not-leader reply.
   *
   * @param hint the leader that the node knows of, or empty
   * @return whether the hint is worth trying at once
   */
  public boolean refused(String nodeId, String hint, long nowNanos) {
    suspectUntilNanos.remove(nodeId);
    pass(nodeId);
    if (!hint.isEmpty() && !hint.equals(nodeId) && !suspect(hint, nowNanos)) {
      boolean news = !hint.equals(leader);
      leader = hint;
      return news;
    }
    return false;
  }

  /** Records that a node was unreachable, or lost a call. */
  public void failed(String nodeId, long nowNanos) {
    suspectUntilNanos.put(nodeId, nowNanos + SUSPECT_NANOS);
    pass(nodeId);
  }

  /**
   * Stops targeting a node. Probing advances by one replica, however many concurrent calls the node
   * rejects: otherwise three calls at a time would circle a group of three back to the same node.
   */
  private void pass(String nodeId) {
    if (nodeId.equals(leader)) {
      leader = null;
    }
    if (nodeId.equals(probed)) {
      probed = null;
      probe++;
    }
  }

  private boolean suspect(String nodeId, long nowNanos) {
    Long until = suspectUntilNanos.get(nodeId);
    return until != null && nowNanos - until < 0;
  }
}
