package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.transport.FramePayload;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** What JRaft and the watchdog learn from a follower's replies. */
class TransportRpcClientTest {
  static {
    JRaftProcess.prepare();
  }

  private static final String FOLLOWER = "follower";
  private static final long TERM = 3;
  private static final AppendEntriesRequest HEARTBEAT =
      AppendEntriesRequest.newBuilder()
          .setGroupId("group")
          .setServerId("leader")
          .setPeerId(FOLLOWER)
          .setTerm(TERM)
          .setPrevLogIndex(7)
          .setPrevLogTerm(TERM)
          .setCommittedIndex(7)
          .build();
  private static final AppendEntriesRequest PROBE =
      HEARTBEAT.toBuilder().setData(ByteString.EMPTY).build();
  private static final AppendEntriesResponse ACCEPTED =
      AppendEntriesResponse.newBuilder().setTerm(TERM).setSuccess(true).setLastLogIndex(7).build();
  private static final AppendEntriesResponse REJECTED =
      ACCEPTED.toBuilder().setSuccess(false).build();

  private final List<ReplyHandler> calls = new ArrayList<>();
  private final List<Object> results = new ArrayList<>();
  private final FollowerProgress progress = new FollowerProgress();
  private final TransportRpcClient client =
      new TransportRpcClient(
          new RecordingNetwork(),
          null,
          progress,
          new SnapshotUploads(PeerIds.of("leader").getEndpoint(), 60_000),
          nodeId -> false,
          (nodeId, next, bytes) -> next.run(),
          null);

  @Test
  void aRejectionThatArrivesDuringASnapshotsTransferIsAFailedCall() throws IOException {
    send(PROBE);
    send(
        InstallSnapshotRequest.newBuilder()
            .setGroupId("group")
            .setServerId("leader")
            .setPeerId(FOLLOWER)
            .setTerm(TERM)
            .setUri("remote://leader/1")
            .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(9).setLastIncludedTerm(TERM))
            .build());
    send(PROBE);

    assertThat(reply(0, REJECTED)).isInstanceOf(RemotingException.class);
    assertThat(reply(2, REJECTED)).isEqualTo(REJECTED);
  }

  @Test
  void aReadLeavesTheProbeToTheReplicatorsHeartbeat() throws IOException {
    progress.probe(FOLLOWER);
    Configuration voters = new Configuration(List.of(PeerIds.of("leader"), PeerIds.of(FOLLOWER)));
    var members = new ConfigurationEntry(new LogId(), voters, new Configuration());
    new ReadQuorum(PeerIds.of("leader"), members, isConfirmed -> {})
        .start((voter, done) -> send(HEARTBEAT));
    send(HEARTBEAT);

    assertThat(reply(0, ACCEPTED)).isEqualTo(ACCEPTED);
    assertThat(reply(1, ACCEPTED)).isEqualTo(REJECTED);
  }

  @Test
  void aBusyFollowerMakesProgressAndAFailedOneDoesNot() throws IOException {
    send(PROBE);
    send(PROBE);
    send(PROBE);
    var _ = reply(0, ACCEPTED);
    long steps = progress.of(FOLLOWER).steps();

    var _ = reply(1, error(RaftError.EINVAL));
    assertThat(progress.of(FOLLOWER).steps()).isEqualTo(steps);

    var _ = reply(2, error(RaftError.EBUSY));
    assertThat(progress.of(FOLLOWER).steps()).isGreaterThan(steps);
  }

  private static Message error(RaftError code) {
    return RpcFactoryHelper.responseFactory()
        .newResponse(AppendEntriesResponse.getDefaultInstance(), code, "no entries now");
  }

  private void send(Message request) {
    InvokeCallback callback =
        new InvokeCallback() {
          @Override
          public void complete(Object result, Throwable error) {
            results.add(error == null ? result : error);
          }

          @Override
          public Executor executor() {
            return Runnable::run;
          }
        };
    try {
      client.invokeAsync(PeerIds.of(FOLLOWER).getEndpoint(), request, null, callback, 1_000);
    } catch (RemotingException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the reply or the error that JRaft gets. */
  private Object reply(int call, Message reply) throws IOException {
    byte[] bytes = reply.toByteArray();
    int kind =
        reply instanceof ErrorResponse
            ? RaftMessage.ERROR_REPLY
            : RaftMessage.APPEND_ENTRIES.number() | RaftMessage.REPLY;
    calls.get(call).replied(kind, new FramePayload(bytes, 0, bytes.length));
    return results.remove(0);
  }

  private final class RecordingNetwork implements PeerNetwork {
    @Override
    public boolean isConnected(String nodeId) {
      return true;
    }

    @Override
    public void connect(String nodeId) {}

    @Override
    public void call(
        String nodeId,
        RaftMessage type,
        Message request,
        boolean urgent,
        ReplyHandler handler,
        long timeoutMs) {
      calls.add(handler);
    }

    @Override
    public void close() {}
  }
}
