package io.quorate.storage.data.raft.log;

import org.jspecify.annotations.Nullable;

/** Checks a group's replayed log against its watermark before a replica uses it. */
record LogAudit(GroupIndex group) {

  /** Returns the damage found, or null. */
  @Nullable LogDamage damage(WatermarkRecord.Position synced) {
    if (group.lastIndex() < synced.lastIndex()) {
      return damage(
          LogDamage.Kind.LOG_TRUNCATED,
          "it ends at " + group.lastIndex() + " and was synced to " + synced.lastIndex());
    }
    if (isOlder(group.vote(), synced)) {
      return damage(
          LogDamage.Kind.VOTE_ROLLED_BACK,
          "the vote record is of term "
              + group.vote().term()
              + "; one of term "
              + synced.term()
              + " was synced");
    }
    if (group.changes() < synced.changes()) {
      return damage(
          LogDamage.Kind.LOG_TRUNCATED,
          "it has " + group.changes() + " changes, and " + synced.changes() + " were synced");
    }
    long missing = group.missing();
    return missing == 0 ? null : damage(LogDamage.Kind.LOG_ENTRY_MISSING, "no entry at " + missing);
  }

  /**
   * Terms only grow and a replica votes once per term, so any two vote records are ordered. The
   * log's may be newer if the process was killed before it updated the watermark.
   */
  private static boolean isOlder(Vote vote, WatermarkRecord.Position synced) {
    return vote.term() < synced.term()
        || (vote.term() == synced.term()
            && synced.votedForHash() != 0
            && WatermarkRecord.hash(vote.votedFor()) != synced.votedForHash());
  }

  private LogDamage damage(LogDamage.Kind kind, String found) {
    return new LogDamage(group.groupId, kind, found);
  }
}
