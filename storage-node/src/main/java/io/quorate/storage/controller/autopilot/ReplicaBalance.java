package io.quorate.storage.controller.autopilot;

import io.quorate.storage.controller.autopilot.ReplicaLayout.Host;
import io.quorate.storage.controller.autopilot.ReplicaLayout.Move;
import io.quorate.storage.controller.autopilot.ReplicaLayout.PlacedGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Finds the next move of a healthy cluster: for zones, then for a full disk, then for equal data.
 * No rule undoes an earlier one, and a move for data lowers the variance by a margin, so the moves
 * end. Load only chooses among good moves, because it changes faster than replicas can follow.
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

  /** A move and its reason. */
  record Proposal(Move move, String reason) {}

  Optional<Proposal> next() {
    return forZones().or(this::forDisk).or(this::forData);
  }

  private Optional<Proposal> forZones() {
    return movable()
        .flatMap(
            group ->
                group.hosts().stream()
                    .filter(from -> canLeave(group, from) && group.neighbours(from, from) > 0)
                    .flatMap(from -> bestMove(group, from))
                    .filter(move -> move.crowding() < 0)
                    .max(Comparator.comparingLong(move -> move.from().bytes))
                    .stream())
        .findFirst()
        .map(
            move ->
                new Proposal(
                    move,
                    "%s has several voters in zone %s"
                        .formatted(move.group().id(), move.from().record.getZone())));
  }

  private Optional<Proposal> forDisk() {
    return movable()
        .flatMap(
            group ->
                group.hosts().stream()
                    .filter(from -> !from.hasFree(LOW_DISK, 0) && canLeave(group, from))
                    .flatMap(from -> bestMove(group, from)))
        .filter(move -> move.crowding() <= 0)
        .max(Comparator.comparingLong(move -> move.group().diskBytes()))
        .map(move -> new Proposal(move, "the disk of " + move.from().id() + " is nearly full"));
  }

  private Stream<Move> bestMove(PlacedGroup group, Host from) {
    return layout.bestMove(group, from, ROOMY_DISK).filter(move -> !move.to().isAvoided()).stream();
  }

  private Stream<PlacedGroup> movable() {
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
        Optional<Move> move = between(groups, from, to);
        if (move.isPresent()) {
          return Optional.of(
              new Proposal(
                  move.get(),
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

  private static Optional<Move> between(List<PlacedGroup> groups, Host from, Host to) {
    long gap = from.bytes - to.bytes;
    List<Move> moves = new ArrayList<>();
    for (PlacedGroup group : groups) {
      if (gap >= MARGIN * group.bytes() && to.canTake(group, ROOMY_DISK)) {
        moves.add(new Move(group, from, to));
      }
    }
    moves.removeIf(move -> move.crowding() > 0 || to.isAvoided());
    if (moves.isEmpty()) {
      return Optional.empty();
    }
    ToDoubleFunction<Move> gain =
        move -> (double) move.group().bytes() * (gap - move.group().bytes());
    double best = moves.stream().mapToDouble(gain).max().orElseThrow();
    return moves.stream()
        .filter(move -> gain.applyAsDouble(move) >= best / 2)
        .min(
            Comparator.<Move>comparingLong(
                    move ->
                        Math.abs(
                            from.load
                                - to.load
                                - 2 * move.group().observed().getEntriesPerSecond()))
                .thenComparing(Comparator.comparingDouble(gain).reversed()));
  }
}
