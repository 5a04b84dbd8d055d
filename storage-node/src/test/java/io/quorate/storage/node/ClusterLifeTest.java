package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UserRecord;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster of three nodes, through its gRPC ports. */
class ClusterLifeTest {
  @TempDir static Path directory;

  private static TestCluster cluster;
  private static CatalogView catalog;

  @BeforeAll
  static void startOnce() {
    // The tests choose the leaders, so a stall of the busy machine must not cause an election.
    cluster =
        new TestCluster(directory, "dev", 3, 3).with("QUORATE_RAFT_ELECTION_TIMEOUT_MS", 3_000);
    cluster.startAndAwaitReady();
    catalog = cluster.catalog("n2");
    // The first leader of a new group hands it to its preferred node, in the middle of any test.
    for (var group : catalog.getGroupsList()) {
      if (!group.getGroupId().equals("meta")) {
        transfer(group.getGroupId(), group.getReplicas(0));
      }
    }
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @Test
  void bootstrapsOneCatalogAndAllNodesKnowIt() {
    assertThat(catalog.getNodesCount()).isEqualTo(3);
    assertThat(catalog.getGroupsCount()).isEqualTo(4);
    assertThat(catalog.getEpoch()).isEqualTo(1);
    String clusterId = catalog.getCluster().getClusterId();
    for (String node : cluster.runningNodes()) {
      assertThat(cluster.catalog(node).getCluster().getClusterId()).isEqualTo(clusterId);
      assertThat(cluster.status(node).getClusterId()).isEqualTo(clusterId);
    }
  }

  @Test
  void theReportOfASecondProcessOfANodeIsRejectedAndNamed() {
    String leader = cluster.leaderOf("meta");
    for (NodeRecord node : cluster.catalog(leader).getNodesList()) {
      NodeState copy =
          NodeState.newBuilder()
              .setNode(node.toBuilder().setAddress("127.0.0.1:1"))
              .setProcessId("a copy of " + node.getNodeId())
              .build();
      UsageReport report =
          UsageReport.newBuilder().setNodeId(node.getNodeId()).setState(copy).build();

      assertThatThrownBy(() -> cluster.call(leader, Methods.USAGE_REPORT, report))
          .hasMessageContaining("another process has been running as node " + node.getNodeId());
    }
    TestCluster.eventually(
        10_000,
        "all duplicates",
        () -> assertThat(cluster.status(leader).getDuplicatesList()).hasSize(3));
  }

  @Test
  void nodesReportTheirSharedSettingsAndTheirClocks() {
    long before = System.currentTimeMillis();
    NodeStatus status = cluster.status("n1");

    assertThat(status.getTimeMs()).isBetween(before, System.currentTimeMillis());
    assertThat(status.getSharedSettingsMap())
        .containsEntry("backup store", "a directory")
        .isEqualTo(cluster.status("n2").getSharedSettingsMap());
  }

  @Test
  void writesAndReadsFramesAtTheLeaderOnly() {
    byte[] key = bytes("frames/1");
    String leader = cluster.leaderOf(groupOf(key));

    Reply<Outcome> written = at(leader).write(groupOf(key), put(key, Condition.ABSENT, "one"));
    assertThat(results(written).get(0)).isInstanceOf(Outcome.Written.class);
    assertThat(results(at(leader).write(groupOf(key), put(key, Condition.ABSENT, "two"))))
        .singleElement()
        .isInstanceOf(Outcome.ConditionFailed.class);
    ReadOperation.Get get =
        new ReadOperation.Get(2, tenant().shardOf(key), catalog.getEpoch(), 0, false, key);
    assertThat(results(at(leader).read(groupOf(key), false, get)))
        .singleElement()
        .isInstanceOfSatisfying(
            ReadResult.Found.class,
            found -> assertThat(found.entry().value()).isEqualTo(bytes("one")));

    for (String follower : cluster.runningNodes()) {
      if (!follower.equals(leader)) {
        assertThat(at(follower).write(groupOf(key), put(key, Condition.ALWAYS, "x")))
            .isInstanceOfSatisfying(
                Reply.Failed.class,
                failed -> {
                  assertThat(failed.code()).isEqualTo(ErrorCode.NOT_LEADER);
                  assertThat(failed.leaderId()).isEqualTo(leader);
                });
      }
    }
  }

  @Test
  void refusesAStaleEpochAndMalformedFrames() {
    byte[] key = bytes("frames/2");
    String leader = cluster.leaderOf(groupOf(key));

    assertThat(
            results(at(leader).write(groupOf(key), put(key, Condition.ALWAYS, "x").withEpoch(0))))
        .containsExactly(new Outcome.Refused(ErrorCode.STALE_EPOCH));
    Buffer nonsense = Buffer.buffer("nonsense");
    Buffer answer = cluster.call(leader, Methods.DATA_WRITE, nonsense);
    assertThat(WriteFrames.readReply(answer.getBytes()))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }

  @Test
  void looksUsersUpAtTheLeaderOfMeta() {
    String leader = cluster.leaderOf("meta");
    LookupUserRequest admin =
        LookupUserRequest.newBuilder().setTenant("system").setUsername("admin").build();

    UserRecord user = cluster.call(leader, Methods.CATALOG_LOOKUP_USER, admin);
    assertThat(user.getPasswordHash()).isEqualTo("$argon2id$test");
    assertThat(user.getRolesList()).containsExactly("admin");
    LookupUserRequest nobody = admin.toBuilder().setUsername("nobody").build();
    assertThat(refusal(leader, Methods.CATALOG_LOOKUP_USER, nobody, Map.of()).status)
        .isEqualTo(GrpcStatus.NOT_FOUND);
    String other = cluster.runningNodes().stream().filter(n -> !n.equals(leader)).findFirst().get();
    Refused elsewhere = refusal(other, Methods.CATALOG_LOOKUP_USER, admin, Map.of());
    assertThat(elsewhere.code()).isEqualTo("not_leader");
    assertThat(elsewhere.trailers).containsEntry("quorate-leader", cluster.addressOf(leader));
  }

  /** Concurrent changes all append to the audit log, and no line is lost or overwritten. */
  @Test
  void concurrentCatalogChangesFormOneAuditChain() throws Exception {
    String leader = cluster.leaderOf("meta");
    CatalogChange.Builder change =
        CatalogChange.newBuilder().setActor(Actor.newBuilder().setSubject("test"));
    ExecutorService threads = Executors.newFixedThreadPool(4);
    List<Future<CatalogChanged>> changes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      UpdateTenantRequest window =
          UpdateTenantRequest.newBuilder()
              .setName("default")
              .setHistoryWindowMs(60_000 + i)
              .build();
      changes.add(
          threads.submit(() ->
              cluster.call(
                  leader, Methods.CATALOG_CHANGE, change.clone().setUpdateTenant(window).build())));
    }
    Set<Long> revisions = new HashSet<>();
    for (Future<CatalogChanged> made : changes) {
      revisions.add(made.get().getRevision());
    }
    threads.shutdown();
    assertThat(revisions).hasSize(20);

    ListCatalogResponse log =
        cluster.call(
            leader,
            Methods.CATALOG_LIST,
            ListCatalogRequest.newBuilder()
                .setPrefix(CatalogKeys.auditLines(Principal.SYSTEM_TENANT_ID))
                .setLimit(19)
                .build());
    assertThat(log.getMore()).isTrue();
    AuditChain chain = new AuditChain(List.of());
    for (ListCatalogResponse.Row row : log.getRowsList()) {
      byte[] line = row.getRecord().toByteArray();
      chain.accept(line);
      // A new cluster adopts its backup store and its keys by itself.
      boolean isOwn =
          AuditLine.read(line)
              .getAction()
              .matches("backup.(adopt_store|accept_keys|take_inventory)");
      assertThat(AuditLine.read(line).getActor().getSubject())
          .isEqualTo(isOwn ? "quorate" : "test");
    }
  }

