package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.jraft.Election.Outcome;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * One replica's view of the network. It sends no request of a term whose vote is not durable, and
 * adds the {@link ExtraFields} to requests. Thread-safe; no method blocks.
 *
 * @param syncThreads sync a candidate's vote
 */
record ReplicaNetwork(
    PeerNetwork network, ReplicaNode node, JRaftVoteStorage votes, Executor syncThreads)
    implements PeerNetwork {

  @Override
  public void call(
      String nodeId,
      RaftMessage type,
      Message request,
      boolean urgent,
      ReplyHandler handler,
      long timeoutMs)
      throws IOException {
    if (request instanceof RequestVoteRequest vote && !vote.getPreVote()) {
      requestVote(nodeId, vote, handler);
    } else {
      network.call(nodeId, type, prepare(request), urgent, handler, timeoutMs);
    }
  }

  private Message prepare(Message request) throws IOException {
    if (request instanceof TimeoutNowRequest timeoutNow) {
      return ExtraFields.addTo(timeoutNow, node.leaderChanges().offered());
    }
    if (!(request instanceof AppendEntriesRequest append)) {
      return request;
    }
    // An only voter leads before its vote is durable, and could lead that term again after a crash.
    if (!votes.isSynced()) {
      throw new IOException("the vote of term " + append.getTerm() + " is not durable yet");
    }
    return RaftMessage.isProbe(append)
        ? ExtraFields.addTo(
            append, node.led(append.getTerm()), PrivateField.LOG.of(node).getLastLogIndex())
        : append;
  }

  private void requestVote(String nodeId, RequestVoteRequest request, ReplyHandler handler) {
    long timeoutMs = node.election().requested(request.getTerm());
    ReplyHandler counted = new VoteReply(node.election(), request.getTerm(), handler);
    try {
      syncThreads.execute(() -> {
        try {
          if (!votes.sync()) {
            throw new IOException("the vote can't be stored");
          }
          network.call(nodeId, RaftMessage.REQUEST_VOTE, request, true, counted, timeoutMs);
        } catch (IOException e) {
          counted.failed(e);
        }
      });
    } catch (RejectedExecutionException e) {
      counted.failed(e);
    }
  }

  private record VoteReply(Election election, long term, ReplyHandler jraft)
      implements ReplyHandler {
    @Override
    public void replied(int kind, FramePayload payload) throws IOException {
      Outcome outcome = Outcome.FAILED;
      try {
        if (RaftMessage.REQUEST_VOTE.parseReply(kind, payload) instanceof RequestVoteResponse vote
            && !vote.hasErrorResponse()) {
          outcome = vote.getGranted() ? Outcome.GRANTED : Outcome.REJECTED;
        }
      } finally {
        election.ended(term, outcome);
      }
      jraft.replied(kind, payload);
    }

    @Override
    public void failed(Exception error) {
      election.ended(term, error instanceof TimeoutException ? Outcome.TIMED_OUT : Outcome.FAILED);
      jraft.failed(error);
    }
  }

  @Override
  public boolean isConnected(String nodeId) {
    return network.isConnected(nodeId);
  }

  @Override
  public void connect(String nodeId) {
    network.connect(nodeId);
  }

  /** The engine closes the node's network. */
  @Override
  public void close() {}
}
