package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.NodeOutages;
import java.util.Map;

/**
 * The rules by which the outages of a node and its replicas add up and expire. A reply alone
 * forgives nothing: an outage expires only after steady service, so those of a crash loop add up.
 *
 * @param replaceAfterMs the sum of outages at which a replica is replaced
 */
record OutageRules(long replaceAfterMs) {
  /** A node that returns so often without running steadily in between is in a crash loop. */
  private static final int RESTARTING_RETURNS = 3;

  /** The kubelet, too, takes a container that has run for ten minutes as healthy. */
  private static final long MAX_STEADY_MS = 600_000;

  /** How often growing times are saved in one waiting time. An election loses one such part. */
  private static final int SAVES = 15;

  /**
   * What one observation shows of a node.
   *
   * @param hasRestarted whether it runs in another process than in the previous observation
   * @param serves by group, whether the node's replica serves
   * @param elapsedMs since the previous observation
   */
  record Sample(
      boolean isHeard, boolean hasRestarted, Map<String, Boolean> serves, long elapsedMs) {}

  static boolean isRestarting(NodeOutages outages) {
    return outages.getReturns() >= RESTARTING_RETURNS;
  }

  NodeOutages next(NodeOutages before, Sample now) {
    NodeOutages.Builder next = NodeOutages.newBuilder();
    boolean returns = now.isHeard() && (before.hasSilentMs() || now.hasRestarted());
    if (!now.isHeard()) {
      next.setSilentMs(before.hasSilentMs() ? before.getSilentMs() + now.elapsedMs() : 0);
      // After this long, it is dead, whatever it did before.
      next.setReturns(next.getSilentMs() < replaceAfterMs ? before.getReturns() : 0);
    } else if (returns) {
      next.setReturns(before.getReturns() + 1);
    } else if (before.getReturns() > 0 && before.getSteadyMs() + now.elapsedMs() < steadyMs()) {
      next.setReturns(before.getReturns()).setSteadyMs(before.getSteadyMs() + now.elapsedMs());
    }
    // A node that is back after a long outage gets time to open its replicas.
    long maxDownMs =
        returns && !isRestarting(next.build()) ? replaceAfterMs - steadyMs() : Long.MAX_VALUE;
    now.serves()
        .forEach((groupId, serves) -> {
          NodeOutages.Replica last = before.getReplicasMap().get(groupId);
          if (last == null) {
            if (!serves) {
              next.putReplicas(groupId, NodeOutages.Replica.getDefaultInstance());
            }
            return;
          }
          long servedMs = serves ? last.getServedMs() + now.elapsedMs() : 0;
          long downMs = last.getDownMs() + (serves || last.getServedMs() > 0 ? 0 : now.elapsedMs());
          if (servedMs < steadyMs()) {
            next.putReplicas(
                groupId,
                NodeOutages.Replica.newBuilder()
                    .setDownMs(Math.min(downMs, maxDownMs))
                    .setServedMs(servedMs)
                    .build());
          }
        });
    return next.build();
  }

  /** Whether a new leader would miss much. A node that stays dead causes no writes for ever. */
  boolean needsSaving(NodeOutages saved, NodeOutages current) {
    return !saved.equals(current) && !coarse(saved).equals(coarse(current));
  }

  private NodeOutages coarse(NodeOutages exact) {
    NodeOutages.Builder coarse =
        NodeOutages.newBuilder()
            .setSilentMs(parts(exact.getSilentMs()))
            .setReturns(exact.getReturns())
            .setSteadyMs(parts(exact.getSteadyMs()));
    exact
        .getReplicasMap()
        .forEach((groupId, replica) -> {
          if (parts(replica.getDownMs()) > 0) {
            coarse.putReplicas(
                groupId,
                NodeOutages.Replica.newBuilder()
                    .setDownMs(parts(replica.getDownMs()))
                    .setServedMs(parts(replica.getServedMs()))
                    .build());
          }
        });
    return coarse.build();
  }

  private long parts(long ms) {
    return Math.min(SAVES, ms * SAVES / replaceAfterMs);
  }

  private long steadyMs() {
    return Math.min(MAX_STEADY_MS, replaceAfterMs / 3);
  }
}