  @Test
  void servesKvToAnOwnerOfAToken() {
    Map<String, String> token = Tokens.bearer(catalog, "writer");
    byte[] key = bytes("kv/1");
    String leader = leaderFor(key);
    ByteString name = ByteString.copyFrom(key);

    cluster.call(
        leader,
        PublicMethods.KV_PUT,
        PutRequest.newBuilder().setKey(name).setValue(ByteString.copyFromUtf8("v")).build(),
        token);
    GetRequest get = GetRequest.newBuilder().setKey(name).build();
    KeyValue kv = cluster.call(leader, PublicMethods.KV_GET, get, token).getKv();
    assertThat(kv.getValue().toStringUtf8()).isEqualTo("v");
    assertThat(kv.getVersion()).isEqualTo(1);
    Refused conflict =
        refusal(
            leader,
            PublicMethods.KV_DELETE,
            DeleteRequest.newBuilder()
                .setKey(name)
                .setCondition(io.quorate.v1.Condition.newBuilder().setAbsent(true))
                .build(),
            token);
    assertThat(conflict.status).isEqualTo(GrpcStatus.ABORTED);
    assertThat(conflict.code()).isEqualTo("precondition_failed");

    String other = cluster.runningNodes().stream().filter(n -> !n.equals(leader)).findFirst().get();
    Refused elsewhere = refusal(other, PublicMethods.KV_GET, get, token);
    assertThat(elsewhere.status).isEqualTo(GrpcStatus.UNAVAILABLE);
    assertThat(elsewhere.trailers)
        .containsEntry("quorate-leader", cluster.addressOf(leader))
        .containsEntry("quorate-epoch", "1");
    GetRequest stale = get.toBuilder().setStale(true).build();
    TestCluster.eventually(
        5_000, "stale read", () -> cluster.call(other, PublicMethods.KV_GET, stale, token));
  }

