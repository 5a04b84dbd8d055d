package io.quorate.storage.control.autopilot;

import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import io.quorate.storage.control.autopilot.ReplicaLayout.Relocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Finds the next relocation of a healthy cluster: for zones, then for a full disk, then for equal
 * data. No rule undoes an earlier one, and a relocation for data lowers the variance by a margin,
 * so the relocations end. Load only chooses among good relocations, because it changes faster than
 * replicas can follow.
 */
record ReplicaBalance(ReplicaLayout layout) {
  /** A node gives replicas away below this share of free disk space. */
  static final double LOW_DISK = 0.10;

  /** A node takes replicas only above this share. The distance keeps them from coming back. */
  static final double ROOMY_DISK = 0.20;

  /** How far a node's data may be from the mean. */
  private static final double TOLERANCE = 0.10;

  /** The difference of two nodes must exceed a replica's size by this factor. */
  private static final double MARGIN = 1.25;

  /** A relocation and its reason. */
  record Proposal(Relocation relocation, String reason) {}

  Optional<Proposal> next() {
    return forZones().or(this::forDisk).or(this::forData);
  }

  private Optional<Proposal> forZones() {
    return relocatable()
        .flatMap(group ->
            group.hosts().stream()
                .filter(from -> canLeave(group, from) && group.neighbours(from, from) > 0)
                .flatMap(from -> bestRelocation(group, from))
                .filter(relocation -> relocation.crowding() < 0)
                .max(Comparator.comparingLong(relocation -> relocation.from().bytes))
                .stream())
        .findFirst()
        .map(relocation ->
            new Proposal(
                relocation,
                "%s has several voters in zone %s"
                    .formatted(relocation.group().id(), relocation.from().record.getZone())));
  }

  private Optional<Proposal> forDisk() {
    return relocatable()
        .flatMap(group ->
            group.hosts().stream()
                .filter(from -> !from.hasFree(LOW_DISK, 0) && canLeave(group, from))
                .flatMap(from -> bestRelocation(group, from)))
        .filter(relocation -> relocation.crowding() <= 0)
        .max(Comparator.comparingLong(relocation -> relocation.group().diskBytes()))
        .map(relocation ->
            new Proposal(relocation, "the disk of " + relocation.from().id() + " is nearly full"));
  }

  private Stream<Relocation> bestRelocation(PlacedGroup group, Host from) {
    return layout
        .bestRelocation(group, from, ROOMY_DISK)
        .filter(relocation -> !relocation.to().isAvoided())
        .stream();
  }

  private Stream<PlacedGroup> relocatable() {
    return layout.groups.stream().filter(PlacedGroup::isHealthy);
  }

  /** An operator has put a learner where it is. */
  private static boolean canLeave(PlacedGroup group, Host from) {
    return from.isAvailable() && group.isVoter(from);
  }

  private Optional<Proposal> forData() {
    List<Host> hosts =
        layout.hosts.values().stream()
            .filter(Host::isAvailable)
            .sorted(Comparator.comparingLong(host -> host.bytes))
            .toList();
    double mean = hosts.stream().mapToLong(host -> host.bytes).average().orElse(0);
    double slack = TOLERANCE * mean;
    for (int i = hosts.size() - 1; i > 0; i--) {
      Host from = hosts.get(i);
      List<PlacedGroup> groups =
          from.groups.stream()
              .filter(group -> group.bytes() > 0 && group.isHealthy() && canLeave(group, from))
              .filter(group -> !group.movesShards())
              .toList();
      for (Host to : hosts) {
        if (from.bytes - to.bytes <= slack
            || (from.bytes <= mean + slack && to.bytes >= mean - slack)) {
          break;
        }
        Optional<Relocation> relocation = between(groups, from, to);
        if (relocation.isPresent()) {
          return Optional.of(
              new Proposal(
                  relocation.get(),
                  "%s has %s%% of the mean data per node, and %s has %s%%"
                      .formatted(
                          from.id(),
                          Math.round(100 * from.bytes / mean),
                          to.id(),
                          Math.round(100 * to.bytes / mean))));
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<Relocation> between(List<PlacedGroup> groups, Host from, Host to) {
    long gap = from.bytes - to.bytes;
    List<Relocation> relocations = new ArrayList<>();
    for (PlacedGroup group : groups) {
      if (gap >= MARGIN * group.bytes() && to.canTake(group, ROOMY_DISK)) {
        relocations.add(new Relocation(group, from, to));
      }
    }
    relocations.removeIf(
        relocation -> relocation.crowding() > 0 || relocation.leavesLeaderZone() || to.isAvoided());
    if (relocations.isEmpty()) {
      return Optional.empty();
    }
    ToDoubleFunction<Relocation> gain =
        relocation -> (double) relocation.group().bytes() * (gap - relocation.group().bytes());
    double best = relocations.stream().mapToDouble(gain).max().orElseThrow();
    return relocations.stream()
        .filter(relocation -> gain.applyAsDouble(relocation) >= best / 2)
        .min(
            Comparator.<Relocation>comparingLong(relocation ->
                    Math.abs(
                        from.load
                            - to.load
                            - 2 * relocation.group().observed().getEntriesPerSecond()))
                .thenComparing(Comparator.comparingDouble(gain).reversed()));
  }
}
