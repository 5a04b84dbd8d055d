package io.quorate.storage.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's node, with what JRaft lacks: a follower knows when it last heard from a leader, its
 * heartbeat replies carry its applied index, and a shutdown can't deadlock. Thread-safe.
 */
final class ReplicaNode extends NodeImpl {
  private final BooleanSupplier stopped;
  private volatile long heardTerm;
  private volatile long heardNanos = System.nanoTime();

  ReplicaNode(String groupId, PeerId self, BooleanSupplier stopped) {
    super(groupId, self);
    this.stopped = stopped;
  }

  /** The time since the last AppendEntries request of the newest known leader. */
  long leaderSilentMs() {
    return (System.nanoTime() - heardNanos) / 1_000_000;
  }

  @Override
  public @Nullable Message handleAppendEntriesRequest(
      AppendEntriesRequest request, RpcRequestClosure done) {
    if (request.getTerm() >= heardTerm) {
      heardTerm = request.getTerm();
      heardNanos = System.nanoTime();
    }
    // Null if the request has entries: JRaft replies when they are durable.
    Message reply = super.handleAppendEntriesRequest(request, done);
    return reply instanceof AppendEntriesResponse response && response.getSuccess()
        ? AppliedIndexField.add(response, getLastAppliedLogIndex())
        : reply;
  }

  /**
   * Takes no lock for the error that stops the apply thread on shutdown. The thread in shutdown
   * holds that lock, and may be blocked on the full apply queue.
   */
  @Override
  public void onError(RaftException error) {
    if (!stopped.getAsBoolean()) {
      super.onError(error);
    }
  }
}
