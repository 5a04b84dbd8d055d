package io.quorate.storage.service.api;

import io.quorate.model.access.Authorizer;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.lease.LeaseMessages;
import io.quorate.model.lease.LeaseShards;
import io.quorate.model.lease.MergedLease;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RequestId;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseGrantResponse;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseRevokeResponse;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;
import java.security.SecureRandom;
import java.util.stream.Stream;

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
    LeaseGrant lease = LeaseMessages.grant(request);
    RequestId requestId = session.requestId(request.getRequestId(), 0);
    long leaseId = lease.leaseId(requestId, RANDOM::nextLong, session.tenant()::shards);
    Operation grant =
        new Operation.GrantLease(
            session.tenantId(), shardOf(session, leaseId), session.epoch(), leaseId, lease.ttlMs());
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

  static void revoke(
      KvSession session,
      InboundCall<LeaseRevokeRequest, LeaseRevokeResponse> call,
      LeaseRevokeRequest request) {
    Authorizer.requireAllLeases(session.caller());
    int shard = shardOf(session, request.getId());
    Operation revoke =
        new Operation.RevokeLease(session.tenantId(), shard, session.epoch(), request.getId());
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
    int shard = shardOf(session, request.getId());
    if (request.getKeys()) {
      Authorizer.requireRead(session.caller(), NO_BOUND, NO_BOUND);
    }
    int keys = request.getKeys() ? Limits.MAX_LEASE_PAGE : 0;
    session.read(
        session.groupOf(shard),
        new ReadOperation.Lease(
            session.tenantId(), shard, session.epoch(), request.getId(), keys, LeaseKey.FIRST),
        false,
        call,
        result -> LeaseMessages.timeToLive(MergedLease.of(Stream.of(result), keys)));
  }

  /** Returns the shard of a lease with a scope. */
  static int shardOf(KvSession session, long leaseId) {
    if (!LeaseIds.isOfShard(leaseId)) {
      throw QuorateException.invalid(
          "storage nodes only serve leases with a scope; use this one at a gateway");
    }
    return LeaseShards.of(session.tenant(), leaseId).get(0);
  }
}
