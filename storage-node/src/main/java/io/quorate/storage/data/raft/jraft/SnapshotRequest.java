package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.quorate.proto.error.ErrorCode;
import java.util.concurrent.CompletableFuture;

/** A pending snapshot request, which turns JRaft's status into a future. */
record SnapshotRequest(String groupId, CompletableFuture<Void> result) implements Closure {
  @Override
  public void run(Status status) {
    if (status.isOk()) {
      result.complete(null);
      return;
    }
    ErrorCode code =
        switch (status.getRaftError()) {
          case EBUSY -> ErrorCode.CONFLICT;
          case EPERM, EHOSTDOWN, ENODESHUTDOWN, ESHUTDOWN -> ErrorCode.UNAVAILABLE;
          default -> ErrorCode.INTERNAL;
        };
    result.completeExceptionally(
        code.error("snapshot of group " + groupId + ": " + status.getErrorMsg()));
  }
}
