package io.quorate.system.fault.planted;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One node creates snapshots, is killed, and restarts from them. It must then agree with the other
 * replicas, and serve all data as their leader.
 */
final class SnapshotRestart implements Scenario {
  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess node = Leaders.follower(cluster, random);
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      ledger.write("before", 20);
      planted.arm(bugs);
      for (AdminApi.Group group : cluster.admin().dataGroups()) {
        cluster.admin().snapshot(group.groupId(), node.id());
      }
      node.kill();
      planted.restart(node);
      awaitStarted(cluster, node);
      ledger.write("after", 2);
      ReplicaComparison.judge(cluster, findings);
      if (findings.isNothing()) {
        Leaders.everything(cluster, node);
      }
      ledger.judge(findings);
      planted.disarm();
      if (!findings.isNothing()) {
        heal(planted, node);
      }
    }
    return findings;
  }

  private static void awaitStarted(DevCluster cluster, ServerProcess node)
      throws InterruptedException {
    Await.until(
        node + " has opened its replicas",
        PATIENCE,
        () ->
            cluster.admin().groups().stream()
                .map(group -> group.member(node.id()))
                .filter(member -> !member.state().equals("up") && !member.state().equals("failed"))
                .map(AdminApi.Member::toString)
                .findFirst());
  }

  /** Makes its snapshots unreadable: a node knows how to do without those. */
  private static void heal(PlantedCluster planted, ServerProcess node) throws Exception {
    node.kill();
    Path home = planted.cluster().data().resolve(node.id());
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.filter(SnapshotRestart::isSnapshot).toList()) {
        cut(file);
      }
    }
    planted.restart(node);
    planted.cluster().awaitServing();
    planted.cluster().awaitAgreement();
  }

  private static boolean isSnapshot(Path file) {
    return Files.isRegularFile(file) && file.toString().contains("/snapshot/");
  }

  private static void cut(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    }
  }
}
