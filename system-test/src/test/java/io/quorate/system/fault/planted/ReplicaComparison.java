package io.quorate.system.fault.planted;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.harness.AdminApi.Group;
import io.quorate.system.harness.AdminApi.Member;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Compares replicas at the end of a scenario, when nobody writes. */
final class ReplicaComparison {
  private final DevCluster cluster;
  private boolean isSettled;

  private ReplicaComparison(DevCluster cluster) {
    this.cluster = cluster;
  }

  /** Waits until replicas agree, or certainly never will. */
  static void judge(DevCluster cluster, Findings findings) throws InterruptedException {
    ReplicaComparison agreement = new ReplicaComparison(cluster);
    Await.until("replicas agree or differ", PATIENCE, () -> agreement.look(findings));
  }

  private Optional<String> look(Findings findings) throws IOException {
    List<Group> groups = cluster.admin().groups();
    for (Group group : groups) {
      Optional<String> difference = difference(group);
      if (difference.isPresent()) {
        findings.add(Detector.AGREEMENT, difference.get());
        isSettled = true;
      }
      for (Member member : group.members()) {
        if (member.state().equals("failed")) {
          String text = "a replica of " + group.groupId() + " stopped: " + member;
          findings.add(Detector.PRODUCT, text);
          findings.add(Detector.AGREEMENT, text);
          isSettled = true;
        }
      }
    }
    return isSettled
        ? Optional.empty()
        : groups.stream().map(Group::disagreement).flatMap(Optional::stream).findFirst();
  }

  /** Two replicas that hold something else at the same index. */
  private static Optional<String> difference(Group group) {
    for (Member a : group.members()) {
      for (Member b : group.members()) {
        boolean isSame = a.checksum().equals(b.checksum()) || a.appliedIndex() != b.appliedIndex();
        if (!isSame && a.state().equals("up") && b.state().equals("up")) {
          return Optional.of(group.groupId() + ": " + a.text() + " and " + b.text());
        }
      }
    }
    return Optional.empty();
  }
}
