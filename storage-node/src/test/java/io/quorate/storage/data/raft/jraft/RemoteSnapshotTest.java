package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RaftClientService;
import java.lang.reflect.Proxy;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class RemoteSnapshotTest {
  /** Only after such an exception does the replica keep what it has downloaded. */
  @Test
  void aRequestOfAReplicaThatStopsInterruptsTheTransfer() {
    RaftClientService stopped =
        (RaftClientService)
            Proxy.newProxyInstance(
                RaftClientService.class.getClassLoader(),
                new Class<?>[] {RaftClientService.class},
                (proxy, method, arguments) -> {
                  throw new RejectedExecutionException("the pool is shut down");
                });

    assertThatThrownBy(new RemoteSnapshot(stopped, "remote://n1:1/7")::listing)
        .isInstanceOf(RemoteSnapshot.TransferException.class);
  }
}
