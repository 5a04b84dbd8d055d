package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a backup can be restored, as far as the cluster knows. */
public record BackupCondition(
    String backupId,
    @Schema(values = {"untested", "passed", "damaged", "key_missing"}) String state,
    @Schema(value = "When it was last tested, or found damaged", format = "date-time")
        @Nullable String testedAt,
    @Schema("Why it can't be restored; null if it can") @Nullable String problem,
    @Schema("The ids of the backup keys that it needs") List<String> keyIds) {
  public static final String UNTESTED = "untested";
  public static final String PASSED = "passed";
  public static final String DAMAGED = "damaged";
  public static final String KEY_MISSING = "key_missing";

  public BackupCondition {
    keyIds = Lists.copyOrEmpty(keyIds);
  }
}
