package io.quorate.model.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.Memberships;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the status of a group's replicas into one member list. The leader's view of membership and
 * progress takes precedence, then the most advanced replica's, then the catalog. Pure.
 */
public final class GroupMembers {
  public static final String UP = "up";
  public static final String UNREACHABLE = "unreachable";
  public static final String FAILED = "failed";
  public static final String MISSING = "missing";
  public static final String STARTING = "starting";

  /** The lag up to which a member counts as caught up, and can take over without a pause. */
  public static final long SMALL_LAG_ENTRIES = 1_000;

  /** A node's finding. As an error, it means that the disk hangs. */
  public static final String SLOW_DISK = "slow_disk";

  private static final String CATCHING_UP = "replica_catching_up";
  private static final String NO_CHECKSUM = checksum(0);
  private static final ReplicaStatus UNKNOWN =
      ReplicaStatus.newBuilder().setRole("unknown").build();

  private final ClusterObservation observation;
  private final GroupRecord group;
  private final Map<String, ReplicaStatus> replicas;
  private final @Nullable String leader;
  private final @Nullable ReplicaStatus best;

  public GroupMembers(GroupRecord group, ClusterObservation observation) {
    this.observation = observation;
    this.group = group;
    // Not only the catalog's replicas: membership may have changed since it was written.
    this.replicas =
        observation.replicas().getOrDefault(group.getGroupId(), Collections.emptySortedMap());
    // A deposed leader that has not noticed yet is at a lower term.
    this.leader =
        replicas.entrySet().stream()
            .filter(replica -> replica.getValue().getRole().equals("leader"))
            .max(Comparator.comparingLong(replica -> replica.getValue().getTerm()))
            .map(Map.Entry::getKey)
            .orElse(null);
    this.best =
        leader != null
            ? replicas.get(leader)
            : replicas.values().stream()
                .max(
                    Comparator.comparingLong(ReplicaStatus::getLogLastTerm)
                        .thenComparingLong(ReplicaStatus::getLogLastIndex))
                .orElse(null);
  }

  public static boolean isUp(MemberInfo member) {
    return member.state().equals(UP);
  }

  /**
   * Whether a replica counts for the quorum: one that runs but is cut off from the leader, is
   * rejected by its peers, is still catching up, or has a hung disk, acknowledges no new entry.
   */
  public static boolean isFollowing(MemberInfo member) {
    return canVote(member) && !member.cutOff() && !isCatchingUp(member);
  }

  /** Whether a replica runs, and can store a vote or an entry. */
  public static boolean canVote(MemberInfo member) {
    return isUp(member) && !hasHungDisk(member);
  }

  public static boolean hasHungDisk(MemberInfo member) {
    return member.findings().stream().anyMatch(finding -> finding.code().equals(SLOW_DISK));
  }

  /** The finding by which a node reports that its disk hangs. */
  public static Optional<io.quorate.internal.v1.Finding> hungDisk(NodeStatus status) {
    return status.getFindingsList().stream()
        .filter(found -> found.getCode().equals(SLOW_DISK) && found.getSeverity().equals("error"))
        .findFirst();
  }

  /** Whether a voter needs its leader's snapshot, or has not caught up since its start. */
  public static boolean isCatchingUp(MemberInfo member) {
    return member.findings().stream().anyMatch(finding -> finding.code().equals(CATCHING_UP));
  }

  /** The part of its lag that it has stored and not applied. */
  public static long unappliedEntries(MemberInfo member) {
    return Math.max(0, member.committedIndex() - member.appliedIndex());
  }

  /** The part of its lag that its log lacks. */
  public static long missingEntries(MemberInfo member) {
    return member.lagEntries() - unappliedEntries(member);
  }

  /** Whether its state can be compared with that of others. */
  public static boolean hasChecksum(MemberInfo member) {
    return !member.checksum().equals(NO_CHECKSUM);
  }

  public static String checksum(long checksum) {
    return HexFormat.of().toHexDigits(checksum);
  }

  public Optional<String> leader() {
    return Optional.ofNullable(leader);
  }

  /** Whether there is a leader and this member has not replied to it for an election timeout. */
  private boolean isCutOff(String nodeId) {
    return leader != null
        && best != null
        && !nodeId.equals(leader)
        && best.getMembersList().stream()
            .anyMatch(member -> member.getNodeId().equals(nodeId) && !member.getAlive());
  }

  /** The leader's status, else the most advanced replica's; empty when no replica replied. */
  public Optional<ReplicaStatus> best() {
    return Optional.ofNullable(best);
  }

  public Map<String, ReplicaStatus> replicas() {
    return replicas;
  }

