package io.quorate.storage.data.raft.jraft;

/** The throttled thread that continues the copies to new replicas. */
interface Copier {
  /** Runs the next step of a copy, after the pause that is due for the bytes sent to the node. */
  void execute(String nodeId, Runnable next, int bytes);
}
