package io.quorate.proto.grpc;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.quorate.proto.error.ErrorCode;
import io.vertx.grpc.common.ServiceName;

/**
 * Asks a node whether its replica of a group has caught up. It is the standard gRPC health check of
 * the service {@code group/ID}, so it reads no data and counts against no tenant's limits.
 */
public final class ReplicaProbe {
  public static final String SERVICE_PREFIX = "group/";
  public static final long TIMEOUT_MS = 1_500;

  /** The wrappers have the encoding of the health messages, whose classes only servers have. */
  public static final Method<StringValue, Int32Value> METHOD =
      Method.protobuf(
          ServiceName.create("grpc.health.v1.Health"),
          "Check",
          StringValue.parser(),
          Int32Value.parser());

  private static final int SERVING = 1;

  /** What is known of a replica, from the best to the worst choice for a stale read. */
  public enum Result {
    CAUGHT_UP,
    BEHIND,
    UNKNOWN,
    FAILED
  }

  private ReplicaProbe() {}

  public static StringValue request(String groupId) {
    return StringValue.of(SERVICE_PREFIX + groupId);
  }

  public static Result result(Int32Value status) {
    return status.getValue() == SERVING ? Result.CAUGHT_UP : Result.BEHIND;
  }

  /** A node of release 0.6.0 does not know the service, so only its distance counts. */
  public static Result result(ErrorCode error) {
    return error == ErrorCode.NOT_FOUND ? Result.CAUGHT_UP : Result.FAILED;
  }
}