  public List<MemberInfo> members() {
    Map<String, MemberStatus> known = new TreeMap<>();
    if (best != null) {
      best.getMembersList().forEach(member -> known.put(member.getNodeId(), member));
    }
    if (known.isEmpty()) {
      group
          .getReplicasList()
          .forEach(id -> known.put(id, MemberStatus.newBuilder().setNodeId(id).build()));
    }
    if (leader != null) {
      known.putIfAbsent(leader, MemberStatus.newBuilder().setNodeId(leader).build());
    }
    return known.values().stream().map(this::member).toList();
  }

  /** The voters that count for the quorum. */
  public int votersUp() {
    List<MemberInfo> voters = members().stream().filter(member -> !member.learner()).toList();
    int running = (int) voters.stream().filter(GroupMembers::canVote).count();
    int following = (int) voters.stream().filter(GroupMembers::isFollowing).count();
    // A new leader was elected by a quorum, but has had no response from it yet.
    return leader == null ? running : Math.max(following, Math.min(running, quorum()));
  }

  public int quorum() {
    return (int) members().stream().filter(member -> !member.learner()).count() / 2 + 1;
  }

  /** The group as planners need it. */
  ObservedGroup observed() {
    ReplicaStatus most = best == null ? UNKNOWN : best;
    int spareVoters = votersUp() - quorum();
    ObservedGroup.Builder observed =
        ObservedGroup.newBuilder()
            .setWithoutQuorum(spareVoters < 0)
            .setFailuresTolerated(Math.max(0, spareVoters))
            .setKeys(most.getKeys())
            .setSizeBytes(most.getSizeBytes())
            .setDataBytes(most.getDataBytes())
            .setOperationsPerSecond(most.getOperationsPerSecond())
            .setLoad(most.getLoad())
            .addAllTenants(most.getTenantsList())
            .setLogLastIndex(most.getLogLastIndex());
    for (MemberInfo member : members()) {
      observed
          .addMembersBuilder()
          .setNodeId(member.nodeId())
          .setUp(isUp(member))
          .setStarting(
              member.state().equals(STARTING) || isCatchingUp(member) || hasHungDisk(member))
          .setCutOff(member.cutOff())
          .setLagEntries(member.lagEntries())
          .setMissingEntries(missingEntries(member))
          .setLearner(member.learner())
          .setHeard(leader != null && !member.cutOff())
          .setCaughtUp(isCaughtUp(member, most))
          .setCopyProgress(copyProgress(replicas.getOrDefault(member.nodeId(), UNKNOWN)));
    }
    for (String nodeId : Memberships.added(group.getChange())) {
      observed.setCopyProgress(
          observed.getCopyProgress() + copyProgress(replicas.getOrDefault(nodeId, UNKNOWN)));
    }
    return observed.build();
  }

  private static long copyProgress(ReplicaStatus replica) {
    return replica.getCopiedBytes() + replica.getAppliedIndex();
  }

  /**
   * A replica that has just restarted knows no leader and no commit index, so its lag says too
   * little.
   */
  private boolean isCaughtUp(MemberInfo member, ReplicaStatus ofLeader) {
    return isFollowing(member)
        && replicas.getOrDefault(member.nodeId(), UNKNOWN).getLeaderId().equals(leader)
        && member.lagEntries() <= SMALL_LAG_ENTRIES
        && ofLeader.getMembersList().stream()
            .noneMatch(known ->
                known.getNodeId().equals(member.nodeId())
                    && known.hasHasApplied()
                    && !known.getHasApplied())
        // The two statuses are from slightly different times.
        && ofLeader.getAppliedIndex() - member.appliedIndex() <= Memberships.MAX_LAG_ENTRIES;
  }

  /** A node's finding, as the API shows it. */
  public static Finding finding(io.quorate.internal.v1.Finding finding, String subject) {
    return new Finding(
        finding.getSeverity().equals("warning") ? "warning" : "error",
        finding.getCode(),
        subject,
        finding.getMessage(),
        finding.getRemedy());
  }

