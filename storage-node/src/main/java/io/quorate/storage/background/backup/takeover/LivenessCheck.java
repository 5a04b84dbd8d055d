package io.quorate.storage.background.backup.takeover;

import com.google.protobuf.ByteString;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.store.BackupStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Finds out through the backup store whether clusters run. It writes a request for each, to which
 * any of its nodes replies. A cluster of release 0.8.0 or earlier does not reply, but replaces its
 * list of servers, or extends its archive. The check counts its own polls, so neither a wrong clock
 * nor a hanging store passes as silence. It needs no key. Blocks, and fails as the store does.
 *
 * @param archiveIntervalMs of those clusters, as far as it is known
 */
public record LivenessCheck(BackupStore store, long archiveIntervalMs, Sleeper sleeper) {
  /** How late the next file of a running cluster's archive may be. */
  private static final long ARCHIVE_DELAY_MS = 20_000;

  /** Waits between two polls. */
  public interface Sleeper {
    void sleep(Duration time) throws InterruptedException;
  }

  /** A cluster as it was before the request. */
  private record Asked(
      String clusterId, Optional<ByteString> heartbeat, String lastSegment, String request) {}

  /** Returns one of these clusters that runs; empty if all have stayed silent for long enough. */
  public Optional<String> firstRunning(Collection<String> clusterIds) throws InterruptedException {
    ClusterFiles files = new ClusterFiles(store);
    List<Asked> all = new ArrayList<>();
    try {
      long leftMs = Takeovers.SILENCE.toMillis();
      for (String id : clusterIds) {
        Asked asked = new Asked(id, files.heartbeatOf(id), lastSegment(id), files.request(id));
        all.add(asked);
        // Under a retention policy, the heartbeat of release 0.8.0 never changes.
        if (!asked.lastSegment().isEmpty() && !files.repliesToRequests(id)) {
          leftMs = Math.max(leftMs, archiveIntervalMs + ARCHIVE_DELAY_MS);
        }
      }
      for (; leftMs > 0; leftMs -= Takeovers.POLL_INTERVAL.toMillis()) {
        sleeper.sleep(Takeovers.POLL_INTERVAL);
        for (Asked asked : all) {
          if (files.hasReply(asked.request())
              || !files.heartbeatOf(asked.clusterId()).equals(asked.heartbeat())
              || !segments(asked.clusterId(), asked.lastSegment()).isEmpty()) {
            return Optional.of(asked.clusterId());
          }
        }
      }
      return Optional.empty();
    } finally {
      all.forEach(asked -> files.withdraw(asked.request()));
    }
  }

  /** Empty if the cluster has no archive. */
  private String lastSegment(String clusterId) {
    String last = "";
    List<String> page = segments(clusterId, last);
    while (!page.isEmpty()) {
      last = page.getLast();
      page = segments(clusterId, last);
    }
    return last;
  }

  private List<String> segments(String clusterId, String after) {
    String directory = new ChangeArchive(store, clusterId, CatalogKeys.GROUP).directory();
    return store.access(() -> store.files().list(directory, after, ChangeArchive.MAX_LISTED));
  }
}
