package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The request for one more node because of an {@link Overload}. It asks for one at a time, because
 * the effect of a node is not known in advance.
 *
 * <p>It begins only in a settled cluster, so an added node is filled before the next is requested.
 * It ends when a node is added, or when its reason has been gone for a while. Restarts, moves and
 * elections don't end it. Pure.
 *
 * @param overloadedNodes how many usable nodes there were when it began; 0: there is no request
 * @param needlessMs for how long its reason has been gone
 */
public record LoadDemand(int overloadedNodes, long needlessMs) {
  static final LoadDemand NONE = new LoadDemand(0, 0);

  /** A group's new leader needs about this long to measure the load again. */
  private static final long RELEASE_MS = 120_000;

  /** The request after an observation, which was made so long after the last one. */
  LoadDemand next(CatalogView view, ObservedCluster observed, long elapsedMs) {
    Autopilot autopilot = Autopilot.of(observed);
    if (overloadedNodes == 0
        && observed.getGroupsMap().values().stream().allMatch(autopilot.capacity()::isRelieved)) {
      return NONE;
    }
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    List<Host> usable = NodeDemand.usable(layout, autopilot);
    Overload overload = new Overload(view, observed, layout);
    if (overloadedNodes == 0) {
      boolean begins =
          observed.getShardsStableMs() >= autopilot.balanceAfterMs()
              && isSettled(view, observed, layout, usable)
              && lasting(layout, autopilot).stream()
                  .anyMatch(group -> group.isHealthy() && overload.remedy(group).needsNode());
      return begins ? new LoadDemand(usable.size(), 0) : NONE;
    }
    if (usable.size() > overloadedNodes) {
      return NONE;
    }
    boolean isSettled = isSettled(view, observed, layout, usable);
    boolean continues =
        layout.groups.stream()
            .filter(group -> !autopilot.capacity().isRelieved(group.observed()))
            .anyMatch(
                group -> !isSettled || !group.isHealthy() || overload.remedy(group).needsNode());
    long nextMs = continues ? 0 : needlessMs + elapsedMs;
    return nextMs >= RELEASE_MS ? NONE : new LoadDemand(overloadedNodes, nextMs);
  }

  /** For each group that stays overloaded, a clause that says what would help, after "; ". */
  public static String advice(CatalogView view, ObservedCluster observed) {
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    Autopilot autopilot = Autopilot.of(observed);
    if (!isSettled(view, observed, layout, NodeDemand.usable(layout, autopilot))) {
      return "";
    }
    Overload overload = new Overload(view, observed, layout);
    return lasting(layout, autopilot).stream()
        .filter(PlacedGroup::isHealthy)
        .limit(Autopilot.MAX_NAMED)
        .map(group ->
            "; %s stays overloaded, and %s".formatted(group.id(), overload.remedy(group).advice()))
        .collect(Collectors.joining());
  }

  private static List<PlacedGroup> lasting(ReplicaLayout layout, Autopilot autopilot) {
    return layout.groups.stream()
        .filter(group -> group.observed().getOverloadedMs() > autopilot.balanceAfterMs())
        .toList();
  }

  /** Whether all nodes can be used, nothing moves, and no replica is about to. */
  private static boolean isSettled(
      CatalogView view, ObservedCluster observed, ReplicaLayout layout, List<Host> usable) {
    return usable.stream().allMatch(host -> host.isAvailable() && !host.isAvoided())
        && Claims.of(view).holders(Use.MOVE, Use.GROUP_REMOVAL).isEmpty()
        && view.getJobsList().stream().noneMatch(job -> Autopilot.isChangingMembers(job, observed))
        && (!Overload.autopilotBalances(view) || new ReplicaBalance(layout).next().isEmpty());
  }
}