  private MemberInfo member(MemberStatus member) {
    String nodeId = member.getNodeId();
    boolean isReported = replicas.containsKey(nodeId);
    ReplicaStatus replica = replicas.getOrDefault(nodeId, UNKNOWN);
    String subject = group.getGroupId() + "@" + nodeId;
    Stream<io.quorate.internal.v1.Finding> reported =
        Stream.concat(
            replica.getFindingsList().stream(),
            observation.statusOf(nodeId).flatMap(GroupMembers::hungDisk).stream());
    List<Finding> findings =
        Stream.concat(
                reported.map(f -> finding(f, subject)),
                catchingUp(member, replica, subject).stream())
            .toList();
    long match = nodeId.equals(leader) ? replica.getLogLastIndex() : member.getMatchIndex();
    // Only a leader knows the lag of a replica that has not reported.
    long missing = isReported ? missing(member, replica) : member.getLagEntries();
    long lag = missing + Math.max(0, replica.getCommittedIndex() - replica.getAppliedIndex());
    return new MemberInfo(
        nodeId,
        replica.getRole(),
        member.getLearner(),
        stateOf(nodeId),
        match,
        nodeId.equals(leader) ? match + 1 : member.getNextIndex(),
        replica.getCommittedIndex(),
        replica.getAppliedIndex(),
        lag,
        checksum(replica.getChecksum()),
        replica.getVerifiedRevision(),
        replica.getSnapshotIndex(),
        findings,
        lagBytes(missing, match),
        isReported && lag == 0 ? Long.valueOf(0) : lagMs(replica),
        lastContactMs(member),
        copiedBytes(replica),
        isCutOff(nodeId));
  }

  /** Present for a voter that replies to its leader, but can't acknowledge new entries yet. */
  private Optional<Finding> catchingUp(MemberStatus member, ReplicaStatus replica, String subject) {
    if (leader == null
        || best == null
        || member.getLearner()
        || !member.getAlive()
        || !replica.getRole().equals("follower")) {
      return Optional.empty();
    }
    // For nodes of earlier versions, which don't report that they catch up.
    boolean needsSnapshot =
        Math.max(member.getMatchIndex(), replica.getLogLastIndex()) + 1 < best.getLogFirstIndex();
    if (!replica.getCatchingUp() && !needsSnapshot) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            "warning",
            CATCHING_UP,
            subject,
            "the replica of %s on %s is catching up with its leader, and does not count for the quorum yet"
                .formatted(group.getGroupId(), member.getNodeId()),
            "Wait, and stop no other node meanwhile. To see its progress: quorate cluster members "
                + group.getGroupId()));
  }

  /** Snapshot bytes received, while the log no longer has the replica's next entry; else null. */
  private @Nullable Long copiedBytes(ReplicaStatus replica) {
    boolean isCopying =
        best != null
            && replica.getCopiedBytes() > 0
            && replica.getAppliedIndex() + 1 < best.getLogFirstIndex();
    return isCopying ? replica.getCopiedBytes() : null;
  }

  /**
   * Estimates lag in bytes from the mean entry size. A replica that is behind the start of the log
   * needs the whole state.
   */
  private long lagBytes(long lagEntries, long matchIndex) {
    if (best == null || lagEntries == 0) {
      return 0;
    }
    long entries = Math.max(1, best.getLogLastIndex() - best.getLogFirstIndex() + 1);
    return matchIndex + 1 < best.getLogFirstIndex()
        ? best.getSizeBytes()
        : (long) ((double) best.getLogBytes() / entries * lagEntries);
  }

  /** Null from nodes of an older version, and before the first entry. */
  private @Nullable Long lagMs(ReplicaStatus replica) {
    return best == null || best.getAppliedTimeMs() == 0 || replica.getAppliedTimeMs() == 0
        ? null
        : Math.max(0, best.getAppliedTimeMs() - replica.getAppliedTimeMs());
  }

  private static @Nullable Long lastContactMs(MemberStatus member) {
    return member.hasSilentMs() ? member.getSilentMs() : null;
  }

  /**
   * Missing entries as the leader reports them, or without a leader against the most advanced known
   * log. If the replica's log ends in an earlier term, only its committed entries count: the rest
   * may never have been acknowledged.
   */
  private long missing(MemberStatus member, ReplicaStatus replica) {
    if (leader != null) {
      if (member.getNodeId().equals(leader)) {
        return 0;
      }
      // The member replies, but none of its entries match the leader's log.
      return best != null && member.hasSilentMs() && member.getMatchIndex() == 0
          ? best.getLogLastIndex()
          : member.getLagEntries();
    }
    ReplicaStatus most = best == null ? replica : best;
    long known =
        replica.getLogLastTerm() == most.getLogLastTerm()
            ? replica.getLogLastIndex()
            : replica.getCommittedIndex();
    return Math.max(0, most.getLogLastIndex() - known);
  }

  private String stateOf(String nodeId) {
    ReplicaStatus replica = replicas.get(nodeId);
    if (replica == null) {
      return observation.statusOf(nodeId).isPresent() ? MISSING : UNREACHABLE;
    }
    return switch (replica.getRole()) {
      case "failed" -> FAILED;
      case "starting" -> STARTING;
      default -> UP;
    };
  }
}
