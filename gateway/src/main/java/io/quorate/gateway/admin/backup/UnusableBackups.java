package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.model.catalog.FormatLevel;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that are known to be damaged, or whose key the nodes lack.
 *
 * @param problems by backup id
 */
record UnusableBackups(Map<String, String> problems) {
  private static final Logger LOG = LoggerFactory.getLogger(UnusableBackups.class);
  private static final long TIMEOUT_MS = 3_000;
  private static final UnusableBackups NONE = new UnusableBackups(Map.of());

  /** A restore verifies its backup in any case, so it must not fail because this is unknown. */
  static Future<UnusableBackups> find(CatalogView catalog, CatalogClient client) {
    if (!FormatLevel.OPERATIONS.isActiveIn(catalog)) {
      return Future.succeededFuture(NONE);
    }
    return client
        .surveyBackups(SurveyBackupsRequest.newBuilder().setBackupsOnly(true).build(), TIMEOUT_MS)
        .map(UnusableBackups::of)
        .otherwise(failure -> {
          LOG.warn(
              "condition of the backups unknown, assuming that all are usable error={}",
              failure.getMessage());
          return NONE;
        });
  }

  private static UnusableBackups of(BackupStatus status) {
    Map<String, String> problems = new HashMap<>();
    for (BackupCondition backup : status.backups()) {
      if (backup.problem() != null) {
        problems.put(backup.backupId(), backup.problem());
      }
    }
    return new UnusableBackups(problems);
  }

  Optional<String> problemOf(BackupInfo backup) {
    return Optional.ofNullable(problems.get(backup.backupId()));
  }

  boolean isUsable(BackupInfo backup) {
    return problemOf(backup).isEmpty();
  }
}
