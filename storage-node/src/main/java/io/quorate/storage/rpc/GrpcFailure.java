package io.quorate.storage.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.PreconditionFailedException;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.GrpcRequests;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a call failed, as the gRPC status and the trailers that clients of kv.proto read. */
public final class GrpcFailure extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcFailure.class);

  public static final String TRAILER_CODE = "quorate-code";
  public static final String TRAILER_LEADER = "quorate-leader";
  static final String TRAILER_EPOCH = "quorate-epoch";
  static final String TRAILER_REVISION = "quorate-current-revision";

  private final QuorateException error;
  private final String leader;
  private final long epoch;
  private final long currentRevision;

  /**
   * @param leader the address to redirect to, or empty
   * @param epoch of the routing table that this node knows, 0: not relevant
   * @param currentRevision of the key whose condition failed, 0: it is absent; -1: not relevant
   */
  GrpcFailure(QuorateException error, String leader, long epoch, long currentRevision) {
    super(error.detail(), null, false, false);
    this.error = error;
    this.leader = leader;
    this.epoch = epoch;
    this.currentRevision = currentRevision;
  }

  public static GrpcFailure of(ErrorCode code, String detail) {
    return new GrpcFailure(code.error(detail), "", 0, -1);
  }

  /** Converts an expected error; anything else is a bug, and is logged with its stack trace. */
  public static GrpcFailure of(Throwable error, String method) {
    if (error instanceof GrpcFailure failure) {
      return failure;
    } else if (error instanceof QuorateException expected) {
      return of(expected, error instanceof NotLeaderException hint ? hint.leader() : "", 0);
    }
    LOG.error("{} failed", method, error);
    return of(ErrorCode.INTERNAL, "internal error; the node's log says more");
  }

  /** Converts an expected error, adding the leader's address and the routing epoch. */
  public static GrpcFailure of(QuorateException error, String leader, long epoch) {
    long revision =
        error instanceof PreconditionFailedException refusal ? refusal.currentRevision() : -1;
    return new GrpcFailure(error, leader, epoch, revision);
  }

  /** Ends the response; on its event loop. */
  public void end(GrpcServerResponse<?, ?> response) {
    GrpcStatus status = GrpcStatus.valueOf(error.code().grpcStatus());
    response.status(status == null ? GrpcStatus.UNKNOWN : status).statusMessage(error.detail());
    response.trailers().set(TRAILER_CODE, error.code().code());
    GrpcRequests.putField(response.trailers(), error);
    if (!leader.isEmpty()) {
      response.trailers().set(TRAILER_LEADER, leader);
    }
    if (epoch > 0) {
      response.trailers().set(TRAILER_EPOCH, Long.toString(epoch));
    }
    if (currentRevision >= 0) {
      response.trailers().set(TRAILER_REVISION, Long.toString(currentRevision));
    }
    response.end();
  }

  /** Returns a stage's failure without its {@code CompletionException} wrapper. */
  public static Throwable unwrap(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? cause : error;
  }
}
