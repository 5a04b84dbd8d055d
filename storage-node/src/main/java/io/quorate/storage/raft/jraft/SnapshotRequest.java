package io.quorate.storage.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.quorate.proto.error.ErrorCode;
import java.util.concurrent.CompletableFuture;

/** A pending snapshot request, which turns JRaft's status into a future. */
final class SnapshotRequest implements Closure {
  private final String groupId;
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  SnapshotRequest(String groupId) {
    this.groupId = groupId;
  }

  CompletableFuture<Void> result() {
    return result;
  }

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
