package io.quorate.storage.background.backup.survey;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A backup in an inventory.
 *
 * @param manifest null if it can't be read, and for an upload, from which no restore to a time
 *     starts
 */
public record KnownBackup(@Nullable BackupInfo manifest, BackupCondition condition) {
  /** The manifest of a backup that can be restored. */
  public Optional<BackupInfo> usable() {
    return Optional.ofNullable(manifest).filter(any -> condition.problem() == null);
  }
}
