package io.quorate.model.lease;

import com.google.protobuf.ByteString;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Lifetime;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;

/** Converts lease requests and states from and to the messages of kv.proto. */
public final class LeaseMessages {
  private LeaseMessages() {}

  /** Validates the TTL and the scope of a grant. */
  public static LeaseGrant grant(LeaseGrantRequest request) {
    return new LeaseGrant(
        Lifetime.checkTtl(request.getTtlMs()),
        request.getId(),
        request.getScope().isEmpty() ? null : Keys.check(request.getScope().toByteArray()));
  }

  public static LeaseTimeToLiveResponse timeToLive(MergedLease lease) {
    LeaseTimeToLiveResponse.Builder response = message(lease.state());
    lease.keys().forEach(key -> response.addKeys(ByteString.copyFrom(key)));
    return response.setMoreKeys(lease.moreKeys()).build();
  }

  public static LeaseTimeToLiveResponse.Builder message(LeaseState lease) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setId(lease.leaseId())
        .setTtlMs(lease.ttlMs())
        .setRemainingMs(lease.remainingMs());
  }
}
