package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A replica of a group. */
public record MemberInfo(
    String nodeId,
    @Schema(
            value = "`unknown` while the node is unreachable or has no such replica",
            values = {
              "leader",
              "follower",
              "candidate",
              "learner",
              "starting",
              "failed",
              "unknown"
            })
        String role,
    boolean learner,
    @Schema(values = {"up", "starting", "failed", "missing", "unreachable"}) String state,
    @Schema("The highest log index that the leader knows to be replicated on it") long matchIndex,
    long nextIndex,
    long committedIndex,
    long appliedIndex,
    @Schema("Entries of the leader's log that it lacks, and committed ones that it has not applied")
        long lagEntries,
    @Schema("Checksum of the state at the applied index, 16 hex digits; all 0: unknown")
        String checksum,
    @Schema(
            "The newest revision at which its state was verified against the leader's, since"
                + " the replica was opened")
        long verifiedRevision,
    long snapshotIndex,
    List<Finding> findings,
    @Schema("Estimated bytes behind: the missing log entries, or the whole state") long lagBytes,
    @Schema("How much older its last entry is than the leader's; null: unknown")
        @Nullable Long lagMs,
    @Schema("Time since its last reply to the leader; null: no reply since the election")
        @Nullable Long lastContactMs,
    @Schema("Bytes received so far while the group's state is copied to it; otherwise null")
        @Nullable Long copiedBytes,
    @Schema("Whether the group has a leader that has had no reply from it for an election timeout")
        boolean cutOff) {
  public MemberInfo {
    findings = Lists.copyOrEmpty(findings);
  }
}
