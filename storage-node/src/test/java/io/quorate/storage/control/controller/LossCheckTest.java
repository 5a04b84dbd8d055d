package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ProbeQuorumReply;
import io.quorate.internal.v1.ProbeQuorumRequest;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The group g1 is on n1 to n3, n4 has no replica, and n3 is the survivor. */
final class LossCheckTest {
  private final Set<String> links = new HashSet<>();
  private final Map<String, String> leaders = new HashMap<>();
  private List<String> oldVoters = List.of();
  private long nowMs;
  private final LossCheck check = new LossCheck(probe("n3"), "g1", 1_000, () -> nowMs);

  @Test
  void aRealLossIsConfirmedByTheFirstRound() {
    links.add("n3>n4");

    assertThat(check.confirmsLoss()).isTrue();
  }

  @Test
  void aSurvivorThatIsCutOffBelievesAWitness() {
    links.addAll(List.of("n3>n4", "n4>n2"));
    leaders.put("n2", "n1");

    assertThat(refutation()).contains("n2 reports that n1 leads it");
  }

  @Test
  void anElectionIsNoLoss() {
    links.add("n3>n2");

    assertThat(refutation()).contains("a majority of its voters run: n2, n3");
  }

  @Test
  void aLeaderThatHasJustDiedOnlyDelaysTheRecovery() {
    leaders.put("n3", "n1");
    for (; nowMs <= 2_000; nowMs += 500) {
      assertThat(check.confirmsLoss()).isFalse();
      assertThat(check.refutation()).isEmpty();
    }

    leaders.clear();

    assertThat(check.confirmsLoss()).isTrue();
  }

  @Test
  void aJointConfigurationIsLostWithTheMajorityOfItsOldHalf() {
    oldVoters = List.of("n1", "n3", "n5");
    links.add("n3>n2");

    assertThat(check.confirmsLoss()).isTrue();
  }

  @Test
  void aJointConfigurationWithBothMajoritiesIsNoLoss() {
    oldVoters = List.of("n2", "n3", "n5");
    links.add("n3>n2");

    assertThat(refutation()).contains("a majority of its voters run: n2, n3");
  }

  private Optional<String> refutation() {
    for (; nowMs <= 4_000; nowMs += 500) {
      assertThat(check.confirmsLoss()).isFalse();
    }
    return check.refutation();
  }

  private QuorumProbe probe(String from) {
    return new QuorumProbe(
        new QuorumProbe.Calls() {
          @Override
          @SuppressWarnings("unchecked") // Each of the two methods gets its own type of reply.
          public <Q, R> CompletionStage<R> call(
              String to, Method<Q, R> method, Q request, long timeoutMs) {
            if (!from.equals(to) && !links.contains(from + ">" + to)) {
              return CompletableFuture.failedStage(ErrorCode.NODE_UNREACHABLE.error(to));
            }
            Object reply =
                request instanceof ProbeQuorumRequest
                    ? ProbeQuorumReply.newBuilder()
                        .setEvidence(probe(to).fromHere("g1").join().orElse(""))
                        .build()
                    : status(to);
            return CompletableFuture.completedStage((R) reply);
          }
        },
        () -> "cluster",
        () -> List.of("n1", "n2", "n3", "n4"));
  }

  private NodeStatus status(String nodeId) {
    NodeStatus.Builder status = NodeStatus.newBuilder().setNodeId(nodeId).setClusterId("cluster");
    if (!nodeId.equals("n4")) {
      ReplicaStatus.Builder replica =
          status
              .addReplicasBuilder()
              .setGroupId("g1")
              .setRole("follower")
              .addAllOldVoters(oldVoters)
              .setLeaderId(leaders.getOrDefault(nodeId, ""));
      List.of("n1", "n2", "n3").forEach(member -> replica.addMembersBuilder().setNodeId(member));
    }
    return status.build();
  }
}
