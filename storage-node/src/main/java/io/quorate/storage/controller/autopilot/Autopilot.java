package io.quorate.storage.controller.autopilot;

import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.controller.autopilot.ReplicaLayout.Host;
import io.quorate.storage.controller.autopilot.ReplicaLayout.Move;
import io.quorate.storage.controller.autopilot.ReplicaLayout.PlacedGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns an observation into the next action and its reason. Repairs come before balancing. It only
 * ever replaces one replica by another, so a group keeps its number of voters, and it never gives
 * up a lost quorum.
 *
 * @param replaceAfterMs how long a node must be silent before its replicas are replaced
 * @param balanceAfterMs how long the cluster must be stable before other replicas or shards move
 */
public record Autopilot(long replaceAfterMs, long balanceAfterMs, GroupCapacity capacity) {
  /** How many waiting times a tenant is left alone after a move that was not planned here. */
  private static final int HOLD_WAITS = 12;

  /** A move to a silent node would wait forever, so it is cancelled after at most this time. */
  private static final long GIVE_UP_MS = 60_000;

  /** Creating and loading a large snapshot show no progress, so this is much longer. */
  private static final long STALLED_MS = 30 * 60_000;

  /** As many as a job runs at once. Later moves are planned later, when the node may be back. */
  private static final int MOVES_PER_JOB = 3;

  private static final String REPLACEMENT = "node.drain";

  /** What to do, if anything, and why. */
  public record Verdict(Optional<CatalogChange> change, String reason) {}

  public Verdict next(CatalogView view, ObservedCluster observed) {
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    List<JobRecord> own =
        view.getJobsList().stream().filter(job -> !job.getAutopilotReason().isEmpty()).toList();
    Optional<Verdict> cancellation =
        own.stream().flatMap(job -> cancellation(job, layout).stream()).findFirst();
    if (cancellation.isPresent()) {
      return cancellation.get();
    }
    // A node that was replaced is still silent, but must not stop all later repairs.
    List<Host> silent =
        layout.hosts.values().stream()
            .filter(host -> host.observed.hasSilentMs() && !host.groups.isEmpty())
            .toList();
    if (view.getJobsList().stream().anyMatch(job -> job.getRestartsCount() > 0)) {
      return waiting("a rolling restart is running");
    }
    if (silent.size() > 1) {
      return waiting(
          "several nodes are silent, among them %s and %s; start them, or replace them yourself",
          silent.get(0).id(), silent.get(1).id());
    }
    Optional<JobRecord> moving = view.getJobsList().stream().filter(JobRecord::hasMove).findFirst();
    if (silent.isEmpty() && moving.isPresent()) {
      return waiting("it waits for job %s, which moves shards", moving.get().getJobId());
    }
    for (JobRecord job : own) {
      if (silent.isEmpty() || job.getKind().equals(REPLACEMENT)) {
        return waiting("job %s is running: %s", job.getJobId(), job.getDescription());
      }
    }
    return silent.isEmpty() ? balance(view, observed, layout) : replace(silent.get(0), layout);
  }

