package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.internal.v1.TenantWork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;

/**
 * Meters of the busiest tenants of the groups that a node leads. One thread updates them, and any
 * may scrape.
 */
public final class WorkMetrics {
  private record Family(MultiGauge gauge, ToDoubleFunction<TenantWork> value) {}

  private final List<Family> families;
  private volatile Map<Tags, TenantWork> shown = Map.of();

  public WorkMetrics(MeterRegistry registry) {
    this.families =
        List.of(
            family(
                registry,
                "quorate_tenant_work_per_second",
                "Units of work a second",
                TenantWork::getWorkPerSecond),
            family(
                registry,
                "quorate_tenant_work_share",
                "The tenant's part of the group's work, from 0 to 1",
                TenantWork::getShare),
            family(
                registry,
                "quorate_tenant_work_wait_seconds",
                "Mean time that an operation was queued in its gateway and at the leader",
                TenantWork::getMeanWaitSeconds));
  }

  private static Family family(
      MeterRegistry registry, String name, String what, ToDoubleFunction<TenantWork> value) {
    return new Family(MultiGauge.builder(name).description(what).register(registry), value);
  }

  /** Replaces all series with those of the given groups' tenants that still exist. */
  public void show(Map<String, List<TenantWork>> byGroup, IntPredicate exists) {
    Map<Tags, TenantWork> next = new HashMap<>();
    byGroup.forEach((groupId, tenants) -> {
      for (TenantWork work : tenants) {
        if (exists.test(work.getTenantId())) {
          next.put(
              Tags.of("group", groupId, "tenant_id", Integer.toString(work.getTenantId())), work);
        }
      }
    });
    shown = next;
    for (Family family : families) {
      // Existing meters stay: a scrape fails if it meets both a meter and its replacement.
      family
          .gauge()
          .register(
              next.keySet().stream()
                  .<MultiGauge.Row<?>>map(
                      tags -> MultiGauge.Row.of(tags, () -> valueOf(family, tags)))
                  .toList(),
              false);
    }
  }

  private double valueOf(Family family, Tags tags) {
    return family.value().applyAsDouble(shown.getOrDefault(tags, TenantWork.getDefaultInstance()));
  }
}
