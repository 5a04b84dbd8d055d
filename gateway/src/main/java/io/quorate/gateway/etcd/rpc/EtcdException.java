package io.quorate.gateway.etcd.rpc;

import io.vertx.grpc.common.GrpcStatus;

/** An error as etcd's clients receive it. They recognize most errors by their exact text. */
public final class EtcdException extends RuntimeException {
  private final GrpcStatus status;
  private final String text;

  public EtcdException(GrpcStatus status, String text) {
    super(text, null, false, false);
    this.status = status;
    this.text = text;
  }

  /** An error that etcd does not have. */
  public static EtcdException own(GrpcStatus status, String reason) {
    return new EtcdException(status, "quorate: " + reason);
  }

  public GrpcStatus status() {
    return status;
  }

  public String text() {
    return text;
  }

  /** The status of the JSON gateway. */
  int httpStatus() {
    return switch (status) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
      default -> 500;
    };
  }
}
