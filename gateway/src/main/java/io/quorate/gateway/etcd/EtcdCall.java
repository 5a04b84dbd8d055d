package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Caller;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.etcd.rpc.Responses;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;

/** A call whose caller is known. On its event loop only. */
final class EtcdCall {
  /** A term that never changes, since clients distrust a server whose term goes back. */
  static final long RAFT_TERM = 1;

  private final CallTransport transport;
  private final Caller caller;
  private final int tenantId;
  private final long clusterId;
  private final DataPlane plane;
  private long heldBytes;

  EtcdCall(CallTransport transport, Caller caller, int tenantId, long clusterId, DataPlane plane) {
    this.transport = transport;
    this.caller = caller;
    this.tenantId = tenantId;
    this.clusterId = clusterId;
    this.plane = plane;
  }

  CallTransport transport() {
    return transport;
  }

  Responses responses() {
    return transport.responses();
  }

  int tenantId() {
    return tenantId;
  }

  /** The caller with its current rights; throws if it has lost its access. */
  Principal principal() {
    return caller.current();
  }

  /** Completes when {@link #principal} is recent enough for a new request. */
  Future<?> refreshCaller() {
    return caller.refresh();
  }

  Principal require(Permission permission) {
    Principal principal = principal();
    Access.authorize(principal, permission);
    return principal;
  }

  /** The id of a member. To a client each tenant is a cluster, and the gateways are its members. */
  long memberId(int index) {
    return clusterId + 1 + index;
  }

  ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId(0))
        .setRevision(revision)
        .setRaftTerm(RAFT_TERM)
        .build();
  }

  HeaderResponse response(long revision) {
    return HeaderResponse.newBuilder().setHeader(header(revision)).build();
  }

  /** Reserves room in the response buffer until the call is over, if there is any. */
  boolean tryHold(long bytes) {
    if (bytes + heldBytes <= DataPlane.SMALL_RESPONSE_BYTES || responses().isOver()) {
      return true;
    }
    if (!plane.answers().of(tenantId).reserve(bytes)) {
      return false;
    }
    if (heldBytes == 0) {
      responses().whenOver(this::release);
    }
    heldBytes += bytes;
    return true;
  }

  /** As {@link #tryHold}, but throws an error that makes clients repeat a read. */
  void hold(long bytes) {
    if (!tryHold(bytes)) {
      throw EtcdException.own(
          GrpcStatus.UNAVAILABLE,
          "the response does not fit into the gateway's buffer; retry, or read the range in pages");
    }
  }

  /** Returns what {@link #tryHold} has reserved. */
  void release() {
    plane.answers().of(tenantId).release(heldBytes);
    heldBytes = 0;
  }

  /** Begins a response of a watch stream. */
  WatchResponse.Builder watchResponse(long revision, long watchId) {
    return WatchResponse.newBuilder().setHeader(header(revision)).setWatchId(watchId);
  }
}
