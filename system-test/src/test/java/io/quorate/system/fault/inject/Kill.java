package io.quorate.system.fault.inject;

import io.quorate.system.harness.LostStores;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import java.util.List;

/** SIGKILL, all victims at once; healing starts them again. */
final class Kill implements Fault {

  /** Chooses the processes to kill. */
  interface Choice {
    List<String> victims() throws InterruptedException, NoVictimException;
  }

  private final FaultContext context;
  private final Choice choice;

  /** Whether the machine is lost too, so that packets are dropped instead of refused. */
  private final boolean isSilent;

  private List<String> victims = List.of();

  Kill(FaultContext context, Choice choice, boolean isSilent) {
    this.context = context;
    this.choice = choice;
    this.isSilent = isSilent;
  }

  @Override
  public String inject() throws Exception {
    victims = choice.victims();
    NetworkedCluster cluster = context.cluster();
    if (isSilent) {
      cluster.network().drop(Network.between(victims, everybody()), 100);
    }
    for (String victim : victims) {
      cluster.process(victim).killAtOnce();
    }
    for (String victim : victims) {
      cluster.kill(victim);
    }
    boolean losesStores = context.random().nextBoolean();
    for (String victim : victims) {
      if (losesStores && cluster.nodeIds().contains(victim)) {
        LostStores.simulate(cluster.dataOf(victim));
      }
    }
    return String.join(", ", victims) + (losesStores ? ", and their stores are lost" : "");
  }

  @Override
  public String heal() throws Exception {
    NetworkedCluster cluster = context.cluster();
    if (isSilent) {
      cluster.network().pass(Network.between(victims, everybody()));
    }
    for (String victim : victims) {
      cluster.process(victim).restart();
      context.release(victim);
    }
    return "";
  }

  private List<String> everybody() {
    return context.cluster().processes().stream().map(process -> process.id()).toList();
  }
}
