package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claims;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.job.Use;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import io.quorate.storage.control.autopilot.ReplicaLayout.Relocation;
import io.quorate.storage.platform.config.SharedSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns an observation into the next action and its reason. Repairs come before balancing. After
 * the {@link InitialGrowth}, it only ever replaces one replica by another, so a group keeps its
 * number of voters, and it never gives up a lost quorum.
 *
 * @param replaceAfterMs how long a replica must have been down before it is replaced
 * @param balanceAfterMs how long the cluster must be stable before replicas are relocated for
 *     balance, or shards are moved
 */
public record Autopilot(long replaceAfterMs, long balanceAfterMs, GroupCapacity capacity) {
  /** How many waiting times a tenant is left alone after a move that was not planned here. */
  private static final int HOLD_WAITS = 12;

  /**
   * A relocation to a silent or failed node would wait forever, so it is cancelled after at most
   * this time.
   */
  private static final long GIVE_UP_MS = 60_000;

  /** Creating and loading a large snapshot show no progress, so this is much longer. */
  private static final long STALLED_MS = 30 * 60_000;

  static final String RESTARTING = "keeps restarting or disconnecting";

  /** How many nodes and groups a reason names. */
  static final int MAX_NAMED = 5;

  /** What to do, if anything, and why. */
  public record Verdict(Optional<CatalogChange> change, String reason) {
    static Verdict of(CatalogChange.Builder change, String reason) {
      return new Verdict(Optional.of(change.build()), reason);
    }
  }

  /** The autopilot with the settings that are in effect. */
  public static Autopilot of(ObservedCluster observed) {
    return new Autopilot(
        observed.getAutopilotSettingsOrThrow(SharedSettings.REPLACE_AFTER),
        observed.getAutopilotSettingsOrThrow(SharedSettings.BALANCE_AFTER),
        new GroupCapacity(
            observed.getAutopilotSettingsOrThrow(SharedSettings.GROUP_BYTES),
            observed.getAutopilotSettingsOrThrow(SharedSettings.GROUP_OPERATIONS)));
  }

  public Verdict next(CatalogView view, ObservedCluster observed) {
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    List<JobRecord> own =
        view.getJobsList().stream().filter(job -> !job.getAutopilotReason().isEmpty()).toList();
    Optional<Verdict> cancellation =
        own.stream().flatMap(job -> cancellation(job, layout).stream()).findFirst();
    if (cancellation.isPresent()) {
      return cancellation.get();
    }
    if (Claims.of(view).isHeld(Use.ROLLING_RESTART)) {
      return waiting("a rolling restart is running");
    }
    // A node that was replaced is still silent, but must not stop all later repairs.
    List<Host> silent =
        layout.hosts.values().stream()
            .filter(host -> host.isSilent() && !host.groups.isEmpty())
            .toList();
    long dead = silent.stream().filter(host -> !host.observed.getRestarting()).count();
    // This may be a partition. One crash loop beside one dead node is not.
    if (dead > 1 || silent.size() - dead > 1) {
      return waiting(
          "several nodes are silent, among them %s and %s; start them, or replace them yourself",
          silent.get(0).id(), silent.get(1).id());
    }
    for (JobRecord job : own) {
      if (MembershipJob.isDrain(job) && isChangingMembers(job, observed)) {
        return running(job);
      }
    }
    Replacement replacement = new Replacement(view, layout, replaceAfterMs, observed.getAtMs());
    List<String> reasons = new ArrayList<>();
    for (Host host : layout.hosts.values()) {
      Optional<Verdict> repair = replacement.next(host);
      if (repair.flatMap(Verdict::change).isPresent()) {
        return repair.get();
      }
      repair.filter(any -> reasons.size() < MAX_NAMED).map(Verdict::reason).ifPresent(reasons::add);
    }
    if (dead == 0 || reasons.isEmpty()) {
      Verdict balance =
          InitialGrowth.next(view, observed, layout)
              .orElseGet(() -> balance(view, observed, layout));
      if (balance.change().isPresent()) {
        return balance;
      }
      reasons.add(balance.reason());
    }
    return new Verdict(Optional.empty(), String.join("; ", reasons));
  }

  /** Whether a job changes members, and is not stuck. A stuck job blocks only its own groups. */
  static boolean isChangingMembers(JobRecord job, ObservedCluster observed) {
    return MembershipJob.changingGroups(job).stream()
        .map(groupId -> observed.getGroupsOrDefault(groupId, ObservedGroup.getDefaultInstance()))
        .anyMatch(group -> group.getStalledMs() < STALLED_MS);
  }

