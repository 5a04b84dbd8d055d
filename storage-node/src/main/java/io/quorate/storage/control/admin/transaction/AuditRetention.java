package io.quorate.storage.control.admin.transaction;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.internal.v1.AuditSettings;
import io.quorate.internal.v1.UpdateAuditRequest;
import io.quorate.model.audit.AuditDefaults;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.TimeSpan;
import java.util.function.LongFunction;

/**
 * Retention of audit logs. A minimum keeps staff from hiding what they did: a change of the
 * retention is logged too, and stays for that minimum. Pure.
 */
public final class AuditRetention {
  private static final long DAY_MS = 24L * 3_600_000;
  static final long LEAST_AGE_MS = DAY_MS;
  static final long MOST_AGE_MS = 3_650 * DAY_MS;
  static final long LEAST_LINES = 1_000;
  static final long MOST_LINES = 10_000_000;

  private AuditRetention() {}

  static AuditSettings present(CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.AUDIT_SETTINGS, AuditSettings.parser())
        .orElse(AuditDefaults.SETTINGS);
  }

  public static AuditSettings apply(UpdateAuditRequest request, CatalogTransaction catalog) {
    catalog.describe("audit.update", "audit");
    AuditSettings.Builder next = present(catalog).toBuilder();
    if (request.hasMaxAgeMs()) {
      next.setMaxAgeMs(
          between("max_age", request.getMaxAgeMs(), LEAST_AGE_MS, MOST_AGE_MS, TimeSpan::text));
    }
    if (request.hasMaxLines()) {
      next.setMaxLines(lines("max_lines", request.getMaxLines()));
    }
    if (request.hasMaxTenantLines()) {
      next.setMaxTenantLines(lines("max_tenant_lines", request.getMaxTenantLines()));
    }
    AuditSettings settings = next.build();
    catalog.detail("max_age", TimeSpan.text(settings.getMaxAgeMs()));
    catalog.detail("max_lines", Long.toString(settings.getMaxLines()));
    catalog.detail("max_tenant_lines", Long.toString(settings.getMaxTenantLines()));
    catalog.put(CatalogKeys.AUDIT_SETTINGS, settings);
    return settings;
  }

  private static long lines(String name, long value) {
    return between(name, value, LEAST_LINES, MOST_LINES, Long::toString);
  }

  private static long between(
      String name, long value, long least, long most, LongFunction<String> text) {
    if (value < least || value > most) {
      throw invalid(
          "%s must be from %s to %s".formatted(name, text.apply(least), text.apply(most)));
    }
    return value;
  }
}
