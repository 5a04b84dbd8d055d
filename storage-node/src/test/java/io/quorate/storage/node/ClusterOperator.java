package io.quorate.storage.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.rpc.Method;
import io.quorate.proto.rpc.Methods;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** What an operator does to a {@link TestCluster}. Jobs are awaited, and must end with "ok". */
record ClusterOperator(TestCluster cluster) {

  CatalogView catalog() {
    return TestCluster.eventually(
        20_000, "catalog", () -> cluster.catalog(cluster.leaderOf(CatalogKeys.GROUP)));
  }

  GroupRecord group(String groupId) {
    return catalog().getGroupsList().stream()
        .filter(group -> group.getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  /** Retries a change, as a gateway does while {@code meta} has no leader that serves. */
  CatalogChanged change(CatalogChange.Builder change) {
    change.setActor(Actor.newBuilder().setSubject("test"));
    return TestCluster.eventually(
        20_000, "change", () -> atMeta(Methods.CATALOG_CHANGE, change.build()));
  }

  JobRecord run(CatalogChange.Builder change) {
    JobRecord job = ended(change(change).getJob().getJobId());
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    return job;
  }

  JobRecord setVoters(String groupId, List<String> voters) {
    return changeMembers(WantedMembers.newBuilder().setGroupId(groupId).addAllVoters(voters));
  }

  JobRecord recover(String groupId, String survivor) {
    return changeMembers(
        WantedMembers.newBuilder().setGroupId(groupId).addVoters(survivor).setSurvivor(survivor));
  }

  /** Runs {@code --recover-meta} on a stopped node. */
  void requestRecoveryOfMeta(String nodeId) throws IOException {
    var typed = new ByteArrayInputStream("recover meta".getBytes(UTF_8));
    var out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    assertThat(RecoveryPrompt.confirm(cluster.config(nodeId), typed, out)).isTrue();
  }

  /** Recovers {@code meta} on a stopped node, and starts it. */
  void recoverMeta(String nodeId) throws IOException {
    requestRecoveryOfMeta(nodeId);
    cluster.start(nodeId);
    TestCluster.eventually(
        60_000,
        "recovery of meta",
        () -> assertThat(group(CatalogKeys.GROUP).getReplicasList()).containsExactly(nodeId));
  }

  private JobRecord changeMembers(WantedMembers.Builder wanted) {
    return run(
        CatalogChange.newBuilder()
            .setChangeMembers(
                ChangeMembersRequest.newBuilder()
                    .setKind("group.change_members")
                    .setTarget("group/" + wanted.getGroupId())
                    .addSteps(wanted)));
  }

  private JobRecord ended(long jobId) {
    ListCatalogRequest list =
        ListCatalogRequest.newBuilder().setPrefix(CatalogKeys.endedJob(jobId)).build();
    return TestCluster.eventually(
        60_000,
        "end of job " + jobId,
        () -> JobRecord.parseFrom(atMeta(Methods.CATALOG_LIST, list).getRows(0).getRecord()));
  }

  private <Q, R> R atMeta(Method<Q, R> method, Q request) {
    String address = cluster.addressOf(cluster.leaderOf(CatalogKeys.GROUP));
    return cluster.calls().call(address, method, request, Map.of());
  }
}
