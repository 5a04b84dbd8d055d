package io.quorate.gateway.etcd;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.vertx.grpc.common.GrpcStatus;

/**
 * Keeps owners that sign in through a shared CA from reading and putting keys. To etcd's clients an
 * owner is {@code root}, who sees the keys of all users of its authority. Here it reaches only one
 * tenant, so Kamaji would migrate an empty range, or into the wrong tenant, and report success.
 * Pure.
 */
final class SharedCaOwners {
  private SharedCaOwners() {}

  /**
   * Checks a request of a caller that has signed in through a shared CA. Deletions pass, because
   * Kamaji can't remove a plane without one.
   *
   * @throws EtcdException if the caller is an owner, and the request is for keys
   */
  static void check(Principal caller, RouteClass kind, Message request) {
    if (caller.has(Permission.USERS_MANAGE)
        && kind != RouteClass.AUTH
        && kind != RouteClass.OTHER
        && !(request instanceof DeleteRangeRequest)
        && !Priorities.isHealthCheck(request)) {
      throw EtcdException.own(
          GrpcStatus.FAILED_PRECONDITION,
          ("an owner that signs in through a shared CA can't read or put keys, because the CA's other"
                  + " clients have theirs in other tenants. To reach a tenant's keys, as Kamaji's"
                  + " migration must, bind the name there without the role owner: quorate etcd"
                  + " shared-ca bind NAME %s --tenant TENANT --role ROLE --take-over")
              .formatted(caller.subject()));
    }
  }
}
