package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import java.time.Instant;
import java.util.Objects;

/** The time of a backup. Pure. */
public final class BackupTimes {
  private BackupTimes() {}

  /** The instant of a backup's state; for one of an earlier version, the start of its job. */
  public static long stateMs(BackupInfo backup) {
    return Instant.parse(Objects.requireNonNullElse(backup.stateAt(), backup.createdAt()))
        .toEpochMilli();
  }
}
