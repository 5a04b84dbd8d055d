package io.quorate.gateway.lease;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.RequestKey;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.lease.LeaseMessages;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Limits;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseGrantResponse;
import io.quorate.v1.LeaseListRequest;
import io.quorate.v1.LeaseListResponse;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseRevokeResponse;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;
import io.vertx.core.Future;

/** {@code quorate.v1.Lease}, by the same rules as the HTTP routes. */
public record GrpcLeases(LeaseOperations leases) {
  private static final int USUAL_PAGE = 100;
  private static final byte[] NO_BOUND = {};

  public void bind(GrpcMethods methods) {
    methods.unary(PublicMethods.LEASE_GRANT, Permission.DATA_WRITE, this::grant);
    methods.unary(PublicMethods.LEASE_REVOKE, Permission.DATA_WRITE, this::revoke);
    methods.unary(PublicMethods.LEASE_TIME_TO_LIVE, Permission.DATA_READ, this::timeToLive);
    methods.unary(PublicMethods.LEASE_LIST, Permission.DATA_READ, this::list);
    methods.bidirectional(
        PublicMethods.LEASE_KEEP_ALIVE,
        Permission.DATA_WRITE,
        call -> new KeepAliveStream(leases, call).open());
  }

  private Future<LeaseGrantResponse> grant(
      Principal caller, LeaseGrantRequest request, long deadline) {
    LeaseGrant grant = LeaseMessages.grant(request);
    return leases
        .grant(RequestKey.of(caller, request.getRequestId()), grant, deadline)
        .map(id -> LeaseGrantResponse.newBuilder().setId(id).setTtlMs(grant.ttlMs()).build());
  }

  private Future<LeaseRevokeResponse> revoke(
      Principal caller, LeaseRevokeRequest request, long deadline) {
    RequestKey requestKey = RequestKey.of(caller, request.getRequestId());
    long leaseId = checked(request.getId());
    return leases
        .requireRights(caller, leaseId, deadline)
        .compose(may -> leases.revoke(requestKey, leaseId, deadline))
        .map(keys -> LeaseRevokeResponse.newBuilder().setDeleted(keys).build());
  }

  private Future<LeaseTimeToLiveResponse> timeToLive(
      Principal caller, LeaseTimeToLiveRequest request, long deadline) {
    return leases
        .info(caller, checked(request.getId()), request.getKeys(), deadline)
        .map(LeaseMessages::timeToLive);
  }

  private Future<LeaseListResponse> list(
      Principal caller, LeaseListRequest request, long deadline) {
    int limit = request.getLimit() == 0 ? USUAL_PAGE : request.getLimit();
    if (limit < 0 || limit > Limits.MAX_LEASE_PAGE || request.getAfterId() < 0) {
      throw invalidField(
          "limit",
          "must be from 1 to " + Limits.MAX_LEASE_PAGE + ", and 'after_id' less than 2^63");
    }
    Authorizer.requireRead(caller, NO_BOUND, NO_BOUND);
    return leases
        .list(caller.tenantId(), request.getAfterId(), limit, deadline)
        .map(page -> {
          LeaseListResponse.Builder response = LeaseListResponse.newBuilder();
          page.leases().forEach(lease -> response.addLeases(LeaseMessages.message(lease)));
          return response.setMore(page.more()).build();
        });
  }

  static long checked(long leaseId) {
    if (leaseId < 1) {
      throw ErrorCode.LEASE_NOT_FOUND.error("invalid lease id: it must be from 1 to 2^63 - 1");
    }
    return leaseId;
  }
}
