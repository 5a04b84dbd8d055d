package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group. Indexes, sizes and revisions are the leader's, or the most up-to-date replica's
 * while there is no leader.
 */
public record GroupInfo(
    String groupId,
    @Schema(
            value = "`degraded`: still serving, but needs attention",
            values = {"healthy", "degraded", "no_quorum", "unreachable"})
        String state,
    @Schema("The leader's node id; null while there is no leader") @Nullable String leader,
    @Schema("0: no replica has reported, so the indexes, revisions, keys and sizes are unknown")
        long term,
    long committedIndex,
    long appliedIndex,
    long revision,
    long compactRevision,
    long keys,
    long sizeBytes,
    long logFirstIndex,
    long logLastIndex,
    long logBytes,
    long snapshotIndex,
    @Schema("The largest lag of any member, including unreachable ones") long maxLagEntries,
    @Schema("How many more voters can fail before the group loses its quorum")
        int failuresTolerated,
    List<MemberInfo> members,
    List<Finding> findings,
    @Schema("The tenants that have reserved it; no others get new shards there")
        List<String> dedicatedTo,
    @Schema("The id of the job that is removing it") @Nullable String removalJobId,
    @Schema("null for `meta`, which has no shards") @Nullable GroupContents contents,
    @Schema("What running jobs are moving now: its replicas, and shards that leave it")
        List<GroupMove> moves,
    @Schema("null: no member that responds keeps a snapshot") @Nullable GroupSnapshots snapshots,
    @Schema("Up to 16 of the latest, newest first. Replicas keep them only in memory")
        List<LeaderChangeInfo> leaderChanges) {
  public GroupInfo {
    dedicatedTo = Lists.copyOrEmpty(dedicatedTo);
    members = Lists.copyOrEmpty(members);
    findings = Lists.copyOrEmpty(findings);
    moves = Lists.copyOrEmpty(moves);
    leaderChanges = Lists.copyOrEmpty(leaderChanges);
  }

  /** Without changes of leader. */
  public GroupInfo(
      String groupId,
      String state,
      @Nullable String leader,
      long term,
      long committedIndex,
      long appliedIndex,
      long revision,
      long compactRevision,
      long keys,
      long sizeBytes,
      long logFirstIndex,
      long logLastIndex,
      long logBytes,
      long snapshotIndex,
      long maxLagEntries,
      int failuresTolerated,
      List<MemberInfo> members,
      List<Finding> findings,
      List<String> dedicatedTo,
      @Nullable String removalJobId,
      @Nullable GroupContents contents,
      List<GroupMove> moves,
      @Nullable GroupSnapshots snapshots) {
    this(
        groupId,
        state,
        leader,
        term,
        committedIndex,
        appliedIndex,
        revision,
        compactRevision,
        keys,
        sizeBytes,
        logFirstIndex,
        logLastIndex,
        logBytes,
        snapshotIndex,
        maxLagEntries,
        failuresTolerated,
        members,
        findings,
        dedicatedTo,
        removalJobId,
        contents,
        moves,
        snapshots,
        List.of());
  }

  /** Without snapshots. */
  public GroupInfo(
      String groupId,
      String state,
      @Nullable String leader,
      long term,
      long committedIndex,
      long appliedIndex,
      long revision,
      long compactRevision,
      long keys,
      long sizeBytes,
      long logFirstIndex,
      long logLastIndex,
      long logBytes,
      long snapshotIndex,
      long maxLagEntries,
      int failuresTolerated,
      List<MemberInfo> members,
      List<Finding> findings,
      List<String> dedicatedTo,
      @Nullable String removalJobId,
      @Nullable GroupContents contents,
      List<GroupMove> moves) {
    this(
        groupId,
        state,
        leader,
        term,
        committedIndex,
        appliedIndex,
        revision,
        compactRevision,
        keys,
        sizeBytes,
        logFirstIndex,
        logLastIndex,
        logBytes,
        snapshotIndex,
        maxLagEntries,
        failuresTolerated,
        members,
        findings,
        dedicatedTo,
        removalJobId,
        contents,
        moves,
        null);
  }

  /** Without contents and moves. */
  public GroupInfo(
      String groupId,
      String state,
      @Nullable String leader,
      long term,
      long committedIndex,
      long appliedIndex,
      long revision,
      long compactRevision,
      long keys,
      long sizeBytes,
      long logFirstIndex,
      long logLastIndex,
      long logBytes,
      long snapshotIndex,
      long maxLagEntries,
      int failuresTolerated,
      List<MemberInfo> members,
      List<Finding> findings,
      List<String> dedicatedTo,
      @Nullable String removalJobId) {
    this(
        groupId,
        state,
        leader,
        term,
        committedIndex,
        appliedIndex,
        revision,
        compactRevision,
        keys,
        sizeBytes,
        logFirstIndex,
        logLastIndex,
        logBytes,
        snapshotIndex,
        maxLagEntries,
        failuresTolerated,
        members,
        findings,
        dedicatedTo,
        removalJobId,
        null,
        List.of());
  }

  /**
   * Whether a replica has reported the indexes, revisions, keys and sizes. Otherwise they are 0.
   */
  public boolean hasFigures() {
    return term > 0;
  }
}
