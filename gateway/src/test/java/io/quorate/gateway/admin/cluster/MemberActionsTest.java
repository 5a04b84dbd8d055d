package io.quorate.gateway.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberActionsTest {
  @Test
  void thePlannerLearnsTheStateOfNodesAndMembers() {
    TestCluster cluster = new TestCluster(5);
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
    g1.getMembersBuilder(0).setCopyProgress(98);
    g1.getMembersBuilderList().subList(1, 3).forEach(member -> member.setCopyProgress(100));

    ObservedCluster observed = cluster.view().observation().observed();

    assertThat(observed.getReachableNodesList()).containsExactly("n1", "n2", "n3", "n4");
    assertThat(observed.getRejectedNodesList()).containsExactly("n4");
    assertThat(observed.getGroupsOrThrow("g1")).isEqualTo(g1.build());
    // Of the five voters, n5 is silent, and the replica on n4 belongs to another cluster.
    assertThat(observed.getGroupsOrThrow("meta").getFailuresTolerated()).isZero();
    assertThat(observed.getGroupsOrThrow("meta").getWithoutQuorum()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, 200", "3, 400"})
  void aRejectedDryRunFailsUnlessNodesMayLackDryRuns(int formatLevel, int status) throws Exception {
    TestCluster cluster = new TestCluster(3);
    FakeNodes nodes = new FakeNodes(cluster);
    nodes.failures.put(Methods.CATALOG_CHANGE, ErrorCode.INVALID_ARGUMENT);
    CatalogView.Builder catalog = cluster.catalog().toBuilder();
    catalog.getClusterBuilder().setFormatLevel(formatLevel);
    Vertx vertx = Vertx.vertx();
    try {
      HttpServer server =
          nodes.startGateway(
              vertx,
              new TestCatalogs(catalog.build()),
              authorization ->
                  TestCatalogs.principal(1, "t", Set.of(Role.ofId("admin").orElseThrow())));
      URI member =
          URI.create(
              "http://127.0.0.1:%s/admin/v1/groups/g1/members/n3?dry_run=true"
                  .formatted(server.actualPort()));
      HttpRequest request =
          HttpRequest.newBuilder(member).header("Authorization", "Bearer admin").DELETE().build();
      assertThat(HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).statusCode())
          .isEqualTo(status);
    } finally {
      vertx.close().await();
    }
  }
}
