package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.quorate.storage.data.raft.RaftReplica.ReadCallback;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ReadIndex round: JRaft confirms leadership and returns the commit index at the time of the
 * request; the round then waits until that index is applied. It has no timer, which would cost more
 * than the read: the timeouts of its RPCs bound it.
 *
 * <p>JRaft completes it on any thread, possibly under locks. The callback runs once, outside
 * JRaft's locks (see {@link DeferredCallbacks}), and its exceptions are only logged.
 */
final class ReadRound extends RpcResponseClosureAdapter<ReadIndexResponse> implements ReadCallback {
  private static final Logger LOG = LoggerFactory.getLogger(ReadRound.class);

  private final ReadCallback callback;
  private final AppliedWaiters waiters;
  private final Executor elsewhere;
  private final AtomicBoolean ended = new AtomicBoolean();

  ReadRound(ReadCallback callback, AppliedWaiters waiters, Executor elsewhere) {
    this.callback = callback;
    this.waiters = waiters;
    this.elsewhere = elsewhere;
  }

  @Override
  public void run(Status status) {
    DeferredCallbacks.run(() -> answered(status), elsewhere);
  }

  /** Fails the round once this thread has left JRaft, as for JRaft's own results. */
  void refused(Rejection reason, String detail) {
    DeferredCallbacks.run(() -> failed(reason, detail), elsewhere);
  }

  private void answered(Status status) {
    AppliedWaiters.Ended end = waiters.ended();
    if (end != null) {
      // Prefer this reason: JRaft would only report the loss of leadership.
      failed(end.reason(), end.detail());
    } else if (!status.isOk()) {
      failed(reason(status), String.valueOf(status.getErrorMsg()));
    } else if (!getResponse().getSuccess()) {
      failed(Rejection.NOT_LEADER, "no majority confirmed that this replica leads");
    } else {
      waiters.await(getResponse().getIndex(), this);
    }
  }

  @Override
  public void ready() {
    end(callback::ready);
  }

  @Override
  public void failed(Rejection reason, String detail) {
    end(() -> callback.failed(reason, detail));
  }

  private void end(Runnable call) {
    if (ended.compareAndSet(false, true)) {
      try {
        call.run();
      } catch (RuntimeException e) {
        // On the apply thread, the exception would stop the replica.
        LOG.error("a read round's callback failed", e);
      }
    }
  }

  private static Rejection reason(Status status) {
    RaftError error = status.getRaftError();
    return switch (error) {
      case EBUSY -> ProposalClosure.reasonOfBusy(status);
      case EAGAIN, ETIMEDOUT -> Rejection.BUSY;
      case ENODESHUTDOWN, ESHUTDOWN -> Rejection.SHUTTING_DOWN;
      case EIO, ESTATEMACHINE -> Rejection.FAILED;
      default -> Rejection.NOT_LEADER;
    };
  }
}
