package io.quorate.gateway.batch;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Spreads stale reads over a group's replicas, round-robin. A call to an unreachable node can take
 * seconds, so after a failure the reads stay for a while with a replica that has served them.
 *
 * <p>On one event loop only.
 */
final class ReplicaRotation {
  private static final long STAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private int next;
  private @Nullable String lastServed;
  private @Nullable Long failedNanos;

  String target(List<String> replicas, long nowNanos) {
    String working = lastServed;
    if (working != null
        && failedNanos != null
        && nowNanos - failedNanos < STAY_NANOS
        && replicas.contains(working)) {
      return working;
    }
    return replicas.get(Math.floorMod(next++, replicas.size()));
  }

  void served(String nodeId) {
    lastServed = nodeId;
  }

  void failed(String nodeId, long nowNanos) {
    failedNanos = nowNanos;
    if (nodeId.equals(lastServed)) {
      lastServed = null;
    }
  }
}
