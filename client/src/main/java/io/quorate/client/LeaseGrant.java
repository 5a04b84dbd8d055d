package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Turns a grant into a held lease. The TTL counts from the grant's first attempt, so a failover can
 * use it up. The lease is then renewed before the caller gets it.
 */
final class LeaseGrant extends AsyncChain<Lease> {
  private static final int MAX_RENEWALS = 3;

  private final AsyncLeases leases;
  private final Duration ttl;

  LeaseGrant(AsyncLeases leases, Duration ttl) {
    this.leases = leases;
    this.ttl = ttl;
  }

  CompletableFuture<Lease> start(CompletableFuture<Long> grant, long sentNanos) {
    follow(grant, id -> confirmed(id, sentNanos, 0));
    return this;
  }

  private void confirmed(long id, long sentNanos, int renewals) {
    long nowNanos = System.nanoTime();
    long usedNanos = nowNanos - sentNanos;
    if (usedNanos > ttl.toNanos() / 2 && renewals < MAX_RENEWALS) {
      follow(leases.keepAlive(id), ttlMs -> confirmed(id, nowNanos, renewals + 1));
    } else if (usedNanos >= ttl.toNanos()) {
      fail(
          ErrorCode.UNAVAILABLE.error(
              "renewing the lease takes longer than its TTL; raise the TTL"));
    } else {
      Lease lease = new Lease(leases, id, ttl, sentNanos);
      if (!complete(lease)) {
        lease.abandon();
      }
    }
  }
}
