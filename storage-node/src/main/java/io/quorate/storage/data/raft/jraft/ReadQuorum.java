package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The heartbeats by which a leader confirms one ReadIndex round. They need the same quorum as an
 * entry: a majority of each half of a joint configuration, in which the leader counts only if it is
 * a voter. JRaft's own round asks only the new half and always counts the leader, so it can confirm
 * a leader that the other voters have replaced.
 *
 * <p>Thread-safe. The result is reported once, on the thread of the deciding reply.
 */
final class ReadQuorum {
  private static final ThreadLocal<Boolean> IS_SENDING = ThreadLocal.withInitial(() -> false);

  private final PeerId self;
  private final List<PeerId> voters;
  private final List<PeerId> oldVoters;
  private final Consumer<Boolean> result;

  // Guarded by this.
  private final List<PeerId> confirmed = new ArrayList<>();
  private final List<PeerId> failed = new ArrayList<>();
  private boolean isDecided;

  /**
   * @param result receives whether a quorum has confirmed the leader
   */
  ReadQuorum(PeerId self, ConfigurationEntry members, Consumer<Boolean> result) {
    this.self = self;
    this.voters = members.getConf().listPeers();
    this.oldVoters = members.getOldConf().listPeers();
    this.result = result;
  }

  void start(BiConsumer<PeerId, RpcResponseClosure<AppendEntriesResponse>> sendHeartbeat) {
    replied(self, true);
    for (PeerId voter : voters) {
      if (!voter.equals(self)) {
        ask(voter, sendHeartbeat);
      }
    }
    for (PeerId voter : oldVoters) {
      if (!voter.equals(self) && !voters.contains(voter)) {
        ask(voter, sendHeartbeat);
      }
    }
  }

  private void ask(
      PeerId voter, BiConsumer<PeerId, RpcResponseClosure<AppendEntriesResponse>> sendHeartbeat) {
    IS_SENDING.set(true);
    try {
      sendHeartbeat.accept(voter, new Reply(voter));
    } finally {
      IS_SENDING.set(false);
    }
  }

  /** Whether this thread is sending a read's heartbeat, whose reply no replicator sees. */
  static boolean isSending() {
    return IS_SENDING.get();
  }

  private void replied(PeerId voter, boolean confirms) {
    boolean isConfirmed;
    synchronized (this) {
      if (isDecided) {
        return;
      }
      (confirms ? confirmed : failed).add(voter);
      isConfirmed = hasMajority(voters) && (oldVoters.isEmpty() || hasMajority(oldVoters));
      isDecided = isConfirmed || isLost(voters) || (!oldVoters.isEmpty() && isLost(oldVoters));
      if (!isDecided) {
        return;
      }
    }
    result.accept(isConfirmed);
  }

  private boolean hasMajority(List<PeerId> half) {
    return 2 * count(confirmed, half) > half.size();
  }

  private boolean isLost(List<PeerId> half) {
    return 2 * count(failed, half) >= half.size();
  }

  private static int count(List<PeerId> replies, List<PeerId> half) {
    int count = 0;
    for (PeerId voter : replies) {
      if (half.contains(voter)) {
        count++;
      }
    }
    return count;
  }

  /** Each voter has a closure of its own, because JRaft stores the reply in it without a lock. */
  private final class Reply extends RpcResponseClosureAdapter<AppendEntriesResponse> {
    private final PeerId voter;

    Reply(PeerId voter) {
      this.voter = voter;
    }

    @Override
    public void run(Status status) {
      replied(voter, status.isOk() && getResponse().getSuccess());
    }
  }
}
