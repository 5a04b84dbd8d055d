package io.quorate.storage.data.raft.log;

/**
 * Why a replica must not take part in its group: acknowledged entries or a vote may be lost.
 *
 * @param found a description for the operator
 */
public record LogDamage(String groupId, Kind kind, String found) {

  /** The kinds of damage. */
  public enum Kind {
    /** The replica was created on this node, but its log is missing. */
    LOG_MISSING,
    /** The log ends before the last synced entry or change. */
    LOG_TRUNCATED,
    /** The vote record is older than one that was synced. */
    VOTE_ROLLED_BACK,
    /** Entries are missing in the middle. */
    LOG_ENTRY_MISSING,
    /** An entry that the replica needs fails its checksum. */
    LOG_ENTRY_DAMAGED,
    /** The watermark is missing or damaged, so data loss can't be ruled out. */
    WATERMARK_DAMAGED,
    /** The log begins after a snapshot that is missing. */
    SNAPSHOT_MISSING
  }

  @Override
  public String toString() {
    return "group " + groupId + ": " + kind + ": " + found;
  }
}
