package io.quorate.storage.control.takeover;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.Takeover;
import io.quorate.model.backup.Takeovers;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.platform.finding.Findings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for this cluster's takeovers and liveness requests in the backup store. A failure of the
 * store changes nothing. All methods but {@link #finding} are for one thread, which they block.
 */
final class TakeoverWatch {
  private static final Logger LOG = LoggerFactory.getLogger(TakeoverWatch.class);

  private final ClusterFiles files;
  private final Fence fence;
  private final LivenessResponder heartbeat;
  private volatile @Nullable String ignored;
  private boolean isFailing;

  TakeoverWatch(ClusterFiles files, Fence fence, LivenessResponder heartbeat) {
    this.heartbeat = heartbeat;
    this.files = files;
    this.fence = fence;
  }

  /** Returns the takeovers in the store that have been undone. */
  List<Takeover> poll(String clusterId, CatalogView view) {
    ClusterFiles.Inbox inbox;
    try {
      inbox = files.inboxOf(clusterId);
    } catch (QuorateException e) {
      if (!isFailing) {
        LOG.info("backup store not checked for a takeover, serving meanwhile error={}", e.detail());
      }
      isFailing = true;
      return List.of();
    }
    isFailing = false;
    List<String> trusted = TakeoverKeys.trusted(files.store().keyIds(), view);
    List<Takeover> undone = new ArrayList<>();
    String untrusted = null;
    for (ClusterFiles.Found found : inbox.takeovers()) {
      Takeover takeover = found.takeover();
      Optional<String> keyId = found.keyIds().stream().filter(trusted::contains).findFirst();
      if (fence.isUndone(takeover)) {
        undone.add(takeover);
      } else if (keyId.isPresent()) {
        fence.add(takeover.toBuilder().setKeyId(keyId.get()).build());
      } else {
        untrusted = found.name();
      }
    }
    ignored = untrusted;
    heartbeat.offer(inbox.requests());
    return List.copyOf(undone);
  }

  /** Replaces each by a takeover in the other direction, which stops a successor that returns. */
  void reverse(List<Takeover> undone) {
    if (fence.isReplaced()) {
      return;
    }
    for (Takeover takeover : undone) {
      // The time names the record: a repetition writes the same one, and a further undo a new one.
      files.write(
          Takeover.newBuilder()
              .setClusterId(takeover.getSuccessorId())
              .setSuccessorId(takeover.getClusterId())
              .setAtMs(takeover.getAtMs() + 1)
              .build());
      files.delete(takeover);
    }
  }

  Optional<Finding> finding() {
    return Optional.ofNullable(ignored)
        .map(name ->
            Findings.warning(
                "takeover_ignored",
                "The backup store has a takeover that the current backup key does not authenticate, so this cluster continues: %s/%s."
                    .formatted(Takeovers.DIRECTORY, name),
                "If a rebuild of this cluster runs, stop one of the two. Otherwise replace the store's credentials, and delete the file."));
  }
}
