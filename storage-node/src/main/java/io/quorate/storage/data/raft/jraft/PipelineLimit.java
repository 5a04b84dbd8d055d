package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.option.RaftOptions;

/**
 * JRaft's options, with a way to end a burst of messages to a follower without failing one. A
 * failed message would block the follower's replication for a heartbeat interval.
 *
 * <p>JRaft limits its pipeline by the number of messages, not by their bytes. After each message
 * with entries, the sending thread reads that limit to decide whether to build another message. If
 * the pipeline is full, JRaft continues at the next reply. A test checks this against the JRaft
 * version in use.
 */
final class PipelineLimit extends RaftOptions {
  private static final ThreadLocal<Boolean> IS_FULL = ThreadLocal.withInitial(() -> false);

  /** Makes JRaft wait for a reply after the message with entries that this thread is sending. */
  static void reached() {
    IS_FULL.set(true);
  }

  @Override
  public int getMaxReplicatorInflightMsgs() {
    if (IS_FULL.get()) {
      IS_FULL.set(false);
      return 0;
    }
    return super.getMaxReplicatorInflightMsgs();
  }
}
