package io.quorate.system.fault.inject;

import io.quorate.system.harness.AdminApi;
import java.io.IOException;
import java.util.List;

/** Every replica makes a snapshot, under load, and none may be missed. */
final class Snapshots implements Fault {
  private final FaultContext context;

  Snapshots(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    int refused = make(context, context.cluster().nodeIds());
    return "all groups on all nodes" + (refused == 0 ? "" : ", " + refused + " refused");
  }

  /** Makes a snapshot of each group of data on these nodes; returns how many were refused. */
  static int make(FaultContext context, List<String> nodes) throws Exception {
    AdminApi admin = context.admin();
    int refused = 0;
    for (AdminApi.Group group : context.dataGroups()) {
      for (String node : nodes) {
        try {
          admin.snapshot(group.groupId(), node);
        } catch (IOException e) {
          // A snapshot is already in progress, or another fault has hit the node.
          refused++;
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
