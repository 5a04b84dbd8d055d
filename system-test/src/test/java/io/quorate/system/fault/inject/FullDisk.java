package io.quorate.system.fault.inject;

/** The disk of one node has no byte left; healing makes room, and starts the node if it ended. */
final class FullDisk implements Fault {
  private final FaultContext context;
  private String victim = "";

  FullDisk(FaultContext context) {
    this.context = context;
  }

  @Override
  public String inject() throws Exception {
    String node = context.cluster().smallDiskNode();
    if (node.isEmpty()) {
      throw new NoVictimException("no node has a small disk");
    }
    victim = context.take(node);
    return victim + " with " + context.cluster().disk().fill() + " on it";
  }

  @Override
  public String heal() throws Exception {
    context.cluster().disk().free();
    boolean hasEnded = !context.cluster().process(victim).isAlive();
    if (hasEnded) {
      context.cluster().process(victim).restart();
    }
    context.release(victim);
    return hasEnded ? victim + " had ended" : "";
  }
}
