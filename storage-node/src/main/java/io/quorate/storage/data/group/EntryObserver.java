package io.quorate.storage.data.group;

import io.quorate.proto.frame.NodeTimes;

/** Measures the log entries that a leader proposes. It is called on the data path: never block. */
public interface EntryObserver {
  EntryObserver NONE = () -> (groupId, operations, bytes, times) -> {};

  /** Called when an entry is proposed. */
  Observation proposed();

  /** The measurement of one entry. It is dropped if the entry fails. */
  interface Observation {
    /**
     * Called on the apply thread, after the replies were sent.
     *
     * @param times those of the request that was queued longest
     */
    void applied(String groupId, int operations, long bytes, NodeTimes times);
  }
}
