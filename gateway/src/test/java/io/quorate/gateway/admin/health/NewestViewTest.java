package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Role;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members and their changes, at a gateway whose catalog is older than that of the nodes. */
final class NewestViewTest {
  private static final long JOINED_AT = 9;

  private final Vertx vertx = Vertx.vertx();
  private final TestCluster cluster = new TestCluster(3);
  private final FakeNodes nodes = new FakeNodes(cluster);
  private final LateCatalogs catalogs = new LateCatalogs(cluster.catalog());

  /** Hears of changes when it is asked again after a stale answer. */
  private static final class LateCatalogs implements CatalogSource {
    private volatile CatalogView view;
    private volatile CatalogView next;
    private volatile int looks;

    LateCatalogs(CatalogView view) {
      this.view = view;
      this.next = view;
    }

    @Override
    public synchronized CatalogView current() {
      if (!next.equals(view) && looks++ > 5) {
        view = next;
      }
      return view;
    }

    @Override
    public void suspectStale() {}
  }

  @AfterEach
  void close() {
    vertx.close();
  }

  private URI start() {
    HttpServer server =
        nodes.startGateway(
            vertx, catalogs, caller -> TestCatalogs.principal(1, "system", Set.of(Role.ADMIN)));
    return URI.create("http://127.0.0.1:" + server.actualPort() + "/admin/v1/");
  }

  @Test
  void aNodeThatJoinedJustNowCanBeAddedToAGroup() throws IOException, InterruptedException {
    URI admin = start();
    assertThat(send(HttpRequest.newBuilder(admin.resolve("groups")))).doesNotContain("n4");

    join("n4");

    URI members = admin.resolve("groups/g1/members?dry_run=true");
    HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofString("{\"node\":\"n4\"}");
    assertThat(send(HttpRequest.newBuilder(members).POST(body)))
        .contains("\"voters\":[\"n1\",\"n2\",\"n3\",\"n4\"]");
  }

  /** Though the groups were looked at a moment ago, while it was running. */
  @Test
  void groupsShowWhatAnEndedJobDid() throws IOException, InterruptedException {
    JobRecord job = JobRecord.newBuilder().setJobId(7).setKind("member.add").build();
    catalogs.view = catalogs.view.toBuilder().addJobs(job).setRevision(JOINED_AT - 1).build();
    catalogs.next = catalogs.view;
    URI admin = start();
    assertThat(send(HttpRequest.newBuilder(admin.resolve("jobs")))).contains("member.add");
    assertThat(send(HttpRequest.newBuilder(admin.resolve("groups")))).doesNotContain("n4");

    ReplicaStatus.Builder leader = cluster.nodes.get("n2").getReplicasBuilder(1);
    leader.addMembers(MemberStatus.newBuilder().setNodeId("n4").setLearner(true));
    catalogs.next = catalogs.view.toBuilder().clearJobs().setRevision(JOINED_AT).build();
    nodes.joined =
        ListCatalogResponse.Row.newBuilder()
            .setName(CatalogKeys.endedJob(7))
            .setRecord(job.toBuilder().setResult("ok").setEndedAtMs(1_000).build().toByteString())
            .setModRevision(JOINED_AT)
            .build();

    assertThat(send(HttpRequest.newBuilder(admin.resolve("jobs/7")))).contains("ended_at");
    assertThat(send(HttpRequest.newBuilder(admin.resolve("groups")))).contains("n4");
  }

  private void join(String nodeId) {
    NodeRecord record = NodeRecord.newBuilder().setNodeId(nodeId).build();
    cluster.nodes.put(
        nodeId, NodeStatus.newBuilder().setNodeId(nodeId).setClusterId(TestCluster.ID));
    nodes.joined =
        ListCatalogResponse.Row.newBuilder()
            .setName(CatalogKeys.node(nodeId))
            .setRecord(record.toByteString())
            .setModRevision(JOINED_AT)
            .build();
    catalogs.next = catalogs.view.toBuilder().addNodes(record).setRevision(JOINED_AT).build();
  }

  private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return new ContractClient()
        .send(
            request
                .header("authorization", "Bearer admin")
                .header("content-type", "application/json")
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
