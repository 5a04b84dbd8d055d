package io.quorate.gateway.data;

import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Checks whether a caller may attach keys to a lease. If its roles grant only some keys, this reads
 * the lease from its groups: see {@link Authorizer#requireLease}.
 */
@FunctionalInterface
public interface LeaseAccess {

  /** Fails with PERMISSION_DENIED, or with the error from reading the lease. */
  Future<Void> require(Principal caller, long leaseId, long deadlineNanos);

  /** Checks all leases of a request (0 means none); immediate if the caller may use any lease. */
  default Future<Void> requireAll(Principal caller, LongStream leaseIds, long deadlineNanos) {
    if (Authorizer.mayUseAllLeases(caller)) {
      return Future.succeededFuture();
    }
    List<Future<Void>> answers =
        leaseIds
            .filter(leaseId -> leaseId != 0)
            .distinct()
            .mapToObj(leaseId -> require(caller, leaseId, deadlineNanos))
            .toList();
    return Future.all(answers).mapEmpty();
  }
}
