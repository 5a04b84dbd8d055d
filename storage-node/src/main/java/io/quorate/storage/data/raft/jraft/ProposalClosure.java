package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A proposal in flight in JRaft. It completes once: the state machine takes it with its entry, or
 * JRaft reports a status.
 *
 * <p>JRaft uses few error codes before it appends a task, and never EBUSY or ENODESHUTDOWN
 * afterwards. EPERM occurs in both phases: {@code executeApplyingTasks} rejects with one message,
 * and a leader that steps down fails appended entries with another. Only the known messages of the
 * former mean that the entry was not appended; a test checks them against the JRaft version in use.
 */
final class ProposalClosure implements Closure {
  static final String NOT_LEADER_TEXT = "Is not leader.";
  static final String OTHER_TERM_TEXT = "expected_term=";

  private final Proposal proposal;
  private final byte[] entry;
  private final AtomicBoolean ended = new AtomicBoolean();

  ProposalClosure(Proposal proposal, byte[] entry) {
    this.proposal = proposal;
    this.entry = entry;
  }

  byte[] entry() {
    return entry;
  }

  /** The proposal, for the state machine to complete; null when it has already completed. */
  @Nullable Proposal take() {
    return ended.compareAndSet(false, true) ? proposal : null;
  }

  void reject(Rejection reason, String detail) {
    if (ended.compareAndSet(false, true)) {
      proposal.rejected(reason, detail);
    }
  }

  @Override
  public void run(Status status) {
    if (!ended.compareAndSet(false, true)) {
      return;
    }
    String text = status.getErrorMsg() == null ? "" : status.getErrorMsg();
    RaftError error = status.getRaftError();
    if (error == RaftError.EBUSY) {
      proposal.rejected(reasonOfBusy(status), text);
    } else if (error == RaftError.ENODESHUTDOWN) {
      proposal.rejected(Rejection.SHUTTING_DOWN, text);
    } else if (error == RaftError.EPERM && isBeforeTheLog(text)) {
      proposal.rejected(Rejection.NOT_LEADER, text);
    } else {
      proposal.lost(text.isEmpty() ? error.name() : text);
    }
  }

  /** A gateway passes an overload on to its client, but retries at a new leader. */
  static Rejection reasonOfBusy(Status status) {
    return "Is transferring leadership.".equals(status.getErrorMsg())
        ? Rejection.NOT_LEADER
        : Rejection.BUSY;
  }

  private static boolean isBeforeTheLog(String text) {
    return text.equals(NOT_LEADER_TEXT) || text.startsWith(OTHER_TERM_TEXT);
  }
}
