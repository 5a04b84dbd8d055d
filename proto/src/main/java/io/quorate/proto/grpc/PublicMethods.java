package io.quorate.proto.grpc;

import static io.quorate.proto.grpc.Method.protobuf;

import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ElectionListRequest;
import io.quorate.v1.ElectionListResponse;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.HistoryRequest;
import io.quorate.v1.HistoryResponse;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseGrantResponse;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.quorate.v1.LeaseListRequest;
import io.quorate.v1.LeaseListResponse;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseRevokeResponse;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;
import io.quorate.v1.LockGetRequest;
import io.quorate.v1.LockGetResponse;
import io.quorate.v1.LockListRequest;
import io.quorate.v1.LockListResponse;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ProclaimResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ResignResponse;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UnlockResponse;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.vertx.grpc.common.ServiceName;

/** The gRPC methods of the public API, {@code quorate.v1}. */
public final class PublicMethods {
  private static final ServiceName KV = ServiceName.create("quorate.v1.Kv");
  private static final ServiceName LEASE = ServiceName.create("quorate.v1.Lease");
  private static final ServiceName LOCKS = ServiceName.create("quorate.v1.Lock");
  private static final ServiceName ELECTION = ServiceName.create("quorate.v1.Election");

  public static final Method<GetRequest, GetResponse> KV_GET =
      protobuf(KV, "Get", GetRequest.parser(), GetResponse.parser());
  public static final Method<PutRequest, PutResponse> KV_PUT =
      protobuf(KV, "Put", PutRequest.parser(), PutResponse.parser());
  public static final Method<DeleteRequest, DeleteResponse> KV_DELETE =
      protobuf(KV, "Delete", DeleteRequest.parser(), DeleteResponse.parser());
  public static final Method<ExpireRequest, PutResponse> KV_EXPIRE =
      protobuf(KV, "Expire", ExpireRequest.parser(), PutResponse.parser());
  public static final Method<BatchRequest, BatchResponse> KV_BATCH =
      protobuf(KV, "Batch", BatchRequest.parser(), BatchResponse.parser());
  public static final Method<ScanRequest, ScanResponse> KV_SCAN =
      protobuf(KV, "Scan", ScanRequest.parser(), ScanResponse.parser());
  public static final Method<TxnRequest, TxnResponse> KV_TXN =
      protobuf(KV, "Txn", TxnRequest.parser(), TxnResponse.parser());
  public static final Method<HistoryRequest, HistoryResponse> KV_HISTORY =
      protobuf(KV, "History", HistoryRequest.parser(), HistoryResponse.parser());

  public static final Method<WatchRequest, WatchResponse> WATCH =
      protobuf(
          ServiceName.create("quorate.v1.Watch"),
          "Watch",
          WatchRequest.parser(),
          WatchResponse.parser());
  public static final Method<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
      protobuf(LEASE, "Grant", LeaseGrantRequest.parser(), LeaseGrantResponse.parser());
  public static final Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
      protobuf(LEASE, "KeepAlive", LeaseKeepAliveRequest.parser(), LeaseKeepAliveResponse.parser());
  public static final Method<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
      protobuf(LEASE, "Revoke", LeaseRevokeRequest.parser(), LeaseRevokeResponse.parser());
  public static final Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE =
      protobuf(
          LEASE, "TimeToLive", LeaseTimeToLiveRequest.parser(), LeaseTimeToLiveResponse.parser());
  public static final Method<LeaseListRequest, LeaseListResponse> LEASE_LIST =
      protobuf(LEASE, "List", LeaseListRequest.parser(), LeaseListResponse.parser());

  public static final Method<LockRequest, LockResponse> LOCK =
      protobuf(LOCKS, "Lock", LockRequest.parser(), LockResponse.parser());
  public static final Method<UnlockRequest, UnlockResponse> UNLOCK =
      protobuf(LOCKS, "Unlock", UnlockRequest.parser(), UnlockResponse.parser());
  public static final Method<LockGetRequest, LockGetResponse> LOCK_GET =
      protobuf(LOCKS, "Get", LockGetRequest.parser(), LockGetResponse.parser());
  public static final Method<LockListRequest, LockListResponse> LOCK_LIST =
      protobuf(LOCKS, "List", LockListRequest.parser(), LockListResponse.parser());
  public static final Method<CampaignRequest, CampaignResponse> CAMPAIGN =
      protobuf(ELECTION, "Campaign", CampaignRequest.parser(), CampaignResponse.parser());
  public static final Method<ProclaimRequest, ProclaimResponse> PROCLAIM =
      protobuf(ELECTION, "Proclaim", ProclaimRequest.parser(), ProclaimResponse.parser());
  public static final Method<LeaderRequest, LeaderResponse> LEADER =
      protobuf(ELECTION, "Leader", LeaderRequest.parser(), LeaderResponse.parser());
  public static final Method<ResignRequest, ResignResponse> RESIGN =
      protobuf(ELECTION, "Resign", ResignRequest.parser(), ResignResponse.parser());
  public static final Method<LeaderRequest, LeaderResponse> OBSERVE =
      protobuf(ELECTION, "Observe", LeaderRequest.parser(), LeaderResponse.parser());
  public static final Method<ElectionListRequest, ElectionListResponse> ELECTION_LIST =
      protobuf(ELECTION, "List", ElectionListRequest.parser(), ElectionListResponse.parser());

  private PublicMethods() {}
}
