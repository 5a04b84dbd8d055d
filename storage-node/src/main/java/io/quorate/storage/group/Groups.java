package io.quorate.storage.group;

import java.util.Optional;

/** The groups of which this node serves a replica. Thread-safe; called for each request. */
public interface Groups {
  /** Empty when no replica is here, or it is not serving: starting, failed or closed. */
  Optional<Group> serving(String groupId);

  /** Returns the error detail for a request to a group that is not serving here. */
  String whyNotServing(String groupId);
}