  /** Gives up a move that can't end, because its group could never be changed again. */
  private Optional<Verdict> cancellation(JobRecord job, ReplicaLayout layout) {
    return layout.groups.stream()
        .filter(
            group ->
                job.getCancelledAtMs() == 0
                    && group.record().getChange().getJobId() == job.getJobId())
        .flatMap(
            group ->
                group.hosts().stream()
                    .filter(
                        host -> Memberships.added(group.record().getChange()).contains(host.id()))
                    .filter(
                        host ->
                            group.observed().getStalledMs() >= STALLED_MS
                                || host.observed.getSilentMs()
                                    > Math.min(GIVE_UP_MS, replaceAfterMs)))
        .findFirst()
        .map(
            target ->
                new Verdict(
                    Optional.of(
                        CatalogChange.newBuilder()
                            .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId()))
                            .build()),
                    "job %s makes no progress with a replica on %s"
                        .formatted(job.getJobId(), target.id())));
  }

  private Verdict replace(Host dead, ReplicaLayout layout) {
    if (dead.record.getMaintenance()) {
      return waiting("%s is silent, but in maintenance", dead.id());
    }
    List<Move> moves = new ArrayList<>();
    List<PlacedGroup> repairable =
        dead.groups.stream()
            .filter(group -> group.isIdle() && group.hasCaughtUpQuorum())
            .sorted(Comparator.comparingLong(PlacedGroup::bytes).reversed())
            .toList();
    for (PlacedGroup group : repairable) {
      layout
          .bestMove(group, dead, ReplicaBalance.LOW_DISK)
          .ifPresent(
              move -> {
                move.to().take(group);
                moves.add(move);
              });
    }
    if (repairable.isEmpty()) {
      return waiting(
          "%s is silent, and its groups are being changed or lack a quorum that has caught up; see quorate cluster health",
          dead.id());
    }
    if (moves.isEmpty()) {
      return waiting(
          "%s is silent, and no other node can take its replicas; add a node, or free disk space",
          dead.id());
    }
    String silence =
        "%s has been silent for %s".formatted(dead.id(), rounded(dead.observed.getSilentMs()));
    if (dead.observed.getSilentMs() < replaceAfterMs) {
      return waiting("%s, and is replaced after %s", silence, TimeSpan.text(replaceAfterMs));
    }
    // Large groups were placed first. Small ones, and above all meta, are repaired first.
    Collections.reverse(moves);
    return job(
        REPLACEMENT, "node/" + dead.id(), moves.stream().limit(MOVES_PER_JOB).toList(), silence);
  }

  private Verdict balance(CatalogView view, ObservedCluster observed, ReplicaLayout layout) {
    for (PlacedGroup group : layout.groups) {
      if (group.observed().getWithoutQuorum()) {
        return waiting("%s has no quorum; see quorate cluster health", group.id());
      }
      if (!group.isIdle()) {
        return waiting("the members of %s are changing", group.id());
      }
    }
    ReplicaBalance.Proposal proposal = new ReplicaBalance(layout).next().orElse(null);
    if (proposal == null) {
      return ShardBalance.next(view, observed, layout, capacity, HOLD_WAITS * balanceAfterMs)
          .map(
              verdict ->
                  observed.getStableMs() >= balanceAfterMs
                      ? verdict
                      : waiting(
                          "%s; shards move when the cluster has been stable for another %s",
                          verdict.reason(), rounded(balanceAfterMs - observed.getStableMs())))
          .orElseGet(
              () -> waiting("no move would spread replicas or shards better%s", obstacles(layout)));
    }
    if (observed.getStableMs() < balanceAfterMs) {
      return waiting(
          "%s; replicas move when the cluster has been stable for another %s",
          proposal.reason(), rounded(balanceAfterMs - observed.getStableMs()));
    }
    return job(
        "member.replace",
        "group/" + proposal.move().group().id(),
        List.of(proposal.move()),
        proposal.reason());
  }

  /** Says which nodes and groups were left out, so that an empty node is no riddle. */
  private String obstacles(ReplicaLayout layout) {
    Stream<String> nodes =
        layout.hosts.values().stream()
            .flatMap(host -> obstacle(host).map(text -> host.id() + " " + text).stream());
    Stream<String> groups =
        layout.groups.stream()
            .filter(group -> !group.isHealthy())
            .map(group -> group.id() + " has a member that is behind");
    Stream<String> full =
        layout.groups.stream()
            .filter(group -> capacity.isExceededBy(group.observed()))
            .map(
                group ->
                    group.id() + " has too much data or load, but none of its shards can move now");
    return Stream.concat(full, Stream.concat(nodes, groups))
        .limit(5)
        .map("; "::concat)
        .collect(Collectors.joining());
  }

  private static Optional<String> obstacle(Host host) {
    if (!host.isUp) {
      return Optional.of("does not reply");
    } else if (!host.isAvailable()) {
      return Optional.of(host.record.getMaintenance() ? "is in maintenance" : "was drained");
    } else if (host.observed.getAvoided()) {
      return Optional.of("is left out for an hour after a cancelled move");
    }
    return host.hasFree(ReplicaBalance.ROOMY_DISK, 0)
        ? Optional.empty()
        : Optional.of("has little disk space");
  }

  private static Verdict job(String kind, String target, List<Move> moves, String reason) {
    ChangeMembersRequest.Builder job =
        ChangeMembersRequest.newBuilder()
            .setKind(kind)
            .setTarget(target)
            .setAutopilotReason(reason);
    moves.forEach(
        move ->
            job.addPlannedFor(move.group().record())
                .addSteps(move.members())
                .setCopyBytes(job.getCopyBytes() + move.group().observed().getSizeBytes()));
    return new Verdict(
        Optional.of(CatalogChange.newBuilder().setChangeMembers(job).build()), reason);
  }

  private static String rounded(long ms) {
    return ms < 120_000 ? ms / 1_000 + "s" : ms / 60_000 + "m";
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private static Verdict waiting(String format, Object... values) {
    return new Verdict(Optional.empty(), format.formatted(values));
  }
}
