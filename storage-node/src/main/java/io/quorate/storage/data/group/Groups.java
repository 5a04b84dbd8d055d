package io.quorate.storage.data.group;

import java.util.Optional;

/** The groups of which this node serves a replica. Thread-safe; called for each request. */
public interface Groups {
  /** Empty when no replica is here, or it is not serving: starting, failed or closed. */
  Optional<Group> serving(String groupId);

  /** Empty unless the group is serving here and this node leads it. */
  default Optional<Group> led(String groupId) {
    return serving(groupId).filter(group -> group.replica().isLeader());
  }

  /** Returns the error detail for a request to a group that is not serving here. */
  String whyNotServing(String groupId);
}
