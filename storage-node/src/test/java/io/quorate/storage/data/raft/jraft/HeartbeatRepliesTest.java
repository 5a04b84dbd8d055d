package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.quorate.storage.Await;
import java.lang.reflect.Constructor;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A deposed leader of five voters gets one success and three rejections, two of them at once. */
final class HeartbeatRepliesTest {
  private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();

  @Test
  void oneFollowerOfFourConfirmsNoRead() throws Exception {
    replyThrough(new HeartbeatReplies()::serialized);
    assertThat(confirmed).isCompletedWithValue(false);
  }

  /** If this fails with a newer JRaft, the replies may no longer need to be serialized. */
  @Test
  void jraftAloneCountsTheSuccessTwice() throws Exception {
    replyThrough(UnaryOperator.identity());
    assertThat(confirmed).isCompletedWithValue(true);
  }

  private void replyThrough(UnaryOperator<InvokeCallback> wrap) throws Exception {
    RpcResponseClosure<AppendEntriesResponse> round = roundOfFiveVoters();
    InvokeCallback prompt = wrap.apply(callback(round, () -> {}));
    AppendEntriesResponse success =
        AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();
    AppendEntriesResponse rejection = success.toBuilder().setTerm(2).setSuccess(false).build();
    Thread otherLoop = new Thread(() -> prompt.complete(success, null));
    Runnable overtake =
        () -> {
          otherLoop.start();
          Await.until(() -> !otherLoop.isAlive() || waitsForTheReplies(otherLoop));
        };

    wrap.apply(callback(round, overtake)).complete(rejection, null);
    otherLoop.join();
    prompt.complete(rejection, null);
    prompt.complete(rejection, null);
  }

  private static boolean waitsForTheReplies(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    return thread.getState() == Thread.State.BLOCKED
        && stack.length > 0
        && "HeartbeatReplies.java".equals(stack[0].getFileName());
  }

  /** The two steps of JRaft's AbstractClientService, with an action between them. */
  private static InvokeCallback callback(
      RpcResponseClosure<AppendEntriesResponse> round, Runnable between) {
    return (reply, error) -> {
      round.setResponse((AppendEntriesResponse) reply);
      between.run();
      round.run(Status.OK());
    };
  }

  @SuppressWarnings("unchecked") // The class is private.
  private RpcResponseClosure<AppendEntriesResponse> roundOfFiveVoters()
      throws ReflectiveOperationException {
    var read =
        new RpcResponseClosureAdapter<ReadIndexResponse>() {
          @Override
          public void run(Status status) {
            confirmed.complete(getResponse().getSuccess());
          }
        };
    Constructor<?> round =
        Class.forName(NodeImpl.class.getName() + "$ReadIndexHeartbeatResponseClosure")
            .getDeclaredConstructors()[0];
    round.setAccessible(true);
    int quorum = 3;
    int followers = 4;
    return (RpcResponseClosure<AppendEntriesResponse>)
        round.newInstance(
            null, read, ReadIndexResponse.newBuilder().setIndex(1), quorum, followers);
  }
}
