package io.quorate.system.fault.planted;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.util.List;
import java.util.Random;

/** Moves the leaders to where a scenario needs them. */
final class Leaders {
  private Leaders() {}

  /** Returns when one node leads every group. */
  static void everything(DevCluster cluster, ServerProcess node) throws Exception {
    cluster.awaitServing();
    cluster.admin().makeLeaderOfAllGroups(node.id());
  }

  /** Makes a random node the leader of every group, and returns it. */
  static ServerProcess leader(DevCluster cluster, Random random) throws Exception {
    List<String> nodes = cluster.nodeIds();
    ServerProcess leader = cluster.node(nodes.get(random.nextInt(nodes.size())));
    everything(cluster, leader);
    return leader;
  }

  /** Returns a random node, after making another one the leader of every group. */
  static ServerProcess follower(DevCluster cluster, Random random) throws Exception {
    List<ServerProcess> followers = others(cluster, leader(cluster, random));
    return followers.get(random.nextInt(followers.size()));
  }

  static List<ServerProcess> others(DevCluster cluster, ServerProcess node) {
    return cluster.nodeIds().stream()
        .filter(id -> !id.equals(node.id()))
        .map(cluster::node)
        .toList();
  }
}
