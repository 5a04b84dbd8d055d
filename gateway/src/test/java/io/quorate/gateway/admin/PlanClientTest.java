package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.PlanReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

final class PlanClientTest {
  private final TestCluster cluster = new TestCluster(5);
  private final FakeNodes nodes = new FakeNodes(cluster);

  @Test
  void oneNodeThatPlansIsEnough() {
    cluster.silence("n1", "n2", "n3");
    nodes.stalled.add("n4");
    assertThat(plan().succeeded()).isTrue();
  }

  @Test
  void withOnlyOlderNodesTheErrorSaysToUpgradeOne() {
    nodes.failures.put(Methods.NODE_PLAN, ErrorCode.UNAVAILABLE);
    Throwable failure = plan().cause();
    assertThat(Problems.codeOf(failure)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failure).hasMessageContaining("upgrade a storage node first");
  }

  @Test
  void aRejectionKeepsItsCodeAndText() {
    ErrorCode code = ErrorCode.NODE_UNREACHABLE;
    nodes.planner = any -> PlanReply.newBuilder().setErrorId(code.id()).setErrorDetail("x").build();
    assertThat(Problems.errorOf(plan().cause()))
        .matches(error -> error.code() == code && error.detail().equals("x"));
  }

  @Test
  void thePlannerLearnsTheStateOfNodesAndMembers() {
    cluster
        .member("g1", "n2", 0, n1 -> n1.setAlive(false).setLagEntries(7))
        .replica("g1", "n1", n1 -> n1.setAppliedIndex(98))
        .replica("g1", "n3", n3 -> n3.setRole("starting"))
        .replica("g1", "n4", n4 -> n4.setRole("failed"))
        .node("n4", n4 -> n4.setClusterId("another"))
        .silence("n5");
    ObservedGroup.Builder g1 =
        ObservedGroup.newBuilder().setWithoutQuorum(true).setKeys(5).setLogLastIndex(100);
    g1.addMembersBuilder().setNodeId("n1").setUp(true).setCutOff(true).setLagEntries(9);
    g1.getMembersBuilder(0).setMissingEntries(7);
    g1.addMembersBuilder().setNodeId("n2").setUp(true);
    g1.addMembersBuilder().setNodeId("n3").setStarting(true);
    g1.addMembersBuilder().setNodeId("n4");
    g1.addMembersBuilder().setNodeId("n5");

    g1.getMembersBuilderList().subList(1, 5).forEach(member -> member.setHeard(true));
    g1.getMembersBuilder(1).setCaughtUp(true);

    ObservedCluster observed = cluster.view().observation().observed();

    assertThat(observed.getReachableNodesList()).containsExactly("n1", "n2", "n3", "n4");
    assertThat(observed.getRejectedNodesList()).containsExactly("n4");
    assertThat(observed.getGroupsOrThrow("g1")).isEqualTo(g1.build());
    assertThat(observed.getGroupsOrThrow("meta").getFailuresTolerated()).isEqualTo(1);
  }

  private Future<PlanReply> plan() {
    return new PlanClient(new TestCatalogs(cluster.catalog()), nodes)
        .members(MembersPlanRequest.newBuilder(), cluster.view());
  }
}
