package io.quorate.gateway.etcd.rpc;

import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;

/** The errors that etcd defines, and the mapping of Quorate's errors to them. */
public enum EtcdError {
  EMPTY_KEY(GrpcStatus.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(GrpcStatus.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(GrpcStatus.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(GrpcStatus.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPERATIONS(GrpcStatus.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(GrpcStatus.INVALID_ARGUMENT, "duplicate key given in txn request"),
  INVALID_SORT(GrpcStatus.INVALID_ARGUMENT, "invalid sort option"),
  TOO_LARGE(GrpcStatus.INVALID_ARGUMENT, "request is too large"),
  COMPACTED(GrpcStatus.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  FUTURE_REVISION(GrpcStatus.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  NO_SPACE(GrpcStatus.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  TOO_MANY_REQUESTS(GrpcStatus.RESOURCE_EXHAUSTED, "too many requests"),
  LEASE_NOT_FOUND(GrpcStatus.NOT_FOUND, "requested lease not found"),
  LEASE_EXISTS(GrpcStatus.FAILED_PRECONDITION, "lease already exists"),
  LEASE_TTL_TOO_LARGE(GrpcStatus.OUT_OF_RANGE, "too large lease TTL"),
  NO_LEADER(GrpcStatus.UNAVAILABLE, "no leader"),
  TIMEOUT(GrpcStatus.UNAVAILABLE, "request timed out"),
  STOPPED(GrpcStatus.UNAVAILABLE, "server stopped"),
  USER_EMPTY(GrpcStatus.INVALID_ARGUMENT, "user name is empty"),
  AUTHENTICATION_FAILED(
      GrpcStatus.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
  INVALID_TOKEN(GrpcStatus.UNAUTHENTICATED, "invalid auth token"),
  PERMISSION_DENIED(GrpcStatus.PERMISSION_DENIED, "permission denied"),
  USER_EXISTS(GrpcStatus.FAILED_PRECONDITION, "user name already exists"),
  USER_NOT_FOUND(GrpcStatus.FAILED_PRECONDITION, "user name not found"),
  ROLE_EMPTY(GrpcStatus.INVALID_ARGUMENT, "role name is empty"),
  ROLE_EXISTS(GrpcStatus.FAILED_PRECONDITION, "role name already exists"),
  ROLE_NOT_FOUND(GrpcStatus.FAILED_PRECONDITION, "role name not found"),
  ROLE_NOT_GRANTED(GrpcStatus.FAILED_PRECONDITION, "role is not granted to the user"),
  PERMISSION_NOT_GIVEN(GrpcStatus.INVALID_ARGUMENT, "permission not given"),
  PERMISSION_NOT_GRANTED(GrpcStatus.FAILED_PRECONDITION, "permission is not granted to the role"),
  INVALID_AUTH_MANAGEMENT(GrpcStatus.INVALID_ARGUMENT, "invalid auth management");

  private final GrpcStatus status;
  private final String text;

  EtcdError(GrpcStatus status, String text) {
    this.status = status;
    this.text = "etcdserver: " + text;
  }

  public EtcdException exception() {
    return new EtcdException(status, text);
  }

  /** Whether a failure reaches the client as this error. */
  public boolean matches(Throwable failure) {
    return of(failure).text().equals(text);
  }

  public <T> Future<T> failure() {
    return Future.failedFuture(exception());
  }

  /**
   * The form of a temporary error after which clients open their stream again. Go's client closes
   * all its watches after {@code no leader}, and after any status other than UNAVAILABLE.
   *
   * @param needsLeader whether the client has requested {@code no leader}
   */
  public static EtcdException resumable(EtcdException error, boolean needsLeader) {
    boolean wouldHalt =
        error.text().equals(TOO_MANY_REQUESTS.text)
            || (error.text().equals(NO_LEADER.text) && !needsLeader);
    return wouldHalt
        ? EtcdException.own(
            GrpcStatus.UNAVAILABLE, "the tenant can't be served at the moment: " + error.text())
        : error;
  }

  /** The error that a client gets for a failure. An unexpected one is reported without details. */
  public static EtcdException of(Throwable failure) {
    if (failure instanceof EtcdException known) {
      return known;
    }
    QuorateException error = Problems.errorOf(failure);
    return switch (error.code()) {
      case REVISION_COMPACTED -> COMPACTED.exception();
      case REVISION_IN_FUTURE -> FUTURE_REVISION.exception();
      case TOO_MANY_OPERATIONS -> TOO_MANY_OPERATIONS.exception();
      case LEASE_NOT_FOUND -> LEASE_NOT_FOUND.exception();
      case LEASE_EXISTS -> LEASE_EXISTS.exception();
      case STORAGE_QUOTA_EXCEEDED, KEY_QUOTA_EXCEEDED -> NO_SPACE.exception();
      case RATE_LIMITED, TOO_MANY_REQUESTS, OVERLOADED -> TOO_MANY_REQUESTS.exception();
      case NOT_LEADER, UNAVAILABLE, REPLICA_FAILED -> NO_LEADER.exception();
      case OUTCOME_UNKNOWN, DEADLINE_EXCEEDED -> TIMEOUT.exception();
      case UNAUTHENTICATED, TOKEN_EXPIRED -> INVALID_TOKEN.exception();
      case PERMISSION_DENIED -> PERMISSION_DENIED.exception();
      // These errors are temporary, and clients retry a watch only after UNAVAILABLE.
      case TENANT_SUSPENDED, TOO_MANY_CONNECTIONS, STALE_EPOCH ->
          EtcdException.own(GrpcStatus.UNAVAILABLE, error.detail());
      default -> EtcdException.own(GrpcStatus.valueOf(error.code().grpcStatus()), error.detail());
    };
  }
}
