package io.quorate.cli.tenant;

import io.quorate.cli.output.Units;
import io.quorate.client.admin.RetainedHistory;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantUsage;
import org.jspecify.annotations.Nullable;

/** Formats quotas and usage as text. */
public final class Quantities {
  private Quantities() {}

  static String text(@Nullable StorageQuota quota) {
    if (quota == null) {
      return "none";
    }
    Long maxBytes = quota.maxBytes();
    Long maxKeys = quota.maxKeys();
    String keys = maxKeys == null ? "" : maxKeys + " keys";
    String size = maxBytes == null ? "" : Units.bytes(maxBytes);
    return keys + (keys.isEmpty() || size.isEmpty() ? "" : ", ") + size;
  }

  public static String text(TenantUsage usage) {
    if (!usage.complete() && usage.keys() == 0) {
      return "the usage of %s is unknown, because a group has not reported it; quota: %s"
          .formatted(usage.name(), text(usage.quota()));
    }
    return "%s has %s%s keys with %s; quota: %s%s%s"
        .formatted(
            usage.name(),
            usage.complete() ? "" : "at least ",
            usage.keys(),
            Units.bytes(usage.bytes())
                + (usage.keptBytes() == 0
                    ? ""
                    : ", including " + Units.bytes(usage.keptBytes()) + " of kept versions"),
            text(usage.quota()),
            usage.quotaState().equals("ok") ? "" : " (" + usage.quotaState() + ")",
            usage.complete() ? "" : "; some groups have not reported yet");
  }

  /** The usage, and a second line about the history. */
  static String withHistory(TenantUsage usage) {
    RetainedHistory history = usage.history();
    if (history == null) {
      return text(usage) + "\nhistory: unknown, because the leader of a group did not report it";
    }
    String reach = history.since() == null ? "" : ", back to " + history.since();
    return text(usage) + "\nhistory: " + Units.bytes(history.bytes()) + reach;
  }
}
