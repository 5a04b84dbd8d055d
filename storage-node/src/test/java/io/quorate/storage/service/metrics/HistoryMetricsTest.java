package io.quorate.storage.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.storage.data.group.HistoryReport;
import io.quorate.storage.data.group.HistoryReport.TenantHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HistoryMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final HistoryMetrics metrics = new HistoryMetrics(registry, "g1");

  private Gauge tenantBytes() {
    return registry.get("quorate_tenant_history_bytes").tag("tenant_id", "7").gauge();
  }

  /** A concurrent scrape would see a replaced meter twice, and fail. */
  @Test
  void aNewReportChangesTheValuesButKeepsTheMeters() {
    metrics.show(new HistoryReport(10, 100, List.of(new TenantHistory(7, 10, 0, 0))));
    Gauge first = tenantBytes();

    metrics.show(new HistoryReport(20, 100, List.of(new TenantHistory(7, 20, 0, 0))));

    assertThat(tenantBytes()).isSameAs(first);
    assertThat(first.value()).isEqualTo(20);
    assertThat(registry.get("quorate_group_history_bytes").gauge().value()).isEqualTo(20);
  }

  @Test
  void aTenantThatLeavesTheReportLosesItsMeters() {
    metrics.show(new HistoryReport(10, 100, List.of(new TenantHistory(7, 10, 0, 0))));

    metrics.show(HistoryReport.EMPTY);

    assertThat(registry.find("quorate_tenant_history_bytes").tag("tenant_id", "7").gauges())
        .isEmpty();
  }
}