  /** Gives up a relocation that can't end, because its group could never be changed again. */
  private Optional<Verdict> cancellation(JobRecord job, ReplicaLayout layout) {
    return layout.groups.stream()
        .filter(group ->
            job.getCancelledAtMs() == 0 && group.record().getChange().getJobId() == job.getJobId())
        .flatMap(group ->
            group.hosts().stream()
                .filter(host -> Memberships.added(group.record().getChange()).contains(host.id()))
                .filter(host ->
                    group.observed().getStalledMs() >= STALLED_MS
                        || host.downMs(group) > GIVE_UP_MS
                        || host.observed.getSilentMs() > Math.min(GIVE_UP_MS, replaceAfterMs)))
        .findFirst()
        .map(target ->
            Verdict.of(
                CatalogChange.newBuilder()
                    .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())),
                "job %s makes no progress with a replica on %s"
                    .formatted(job.getJobId(), target.id())));
  }

  private Verdict balance(CatalogView view, ObservedCluster observed, ReplicaLayout layout) {
    for (JobRecord job : view.getJobsList()) {
      if (isChangingMembers(job, observed)) {
        return running(job);
      }
    }
    if (view.getCluster().getBalancingDisabled()) {
      return waiting("balancing is off, so it only replaces replicas that fail");
    }
    for (PlacedGroup group : layout.groups) {
      if (group.observed().getWithoutQuorum()) {
        return waiting("%s has no quorum; see quorate cluster health", group.id());
      }
      // The observation is older than the end of a change.
      if (!group.isIdle() && MembershipJob.isIdle(group.record(), view)) {
        return waiting("the members of %s are changing", group.id());
      }
    }
    ReplicaBalance.Proposal proposal = new ReplicaBalance(layout).next().orElse(null);
    if (proposal == null) {
      return balanceShards(view, observed, layout);
    }
    if (observed.getStableMs() < balanceAfterMs) {
      return waiting(
          "%s; replicas move when the cluster has been stable for another %s",
          proposal.reason(), rounded(balanceAfterMs - observed.getStableMs()));
    }
    return job(
        ChangeMembersRequest.newBuilder()
            .setKind("member.replace")
            .setTarget("group/" + proposal.relocation().group().id()),
        List.of(proposal.relocation()),
        proposal.reason());
  }

  private Verdict balanceShards(CatalogView view, ObservedCluster observed, ReplicaLayout layout) {
    Verdict verdict = ShardBalance.next(view, observed, layout, capacity, holdMs()).orElse(null);
    if (verdict == null) {
      return Claims.of(view).holders(Use.MOVE, Use.GROUP_REMOVAL).stream()
          .findFirst()
          .map(job ->
              waiting(
                  "job %s moves shards, and no other move would help now%s",
                  job.getJobId(), obstacles(view, layout)))
          .orElseGet(() ->
              waiting("no move would spread replicas or shards better%s", obstacles(view, layout)));
    }
    return observed.getShardsStableMs() >= balanceAfterMs
        ? verdict
        : waiting(
            "%s; shards move when the cluster has been stable for another %s",
            verdict.reason(), rounded(balanceAfterMs - observed.getShardsStableMs()));
  }

  /** See {@link ShardBalance#next}. */
  long holdMs() {
    return HOLD_WAITS * balanceAfterMs;
  }

  /** Says which nodes and groups were left out, so that an empty node is no riddle. */
  private String obstacles(CatalogView view, ReplicaLayout layout) {
    Stream<String> nodes =
        layout.hosts.values().stream()
            .flatMap(host -> obstacle(host).map(text -> host.id() + " " + text).stream());
    Stream<String> groups =
        layout.groups.stream()
            .filter(group -> !group.isHealthy())
            .map(group -> group.id() + " " + obstacle(group));
    Stream<String> full =
        layout.groups.stream()
            .filter(group -> capacity.isExceededBy(group.observed()))
            .map(group ->
                group.id()
                    + " has too much data or load, but "
                    + ShardBalance.obstacle(group, view, capacity));
    return Stream.concat(full, Stream.concat(nodes, groups))
        .limit(MAX_NAMED)
        .map("; "::concat)
        .collect(Collectors.joining());
  }

  private static String obstacle(PlacedGroup group) {
    if (group.hosts().stream().anyMatch(host -> host.hasDiverged(group))) {
      return "has a diverged replica, which only an operator may replace";
    }
    return group.isIdle() ? "has a member that is behind" : "has a change of members that is stuck";
  }

  private static Optional<String> obstacle(Host host) {
    if (host.observed.getRestarting()) {
      return Optional.of(RESTARTING);
    } else if (!host.isUp) {
      return Optional.of("does not reply");
    } else if (!host.isAvailable()) {
      return Optional.of(host.record.getMaintenance() ? "is in maintenance" : "was drained");
    } else if (host.hasFailedLately) {
      return Optional.of("is left out for an hour after a cancelled move or a failed replica");
    }
    return host.hasFree(ReplicaBalance.ROOMY_DISK, 0)
        ? Optional.empty()
        : Optional.of("has little disk space");
  }

  private static Verdict running(JobRecord job) {
    return waiting("job %s is running: %s", job.getJobId(), job.getDescription());
  }

  static Verdict job(
      ChangeMembersRequest.Builder job, List<Relocation> relocations, String reason) {
    job.setAutopilotReason(reason);
    relocations.forEach(relocation ->
        job.addPlannedFor(relocation.group().record())
            .addSteps(relocation.members())
            .setCopyBytes(job.getCopyBytes() + relocation.group().observed().getSizeBytes()));
    return Verdict.of(CatalogChange.newBuilder().setChangeMembers(job), reason);
  }

  static String rounded(long ms) {
    return ms < 120_000 ? ms / 1_000 + "s" : ms / 60_000 + "m";
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  static Verdict waiting(String format, Object... values) {
    return new Verdict(Optional.empty(), format.formatted(values));
  }
}
