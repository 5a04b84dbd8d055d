package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.Finding;
import io.quorate.model.health.LastingImpairment;
import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.Impairment.Resource;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.finding.Findings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns the lasting impairments of a node and of its replicas into findings. Their messages have no
 * figures, because each change of a finding is pushed to the UI at once. It does no I/O, so it
 * works while the disk hangs. Thread-safe, except that one thread at a time calls {@link
 * #followCatchUps}.
 */
public final class Impairments {
  /** A disk whose syncs take this long acknowledges no write before its request times out. */
  private static final long HUNG_MS = 10_000;

  /** Longer than an impairment outlasts the backlog that has caused it. */
  private static final long CATCH_UP_GRACE_MS = 15_000;

  private static final String AVOIDED =
      " The node leads no group that a sound voter can lead. Stop no other node meanwhile. If it can't be repaired, replace it.";

  private final String nodeId;
  private final Supplier<List<Impairment>> ofNode;
  private final Supplier<? extends Collection<RaftReplica>> replicas;
  private final LongSupplier logBlockedMs;
  private final LongSupplier nowMs;

  /** By group, the last progress that its replica made while it caught up. */
  private volatile Map<String, Progress> catchUps = Map.of();

  private record Progress(long position, long atMs) {}

  public Impairments(
      String nodeId,
      Supplier<List<Impairment>> ofNode,
      Supplier<? extends Collection<RaftReplica>> replicas,
      LongSupplier logBlockedMs,
      LongSupplier nowMs) {
    this.nodeId = nodeId;
    this.ofNode = ofNode;
    this.replicas = replicas;
    this.logBlockedMs = logBlockedMs;
    this.nowMs = nowMs;
  }

  /** Notes the progress of the replicas that catch up, whose backlog is expected. */
  public void followCatchUps() {
    long now = nowMs.getAsLong();
    Map<String, Progress> next = new HashMap<>();
    for (RaftReplica replica : replicas.get()) {
      Progress last = catchUps.get(replica.groupId());
      if (replica.isCatchingUp()) {
        long position = replica.status().appliedIndex() + replica.copiedBytes();
        if (last == null || last.position() != position) {
          last = new Progress(position, now);
        }
      }
      if (last != null) {
        next.put(replica.groupId(), last);
      }
    }
    catchUps = next;
  }

  /** How long a resource has been impaired; for the apply threads, the longest time of any. */
  public long forMs(Resource resource) {
    Stream<Impairment> current =
        resource == Resource.APPLY
            ? replicas.get().stream().flatMap(replica -> slowApply(replica).stream())
            : ofNode.get().stream().filter(impairment -> impairment.resource() == resource);
    return current.mapToLong(Impairment::forMs).max().orElse(0);
  }

  /** The findings of the node as a whole. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    ofNode.get().stream()
        .filter(Impairments::isLasting)
        .forEach(impairment -> findings.add(describe(impairment, "")));
    if (logBlockedMs.getAsLong() >= LastingImpairment.MIN_MS) {
      findings.add(
          Findings.warning(
              "log_blocked",
              "the log output of " + nodeId + " is blocked",
              LastingImpairment.LOG_REMEDY));
    }
    return findings;
  }

  /** Present if a replica applies its log too slowly, and its node is not the cause. */
  public Optional<Finding> finding(RaftReplica replica) {
    return slowApply(replica).map(impairment -> describe(impairment, replica.groupId()));
  }

  private Optional<Impairment> slowApply(RaftReplica replica) {
    Progress last = catchUps.get(replica.groupId());
    return last != null && nowMs.getAsLong() - last.atMs() < CATCH_UP_GRACE_MS
        ? Optional.empty()
        : replica
            .impairment()
            .filter(impairment -> impairment.resource() == Resource.APPLY && isLasting(impairment));
  }

  private static boolean isLasting(Impairment impairment) {
    return impairment.forMs() >= LastingImpairment.MIN_MS;
  }

  private Finding describe(Impairment impairment, String groupId) {
    return switch (impairment.resource()) {
      case DISK ->
          impairment.delayMs() >= HUNG_MS
              ? Findings.error(
                  "slow_disk",
                  "the disk of " + nodeId + " hangs, so its replicas acknowledge no writes",
                  "Check the device of node.data_dir and the kernel's log, and restart the machine if the disk stays stuck."
                      + AVOIDED)
              : Findings.warning(
                  "slow_disk",
                  "the disk of " + nodeId + " is slow to sync the Raft log",
                  "Check the device of node.data_dir, its I/O limits, and what else writes to it."
                      + AVOIDED);
      case CPU ->
          Findings.warning(
              "cpu_starved",
              "the process of " + nodeId + " gets too little CPU time",
              "Raise its CPU limit, or stop what else runs on its machine, and check that it does not swap."
                  + AVOIDED);
      case NETWORK ->
          Findings.warning(
              "packet_loss",
              "the links between " + nodeId + " and most other nodes lose packets",
              "Check its network interface, its cable and its switch port." + AVOIDED);
      case APPLY ->
          Findings.warning(
              "slow_apply",
              "the replica of %s on %s applies its log too slowly, or not at all"
                  .formatted(groupId, nodeId),
              "If its applied index in quorate cluster members stands still, take a thread dump and restart the node."
                  + " Otherwise look for costly requests with quorate cluster work, and at the node's CPU and page cache.");
    };
  }
}
