package io.quorate.model.audit;

import io.quorate.internal.v1.AuditSettings;

/** The default retention settings of audit logs. */
public final class AuditDefaults {
  private static final long DAY_MS = 24L * 3_600_000;

  public static final AuditSettings SETTINGS =
      AuditSettings.newBuilder()
          .setMaxAgeMs(365 * DAY_MS)
          .setMaxLines(1_000_000)
          .setMaxTenantLines(100_000)
          .build();

  private AuditDefaults() {}
}
