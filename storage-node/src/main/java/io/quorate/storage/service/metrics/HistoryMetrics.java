package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.storage.data.group.HistoryReport;
import io.quorate.storage.data.group.HistoryReport.TenantHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Meters of one replica's history. They show its last {@link HistoryReport}. Thread-safe. */
public final class HistoryMetrics implements AutoCloseable {
  private record Family(MultiGauge gauge, Function<HistoryReport, List<MultiGauge.Row<?>>> rows) {}

  private final MeterRegistry registry;
  private final String groupId;
  private final List<Family> families = new ArrayList<>();
  private boolean isClosed;
  private volatile HistoryReport shown = HistoryReport.EMPTY;

  public HistoryMetrics(MeterRegistry registry, String groupId) {
    this.registry = registry;
    this.groupId = groupId;
    ofGroup("quorate_group_history_bytes", "Bytes of old versions", HistoryReport::bytes);
    ofGroup(
        "quorate_group_history_limit_bytes",
        "Bytes of old versions beyond which the largest tenants are compacted early",
        HistoryReport::limitBytes);
    ofTenants(
        "quorate_tenant_history_bytes",
        "Bytes of old versions, for the 20 tenants with the most. Tenant 0 is the group itself",
        TenantHistory::bytes);
    ofTenants(
        "quorate_tenant_history_compact_revision",
        "Oldest revision that is kept for those tenants",
        TenantHistory::compactRevision);
    ofTenants(
        "quorate_tenant_history_start_seconds",
        "When that revision was written, in seconds since 1970; 0 before the first compaction",
        tenant -> tenant.startMs() / 1e3);
    show(HistoryReport.EMPTY);
  }

  private void ofGroup(String name, String what, ToDoubleFunction<HistoryReport> value) {
    add(
        name,
        what,
        report -> List.of(MultiGauge.Row.of(Tags.empty(), () -> value.applyAsDouble(shown))));
  }

  private void ofTenants(String name, String what, ToDoubleFunction<TenantHistory> value) {
    add(
        name,
        what,
        report ->
            report.tenants().stream()
                .<MultiGauge.Row<?>>map(tenant ->
                    MultiGauge.Row.of(
                        Tags.of("tenant_id", Integer.toString(tenant.tenantId())),
                        () -> valueOf(tenant.tenantId(), value)))
                .toList());
  }

  private double valueOf(int tenantId, ToDoubleFunction<TenantHistory> value) {
    return shown.tenants().stream()
        .filter(tenant -> tenant.tenantId() == tenantId)
        .mapToDouble(value)
        .findAny()
        .orElse(Double.NaN);
  }

  private void add(
      String name, String what, Function<HistoryReport, List<MultiGauge.Row<?>>> rows) {
    MultiGauge gauge =
        MultiGauge.builder(name).description(what).tag("group", groupId).register(registry);
    families.add(new Family(gauge, rows));
  }

  public synchronized void show(HistoryReport report) {
    if (!isClosed) {
      shown = report;
      // Existing meters stay: a scrape fails if it meets both a meter and its replacement.
      families.forEach(family -> family.gauge().register(family.rows().apply(report), false));
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    families.forEach(family -> family.gauge().register(List.of(), true));
  }
}
