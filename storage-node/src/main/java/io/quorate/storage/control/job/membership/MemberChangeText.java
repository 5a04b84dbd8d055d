package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Says in words which replicas a membership change relocates, adds and removes. Pure. */
final class MemberChangeText {
  private static final int MAX_NAMED = 4;

  private MemberChangeText() {}

  /**
   * Returns a text such as "Move g1, g2 from n1 to n4"; empty if all groups keep their nodes.
   *
   * @param nodesOf the current replicas of a group
   */
  static String of(List<WantedMembers> steps, Function<String, List<String>> nodesOf) {
    Map<String, List<String>> wanted = new TreeMap<>();
    steps.forEach(step -> wanted.put(step.getGroupId(), Memberships.all(step)));
    Set<String> groups = new TreeSet<>();
    Set<String> from = new TreeSet<>();
    Set<String> to = new TreeSet<>();
    wanted.forEach((groupId, after) -> {
      List<String> before = nodesOf.apply(groupId);
      before.stream().filter(node -> !after.contains(node)).forEach(from::add);
      after.stream().filter(node -> !before.contains(node)).forEach(to::add);
      if (!Set.copyOf(before).equals(Set.copyOf(after))) {
        groups.add(groupId);
      }
    });
    if (groups.isEmpty()) {
      return "";
    } else if (from.isEmpty()) {
      return "Add %s to %s".formatted(names(to), names(groups));
    }
    return to.isEmpty()
        ? "Remove %s from %s".formatted(names(from), names(groups))
        : "Move %s from %s to %s".formatted(names(groups), names(from), names(to));
  }

  private static String names(Set<String> all) {
    String first = all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
    return all.size() > MAX_NAMED ? first + " and " + (all.size() - MAX_NAMED) + " more" : first;
  }
}
