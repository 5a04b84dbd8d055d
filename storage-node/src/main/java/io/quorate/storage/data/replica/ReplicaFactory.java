package io.quorate.storage.data.replica;

import java.util.List;

/** Opens and deletes the replicas of this node. Its methods block. */
public interface ReplicaFactory {
  /**
   * Opens a replica, which serves when this method returns.
   *
   * @param voters node ids of the group's initial members; Raft's own configuration takes
   *     precedence once there is a log
   * @param joinedEpoch the catalog's epoch when the replica was added; 0: an initial member
   * @throws ReplicaFailure when what is on disk can't be used
   */
  ReplicaState.Serving open(String groupId, List<String> voters, long joinedEpoch);

  /** Deletes a closed replica's log, state and snapshots. */
  void delete(String groupId);

  /** Whether the disk is too full to rebuild a failed replica. */
  boolean isDiskFull();
}
