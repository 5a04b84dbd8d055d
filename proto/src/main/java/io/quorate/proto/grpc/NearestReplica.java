package io.quorate.proto.grpc;

import io.quorate.proto.grpc.ReplicaProbe.Result;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica of one group for a stale read: the nearest that has caught up, or else the
 * nearest that responds. Replicas at about the same distance share the reads round-robin.
 *
 * <p>Reads trigger the {@link ReplicaProbe probes} and never wait for them, so a group without
 * stale reads gets none. No replica is ever ruled out: if all have failed, they are tried in turn.
 *
 * <p>The caller passes in the time and sends the probes. Thread-safe.
 */
public final class NearestReplica {
  static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A replica can pass probes and still fail reads, each of which may take seconds. */
  static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The distance is the least of so many round trips, since pauses and handshakes only add time.
   */
  static final int SAMPLES = 5;

  private static final long JITTER_NANOS = 500_000;

  private final Map<String, Candidate> candidates = new HashMap<>();
  private @Nullable Long probedNanos;
  private int next;

  private static final class Candidate {
    final ArrayDeque<Long> roundTripsNanos = new ArrayDeque<>(SAMPLES);
    long distanceNanos = TimeUnit.MILLISECONDS.toNanos(ReplicaProbe.TIMEOUT_MS);
    Result probed = Result.UNKNOWN;
    @Nullable Long failedNanos;

    Result state(long nowNanos) {
      return failedNanos != null && nowNanos - failedNanos < SUSPECT_NANOS ? Result.FAILED : probed;
    }
  }

  /** The node to send to. */
  public synchronized String target(List<String> replicas, long nowNanos) {
    Result best = Result.FAILED;
    long leastNanos = Long.MAX_VALUE;
    for (String node : replicas) {
      Candidate candidate = candidate(node);
      int order = candidate.state(nowNanos).compareTo(best);
      if (order < 0 || (order == 0 && candidate.distanceNanos < leastNanos)) {
        best = candidate.state(nowNanos);
        leastNanos = candidate.distanceNanos;
      }
    }
    long nearNanos =
        best == Result.FAILED ? Long.MAX_VALUE : leastNanos + leastNanos / 4 + JITTER_NANOS;
    while (true) {
      String node = replicas.get(Math.floorMod(next++, replicas.size()));
      Candidate candidate = candidate(node);
      if (candidate.state(nowNanos) == best && candidate.distanceNanos <= nearNanos) {
        return node;
      }
    }
  }

  /** The replicas that the caller must probe now; usually none. */
  public synchronized List<String> takeDueProbes(List<String> replicas, long nowNanos) {
    if (probedNanos != null && nowNanos - probedNanos < PROBE_INTERVAL_NANOS) {
      return List.of();
    }
    probedNanos = nowNanos;
    candidates.keySet().retainAll(replicas);
    return replicas.size() > 1 ? replicas : List.of();
  }

  /** Records the outcome of a probe. */
  public synchronized void probed(String node, Result result, long roundTripNanos) {
    Candidate candidate = candidate(node);
    candidate.probed = result;
    if (result != Result.FAILED) {
      if (candidate.roundTripsNanos.size() == SAMPLES) {
        candidate.roundTripsNanos.removeFirst();
      }
      candidate.roundTripsNanos.addLast(roundTripNanos);
      candidate.distanceNanos = Collections.min(candidate.roundTripsNanos);
    }
  }

  /** Records that a replica has served a read, which does not show that it has caught up. */
  public synchronized void served(String node) {
    Candidate candidate = candidate(node);
    candidate.failedNanos = null;
    if (candidate.probed != Result.CAUGHT_UP) {
      candidate.probed = Result.BEHIND;
    }
  }

  /** Records that a replica has rejected or lost a read. */
  public synchronized void failed(String node, long nowNanos) {
    candidate(node).failedNanos = nowNanos;
  }

  private Candidate candidate(String node) {
    return candidates.computeIfAbsent(node, _ -> new Candidate());
  }
}
