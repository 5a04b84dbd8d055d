package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.admission.Verdict;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

/**
 * Keeps the servers of machines that are not admitted away from all services, also from the public
 * ones. The error tells a caller that nothing was executed. Thread-safe.
 */
record MachineGate(PeerAdmission machines, Handler<HttpServerRequest> admitted)
    implements Handler<HttpServerRequest> {

  @Override
  public void handle(HttpServerRequest request) {
    Verdict verdict = machines.ofCaller(request.connection());
    if (verdict == Verdict.ADMITTED) {
      admitted.handle(request);
      return;
    }
    request.response().putHeader(PeerAdmission.HEADER, verdict.name());
    ErrorCode code = ErrorCode.UNAVAILABLE;
    GrpcRequests.reject(
        request,
        code.grpcStatus(),
        code.code(),
        "the storage node rejects this server, because " + verdict.reason());
  }
}
