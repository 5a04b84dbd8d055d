package io.quorate.cli.etcd.migrate;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.vertx.grpc.common.GrpcStatus;

/** A failed call to etcd. etcd's errors are identified by their text. */
final class SourceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  static final String COMPACTED = "required revision has been compacted";
  static final String TOO_LARGE = "the response is too large";

  private final GrpcStatus status;

  SourceException(GrpcStatus status, String text) {
    super(text);
    this.status = status;
  }

  static SourceException unavailable(String text) {
    return new SourceException(GrpcStatus.UNAVAILABLE, text);
  }

  boolean says(String text) {
    return String.valueOf(getMessage()).contains(text);
  }

  boolean needsNewToken() {
    return says("invalid auth token") || says("revision of auth store is old");
  }

  boolean isTransient() {
    return status == GrpcStatus.UNAVAILABLE
        || status == GrpcStatus.DEADLINE_EXCEEDED
        || status == GrpcStatus.CANCELLED
        || says("too many requests")
        || says("context deadline exceeded")
        || says("context canceled")
        || needsNewToken();
  }

  CliException toCliException() {
    String text = "etcd: " + getMessage();
    if (says("permission denied") || says("user name is empty") || says("authentication failed")) {
      return new CliException(
          ExitCode.NOT_ALLOWED, text + "; the migration needs a user with etcd's role root", this);
    }
    return new CliException(isTransient() ? ExitCode.UNAVAILABLE : ExitCode.ERROR, text, this);
  }
}
