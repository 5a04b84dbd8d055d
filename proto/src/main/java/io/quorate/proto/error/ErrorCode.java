package io.quorate.proto.error;

import io.vertx.grpc.common.GrpcStatus;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All error codes, each with its HTTP and gRPC status.
 *
 * <p>The {@link #id()} is sent in frames and must never be reused. The {@link #code()} appears in
 * problem+json and is equally stable. {@link Fate} says whether a write that failed with this code
 * may have been applied, and so whether it can be retried without a request id.
 */
public enum ErrorCode {
  INVALID_ARGUMENT(1, 400, GrpcStatus.INVALID_ARGUMENT, "Invalid request"),
  UNAUTHENTICATED(2, 401, GrpcStatus.UNAUTHENTICATED, "Not signed in"),
  PERMISSION_DENIED(3, 403, GrpcStatus.PERMISSION_DENIED, "Not allowed"),
  NOT_FOUND(4, 404, GrpcStatus.NOT_FOUND, "Not found"),
  METHOD_NOT_ALLOWED(5, 405, GrpcStatus.UNIMPLEMENTED, "Method not allowed"),
  PRECONDITION_FAILED(6, 412, GrpcStatus.ABORTED, "Precondition failed"),
  REVISION_COMPACTED(7, 410, GrpcStatus.OUT_OF_RANGE, "Revision compacted"),
  REVISION_IN_FUTURE(8, 400, GrpcStatus.OUT_OF_RANGE, "Revision in the future"),
  PAYLOAD_TOO_LARGE(9, 413, GrpcStatus.INVALID_ARGUMENT, "Payload too large"),
  KEY_TOO_LONG(10, 414, GrpcStatus.INVALID_ARGUMENT, "Key too long"),
  UNSUPPORTED_MEDIA_TYPE(11, 415, GrpcStatus.INVALID_ARGUMENT, "Unsupported media type"),
  CONFIRMATION_NEEDED(12, 400, GrpcStatus.INVALID_ARGUMENT, "Confirm first"),
  TOO_MANY_REQUESTS(13, 429, GrpcStatus.RESOURCE_EXHAUSTED, true, "Too many requests"),
  /** Full queues, a full disk or a shutdown: the write was rejected before it reached the log. */
  OVERLOADED(14, 503, GrpcStatus.UNAVAILABLE, true, "Overloaded"),
  /** The node is not the group's leader. The reply may carry a leader hint. */
  NOT_LEADER(15, 503, GrpcStatus.UNAVAILABLE, true, "Not the leader"),
  /** The group does not own the shard at the request's epoch: the routing table is stale. */
  STALE_EPOCH(16, 503, GrpcStatus.UNAVAILABLE, true, "Stale routing epoch"),
  /** No node could be reached or no leader is known; the request was not sent. */
  UNAVAILABLE(17, 503, GrpcStatus.UNAVAILABLE, true, "Unavailable"),
  /** The write may have been applied, may still be applied, or may never be. */
  OUTCOME_UNKNOWN(18, 504, GrpcStatus.DEADLINE_EXCEEDED, "Outcome unknown"),
  /** A read (or another request without effect) ran out of time. */
  DEADLINE_EXCEEDED(19, 504, GrpcStatus.DEADLINE_EXCEEDED, true, "Timed out"),
  CONFLICT(20, 409, GrpcStatus.ALREADY_EXISTS, "Conflict"),
  PAGE_TOKEN_INVALID(21, 400, GrpcStatus.INVALID_ARGUMENT, "Invalid page token"),
  INTERNAL(22, 500, GrpcStatus.INTERNAL, "Internal error"),
  /** This replica stopped serving because of corruption or a broken invariant. */
  REPLICA_FAILED(23, 503, GrpcStatus.UNAVAILABLE, true, "Replica failed"),
  /**
   * Not all nodes can run a transaction over several shards. Between servers: it needs a two-phase
   * commit.
   */
  CROSS_SHARD_TXN(24, 422, GrpcStatus.INVALID_ARGUMENT, "Keys of several shards"),
  COMPARE_INVALID(25, 400, GrpcStatus.INVALID_ARGUMENT, "Invalid comparison"),
  OPERATION_UNKNOWN(26, 400, GrpcStatus.INVALID_ARGUMENT, "Unknown operation"),
  TOO_MANY_OPERATIONS(27, 400, GrpcStatus.INVALID_ARGUMENT, "Too many operations"),
  /** The value of the key to increment is not a decimal 64-bit integer. */
  NOT_A_COUNTER(28, 409, GrpcStatus.FAILED_PRECONDITION, "Not a counter"),
  COUNTER_OVERFLOW(29, 409, GrpcStatus.OUT_OF_RANGE, "Counter overflow"),
  /** A transaction's range has more keys than one step may delete. */
  RANGE_TOO_LARGE(30, 422, GrpcStatus.FAILED_PRECONDITION, "Range too large"),
  /** The idempotency key was already used for a different request. */
  IDEMPOTENCY_KEY_REUSED(31, 422, GrpcStatus.INVALID_ARGUMENT, "Idempotency key reused"),
  /** The lease was never granted, is revoked or has expired, or is another tenant's. */
  LEASE_NOT_FOUND(32, 404, GrpcStatus.NOT_FOUND, "Lease not found"),
  LEASE_EXISTS(33, 409, GrpcStatus.ALREADY_EXISTS, "Lease exists"),
  /** The tenant has reached its limit of leases in a group. */
  TOO_MANY_LEASES(34, 409, GrpcStatus.RESOURCE_EXHAUSTED, "Too many leases"),
  TTL_INVALID(35, 400, GrpcStatus.INVALID_ARGUMENT, "Invalid time to live"),
  /** The tenant's custom roles, which every process holds, would exceed their size limit. */
  TOO_MANY_ROLES(36, 409, GrpcStatus.RESOURCE_EXHAUSTED, "Too many roles"),
  /** A role that is assigned to users can't be deleted. */
  ROLE_IN_USE(37, 409, GrpcStatus.FAILED_PRECONDITION, "Role in use"),
  /** The password is correct, but it is a one-time password, valid only for setting a new one. */
  PASSWORD_CHANGE_NEEDED(38, 403, GrpcStatus.PERMISSION_DENIED, "Choose a new password"),
  WEAK_PASSWORD(39, 422, GrpcStatus.INVALID_ARGUMENT, "Weak password"),
  /** A tenant can't have more history than the cluster keeps. */
  HISTORY_WINDOW_TOO_LONG(40, 422, GrpcStatus.FAILED_PRECONDITION, "History window too long"),
  /** The tenant has reached its byte quota. It can still read and delete. */
  STORAGE_QUOTA_EXCEEDED(41, 507, GrpcStatus.RESOURCE_EXHAUSTED, "Storage quota exceeded"),
  /** The tenant has reached its key quota. It can still update and delete keys. */
  KEY_QUOTA_EXCEEDED(42, 507, GrpcStatus.RESOURCE_EXHAUSTED, "Key quota exceeded"),
  /** The tenant's data is kept, but is inaccessible until the tenant is resumed. */
  TENANT_SUSPENDED(43, 403, GrpcStatus.PERMISSION_DENIED, "Tenant suspended"),
  /** The tenant exceeds its limit of requests or bytes per second. */
  RATE_LIMITED(44, 429, GrpcStatus.RESOURCE_EXHAUSTED, true, "Rate limit reached"),
  TOO_MANY_CONNECTIONS(45, 429, GrpcStatus.RESOURCE_EXHAUSTED, true, "Too many connections"),
  /** The change would leave the tenant without a user who can manage users. */
  LAST_OWNER(46, 409, GrpcStatus.FAILED_PRECONDITION, "Last owner"),
  /** The access token expired while the stream was open. */
  TOKEN_EXPIRED(50, 401, GrpcStatus.UNAUTHENTICATED, "Access token expired"),
  RESUME_TOKEN_INVALID(51, 400, GrpcStatus.INVALID_ARGUMENT, "Invalid resume token"),
  /** A watcher did not read what was sent to it. */
  SLOW_CONSUMER(52, 503, GrpcStatus.UNAVAILABLE, true, "Consumer too slow"),
  /** An admin action was rejected because it can't be written to the audit log. */
  AUDIT_UNAVAILABLE(53, 503, GrpcStatus.UNAVAILABLE, true, "Audit log unavailable"),
  /** An external issuer's token can't be verified because its keys can't be fetched. */
  ISSUER_UNAVAILABLE(54, 503, GrpcStatus.UNAVAILABLE, true, "Issuer unavailable"),
  /** Another lease still held the lock when the wait timed out. */
  LOCK_HELD(56, 409, GrpcStatus.ABORTED, "Lock held"),
  /** The lease neither holds the lock nor waits for it. */
  LOCK_NOT_HELD(57, 404, GrpcStatus.NOT_FOUND, "Lock not held"),
  /** Another candidate is the leader. */
  NOT_ELECTED(58, 409, GrpcStatus.ABORTED, "Not elected"),
  /** The lease is not a candidate in the election. */
  NOT_A_CANDIDATE(59, 404, GrpcStatus.NOT_FOUND, "Not a candidate"),
  /** A recovery has lost the shard's keys, and nobody has restored them or accepted the loss. */
  SHARD_LOST(60, 503, GrpcStatus.UNAVAILABLE, "Shard lost"),
  /** A transaction over several groups held a lock on the key until the request's deadline. */
  KEY_LOCKED(61, 503, GrpcStatus.UNAVAILABLE, true, "Key locked"),

  /** A rebuild has taken over from this cluster, which serves only stale reads. */
  CLUSTER_REPLACED(62, 503, GrpcStatus.UNAVAILABLE, "Cluster replaced"),

  NODE_NOT_FOUND(100, 404, GrpcStatus.NOT_FOUND, "No such node"),
  /** A node that must receive a copy of the state is unreachable. */
  NODE_UNREACHABLE(101, 503, GrpcStatus.UNAVAILABLE, true, "Node unreachable"),
  /** A node of that name is already registered with a different data directory. */
  NODE_EXISTS(102, 409, GrpcStatus.ALREADY_EXISTS, "Node exists"),
  /** Another node already has the joining node's address. */
  ADDRESS_IN_USE(103, 409, GrpcStatus.ALREADY_EXISTS, "Address in use"),
  JOIN_TOKEN_INVALID(104, 403, GrpcStatus.PERMISSION_DENIED, "Invalid join token"),
  LAST_VOTER(105, 409, GrpcStatus.FAILED_PRECONDITION, "Last voter"),
  /** The change would leave the group without a quorum. */
  QUORUM_NEEDED(106, 409, GrpcStatus.FAILED_PRECONDITION, "Quorum needed"),
  /** The node is already a member of the group, or already has the requested role. */
  MEMBER_EXISTS(107, 409, GrpcStatus.ALREADY_EXISTS, "Member exists"),
  LEARNER_LAGGING(108, 409, GrpcStatus.FAILED_PRECONDITION, "Learner lagging"),
  /** Another job is changing the members of the group. */
  CHANGE_IN_PROGRESS(109, 409, GrpcStatus.ABORTED, "Change in progress"),
  /** No backup store is configured on the nodes. */
  BACKUP_STORE_MISSING(110, 409, GrpcStatus.FAILED_PRECONDITION, "No backup store"),
  BACKUP_STORE_DENIED(111, 500, GrpcStatus.FAILED_PRECONDITION, "Backup store denies access"),
  BACKUP_STORE_FULL(112, 507, GrpcStatus.RESOURCE_EXHAUSTED, "Backup store full"),
  /** The backup store can't be reached or read, for a reason that has no code of its own. */
  BACKUP_STORE_FAILED(113, 503, GrpcStatus.UNAVAILABLE, "Backup store failed"),
  BACKUP_NOT_FOUND(114, 404, GrpcStatus.NOT_FOUND, "No such backup"),
  /** Files are modified, truncated, missing, or belong to another backup. */
  BACKUP_DAMAGED(115, 422, GrpcStatus.DATA_LOSS, "Backup damaged"),
  /** A newer version of Quorate created the backup. */
  BACKUP_FORMAT_UNKNOWN(116, 422, GrpcStatus.FAILED_PRECONDITION, "Unknown backup format"),
  /** A backup that is being restored can't be deleted. */
  BACKUP_IN_USE(117, 409, GrpcStatus.FAILED_PRECONDITION, "Backup in use"),
  /** The backup is encrypted with a key that the nodes are not configured with. */
  BACKUP_KEY_UNKNOWN(118, 409, GrpcStatus.FAILED_PRECONDITION, "Unknown backup key"),
  /** The change archive does not cover the requested time, or has a gap before it. */
  ARCHIVE_INCOMPLETE(119, 409, GrpcStatus.OUT_OF_RANGE, "Archive incomplete"),
  /** A replica's snapshot is modified or truncated. */
  SNAPSHOT_DAMAGED(120, 422, GrpcStatus.DATA_LOSS, "Snapshot damaged"),
  /** The configured directory or bucket does not exist. */
  BACKUP_STORE_NOT_FOUND(121, 503, GrpcStatus.UNAVAILABLE, "Backup store not found"),
  /** A node's directory or bucket is not the cluster's backup store, as when it is not mounted. */
  BACKUP_STORE_MISMATCH(122, 409, GrpcStatus.FAILED_PRECONDITION, "Not the cluster's backup store");

  /** Whether a write that failed with a code may have taken effect. */
  public enum Fate {
    NOT_APPLIED,
    UNKNOWN
  }

  private static final Map<Integer, ErrorCode> BY_ID =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::id, code -> code));
  private static final Map<String, ErrorCode> BY_NAME =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::code, code -> code));

  private final int id;
  private final int httpStatus;
  private final GrpcStatus grpcStatus;
  private final boolean retryable;
  private final String title;

  ErrorCode(int id, int httpStatus, GrpcStatus grpcStatus, String title) {
    this(id, httpStatus, grpcStatus, false, title);
  }

  ErrorCode(int id, int httpStatus, GrpcStatus grpcStatus, boolean retryable, String title) {
    this.id = id;
    this.httpStatus = httpStatus;
    this.grpcStatus = grpcStatus;
    this.retryable = retryable;
    this.title = title;
  }

  /** The number used in frames: 1 to 255, 0 being success. */
  public int id() {
    return id;
  }

  /** The stable, snake_case name that users see, such as {@code precondition_failed}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  public int httpStatus() {
    return httpStatus;
  }

  /** The number of the gRPC status, as the gRPC specification lists them. */
  public int grpcStatus() {
    return grpcStatus.code;
  }

  public Fate fate() {
    return this == OUTCOME_UNKNOWN || this == INTERNAL ? Fate.UNKNOWN : Fate.NOT_APPLIED;
  }

  /** Whether a later retry of the same request can be expected to succeed. */
  public boolean retryable() {
    return retryable;
  }

  /** Whether a retry of an idempotent request can succeed after this error. */
  public boolean isTransient() {
    return retryable || this == OUTCOME_UNKNOWN;
  }

  /**
   * Whether a write can be rejected with this code before it is deduplicated. Such an error of a
   * retry says nothing about the outcome of an earlier attempt.
   */
  public boolean precedesDeduplication() {
    return switch (this) {
      case STORAGE_QUOTA_EXCEEDED,
          KEY_QUOTA_EXCEEDED,
          TOO_MANY_LEASES,
          SHARD_LOST,
          CLUSTER_REPLACED ->
          true;
      default -> retryable || httpStatus == 401 || httpStatus == 403;
    };
  }

  public String title() {
    return title;
  }

  /** An error with this code, to be thrown or passed on. */
  public QuorateException error(String detail) {
    return new QuorateException(this, detail);
  }

  public QuorateException error(String detail, @Nullable Throwable cause) {
    return new QuorateException(this, detail, cause);
  }

  /** The code with that id; an id from a newer peer reads as {@link #INTERNAL}. */
  public static ErrorCode ofId(int id) {
    return BY_ID.getOrDefault(id, INTERNAL);
  }

  /** The code with that {@linkplain #code name}; empty for a name from a newer peer. */
  public static Optional<ErrorCode> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }
}
