package io.quorate.system.fault.inject;

import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.Shape;
import java.util.List;
import java.util.Set;

/** Delays, reorders or duplicates the packets between one node and the others. */
final class SlowLinks implements Fault {
  private final FaultContext context;
  private final Shape shape;
  private Set<Link> links = Set.of();

  SlowLinks(FaultContext context, Shape shape) {
    this.context = context;
    this.shape = shape;
  }

  @Override
  public String inject() throws Exception {
    List<String> nodes = context.cluster().nodeIds();
    String victim = context.pick(nodes);
    links = Network.between(List.of(victim), nodes);
    context.cluster().network().delay(links, shape);
    return shape + " between " + victim + " and the others";
  }

  @Override
  public String heal() throws Exception {
    context.cluster().network().undelay(links);
    return "";
  }
}
