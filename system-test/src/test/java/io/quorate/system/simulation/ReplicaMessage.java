package io.quorate.system.simulation;

import java.util.List;

/** The Raft messages between the replicas of a group. */
sealed interface ReplicaMessage {
  String groupId();

  String from();

  long term();

  record VoteRequest(String groupId, String from, long term, long lastIndex, long lastTerm)
      implements ReplicaMessage {}

  record Vote(String groupId, String from, long term, boolean granted) implements ReplicaMessage {}

  /**
   * Entries after {@code previousIndex}, or none as a heartbeat.
   *
   * @param round the newest read round that an answer to this is an answer to
   */
  record Append(
      String groupId,
      String from,
      long term,
      long previousIndex,
      long previousTerm,
      List<ReplicaDisk.LogRecord> records,
      long committedIndex,
      long round)
      implements ReplicaMessage {}

  /**
   * What became of an append.
   *
   * @param matchIndex up to which the log is the leader's and synced
   * @param lastIndex where a leader whose entries do not fit should try
   */
  record AppendReply(
      String groupId,
      String from,
      long term,
      boolean fits,
      long matchIndex,
      long lastIndex,
      long round)
      implements ReplicaMessage {}

  record Install(String groupId, String from, long term, ReplicaDisk.Snapshot snapshot)
      implements ReplicaMessage {}

  record TimeoutNow(String groupId, String from, long term) implements ReplicaMessage {}
}
