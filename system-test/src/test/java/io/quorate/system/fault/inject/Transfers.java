package io.quorate.system.fault.inject;

import io.quorate.system.harness.AdminApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Transfers the leadership of every data group to another node. */
final class Transfers implements Fault {
  private final FaultContext context;

  Transfers(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    AdminApi admin = context.admin();
    List<String> done = new ArrayList<>();
    for (AdminApi.Group group : context.dataGroups()) {
      List<String> others =
          context.cluster().nodeIds().stream()
              .filter(node -> !node.equals(group.leader()))
              .toList();
      String target = context.pick(others);
      String what = group.groupId() + " from " + group.leader() + " to " + target;
      try {
        done.add(what + (admin.transferLeader(group.groupId(), target) ? "" : " (refused)"));
      } catch (IOException e) {
        // Beside another fault it may fail. Further timeouts would delay the end of that fault.
        done.add(what + " (" + e.getMessage() + ")");
        break;
      }
    }
    return String.join(", ", done);
  }

  @Override
  public String heal() {
    return "";
  }
}
