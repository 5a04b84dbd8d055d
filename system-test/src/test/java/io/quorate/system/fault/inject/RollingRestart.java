package io.quorate.system.fault.inject;

import java.util.List;

/** Every node is stopped cleanly and started again, one after the other, then the gateways. */
final class RollingRestart implements Fault {
  private final FaultContext scene;

  RollingRestart(FaultContext scene) {
    this.scene = scene;
  }

  @Override
  public String inject() throws Exception {
    List<String> nodes = scene.takeNodes(scene.cluster().nodeIds().size());
    try {
      for (String node : nodes) {
        restart(node);
      }
      for (String gateway : scene.cluster().gatewayIds()) {
        restart(gateway);
      }
    } finally {
      nodes.forEach(scene::release);
    }
    return String.join(", ", nodes) + ", gateways";
  }

  private void restart(String id) throws Exception {
    scene.cluster().process(id).terminate();
    scene.cluster().upgrade(id);
    scene.cluster().process(id).restart();
    scene.cluster().health().awaitServing();
  }

  @Override
  public String heal() {
    return "";
  }
}
