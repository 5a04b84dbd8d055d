package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.create.BackupCompletion;
import io.quorate.storage.cluster.client.PeerCalls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Checks that another node finds a backup's files, which shows that the store is shared. Blocks.
 */
public record BackupWitness(String nodeId, PeerCalls peers) implements BackupCompletion.Witness {
  private static final long TIMEOUT_MS = 10_000;

  /** Bounds the wait when many nodes are down; the next attempt picks other nodes at random. */
  private static final int MAX_NODES = 5;

  @Override
  public void requireFound(BackupFilesRequest files, CatalogView catalog) {
    if (!FormatLevel.RECOVERY.isActiveIn(catalog)) {
      return;
    }
    List<String> others = new ArrayList<>(Memberships.nodeIds(catalog));
    others.remove(nodeId);
    Collections.shuffle(others);
    List<String> reasons = new ArrayList<>();
    // A node that could not check may find the files later.
    ErrorCode code = ErrorCode.BACKUP_STORE_MISMATCH;
    for (String other : others.subList(0, Math.min(MAX_NODES, others.size()))) {
      try {
        var _ =
            peers
                .call(other, Methods.NODE_FIND_BACKUP_FILES, files, TIMEOUT_MS)
                .toCompletableFuture()
                .join();
        return;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof QuorateException failure)) {
          throw e;
        }
        reasons.add(other + ": " + failure.detail());
        if (failure.code().retryable() || failure.code() == ErrorCode.BACKUP_STORE_FAILED) {
          code = ErrorCode.BACKUP_STORE_FAILED;
        }
      }
    }
    if (!reasons.isEmpty()) {
      throw code.error(
          "no other node finds the files that this one wrote (" + String.join("; ", reasons) + ")");
    }
  }
}
