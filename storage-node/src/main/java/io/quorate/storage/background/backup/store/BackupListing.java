package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Selects the newest backups of a store. A manifest costs two requests, so none is read if the
 * backup's id rules it out. Stateless.
 */
final class BackupListing {
  private static final Comparator<BackupInfo> NEWEST_FIRST =
      Comparator.comparing(BackupListing::createdAt).thenComparing(BackupInfo::backupId).reversed();

  /** A directory. One whose name has an unknown form may hold any backup. */
  private record Candidate(String name, Optional<BackupId> id) {
    long latestMs() {
      return id.map(BackupId::latestMs).orElse(Long.MAX_VALUE);
    }

    boolean mayBeOf(String tenant) {
      return id.map(known -> known.mayBeOfTenant(tenant)).orElse(true);
    }
  }

  private BackupListing() {}

  /**
   * Returns at most {@code limit} backups, newest first.
   *
   * @param tenant empty for the backups of all tenants
   */
  static List<BackupInfo> newest(
      List<String> backupIds,
      Function<String, Optional<BackupInfo>> manifests,
      String tenant,
      int limit) {
    List<Candidate> candidates =
        backupIds.stream()
            .map(name -> new Candidate(name, BackupId.parse(name)))
            .filter(candidate -> tenant.isEmpty() || candidate.mayBeOf(tenant))
            .sorted(Comparator.comparingLong(Candidate::latestMs).reversed())
            .toList();
    TreeSet<BackupInfo> found = new TreeSet<>(NEWEST_FIRST);
    for (Candidate candidate : candidates) {
      if (found.size() == limit && createdAt(found.last()).toEpochMilli() > candidate.latestMs()) {
        break;
      }
      manifests
          .apply(candidate.name())
          .filter(backup -> tenant.isEmpty() || backup.tenant().equals(tenant))
          .ifPresent(found::add);
      if (found.size() > limit) {
        found.pollLast();
      }
    }
    return byHistory(List.copyOf(found), Instant.now());
  }

  /**
   * Puts a backup that is dated in the future behind the later jobs of its cluster. Otherwise dates
   * decide, because copies of a cluster repeat job ids.
   */
  private static List<BackupInfo> byHistory(List<BackupInfo> backups, Instant now) {
    if (backups.isEmpty() || !createdAt(backups.get(0)).isAfter(now)) {
      return backups;
    }
    List<BackupInfo> ordered = new ArrayList<>(backups);
    ordered.sort(Comparator.comparingLong(BackupListing::jobId).reversed());
    Map<String, Instant> nextByCluster = new HashMap<>();
    Map<String, Instant> dates = new HashMap<>();
    for (BackupInfo backup : ordered) {
      Instant date = createdAt(backup);
      if (date.isAfter(now)) {
        date = nextByCluster.getOrDefault(backup.clusterId(), now);
      }
      nextByCluster.put(backup.clusterId(), date);
      dates.put(backup.backupId(), date);
    }
    ordered.sort(
        Comparator.comparing(
            backup -> Objects.requireNonNull(dates.get(backup.backupId())),
            Comparator.reverseOrder()));
    return List.copyOf(ordered);
  }

  private static long jobId(BackupInfo backup) {
    return BackupId.jobIdOf(backup.backupId());
  }

  private static Instant createdAt(BackupInfo backup) {
    return Instant.parse(backup.createdAt());
  }
}
