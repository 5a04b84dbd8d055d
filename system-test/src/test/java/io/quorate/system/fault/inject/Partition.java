package io.quorate.system.fault.inject;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Drops all packets on some links, or a share of them. */
final class Partition implements Fault {

  /** Chooses the links. */
  interface Choice {
    Set<Link> links(Partition cut) throws InterruptedException, NoVictimException;
  }

  private static final int LOSS_PERCENT = 15;

  private final FaultContext context;
  private final Choice choice;
  private final int percent;
  private final Set<String> victims = new TreeSet<>();
  private Set<Link> links = Set.of();

  private Partition(FaultContext context, Choice choice, int percent) {
    this.context = context;
    this.choice = choice;
    this.percent = percent;
  }

  /** One node reaches no other process, and none reaches it. */
  static Partition partition(FaultContext context) {
    return new Partition(
        context, cut -> Network.between(List.of(cut.victim(context.takeLeader())), cut.all()), 100);
  }

  /** What one node says does not arrive, or what is said to it does not. */
  static Partition oneWay(FaultContext context) {
    return new Partition(
        context,
        cut -> {
          String victim = cut.victim(context.takeLeader());
          boolean isDeaf = context.random().nextBoolean();
          Set<Link> both = Network.between(List.of(victim), cut.all());
          both.removeIf(link -> (isDeaf ? link.from() : link.to()).equals(victim));
          return both;
        },
        100);
  }

  /** Two nodes do not reach each other, and both reach the third: each sees a majority. */
  static Partition bridge(FaultContext context) {
    return new Partition(
        context,
        cut -> {
          List<String> pair = context.takeNodes(2);
          cut.victims.addAll(pair);
          return Network.between(pair, pair);
        },
        100);
  }

  /** A leader reaches no other node; gateways reach it, and may believe it. */
  static Partition isolatedLeader(FaultContext context) {
    return new Partition(
        context,
        cut ->
            Network.between(List.of(cut.victim(context.takeLeader())), context.cluster().nodeIds()),
        100);
  }

  /** A gateway does not reach a leader's node. */
  static Partition gatewayFromNode(FaultContext context) {
    return new Partition(
        context,
        cut -> {
          String leader =
              context.pick(
                  context.cluster().groupsNow().stream().map(AdminApi.Group::leader).toList());
          String node = leader.isEmpty() ? context.pick(context.cluster().nodeIds()) : leader;
          return Network.between(List.of(cut.victim(context.takeGateway())), List.of(node));
        },
        100);
  }

  /** Every link between nodes loses some packets. */
  static Partition loss(FaultContext context) {
    return new Partition(
        context,
        cut -> Network.between(context.cluster().nodeIds(), context.cluster().nodeIds()),
        LOSS_PERCENT);
  }

  private String victim(String taken) {
    victims.add(taken);
    return taken;
  }

  private List<String> all() {
    return context.cluster().processes().stream().map(process -> process.id()).toList();
  }

  @Override
  public String inject() throws Exception {
    links = choice.links(this);
    context.cluster().network().drop(links, percent);
    TreeSet<String> names = new TreeSet<>();
    links.forEach(link -> names.add(link.toString()));
    return percent + " % of " + String.join(" ", names);
  }

  @Override
  public String heal() throws Exception {
    context.cluster().network().pass(links);
    victims.forEach(context::release);
    return "";
  }
}
