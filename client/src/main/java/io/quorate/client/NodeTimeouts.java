package io.quorate.client;

import io.quorate.proto.grpc.NodeConnections;
import java.time.Duration;

/**
 * The time limits of direct access.
 *
 * @param call for one node: a stopped or partitioned node must not use up the call's deadline
 * @param rest how long a node is skipped after a timeout
 */
record NodeTimeouts(int connectMs, int pingIntervalMs, Duration call, Duration rest) {
  static final NodeTimeouts DEFAULT =
      new NodeTimeouts(
          1_000, NodeConnections.PING_INTERVAL_MS, Duration.ofSeconds(2), Duration.ofSeconds(5));
}
