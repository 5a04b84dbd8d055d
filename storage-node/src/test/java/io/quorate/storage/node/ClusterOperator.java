package io.quorate.storage.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.PutRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;

/** What an operator does to a {@link TestCluster}. Jobs are awaited, and must end with "ok". */
public record ClusterOperator(TestCluster cluster) {
  static final ByteString KEY = ByteString.copyFromUtf8("key");

  CatalogView catalog() {
    return TestCluster.eventually(20_000, "catalog", () -> cluster.catalog());
  }

  GroupRecord group(String groupId) {
    return catalog().getGroupsList().stream()
        .filter(group -> group.getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  /** Retries a change, as a gateway does while {@code meta} has no leader that serves. */
  CatalogChanged change(CatalogChange.Builder change) {
    return TestCluster.eventually(20_000, "change", () -> changeOnce(change));
  }

  CatalogChanged changeOnce(CatalogChange.Builder change) {
    return cluster.callMeta(
        Methods.CATALOG_CHANGE, change.setActor(Actor.newBuilder().setSubject("test")).build());
  }

  String joinToken() {
    return change(
            CatalogChange.newBuilder().setCreateJoinToken(CreateJoinTokenRequest.newBuilder()))
        .getJoinToken()
        .getToken();
  }

  public JobRecord run(CatalogChange.Builder change) {
    JobRecord job = ended(change(change).getJob());
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    return job;
  }

  JobRecord setVoters(String groupId, List<String> voters) {
    return changeMembers(WantedMembers.newBuilder().setGroupId(groupId).addAllVoters(voters));
  }

  /** Waits until a replica has the revision that its leader has now. */
  void awaitCaughtUp(String groupId, String nodeId) {
    long revision = cluster.replica(cluster.leaderOf(groupId), groupId).getRevision();
    TestCluster.eventually(
        20_000,
        "copy on " + nodeId,
        () ->
            assertThat(cluster.replica(nodeId, groupId).getRevision())
                .isGreaterThanOrEqualTo(revision));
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
    return run(CatalogChange.newBuilder().setChangeMembers(membersRequest(wanted)));
  }

  static ChangeMembersRequest.Builder membersRequest(WantedMembers.Builder wanted) {
    return ChangeMembersRequest.newBuilder()
        .setKind("group.change_members")
        .setTarget("group/" + wanted.getGroupId())
        .addSteps(wanted);
  }

  /** Waits for a job to end, with any result. */
  JobRecord ended(JobRecord job) {
    long jobId = job.getJobId();
    ListCatalogRequest list =
        ListCatalogRequest.newBuilder().setPrefix(CatalogKeys.endedJob(jobId)).build();
    return TestCluster.eventually(
        60_000,
        "end of job " + jobId,
        () ->
            JobRecord.parseFrom(
                cluster.callMeta(Methods.CATALOG_LIST, list).getRows(0).getRecord()));
  }

  /** Writes {@link #KEY} in a cluster with one data group, and returns its new revision. */
  long put(String value) {
    PutRequest put =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build();
    return TestCluster.eventually(20_000, "write", () -> callAsWriter(PublicMethods.KV_PUT, put))
        .getModRevision();
  }

  KeyValue get() {
    GetRequest get = GetRequest.newBuilder().setKey(KEY).build();
    return TestCluster.eventually(20_000, "read", () -> callAsWriter(PublicMethods.KV_GET, get))
        .getKv();
  }

  String value() {
    return get().getValue().toStringUtf8();
  }

  <Q, R> R callAsWriter(Method<Q, R> method, Q request) {
    String leader = cluster.leaderOf("g1");
    return cluster.call(leader, method, request, Tokens.bearer(cluster.catalog(leader), "writer"));
  }
}
