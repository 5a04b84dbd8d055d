package io.quorate.gateway.watch;

import static java.util.Objects.requireNonNull;

import io.quorate.model.watch.IntervalIndex;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A feed's subscriptions, indexed by their ranges. On its event loop only. */
final class SubscriptionIndex {
  /** Above every key. */
  private static final byte[] NO_END = new byte[Limits.MAX_KEY_BYTES + 1];

  static {
    Arrays.fill(NO_END, (byte) 0xff);
  }

  private final IntervalIndex<Subscription> ranges = new IntervalIndex<>();
  private final Map<Subscription, IntervalIndex.Node<Subscription>> nodes = new LinkedHashMap<>(2);

  /**
   * The subscriptions that a page concerns, each with the changes in its range.
   *
   * @param unwanted the changes that no subscription wants
   */
  record Matches(Map<Subscription, List<Change>> changes, List<Change> unwanted) {}

  void add(Subscription subscription) {
    WatchedKeys keys = subscription.keys();
    nodes.put(
        subscription,
        ranges.add(keys.start(), keys.end().length == 0 ? NO_END : keys.end(), subscription));
  }

  void remove(Subscription subscription) {
    ranges.remove(requireNonNull(nodes.remove(subscription)));
  }

  boolean isEmpty() {
    return nodes.isEmpty();
  }

  List<Subscription> all() {
    return List.copyOf(nodes.keySet());
  }

  /**
   * @param partsConcernAll whether the subscriptions get the parts of transactions that change
   *     other keys
   */
  Matches match(ReadResult.Changed page, boolean partsConcernAll) {
    Matches matches = new Matches(new LinkedHashMap<>(), new ArrayList<>());
    if (partsConcernAll && !page.parts().isEmpty()) {
      nodes
          .keySet()
          .forEach(subscription -> matches.changes().put(subscription, new ArrayList<>()));
    }
    List<Subscription> found = new ArrayList<>();
    for (Change change : page.changes()) {
      found.clear();
      ranges.forEachWith(change.key(), found::add);
      found.removeIf(subscription -> !subscription.keys().filter().wants(change));
      found.forEach(subscription ->
          matches.changes().computeIfAbsent(subscription, _ -> new ArrayList<>()).add(change));
      if (found.isEmpty()) {
        matches.unwanted().add(change);
      }
    }
    return matches;
  }
}