  @Test
  void refusesKvWithoutATokenOrRight() {
    GetRequest get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

    assertThat(refusal("n1", PublicMethods.KV_GET, get, Map.of()).status)
        .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    assertThat(
            refusal("n1", PublicMethods.KV_GET, get, Map.of("authorization", "Bearer x.y.z"))
                .status)
        .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    assertThat(refusal("n1", PublicMethods.KV_PUT, put, Tokens.bearer(catalog, "reader")).status)
        .isEqualTo(GrpcStatus.PERMISSION_DENIED);
  }

  @Test
  void aForbiddenWriteFailsItsBatch() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    BatchRequest batch =
        BatchRequest.newBuilder().addOperations(BatchOperation.newBuilder().setPut(put)).build();

    assertThat(
            refusal("n1", PublicMethods.KV_BATCH, batch, Tokens.bearer(catalog, "reader")).status)
        .isEqualTo(GrpcStatus.PERMISSION_DENIED);
  }

  /** A gateway derives the id of a lease's write from the request id and the shard. */
  @Test
  void aRevocationAtANodeIsDeduplicatedWhenAGatewayRetriesIt() {
    byte[] scope = bytes("{retried}");
    int shard = tenant().shardOf(scope);
    assertThat(shard).isPositive();
    String leader = leaderFor(scope);
    Map<String, String> owner = Tokens.bearer(catalog, "owner");
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder()
            .setTtlMs(60_000)
            .setScope(ByteString.copyFrom(scope))
            .build();
    long id = cluster.call(leader, PublicMethods.LEASE_GRANT, grant, owner).getId();
    cluster.call(
        leader,
        PublicMethods.LEASE_REVOKE,
        LeaseRevokeRequest.newBuilder().setId(id).setRequestId("r").build(),
        owner);

    Operation retry =
        Operation.Idempotent.of(
            RequestId.of(2, "r", shard),
            new Operation.RevokeLease(2, shard, catalog.getEpoch(), id));

    assertThat(results(at(leader).write(groupOf(scope), retry)))
        .singleElement()
        .isInstanceOf(Outcome.Deleted.class);
  }

  /** Many calls without a token must not use up the streams of the connection. */
  @Test
  void refusalsLeaveTheConnectionUsable() {
    GetRequest get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

    for (int i = 0; i < 1_000; i++) {
      assertThat(refusal("n1", PublicMethods.KV_GET, get, Map.of()).status)
          .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    }
    assertThat(cluster.catalog("n1").getRevision()).isPositive();
  }

  @Test
  void refusesTheClustersServicesWithoutItsSecretAndUnknownMethods() {
    StatusRequest status = StatusRequest.getDefaultInstance();

    assertThat(
            refusal("n1", Methods.NODE_STATUS, status, Map.of("quorate-cluster-key", "wrong"))
                .status)
        .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    assertThat(refusal("n1", Methods.NODE_STATUS, status, Tokens.bearer(catalog, "owner")).status)
        .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    Method<StatusRequest, NodeStatus> known = Methods.NODE_STATUS;
    ServiceName service = known.server().serviceName();
    Method<StatusRequest, NodeStatus> unknown =
        new Method<>(
            ServiceMethod.client(
                service, "Explode", known.client().encoder(), known.client().decoder()),
            ServiceMethod.server(
                service, "Explode", known.server().encoder(), known.server().decoder()));
    assertThat(refusal("n1", unknown, status, Map.of()).status).isEqualTo(GrpcStatus.UNIMPLEMENTED);
  }

  @Test
  void scansAndBatchesOverGroupsThatOneNodeLeads() throws Exception {
    for (String group : List.of("g1", "g2", "g3")) {
      transfer(group, "n1");
    }
    Map<String, String> token = Tokens.bearer(catalog, "owner");
    // A new leader serves once it has applied an entry of its own term.
    TestCluster.eventually(15_000, "scan", () -> scan(token, ScanRequest.newBuilder(), 0));
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    List<String> names = IntStream.range(0, 500).mapToObj(i -> "scan/" + (10_000 + i)).toList();
    for (String name : names) {
      batch.addOperations(
          BatchOperation.newBuilder()
              .setPut(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8(name))
                      .setValue(ByteString.copyFrom(new byte[2_000]))));
    }
    batch.addOperations(
        BatchOperation.newBuilder()
            .setDelete(DeleteRequest.newBuilder().setKey(ByteString.copyFromUtf8("scan/none"))));
    BatchRequest invalid =
        batch
            .clone()
            .addOperations(BatchOperation.newBuilder().setGet(GetRequest.getDefaultInstance()))
            .build();
    assertThat(refusal("n1", PublicMethods.KV_BATCH, invalid, token).status)
        .isEqualTo(GrpcStatus.INVALID_ARGUMENT);

    BatchResponse answer = cluster.call("n1", PublicMethods.KV_BATCH, batch.build(), token);
    assertThat(answer.getResultsCount()).isEqualTo(501);
    assertThat(answer.getResults(0).getPut().getVersion()).isEqualTo(1);
    assertThat(answer.getResults(500).getDelete().getDeleted()).isFalse();

    assertThat(scan(token, ScanRequest.newBuilder(), names.size())).isEqualTo(names);
    assertThat(scan(token, ScanRequest.newBuilder().setSnapshot(true), 0)).isEqualTo(names);
    List<String> backwards = new ArrayList<>(names);
    backwards.sort(Comparator.reverseOrder());
    assertThat(scan(token, ScanRequest.newBuilder().setReverse(true), 0)).isEqualTo(backwards);
    assertThat(scan(token, ScanRequest.newBuilder().setLimit(7).setKeysOnly(true), 0))
        .isEqualTo(names.subList(0, 7));
  }

  @Test
  void transfersALeaderAndMakesSnapshots() {
    String from = cluster.leaderOf("g1");
    String to = cluster.runningNodes().stream().filter(n -> !n.equals(from)).findFirst().get();
    transfer("g1", to);
    assertThat(cluster.leaderOf("g1")).isEqualTo(to);

    byte[] key = keyOf("g1");
    // A new leader takes writes once it has applied an entry of its own term, a moment after it
    // shows.
    TestCluster.eventually(
        10_000,
        "write at the new leader",
        () -> results(at(to).write("g1", put(key, Condition.ALWAYS, "snap"))));
    SnapshotInfo made =
        cluster.call(
            to,
            Methods.NODE_CREATE_SNAPSHOT,
            CreateSnapshotRequest.newBuilder().setGroupId("g1").build());
    assertThat(made.getGroupId()).isEqualTo("g1");
    assertThat(made.getNodeId()).isEqualTo(to);
    assertThat(made.getKeys()).isPositive();
    assertThat(
            cluster
                .call(
                    to,
                    Methods.NODE_LIST_SNAPSHOTS,
                    ListSnapshotsRequest.newBuilder().setGroupId("g1").build())
                .getSnapshotsList())
        .contains(made);
  }

  @Test
  void reportsItsHealth() {
    assertThat(
            cluster
                .call("n1", Methods.HEALTH_CHECK, HealthCheckRequest.getDefaultInstance())
                .getStatus())
        .isEqualTo(ServingStatus.SERVING);
  }

  private static void transfer(String groupId, String target) {
    TestCluster.eventually(
        15_000,
        "transfer",
        () -> {
          String leader = cluster.leaderOf(groupId);
          if (!leader.equals(target)) {
            cluster.call(
                leader,
                Methods.NODE_TRANSFER_LEADER,
                TransferLeaderRequest.newBuilder()
                    .setGroupId(groupId)
                    .setTargetNodeId(target)
                    .build());
          }
          return true;
        });
  }

  private static List<String> scan(
      Map<String, String> token, ScanRequest.Builder request, int expected) {
    List<ScanResponse> chunks =
        cluster
            .calls()
            .all(
                cluster.addressOf("n1"),
                PublicMethods.KV_SCAN,
                request.setPrefix(ByteString.copyFromUtf8("scan/")).build(),
                token);
    assertThat(chunks.get(0).getRevisionsMap()).containsOnlyKeys("g1", "g2", "g3");
    if (expected > 0) {
      assertThat(chunks.size()).isGreaterThan(1);
    }
    return chunks.stream()
        .flatMap(chunk -> chunk.getKvsList().stream())
        .map(kv -> kv.getKey().toStringUtf8())
        .toList();
  }

  private static <Q, R> Refused refusal(
      String node, Method<Q, R> method, Q request, Map<String, String> headers) {
    return assertThrows(Refused.class, () -> cluster.call(node, method, request, headers));
  }

  private static byte[] keyOf(String groupId) {
    for (int i = 0; ; i++) {
      byte[] key = bytes("key-" + i);
      if (groupOf(key).equals(groupId)) {
        return key;
      }
    }
  }

  private static TenantRoute tenant() {
    return RoutingTable.of(catalog).tenant(2);
  }

  private static String groupOf(byte[] key) {
    return tenant().groupOf(tenant().shardOf(key)).groupId();
  }

  private static String leaderFor(byte[] key) {
    return cluster.leaderOf(groupOf(key));
  }

  private static GroupCalls at(String nodeId) {
    return new GroupCalls(cluster.calls(), cluster.addressOf(nodeId));
  }

  private static Operation put(byte[] key, Condition condition, String value) {
    return new Operation.Put(
        2, tenant().shardOf(key), catalog.getEpoch(), condition, key, bytes(value));
  }

  private static <T> List<T> results(Reply<T> reply) {
    assertThat(reply).isInstanceOf(Reply.Results.class);
    return ((Reply.Results<T>) reply).results();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
