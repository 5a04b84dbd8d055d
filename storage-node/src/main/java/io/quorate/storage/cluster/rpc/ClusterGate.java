package io.quorate.storage.cluster.rpc;

import io.quorate.model.catalog.ClusterIds;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.link.Relays;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;

/**
 * Keeps the servers of other clusters away from the internal services and from the relay. It checks
 * the headers of each call or stream, and so costs a data frame nothing. Thread-safe.
 *
 * @param members serves the calls that are admitted
 * @param identity serves {@code Node/Status} to all others, so that they can report who this is
 */
record ClusterGate(
    ClusterAdmission admission,
    Handler<HttpServerRequest> members,
    Handler<HttpServerRequest> identity)
    implements Handler<HttpServerRequest> {
  private static final String STATUS = "/" + Methods.NODE_STATUS.fullName();

  /** Its handshake checks the cluster, and the node's incarnation too. */
  private static final String RAFT = "/" + Methods.RAFT_EXCHANGE.fullName();

  /** No node serves it: any response shows that a link works. */
  private static final String LINK_CHECK = "/quorate.internal.v1.Links/Check";

  @Override
  public void handle(HttpServerRequest request) {
    Optional<String> refusal = admission.refusal(request.getHeader(ClusterIds.HEADER));
    if (refusal.isEmpty() || RAFT.equals(request.path()) || LINK_CHECK.equals(request.path())) {
      members.handle(request);
    } else if (STATUS.equals(request.path()) && request.getHeader(Relays.HEADER) == null) {
      identity.handle(request);
    } else {
      request
          .response()
          .putHeader(ClusterIds.HEADER, ClusterIds.stated(admission.clusterId().get()));
      ErrorCode code = ErrorCode.UNAVAILABLE;
      GrpcRequests.reject(request, code.grpcStatus(), code.code(), refusal.get());
    }
  }
}
