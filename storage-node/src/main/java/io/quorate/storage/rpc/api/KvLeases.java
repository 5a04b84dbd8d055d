package io.quorate.storage.rpc.api;

import com.google.protobuf.ByteString;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.catalog.KeyRouter;
import io.quorate.storage.rpc.InboundCall;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseGrantResponse;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseRevokeResponse;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;
import java.security.SecureRandom;

/**
 * {@code quorate.v1.Lease} on a storage node, for single-shard leases. A lease without a scope
 * spans groups that other nodes lead: a caller that renewed it node by node would miss a group
 * whose leader changes in between, and lose keys that it believes to be alive. So only gateways,
 * which see all groups, serve those.
 */
final class KvLeases {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final byte[] NO_BOUND = {};

  private KvLeases() {}

  static void grant(
      KvSession session,
      InboundCall<LeaseGrantRequest, LeaseGrantResponse> call,
      LeaseGrantRequest request) {
    Authorizer.requireAllLeases(session.caller());
    if (request.getScope().isEmpty() || request.getId() != 0) {
      throw QuorateException.invalid(
          "storage nodes only grant leases with a scope; grant this one at a gateway");
    }
    long ttlMs = Lifetime.checkTtl(request.getTtlMs());
    KeyRouter.Route route = session.route(Keys.check(request.getScope().toByteArray()));
    long leaseId = LeaseIds.ofShard(route.shard(), number(session, request.getRequestId()));
    Operation grant =
        new Operation.GrantLease(session.tenantId(), route.shard(), route.epoch(), leaseId, ttlMs);
    session.write(
        grant,
        request.getRequestId(),
        call,
        outcome ->
            LeaseGrantResponse.newBuilder()
                .setId(leaseId)
                .setTtlMs(Refusals.expect(Outcome.Leased.class, outcome).ttlMs())
                .build());
  }

  /** Picks a lease number: derived from the request id, if any, so that a retry gets the same. */
  private static long number(KvSession session, String requestId) {
    if (requestId.isEmpty()) {
      return RANDOM.nextLong();
    }
    RequestId.requireKey(requestId, "request_id");
    return RequestId.of(session.tenantId(), requestId, 0).low();
  }

  static void revoke(
      KvSession session,
      InboundCall<LeaseRevokeRequest, LeaseRevokeResponse> call,
      LeaseRevokeRequest request) {
    Authorizer.requireAllLeases(session.caller());
    KeyRouter.Route route = route(session, request.getId());
    Operation revoke =
        new Operation.RevokeLease(
            session.tenantId(), route.shard(), route.epoch(), request.getId());
    session.write(
        revoke,
        request.getRequestId(),
        call,
        outcome -> {
          long deleted = Refusals.expect(Outcome.Deleted.class, outcome).count();
          return LeaseRevokeResponse.newBuilder().setDeleted(deleted).build();
        });
  }

  static void timeToLive(
      KvSession session,
      InboundCall<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> call,
      LeaseTimeToLiveRequest request) {
    KeyRouter.Route route = route(session, request.getId());
    if (request.getKeys()) {
      Authorizer.requireRead(session.caller(), NO_BOUND, NO_BOUND);
    }
    int keys = request.getKeys() ? Limits.MAX_LEASE_PAGE : 0;
    session.read(
        route.groupId(),
        new ReadOperation.Lease(
            session.tenantId(),
            route.shard(),
            route.epoch(),
            request.getId(),
            keys,
            LeaseKey.FIRST),
        false,
        call,
        KvLeases::message);
  }

  private static LeaseTimeToLiveResponse message(ReadResult result) {
    if (result instanceof ReadResult.LeaseFound found) {
      LeaseTimeToLiveResponse.Builder message =
          LeaseTimeToLiveResponse.newBuilder()
              .setId(found.lease().leaseId())
              .setTtlMs(found.lease().ttlMs())
              .setRemainingMs(found.lease().remainingMs())
              .setMoreKeys(found.more());
      found.keys().forEach(key -> message.addKeys(ByteString.copyFrom(key.key())));
      return message.build();
    }
    throw Refusals.of(result);
  }

  /** Returns the route of a single-shard lease. */
  static KeyRouter.Route route(KvSession session, long leaseId) {
    if (!LeaseIds.isOfShard(leaseId)) {
      throw QuorateException.invalid(
          "storage nodes only serve leases with a scope; use this one at a gateway");
    }
    return session
        .routing()
        .route(
            session.tenantId(),
            shards -> {
              if (LeaseIds.shard(leaseId) >= shards) {
                throw ErrorCode.LEASE_NOT_FOUND.error("there is no lease " + leaseId);
              }
              return LeaseIds.shard(leaseId);
            });
  }
}
