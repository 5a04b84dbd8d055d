package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;

/** Divides the node's memory budget between the replicas of a Raft engine. Thread-safe. */
final class ReplicaMemory {
  private final MemoryBudget budget;
  private final Semaphore replayPermits;
  private final ConcurrentMap<String, MemoryAccount> peers = new ConcurrentHashMap<>();

  ReplicaMemory(MemoryBudget budget) {
    this.budget = budget;
    this.replayPermits = new Semaphore(budget.maxThreads(), true);
  }

  /** Opens the account for a replica's entries in memory. */
  MemoryAccount log(String groupId) {
    return budget.account(MemoryUse.LOG, groupId);
  }

  /**
   * Opens the account for a leader's messages to one follower. The groups share one part of the
   * budget for each peer, so a paused peer can't take the memory that the other peers need.
   */
  MemoryAccount follower(String groupId, String nodeId) {
    return MemoryBudget.isExempt(groupId)
        ? budget.account(MemoryUse.REPLICATION, groupId)
        : peers.computeIfAbsent(nodeId, id -> budget.account(MemoryUse.REPLICATION)).child();
  }

  ReplayLimit replayLimit(String groupId, long lastLogIndex) {
    return new ReplayLimit(
        MemoryBudget.isExempt(groupId) ? new Semaphore(1) : replayPermits, lastLogIndex);
  }
}
