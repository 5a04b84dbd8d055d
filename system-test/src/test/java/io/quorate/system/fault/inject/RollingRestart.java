package io.quorate.system.fault.inject;

import java.util.List;

/** Every node is stopped cleanly and started again, one after the other, then the gateways. */
final class RollingRestart implements Fault {
  private final FaultContext context;

  RollingRestart(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    List<String> nodes = context.takeNodes(context.cluster().nodeIds().size());
    try {
      for (String node : nodes) {
        context.cluster().upgrade(node);
      }
      for (String gateway : context.cluster().gatewayIds()) {
        context.cluster().upgrade(gateway);
      }
    } finally {
      nodes.forEach(context::release);
    }
    return String.join(", ", nodes) + ", gateways";
  }

  @Override
  public String heal() {
    return "";
  }
}
