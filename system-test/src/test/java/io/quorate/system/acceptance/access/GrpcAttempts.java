package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.Compare;
import io.quorate.v1.Condition;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.TxnGet;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Requests another tenant's resources by gRPC, at a gateway or a storage node. Each attempt throws
 * if the response differs from the one for a resource that does not exist.
 */
final class GrpcAttempts {
  private final Calls calls;
  private final String address;
  private final TargetTenant victim;
  private final String stranger;
  private int sentinels;

  GrpcAttempts(Calls calls, String address, TargetTenant victim, String stranger) {
    this.calls = calls;
    this.address = address;
    this.victim = victim;
    this.stranger = stranger;
  }

  List<Attempt> all() {
    return List.of(
        this::get,
        this::delete,
        this::expire,
        this::conditional,
        this::repeatAWrite,
        this::batch,
        this::transact,
        this::scan,
        this::watch,
        this::leases);
  }

  private static ByteString key(SplittableRandom random) {
    return ByteString.copyFromUtf8(TargetTenant.key(random));
  }

  private void get(SplittableRandom random) {
    refused("not_found", PublicMethods.KV_GET, GetRequest.newBuilder().setKey(key(random)).build());
  }

  private void delete(SplittableRandom random) {
    DeleteRequest delete = DeleteRequest.newBuilder().setKey(key(random)).build();
    assertThat(only(PublicMethods.KV_DELETE, delete).getDeleted()).isFalse();
  }

  private void expire(SplittableRandom random) {
    refused(
        "not_found",
        PublicMethods.KV_EXPIRE,
        ExpireRequest.newBuilder().setKey(key(random)).setTtlMs(1_000).build());
  }

  private void conditional(SplittableRandom random) {
    refused(
        "precondition_failed",
        PublicMethods.KV_PUT,
        PutRequest.newBuilder()
            .setKey(key(random))
            .setCondition(Condition.newBuilder().setExists(true))
            .build());
  }

  /** Under its request_id, which by HTTP is the Idempotency-Key. */
  private void repeatAWrite(SplittableRandom random) {
    ByteString key = ByteString.copyFromUtf8(TargetTenant.IDEMPOTENT.substring("/v1/kv/".length()));
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFromUtf8(TargetTenant.PLAIN))
            .setRequestId(victim.writeOnce())
            .build();
    assertThat(only(PublicMethods.KV_PUT, put).getVersion()).isEqualTo(1);
    DeleteRequest delete = DeleteRequest.newBuilder().setKey(key).build();
    assertThat(only(PublicMethods.KV_DELETE, delete).getDeleted()).isTrue();
  }

  private void batch(SplittableRandom random) {
    GetRequest get = GetRequest.newBuilder().setKey(key(random)).build();
    BatchRequest batch =
        BatchRequest.newBuilder().addOperations(BatchOperation.newBuilder().setGet(get)).build();
    assertThat(only(PublicMethods.KV_BATCH, batch).getResults(0).getError().getCode())
        .isEqualTo("not_found");
  }

  private void transact(SplittableRandom random) {
    ByteString key = key(random);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompares(Compare.newBuilder().setKey(key).setExists(true))
            .addFailure(TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(key)))
            .build();
    assertThat(only(PublicMethods.KV_TXN, txn).getResults(0).getGet().hasKv()).isFalse();
  }

  private void scan(SplittableRandom random) {
    ScanRequest scan = ScanRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("kept/")).build();
    assertThat(told(PublicMethods.KV_SCAN, scan).messages())
        .allMatch(page -> page.getKvsCount() == 0);
  }

  private void leases(SplittableRandom random) {
    long lease = Long.parseLong(victim.lease(random));
    assertThat(
            only(
                    PublicMethods.LEASE_KEEP_ALIVE,
                    LeaseKeepAliveRequest.newBuilder().setId(victim.scopedLease()).build())
                .getError()
                .getCode())
        .isEqualTo("lease_not_found");
    refused(
        "lease_not_found",
        PublicMethods.LEASE_TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setId(victim.scopedLease()).setKeys(true).build());
    refused(
        "lease_not_found",
        PublicMethods.LEASE_REVOKE,
        LeaseRevokeRequest.newBuilder().setId(victim.scopedLease()).build());
    refused(
        "lease_not_found",
        PublicMethods.KV_PUT,
        PutRequest.newBuilder().setKey(key(random)).setLease(lease).build());
  }

  /** From where the victim stood, up to a change of the stranger's own that came later. */
  private void watch(SplittableRandom random) {
    String after = victim.positions();
    ByteString sentinel = ByteString.copyFromUtf8("sentinel-" + sentinels++);
    var _ = only(PublicMethods.KV_PUT, PutRequest.newBuilder().setKey(sentinel).build());
    Calls.Told<WatchResponse> told =
        calls.until(
            address,
            PublicMethods.WATCH,
            WatchRequest.newBuilder().setResumeToken(after).build(),
            stranger,
            messages -> messages.stream().anyMatch(message -> tells(message, sentinel)));
    assertThat(told.code()).isEqualTo("ok");
    assertThat(told.toString()).doesNotContain(TargetTenant.MARK);
    DeleteRequest delete = DeleteRequest.newBuilder().setKey(sentinel).build();
    assertThat(only(PublicMethods.KV_DELETE, delete).getDeleted()).isTrue();
  }

  private static boolean tells(WatchResponse message, ByteString key) {
    return message.getTransactionsList().stream()
        .flatMap(transaction -> transaction.getChangesList().stream())
        .anyMatch(change -> change.getKey().equals(key));
  }

  private <Q, R> void refused(String code, Method<Q, R> method, Q request) {
    assertThat(told(method, request).code()).isEqualTo(code);
  }

  private <Q, R> R only(Method<Q, R> method, Q request) {
    return told(method, request).only();
  }

  private <Q, R> Calls.Told<R> told(Method<Q, R> method, Q request) {
    Calls.Told<R> told = calls.grpc(address, method, request, stranger);
    assertThat(told.toString()).doesNotContain(TargetTenant.MARK);
    return told;
  }
}
