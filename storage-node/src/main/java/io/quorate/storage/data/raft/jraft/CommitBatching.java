package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

/**
 * Lets a follower apply entries in batches: AppendEntries requests carry the commit index only once
 * per interval, so its apply thread is not woken for each entry. Raft allows any older commit
 * index. Heartbeats always carry the current one, so they bound the follower's lag, as they do for
 * a leader's last entry anyway. One instance per follower of a group.
 */
final class CommitBatching {
  static final long INTERVAL_NANOS = 25_000_000;

  /** Larger entries cost more than a wake-up, and would take memory while they wait. */
  private static final int MAX_BYTES = 32 << 10;

  private volatile long nextNanos = System.nanoTime();

  /** The request to send in place of this one. */
  AppendEntriesRequest of(AppendEntriesRequest append, long nowNanos) {
    if (append.getEntriesCount() == 0 || append.getData().size() > MAX_BYTES) {
      return append;
    }
    if (nowNanos - nextNanos < 0) {
      return append.toBuilder().setCommittedIndex(0).build();
    }
    nextNanos = nowNanos + INTERVAL_NANOS;
    return append;
  }
}
