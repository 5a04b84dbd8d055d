package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes the replies to a group's heartbeats to JRaft one at a time. All followers of a ReadIndex
 * round share one closure, and JRaft stores each reply in it before it takes the closure's lock. A
 * success could replace a concurrent rejection and count twice, so that a deposed leader of four or
 * more voters would serve a stale read.
 *
 * <p>Thread-safe. The monitor is taken before any lock of JRaft.
 */
final class HeartbeatReplies {
  InvokeCallback serialized(InvokeCallback callback) {
    return new InvokeCallback() {
      @Override
      public void complete(@Nullable Object reply, @Nullable Throwable error) {
        synchronized (HeartbeatReplies.this) {
          callback.complete(reply, error);
        }
      }

      @Override
      public @Nullable Executor executor() {
        return callback.executor();
      }
    };
  }
}
