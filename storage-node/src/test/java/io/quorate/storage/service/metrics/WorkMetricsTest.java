package io.quorate.storage.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.internal.v1.TenantWork;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WorkMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final WorkMetrics metrics = new WorkMetrics(registry);

  private static Map<String, List<TenantWork>> share(double share) {
    return Map.of("g1", List.of(TenantWork.newBuilder().setTenantId(7).setShare(share).build()));
  }

  @BeforeEach
  void show() {
    metrics.show(share(1), id -> true);
  }

  @Test
  void aSeriesHasTheLatestValue() {
    metrics.show(share(0.5), id -> true);
    assertThat(
            registry
                .get("quorate_tenant_work_share")
                .tags("group", "g1", "tenant_id", "7")
                .gauge()
                .value())
        .isEqualTo(0.5);
  }

  @Test
  void aRemovedTenantHasNoSeries() {
    metrics.show(share(1), id -> false);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void aGroupThatIsNoLongerLedHasNoSeries() {
    metrics.show(Map.of(), id -> true);
    assertThat(registry.getMeters()).isEmpty();
  }
}
