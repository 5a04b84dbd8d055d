package io.quorate.system.acceptance.api;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.internal.v1.reflection.ServiceResponse;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ElectionListRequest;
import io.quorate.v1.ElectionListResponse;
import io.quorate.v1.HistoryItem;
import io.quorate.v1.HistoryRequest;
import io.quorate.v1.HistoryResponse;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LockListRequest;
import io.quorate.v1.LockListResponse;
import io.quorate.v1.LockRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Reflection, and the listings that gateways serve by gRPC, on real processes. */
final class GrpcServicesIT {
  @AutoClose private static final NodeCalls CALLS = new NodeCalls("", Optional.empty());

  private final DevCluster cluster = SharedCluster.get();
  private final String gateway = cluster.url().getAuthority();

  @Test
  void bothVersionsOfReflectionListOnlyPublicServices() {
    var list = ServerReflectionRequest.newBuilder().setListServices("").build();
    for (String server : List.of(gateway, cluster.address("n1"))) {
      for (var method : List.of(Methods.REFLECTION, Methods.REFLECTION_ALPHA)) {
        assertThat(
                CALLS
                    .call(server, method, list, Map.of())
                    .getListServicesResponse()
                    .getServiceList())
            .map(ServiceResponse::getName)
            .contains("quorate.v1.Kv", "grpc.health.v1.Health")
            .allMatch(name -> name.startsWith("quorate.v1.") || name.startsWith("grpc."));
      }
    }
  }

  @Test
  void reflectionFindsNoInternalName() {
    var internal = CatalogView.getDescriptor();
    for (String server : List.of(gateway, cluster.address("n1"))) {
      for (var request :
          List.of(
              ServerReflectionRequest.newBuilder().setFileByFilename(internal.getFile().getName()),
              ServerReflectionRequest.newBuilder()
                  .setFileContainingSymbol(internal.getFullName()))) {
        assertThat(
                CALLS
                    .call(server, Methods.REFLECTION, request.build(), Map.of())
                    .getErrorResponse()
                    .getErrorCode())
            .isEqualTo(GrpcStatus.NOT_FOUND.code);
      }
    }
  }

  @Test
  void aLargeReflectionRequestIsRejected() {
    var large = ServerReflectionRequest.newBuilder().setListServices("x".repeat(5_000)).build();
    for (String server : List.of(gateway, cluster.address("n1"))) {
      assertThatThrownBy(() -> CALLS.call(server, Methods.REFLECTION, large, Map.of()))
          .hasMessageContaining("payload_too_large");
    }
  }

  @Test
  void theHistoryHasWritesAndDeletionsInPages() throws IOException {
    ByteString key = copyFromUtf8("grpc-history");
    put(key, "one");
    put(key, "two");
    long deleted =
        call(PublicMethods.KV_DELETE, DeleteRequest.newBuilder().setKey(key).build()).getRevision();
    var request = HistoryRequest.newBuilder().setKey(key).setLimit(2);

    HistoryResponse first = call(PublicMethods.KV_HISTORY, request.build());
    HistoryResponse last =
        call(PublicMethods.KV_HISTORY, request.setPageToken(first.getNextPageToken()).build());

    assertThat(first.getItemsList()).map(HistoryItem::hasPut).containsExactly(false, true);
    assertThat(first.getItems(0).getRevision()).isEqualTo(deleted);
    assertThat(first.getItems(0).getModifiedBy().getUser()).isEqualTo("admin");
    assertThat(last.getItemsList())
        .map(item -> item.getPut().getValue().toStringUtf8())
        .containsExactly("one");
    assertThat(last.getNextPageToken()).isEmpty();
  }

