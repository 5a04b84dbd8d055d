package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.finding.Findings;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tests with a linearizable read whether the groups that this node leads serve. A leader can have a
 * quorum and still serve nothing, for example while it applies a backlog. Most reads are left out
 * while the heartbeats show that they would succeed. At most one read of a group is in flight.
 * Thread-safe, except that one thread at a time calls {@link #probe}.
 */
public final class ReadProbes {
  /** Longer than an election or a transfer of leadership takes. */
  private static final long STALLED_SECONDS = 3;

  /** A little more than the default interval of heartbeats. */
  private static final long RECENT_REPLY_MS = 200;

  /** Heartbeats don't pass through the read path, so every so many probes read in any case. */
  private static final int PROBES_PER_READ = 6;

  private final LongSupplier nanoTime;
  private long probes;

  /** By group, when the first read began that has not been followed by a successful one. */
  private final Map<String, Long> unservedSince = new ConcurrentHashMap<>();

  private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

  public ReadProbes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Starts a read on each of these replicas that was elected leader. */
  public void probe(Collection<RaftReplica> replicas) {
    boolean isReadDue = ++probes % PROBES_PER_READ == 0;
    Set<String> led = new HashSet<>();
    for (RaftReplica replica : replicas) {
      RaftReplica.Status status = replica.status();
      // Not isLeader(), which is false until the backlog is applied.
      if (status.role().equals("leader")) {
        led.add(replica.groupId());
        if (isReadDue
            || unservedSince.containsKey(replica.groupId())
            || !isConfirmed(status)
            || !replica.isLeader()) {
          read(replica);
        }
      }
    }
    unservedSince.keySet().retainAll(led);
  }

  /** Whether the leader has applied its whole log, and a majority has just replied to it. */
  private static boolean isConfirmed(RaftReplica.Status status) {
    int margin = 0;
    for (RaftReplica.Member member : status.members()) {
      if (!member.learner()) {
        margin += member.alive() && member.silentMs() <= RECENT_REPLY_MS ? 1 : -1;
      }
    }
    return status.appliedIndex() >= status.logLastIndex()
        && status.oldVoters().isEmpty()
        && margin > 0;
  }

  private void read(RaftReplica replica) {
    String groupId = replica.groupId();
    unservedSince.putIfAbsent(groupId, nanoTime.getAsLong());
    if (inFlight.add(groupId)) {
      replica.readIndex(
          new RaftReplica.ReadCallback() {
            @Override
            public void ready() {
              unservedSince.remove(groupId);
              inFlight.remove(groupId);
            }

            @Override
            public void failed(RaftReplica.Rejection reason, String detail) {
              inFlight.remove(groupId);
            }
          });
    }
  }

  /** Present if this node leads the group, and has served no read of it for a while. */
  public Optional<Finding> finding(String groupId) {
    return Optional.ofNullable(unservedSince.get(groupId))
        .filter(since -> nanoTime.getAsLong() - since >= TimeUnit.SECONDS.toNanos(STALLED_SECONDS))
        .map(since ->
            Findings.error(
                "not_serving",
                "The leader of %s has completed no read for more than %s seconds."
                    .formatted(groupId, STALLED_SECONDS),
                "A leader serves when it has applied its log and a majority replies. Look at"
                    + " its CPU, disk and network. If this stays, restart its node: another voter"
                    + " then takes over."));
  }
}
