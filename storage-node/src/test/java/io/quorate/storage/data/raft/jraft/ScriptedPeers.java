package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.quorate.storage.Await;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * The peers of a {@link StockNode}. A request waits until the test replies to it, and JRaft handles
 * that reply on the test's thread. Thread-safe.
 */
final class ScriptedPeers implements RpcClient {
  final Set<String> unreachable = ConcurrentHashMap.newKeySet();

  /** Runs on the thread that sends a request. */
  volatile Consumer<Object> onSend = request -> {};

  private final Map<String, BlockingQueue<Call<?>>> calls = new ConcurrentHashMap<>();

  record Call<T>(T request, InvokeCallback callback) {
    void reply(Message response) {
      callback.complete(response, null);
    }

    void fail() {
      callback.complete(null, new RemotingException("the request was lost"));
    }
  }

  private BlockingQueue<Call<?>> callsTo(String peer) {
    return calls.computeIfAbsent(peer, id -> new LinkedBlockingQueue<>());
  }

  /** The requests to a peer that the test has not taken yet. */
  List<Object> pending(String peer) {
    return callsTo(peer).stream().<Object>map(Call::request).toList();
  }

  /** Waits for the next request to a peer, which must have this type. */
  <T> Call<T> next(String peer, Class<T> type) {
    Call<?> call = Await.value(() -> Optional.ofNullable(callsTo(peer).poll()));
    assertThat(call.request()).isInstanceOf(type);
    return new Call<>(type.cast(call.request()), call.callback());
  }

  Call<AppendEntriesRequest> nextAppend(String peer) {
    return next(peer, AppendEntriesRequest.class);
  }

  void grantVote(String peer) {
    Call<RequestVoteRequest> call = next(peer, RequestVoteRequest.class);
    long term = call.request().getTerm() - (call.request().getPreVote() ? 1 : 0);
    call.reply(RequestVoteResponse.newBuilder().setTerm(term).setGranted(true).build());
  }

  /** Accepts a peer's requests until it has acknowledged an index. */
  void acceptUpTo(String peer, long index) {
    AppendEntriesRequest request;
    do {
      Call<AppendEntriesRequest> call = nextAppend(peer);
      accept(call);
      request = call.request();
    } while (request.getPrevLogIndex() + request.getEntriesCount() < index);
  }

  static void accept(Call<AppendEntriesRequest> call) {
    call.reply(responseTo(call).setSuccess(true).build());
  }

  static void reject(Call<AppendEntriesRequest> call, long lastIndex) {
    call.reply(responseTo(call).setSuccess(false).setLastLogIndex(lastIndex).build());
  }

  static AppendEntriesResponse.Builder responseTo(Call<AppendEntriesRequest> call) {
    return AppendEntriesResponse.newBuilder().setTerm(call.request().getTerm());
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      InvokeContext context,
      InvokeCallback callback,
      long timeoutMs) {
    onSend.accept(request);
    callsTo(PeerIds.nodeId(endpoint)).add(new Call<>(request, callback));
  }

  /** JRaft only calls this to ping a peer that is not connected. */
  @Override
  public Object invokeSync(Endpoint endpoint, Object request, InvokeContext context, long timeoutMs)
      throws RemotingException {
    throw new RemotingException("the peer is unreachable");
  }

  @Override
  public boolean checkConnection(Endpoint endpoint) {
    return !unreachable.contains(PeerIds.nodeId(endpoint));
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    return checkConnection(endpoint);
  }

  @Override
  public void closeConnection(Endpoint endpoint) {}

  @Override
  public void registerConnectEventListener(ReplicatorGroup replicators) {}

  @Override
  public boolean init(RpcOptions options) {
    return true;
  }

  @Override
  public void shutdown() {}
}
