package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outbound JRaft call that awaits its reply.
 *
 * @param executor handles the reply; it may run brief work on the calling event loop, since a
 *     hand-off would cost more
 */
record PendingCall(RaftMessage type, InvokeCallback callback, @Nullable Executor executor)
    implements ReplyHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);

  @Override
  public void replied(int kind, FramePayload payload) throws IOException {
    Object reply;
    try {
      reply = type.parseReply(kind, payload);
    } catch (IOException e) {
      complete(callback.executor(), null, new RemotingException("malformed reply", e));
      throw e;
    }
    complete(executor, reply, null);
  }

  @Override
  public void failed(Exception error) {
    String message = type + ": " + error.getMessage();
    complete(
        callback.executor(),
        null,
        error instanceof TimeoutException
            ? new InvokeTimeoutException(message)
            : new RemotingException(message));
  }

  /** Never completes on the thread that made the call, which may hold JRaft's locks. */
  private void complete(@Nullable Executor by, @Nullable Object reply, @Nullable Throwable error) {
    if (by == null) {
      callback.complete(reply, error);
      return;
    }
    try {
      by.execute(() -> DeferredCallbacks.during(() -> callback.complete(reply, error)));
    } catch (RejectedExecutionException e) {
      // The group is shutting down or far behind; JRaft's own timers take over.
      LOG.debug("no thread took the reply of a {} call: {}", type, e.toString());
    }
  }
}
