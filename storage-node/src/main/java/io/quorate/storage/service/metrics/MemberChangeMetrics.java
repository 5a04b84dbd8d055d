package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Counts the membership changes that have ended, at the leader of {@code meta}. Each group of the
 * catalog has its series from the start, so that Prometheus sees the first increase. Thread-safe.
 */
public final class MemberChangeMetrics {
  private static final String OK = "ok";
  private static final String CANCELLED = "cancelled";
  private static final String FAILED = "failed";

  private final MeterRegistry registry;
  private final Map<String, Map<String, Counter>> countersByGroup = new HashMap<>();

  public MemberChangeMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Adds the series of new groups, and drops those of removed ones. */
  public synchronized void follow(CatalogView view) {
    List<String> groups = view.getGroupsList().stream().map(GroupRecord::getGroupId).toList();
    for (String groupId : List.copyOf(countersByGroup.keySet())) {
      if (!groups.contains(groupId)) {
        Objects.requireNonNull(countersByGroup.remove(groupId)).values().forEach(registry::remove);
      }
    }
    groups.forEach(groupId -> countersByGroup.computeIfAbsent(groupId, this::register));
  }

  private Map<String, Counter> register(String groupId) {
    Map<String, Counter> counters = new HashMap<>();
    for (String result : List.of(OK, CANCELLED, FAILED)) {
      counters.put(
          result,
          Counter.builder("quorate_group_member_changes")
              .description("Changes of members that ended while this node led meta")
              .tag("group", groupId)
              .tag("result", result)
              .register(registry));
    }
    return counters;
  }

  /** Counts a committed change of the catalog, if it ends the change of a group's members. */
  public synchronized void committed(CatalogChange change, CatalogChanged response) {
    AdvanceJobRequest.GroupChanged event = change.getAdvanceJob().getChanged();
    String result = response.getJob().getResult();
    String label =
        result.isEmpty() ? OK : result.equals(OK) || result.equals(CANCELLED) ? result : FAILED;
    Counter counter = countersByGroup.getOrDefault(event.getGroupId(), Map.of()).get(label);
    if (counter != null) {
      counter.increment();
    }
  }
}
