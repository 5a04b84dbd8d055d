package io.quorate.storage.data.apply.state;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The {@link UsageShare} of all tenants in one group, at one instant.
 *
 * @param usages of the tenants that have keys; the same object until it changes
 * @param handoverEpochs of the tenants whose shards have come or gone
 */
public record UsageShares(SortedMap<Integer, Usage> usages, Map<Integer, Long> handoverEpochs) {
  public static final UsageShares NONE = new UsageShares(Collections.emptySortedMap(), Map.of());

  public UsageShare of(int tenantId) {
    return new UsageShare(
        usages.getOrDefault(tenantId, Usage.NONE), handoverEpochs.getOrDefault(tenantId, 0L));
  }

  /** The tenants whose shares differ between two states, ascending. */
  @SuppressWarnings("ReferenceEquality") // an idle group has many tenants and the same map
  public SortedSet<Integer> changedSince(UsageShares before) {
    SortedSet<Integer> changed = new TreeSet<>();
    if (usages != before.usages) {
      addDifferent(usages, before.usages, changed);
    }
    addDifferent(handoverEpochs, before.handoverEpochs, changed);
    return changed;
  }

  private static <V> void addDifferent(
      Map<Integer, V> one, Map<Integer, V> other, Set<Integer> into) {
    one.forEach((tenantId, value) -> {
      if (!value.equals(other.get(tenantId))) {
        into.add(tenantId);
      }
    });
    other.keySet().stream().filter(tenantId -> !one.containsKey(tenantId)).forEach(into::add);
  }
}