  @Test
  void eachFolderAppearsOnceOverSeveralChunks() throws IOException {
    List<String> folders =
        IntStream.range(100, 700).mapToObj(i -> "grpc-folders/" + i + "/").toList();
    for (String name : List.of("a", "b")) {
      BatchRequest.Builder batch = BatchRequest.newBuilder();
      folders.forEach(folder ->
          batch.addOperationsBuilder().getPutBuilder().setKey(copyFromUtf8(folder + name)));
      assertThat(call(PublicMethods.KV_BATCH, batch.build()).getResultsList())
          .allMatch(result -> result.hasPut());
    }
    put(copyFromUtf8("grpc-folders/top"), "top");

    List<ScanResponse> chunks =
        all(
            PublicMethods.KV_SCAN,
            ScanRequest.newBuilder()
                .setPrefix(copyFromUtf8("grpc-folders/"))
                .setDelimiter(copyFromUtf8("/"))
                .build());

    assertThat(chunks)
        .hasSizeGreaterThan(1)
        .flatMap(ScanResponse::getFoldersList)
        .map(ByteString::toStringUtf8)
        .isEqualTo(folders);
    assertThat(chunks)
        .flatMap(ScanResponse::getKvsList)
        .map(row -> row.getValue().toStringUtf8())
        .containsExactly("top");
  }

  @Test
  void aScanReadsAnEarlierPosition() throws IOException {
    ByteString key = copyFromUtf8("grpc-past");
    var scan = ScanRequest.newBuilder().setPrefix(key);
    put(key, "old");
    scan.setBefore(call(PublicMethods.KV_SCAN, scan.build()).getPosition());
    put(key, "new");

    assertThat(call(PublicMethods.KV_SCAN, scan.build()).getKvs(0).getValue().toStringUtf8())
        .isEqualTo("old");
  }

  @Test
  void invalidFieldsOfAScanAreRejected() {
    for (var scan :
        List.of(
            ScanRequest.newBuilder().setBefore("1s").setStale(true),
            ScanRequest.newBuilder().setBefore("1s").setSnapshot(true),
            ScanRequest.newBuilder().setBefore("soon"),
            ScanRequest.newBuilder().setDelimiter(copyFromUtf8("/")).setReverse(true))) {
      assertThatThrownBy(() -> all(PublicMethods.KV_SCAN, scan.build()))
          .hasMessageContaining("invalid_argument");
    }
  }

  @Test
  void locksAndElectionsAreListed() throws IOException {
    long lease =
        call(PublicMethods.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTtlMs(60_000).build())
            .getId();
    // These names come before those of other tests.
    List<ByteString> names = List.of(copyFromUtf8("!grpc-a"), copyFromUtf8("!grpc-b"));
    for (ByteString name : names) {
      all(PublicMethods.LOCK, LockRequest.newBuilder().setName(name).setLease(lease).build());
      all(
          PublicMethods.CAMPAIGN,
          CampaignRequest.newBuilder().setName(name).setValue(name).setLease(lease).build());
    }

    var locks = LockListRequest.newBuilder().setLimit(1);
    var elections = ElectionListRequest.newBuilder().setLimit(1);
    for (ByteString name : names) {
      LockListResponse held = call(PublicMethods.LOCK_LIST, locks.build());
      assertThat(held.getItemsList()).map(LockListResponse.Item::getName).containsExactly(name);
      assertThat(held.getItems(0).getHolder().getLease()).isEqualTo(lease);
      locks.setPageToken(held.getNextPageToken());
      ElectionListResponse led = call(PublicMethods.ELECTION_LIST, elections.build());
      assertThat(led.getItems(0).getState())
          .isEqualTo(call(PublicMethods.LEADER, LeaderRequest.newBuilder().setName(name).build()));
      elections.setPageToken(led.getNextPageToken());
    }
    all(PublicMethods.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setId(lease).build());
  }

  private void put(ByteString key, String value) throws IOException {
    all(
        PublicMethods.KV_PUT,
        PutRequest.newBuilder().setKey(key).setValue(copyFromUtf8(value)).build());
  }

  private <Q, R> R call(Method<Q, R> method, Q request) throws IOException {
    return all(method, request).get(0);
  }

  private <Q, R> List<R> all(Method<Q, R> method, Q request) throws IOException {
    return CALLS.all(
        gateway, method, request, Map.of("authorization", cluster.session().authorization()));
  }
}
