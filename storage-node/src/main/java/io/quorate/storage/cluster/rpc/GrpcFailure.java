package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a call failed, as the gRPC status and the trailers that clients of kv.proto read. */
public final class GrpcFailure extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcFailure.class);

  private final QuorateException error;
  private final String leader;
  private final long epoch;

  /**
   * @param leader the address to redirect to, or empty
   * @param epoch of the routing table that this node knows, 0: not relevant
   */
  GrpcFailure(QuorateException error, String leader, long epoch) {
    super(error.detail(), null, false, false);
    this.error = error;
    this.leader = leader;
    this.epoch = epoch;
  }

  public static GrpcFailure of(ErrorCode code, String detail) {
    return new GrpcFailure(code.error(detail), "", 0);
  }

  /**
   * The final error for a request that only a gateway can serve: UNIMPLEMENTED, without a code.
   * Released Java clients send exactly such a request to a gateway, and take a code that they don't
   * know for an unknown outcome.
   */
  public static GrpcFailure needsGateway(String reason) {
    return of(ErrorCode.METHOD_NOT_ALLOWED, reason + "; use a gateway for this request");
  }

  /** Converts an expected error; anything else is a bug, and is logged with its stack trace. */
  public static GrpcFailure of(Throwable error, String method) {
    if (error instanceof GrpcFailure failure) {
      return failure;
    } else if (error instanceof QuorateException expected) {
      return new GrpcFailure(
          expected, error instanceof NotLeaderException hint ? hint.leader() : "", 0);
    }
    LOG.error("{} failed", method, error);
    return of(ErrorCode.INTERNAL, "internal error; the node's log says more");
  }

  /** Ends the response; on its event loop. */
  public void end(GrpcServerResponse<?, ?> response) {
    GrpcStatus status = GrpcStatus.valueOf(error.code().grpcStatus());
    response.status(status == null ? GrpcStatus.UNKNOWN : status).statusMessage(error.detail());
    if (status != GrpcStatus.UNIMPLEMENTED) {
      GrpcTrailers.put(response.trailers(), error);
    }
    if (!leader.isEmpty()) {
      response.trailers().set(GrpcTrailers.LEADER, leader);
    }
    if (epoch > 0) {
      response.trailers().set(GrpcTrailers.EPOCH, Long.toString(epoch));
    }
    response.end();
  }

  /** Returns a stage's failure without its {@code CompletionException} wrapper. */
  public static Throwable unwrap(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }
}
