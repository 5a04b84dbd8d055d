package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.io.IOException;

/**
 * A message with entries, which is charged to its follower's account until the transport reports
 * the outcome. The release does not wait for JRaft's callback, which a full executor would drop.
 */
final class ReservedCall implements ReplyHandler {
  /** The entries of a message are on the heap twice: in JRaft's request and in its frame. */
  private static final int COPIES = 2;

  private final MemoryAccount memory;
  private final long heapBytes;
  private final ReplyHandler handler;

  /** Hands a message to the transport, which either throws or calls the handler once. */
  interface Sender {
    void send(ReplyHandler handler) throws IOException;
  }

  ReservedCall(MemoryAccount memory, AppendEntriesRequest request, ReplyHandler handler) {
    this.memory = memory;
    this.heapBytes = (long) COPIES * request.getData().size();
    this.handler = handler;
  }

  /**
   * Sends the message. The pipeline to a follower that is behind stops growing well before its
   * account is full, so that the follower can catch up without rejections.
   *
   * @param isAwaited gives the message priority, because the writes that wait for it hold memory
   * @throws IOException when the message was not sent; JRaft retries after a heartbeat interval
   */
  void send(boolean isAwaited, Sender sender) throws IOException {
    if (!memory.admits(heapBytes, isAwaited)) {
      // The follower could not use the messages after this one.
      PipelineLimit.reached();
      throw new IOException("no memory for more messages to the follower");
    }
    memory.reserve(heapBytes);
    boolean isFull = !isAwaited && memory.isUnderPressure();
    try {
      sender.send(this);
    } catch (IOException | RuntimeException e) {
      memory.release(heapBytes);
      throw e;
    }
    if (isFull) {
      PipelineLimit.reached();
    }
  }

  @Override
  public void replied(int kind, FramePayload reply) throws IOException {
    memory.release(heapBytes);
    handler.replied(kind, reply);
  }

  @Override
  public void failed(Exception error) {
    memory.release(heapBytes);
    handler.failed(error);
  }
}
