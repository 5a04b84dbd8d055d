package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ReservedCallTest {
  private final MemoryAccount memory = MemoryBudget.ofHeap().account(MemoryUse.REPLICATION);

  /** A callback whose executor is full. */
  private static final class Dropped implements InvokeCallback {
    @Override
    public void complete(Object result, Throwable error) {
      throw new AssertionError("the callback ran");
    }

    @Override
    public Executor executor() {
      return task -> {
        throw new RejectedExecutionException();
      };
    }
  }

  private ReservedCall call() {
    JRaftProcess.prepare();
    AppendEntriesRequest request =
        AppendEntriesRequest.newBuilder().setData(ByteString.copyFromUtf8("entry")).buildPartial();
    return new ReservedCall(
        memory, request, new PendingCall(RaftMessage.APPEND_ENTRIES, new Dropped(), null));
  }

  @Test
  void memoryIsReleasedWhenNoThreadTakesTheOutcome() throws IOException {
    ReservedCall call = call();
    call.send(true, handler -> {});
    assertThat(memory.heldBytes()).isPositive();
    call.failed(new IOException("closed"));
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void memoryIsReleasedWhenTheTransportThrows() {
    ReservedCall.Sender broken =
        handler -> {
          throw new IllegalStateException("closed");
        };
    assertThatThrownBy(() -> call().send(true, broken)).hasMessage("closed");
    assertThat(memory.heldBytes()).isZero();
  }
}
