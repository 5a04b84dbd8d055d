package io.quorate.system.fault.inject;

import io.quorate.system.harness.AdminApi;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Requests a snapshot of every data replica on the nodes that no other fault has hit. */
final class Snapshots implements Fault {
  private static final Duration SLOW_REFUSAL = Duration.ofSeconds(3);

  private final FaultContext context;

  Snapshots(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    List<String> nodes = context.freeNodes();
    if (nodes.isEmpty()) {
      throw new NoVictimException("another fault has hit all nodes");
    }
    int refused = make(context, nodes);
    return "all groups on " + nodes + (refused == 0 ? "" : ", " + refused + " refused");
  }

  /**
   * Makes a snapshot of each group of data on these nodes, and returns how many were refused. It
   * gives up after a slow refusal, because another fault can't end until this method returns.
   */
  static int make(FaultContext context, List<String> nodes) throws Exception {
    AdminApi admin = context.admin();
    int refused = 0;
    for (AdminApi.Group group : context.dataGroups()) {
      for (String node : nodes) {
        long startNanos = System.nanoTime();
        try {
          admin.snapshot(group.groupId(), node);
        } catch (IOException e) {
          // A snapshot is already in progress, or another fault has hit the node.
          refused++;
          if (System.nanoTime() - startNanos > SLOW_REFUSAL.toNanos()) {
            return refused;
          }
        }
      }
    }
    return refused;
  }

  @Override
  public String heal() {
    return "";
  }
}
